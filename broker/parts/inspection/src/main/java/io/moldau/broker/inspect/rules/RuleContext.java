package io.moldau.broker.inspect.rules;

import io.moldau.broker.control.Peers;
import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.RulesConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What the parts of this package share.
 *
 * @param peers for connections to other brokers; its loop is the controller loop
 */
public record RuleContext(
        int brokerId,
        Supplier<RulesConfig> configs,
        Catalog catalog,
        Supplier<MetadataImage> metadata,
        Peers peers,
        Background background,
        Background jobThreads,
        long heapBytes) {
    /** Up to this size of the cluster, samples have the configured interval. */
    private static final int PARTITIONS_PER_INTERVAL = 5_000;

    /** The time between samples. It grows with a large cluster, so that they take a fixed share of a processor. */
    long intervalMs() {
        long partitions = Math.max(PARTITIONS_PER_INTERVAL, metadata.get().partitionCount());
        return config().intervalMs() * partitions / PARTITIONS_PER_INTERVAL;
    }

    /** The settings in force. */
    RulesConfig config() {
        return configs.get();
    }

    /**
     * Where rules are compiled and evaluated. The shipped invariants take little time and should not wait on a busy
     * machine; loaded files may take long, and must not hold up the flushes of logs.
     */
    Background threadsFor(Map<String, String> files) {
        return Set.of(RuleSet.INVARIANTS).containsAll(files.keySet()) ? background : jobThreads;
    }

    Loop loop() {
        return peers.loop();
    }

    long nowMs() {
        return peers.dialer().clock().monotonicMs();
    }
}
