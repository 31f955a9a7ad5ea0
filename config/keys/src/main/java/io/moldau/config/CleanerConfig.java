package io.moldau.config;

/**
 * The resources that cleaning of compacted logs may use. Which logs are cleaned, and when, is in {@link
 * TopicConfig.Compaction}.
 *
 * @param threads number of cleaner threads, each of which cleans one log at a time
 * @param backoffMs how long to wait when no log needs cleaning
 * @param keyMemoryBytes memory for the last offset of each key, for all threads together
 * @param loadFactor the fraction of that memory that may be used
 * @param bufferBytes I/O buffers, for all threads together
 * @param maxBytesPerSecond limit on reads and writes, for all threads together
 */
public record CleanerConfig(
        boolean enabled,
        int threads,
        long backoffMs,
        long keyMemoryBytes,
        double loadFactor,
        int bufferBytes,
        double maxBytesPerSecond) {

    static CleanerConfig of(Settings settings) {
        return new CleanerConfig(
                settings.getBoolean("log.cleaner.enable"),
                settings.getInt("log.cleaner.threads"),
                settings.getLong("log.cleaner.backoff.ms"),
                settings.getLong("log.cleaner.dedupe.buffer.size"),
                settings.getDouble("log.cleaner.io.buffer.load.factor"),
                settings.getInt("log.cleaner.io.buffer.size"),
                settings.getDouble("log.cleaner.io.max.bytes.per.second"));
    }
}
