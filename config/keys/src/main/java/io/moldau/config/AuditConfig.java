package io.moldau.config;

/**
 * When and how fast a broker audits and repairs its sealed segments.
 *
 * @param intervalMs the pause between two periodic audits; 0 for none
 * @param bytesPerSecond limit on what a periodic audit reads, here and in other replicas
 * @param repairBytesPerSecond the same limit for all repairs and all other audits together
 * @param verifiesReads whether each fetch verifies its batches before they are sent
 */
public record AuditConfig(long intervalMs, long bytesPerSecond, long repairBytesPerSecond, boolean verifiesReads) {
    static AuditConfig of(Settings settings) {
        return new AuditConfig(
                settings.getLong("moldau.audit.interval.ms"),
                settings.getLong("moldau.audit.bytes.per.second"),
                settings.getLong("moldau.audit.repair.bytes.per.second"),
                settings.getBoolean("moldau.audit.verify.reads"));
    }
}
