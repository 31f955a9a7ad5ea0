package io.moldau.broker.coordinator.group.common;

/** The metrics of the groups that this broker coordinates. */
public enum GroupMetric {
    OFFSETS_COMMITTED,
    OFFSETS_EXPIRED,
    /** Offsets that an administrator deleted, and those of deleted topics. */
    OFFSETS_DELETED,
    REBALANCES_COMPLETED,
    /** New epochs of groups of the consumer protocol. */
    CONSUMER_REBALANCES,
    /** New epochs of share groups. */
    SHARE_REBALANCES
}
