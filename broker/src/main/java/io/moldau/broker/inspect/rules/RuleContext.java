package io.moldau.broker.inspect.rules;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.RulesConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the parts of this package share.
 *
 * @param dialer for connections to other brokers; its loop is the controller loop
 * @param listener the inter-broker listener
 */
public record RuleContext(
        int brokerId,
        Supplier<RulesConfig> configs,
        Catalog catalog,
        Supplier<MetadataImage> metadata,
        Dialer dialer,
        String listener,
        Background background,
        Background jobThreads,
        RandomGenerator random,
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
        return dialer.loop();
    }

    long nowMs() {
        return dialer.clock().monotonicMs();
    }
}
