package io.moldau.report.health;

import static io.moldau.report.health.Check.some;
import static io.moldau.report.health.Severity.ADVICE;
import static io.moldau.report.health.Severity.RISK;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Untrusted;
import java.util.List;
import java.util.Map;

/** Checks disk space and retention. */
enum DiskCheck implements Check {
    DISK_ALMOST_FULL {
        @Override
        public void examine(Facts facts, Findings findings) {
            for (LogDirDescription directory : facts.directories()) {
                long freePercent =
                        directory.totalBytes() <= 0 ? 100 : directory.usableBytes() * 100 / directory.totalBytes();
                if (directory.online() && freePercent < MIN_FREE_PERCENT) {
                    findings.add(
                            RISK,
                            where(directory) + ": " + freePercent + " % of the disk are free, "
                                    + gigabytes(directory.usableBytes()),
                            "a broker whose disk is full stops accepting records",
                            "free files that are no logs, " + moreRoom(directory));
                }
            }
        }
    },
    DISK_FILLS {
        @Override
        public void examine(Facts facts, Findings findings) {
            for (LogDirDescription directory : facts.directories()) {
                long hours = hoursUntilFull(directory, facts);
                if (hours < FORECAST_HOURS) {
                    findings.add(
                            RISK,
                            where(directory) + ": at the rate of the last day the disk is full in " + hours
                                    + " hours, before retention deletes enough",
                            "a broker whose disk is full stops accepting records",
                            moreRoom(directory));
                }
            }
        }
    },
    CORDONED_DIRECTORY {
        @Override
        public void examine(Facts facts, Findings findings) {
            for (LogDirDescription directory : facts.directories()) {
                if (!facts.settings().isCordoned(directory)) {
                    continue;
                }
                String options = directory.broker() + " --log-dir " + Untrusted.word(directory.path()) + " --execute";
                int replicas = directory.replicas().size();
                findings.add(
                        replicas == 0 ? ADVICE : RISK,
                        where(directory) + ": the directory is cordoned, and "
                                + (replicas == 0 ? "empty" : "still has " + replicas + " of the broker's replicas"),
                        "new replicas go to the broker's other directories, which fill sooner",
                        (replicas == 0
                                        ? "stop the broker, and take the directory out of log.dirs"
                                        : "finish the drain: moldau broker drain " + options)
                                + "; or lift the cordon: moldau broker undrain " + options);
            }
        }
    },
    FUTURE_TIMESTAMPS {
        @Override
        public void examine(Facts facts, Findings findings) {
            List<TopicPartition> held = facts.future().stream()
                    .filter(name -> isDeletedByAge(name, facts))
                    .toList();
            if (!held.isEmpty()) {
                findings.add(
                        RISK,
                        some(held) + ": records with timestamps in the future",
                        "brokers keep them, and all records after them, until that time and the retention have"
                                + " passed; lookups by time find the wrong records",
                        "correct the clock or the timestamps of the producer; moldau config set"
                                + " message.timestamp.after.max.ms=3600000 --topic "
                                + Untrusted.word(held.get(0).topic()) + " refuses such records");
            }
        }
    };

    private static final int MIN_FREE_PERCENT = 10;
    private static final long FORECAST_HOURS = 7 * 24;
    private static final long MS_PER_HOUR = 3_600_000;

    private static String where(LogDirDescription directory) {
        return "broker " + directory.broker() + ", " + directory.path();
    }

    private static String gigabytes(long bytes) {
        return bytes / 1_000_000_000 + " GB";
    }

    /** Names no command that deletes records: only the owner of a topic knows which may go. */
    private static String moreRoom(LogDirDescription directory) {
        return "enlarge the disk, or move replicas to other brokers: moldau partition reassign; the largest log there is"
                + " of topic " + largest(directory);
    }

    private static String largest(LogDirDescription directory) {
        return directory.replicas().entrySet().stream()
                .max(Map.Entry.comparingByValue((one, other) -> Long.compare(one.bytes(), other.bytes())))
                .map(replica -> Untrusted.word(replica.getKey().topic()))
                .orElse("<topic>");
    }

    private static boolean isDeletedByAge(TopicPartition name, Facts facts) {
        return facts.settings()
                        .ofTopic(name.topic(), "cleanup.policy", "delete")
                        .contains("delete")
                && facts.settings().ofTopic(name.topic(), "retention.ms", 0) >= 0;
    }

    /**
     * The hours until the logs fill the disk at their current rates; a very large number if retention keeps them
     * smaller. Compacted logs do not count: their size depends on the number of keys.
     */
    private static long hoursUntilFull(LogDirDescription directory, Facts facts) {
        double growth = 0;
        double perHour = 0;
        for (Map.Entry<TopicPartition, ReplicaLog> replica :
                directory.replicas().entrySet()) {
            TopicPartition name = replica.getKey();
            long rate = facts.bytesPerHour().getOrDefault(name, 0L);
            double left = finalSize(name, rate, facts) - replica.getValue().bytes();
            if (rate > 0 && left > 0) {
                growth += left;
                perHour += rate;
            }
        }
        return directory.usableBytes() < 0 || growth <= directory.usableBytes()
                ? Long.MAX_VALUE
                : (long) (directory.usableBytes() / perHour);
    }

    /** The size at which a log stops growing, as retention deletes whole segments. */
    private static double finalSize(TopicPartition name, long bytesPerHour, Facts facts) {
        ClusterSettings settings = facts.settings();
        String topic = name.topic();
        if (!settings.ofTopic(topic, "cleanup.policy", "delete").contains("delete")) {
            return 0;
        }
        long maxMs = limitOnDisk(settings, topic, "retention.ms");
        long maxBytes = limitOnDisk(settings, topic, "retention.bytes");
        double byAge = maxMs < 0 ? Double.MAX_VALUE : (double) bytesPerHour * maxMs / MS_PER_HOUR;
        double bySize = maxBytes < 0 ? Double.MAX_VALUE : maxBytes;
        return Math.min(byAge, bySize) + settings.ofTopic(topic, "segment.bytes", 0);
    }

    /** A topic that uploads keeps only its local part. */
    private static long limitOnDisk(ClusterSettings settings, String topic, String key) {
        boolean uploads = Boolean.parseBoolean(settings.ofTopic(topic, TopicTiering.ENABLE, "false"))
                && !Boolean.parseBoolean(settings.ofTopic(topic, TopicTiering.COPY_DISABLE, "false"));
        long local = uploads ? settings.ofTopic(topic, "local." + key, -1) : -1;
        return local >= 0 ? local : settings.ofTopic(topic, key, -1);
    }
}
