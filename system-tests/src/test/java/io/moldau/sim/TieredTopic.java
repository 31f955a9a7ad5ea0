package io.moldau.sim;

import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import java.util.Map;

/** The settings of a tiered topic in a simulated cluster. */
final class TieredTopic {
    /** Times that let a short run reach the states of a long one. */
    static final Map<String, String> BROKERS = Map.ofEntries(
            Map.entry(RemoteConfig.ENABLE, "true"),
            Map.entry(RemoteConfig.URL, "file:///bucket"),
            Map.entry("moldau.remote.version", "1"),
            Map.entry("remote.log.manager.task.interval.ms", "100"),
            Map.entry("remote.log.manager.task.retry.backoff.ms", "50"),
            Map.entry("remote.log.manager.task.retry.backoff.max.ms", "1000"),
            Map.entry("moldau.remote.cache.bytes", "65536"),
            Map.entry("moldau.remote.cache.chunk.bytes", "1024"),
            Map.entry("moldau.remote.orphans.recheck.ms", "6000"),
            Map.entry("log.retention.check.interval.ms", "200"),
            Map.entry("log.segment.delete.delay.ms", "500"));

    static final Map<String, String> SETTINGS =
            Map.of(TopicTiering.ENABLE, "true", "local.retention.bytes", "1", "retention.ms", "-1");

    private TieredTopic() {}
}
