package io.moldau.config;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's configuration: immutable and validated as a whole.
 *
 * @param client how to reach the cluster
 * @param offsetReset where to start without a committed offset
 * @param readCommitted whether records of open and aborted transactions are hidden
 * @param checkCrcs whether each batch's checksum is verified
 * @param autoCreateTopics whether a metadata request for an unknown topic may create it
 * @param rack empty if not set
 * @param group null for a consumer without a group
 * @param fetchMaxBytes of one fetch response, and of the records of one poll
 * @param maxDecompressedBytes of one batch
 * @param apiTimeoutMs how long calls without a timeout of their own may take
 * @param warnings unknown keys and keys without effect, for the log
 */
public record ConsumerConfig(
        ClientConfig client,
        OffsetReset offsetReset,
        boolean readCommitted,
        boolean checkCrcs,
        boolean autoCreateTopics,
        String rack,
        @Nullable ConsumerGroupConfig group,
        int fetchMinBytes,
        int fetchMaxBytes,
        int fetchMaxWaitMs,
        int maxPartitionFetchBytes,
        int maxPollRecords,
        int maxDecompressedBytes,
        int apiTimeoutMs,
        List<String> warnings) {

    /** Where a consumer starts if it has no committed offset, or the offset is out of range. */
    public enum OffsetReset {
        EARLIEST,
        LATEST,
        /** Throw an error. */
        NONE
    }

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated use {@link #of}
     */
    @Deprecated(since = "0.3.0")
    public ConsumerConfig(
            ClientConfig client,
            OffsetReset offsetReset,
            boolean readCommitted,
            boolean checkCrcs,
            boolean autoCreateTopics,
            String rack,
            @Nullable ConsumerGroupConfig group,
            int fetchMinBytes,
            int fetchMaxBytes,
            int fetchMaxWaitMs,
            int maxPartitionFetchBytes,
            int maxPollRecords,
            int apiTimeoutMs,
            List<String> warnings) {
        this(
                client,
                offsetReset,
                readCommitted,
                checkCrcs,
                autoCreateTopics,
                rack,
                group,
                fetchMinBytes,
                fetchMaxBytes,
                fetchMaxWaitMs,
                maxPartitionFetchBytes,
                maxPollRecords,
                Settings.of(KeyTable.consumer(), Map.of()).getInt("moldau.max.decompressed.bytes"),
                apiTimeoutMs,
                warnings);
    }

    /**
     * Reads and validates a consumer's properties.
     *
     * @throws ConfigException with every problem, if there is any
     */
    public static ConsumerConfig of(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        validation.values(KeyTable.consumer(), properties);
        validation.throwIfRefused();
        Settings settings = Settings.of(KeyTable.consumer(), properties);
        ConsumerConfig config = new ConsumerConfig(
                ClientConfig.of(settings, validation),
                OffsetReset.valueOf(settings.getString("auto.offset.reset").toUpperCase(Locale.ROOT)),
                settings.getString("isolation.level").equals("read_committed"),
                settings.getBoolean("check.crcs"),
                settings.getBoolean("allow.auto.create.topics"),
                settings.getString("client.rack"),
                ConsumerGroupConfig.of(settings, validation),
                settings.getInt("fetch.min.bytes"),
                settings.getInt("fetch.max.bytes"),
                settings.getInt("fetch.max.wait.ms"),
                settings.getInt("max.partition.fetch.bytes"),
                settings.getInt("max.poll.records"),
                settings.getInt("moldau.max.decompressed.bytes"),
                settings.getInt("default.api.timeout.ms"),
                validation.warnings());
        validation.throwIfRefused();
        return config;
    }
}
