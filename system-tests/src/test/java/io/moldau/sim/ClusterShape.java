package io.moldau.sim;

import io.moldau.config.TopicTiering;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The small clusters of the {@link Enumeration}: a broker for each replica of one partition, and later a spare one. */
enum ClusterShape {
    /** Two replicas, either of which may acknowledge alone. */
    PAIR(2, 1, null),
    /** The same with a bucket; the disks keep the last few segments. */
    TIERED_PAIR(2, 1, "300"),
    /** One replica, whose disk keeps little more than the active segment. */
    TIERED_SINGLE(1, 1, "1"),
    /** Three replicas, two of which must acknowledge. */
    TRIO(3, 2, null),
    /** Two replicas and a bucket; the disks keep all that is uploaded. */
    COPIED_PAIR(2, 1, "-1"),
    /** One replica without a bucket. */
    SINGLE(1, 1, null);

    /** Each record fills a segment, and waits are short where no fault depends on them. */
    private static final Map<String, String> BROKERS = Map.ofEntries(
            Map.entry("auto.create.topics.enable", "false"),
            Map.entry("log.segment.bytes", "200"),
            Map.entry("log.retention.check.interval.ms", "200"),
            Map.entry("log.segment.delete.delay.ms", "100"),
            Map.entry("zookeeper.session.timeout.ms", "900"),
            Map.entry("zookeeper.connection.timeout.ms", "6000"),
            Map.entry("replica.fetch.backoff.ms", "100"),
            Map.entry("remote.log.manager.task.retry.backoff.ms", "200"),
            Map.entry("remote.log.manager.task.retry.backoff.max.ms", "200"),
            Map.entry("moldau.remote.orphans.recheck.ms", "400"),
            Map.entry("moldau.remote.alarm.delay.ms", "200"));

    final int replicas;
    final int minInSync;
    private final @Nullable String localBytes;

    ClusterShape(int replicas, int minInSync, @Nullable String localBytes) {
        this.replicas = replicas;
        this.minInSync = minInSync;
        this.localBytes = localBytes;
    }

    boolean isTiered() {
        return localBytes != null;
    }

    Map<String, String> brokerSettings() {
        Map<String, String> all = new TreeMap<>(isTiered() ? TieredTopic.BROKERS : Map.of());
        all.putAll(BROKERS);
        all.put("min.insync.replicas", Integer.toString(minInSync));
        return all;
    }

    /** The user keeps every record for ever. */
    Map<String, String> topicSettings() {
        Map<String, String> all = new TreeMap<>(Map.of("retention.ms", "-1"));
        if (localBytes != null) {
            all.put(TopicTiering.ENABLE, "true");
            all.put("local.retention.bytes", localBytes);
        }
        return all;
    }
}
