package io.moldau.broker.maintenance.audit;

/** What the audits of a broker count. */
public enum AuditMetric {
    /** Bytes of this broker's segments that its audits read. */
    BYTES,
    /** Segments that were replaced. */
    REPAIRS,
    /** Problems that an audit found and could not resolve; each attempt counts. */
    UNRESOLVED
}
