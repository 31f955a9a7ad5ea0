package io.moldau.config;

import java.util.List;

/**
 * A broker's log directories, and their recovery and maintenance. Settings of single partitions are in {@link
 * TopicConfig}.
 *
 * @param directories as configured; relative ones start at the working directory
 * @param recoveryThreadsPerDirectory threads that recover one directory's logs at start
 * @param flushCheckIntervalMs how often partitions are checked for unsynced records that are old enough to sync
 */
public record StorageConfig(
        List<String> directories,
        int recoveryThreadsPerDirectory,
        long retentionCheckIntervalMs,
        long flushCheckIntervalMs,
        long highWatermarkIntervalMs,
        long producerIdExpirationMs,
        long producerIdCheckIntervalMs,
        CleanerConfig cleaner,
        AuditConfig audit) {

    static StorageConfig of(Settings settings, ConfigValidation validation) {
        List<String> directories = settings.getList("log.dirs");
        if (directories.isEmpty() || directories.contains("")) {
            validation.problem("log.dirs=" + String.join(",", directories) + ": must name at least one directory");
        } else if (directories.stream().distinct().count() < directories.size()) {
            validation.problem("log.dirs=" + String.join(",", directories) + ": names a directory twice");
        }
        // A stored cordon may outlive its directory, and must not keep other stored settings from taking effect.
        if (settings.entry(KeyTable.broker().get(LogMoveConfig.CORDONED)).source()
                == ConfigSource.STATIC_BROKER_CONFIG) {
            LogMoveConfig.problemOfCordon(String.join(",", settings.getList(LogMoveConfig.CORDONED)), settings)
                    .ifPresent(validation::problem);
        }
        return new StorageConfig(
                directories,
                settings.getInt("num.recovery.threads.per.data.dir"),
                settings.getLong("log.retention.check.interval.ms"),
                settings.getLong("log.flush.scheduler.interval.ms"),
                settings.getLong("replica.high.watermark.checkpoint.interval.ms"),
                settings.getLong("producer.id.expiration.ms"),
                settings.getLong("producer.id.expiration.check.interval.ms"),
                CleanerConfig.of(settings),
                AuditConfig.of(settings));
    }
}
