package io.moldau.broker.rules;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.relations.Catalog;
import io.moldau.config.RulesConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the parts of this package share.
 *
 * @param dialer for connections to other brokers; its loop is the controller loop
 * @param listener the inter-broker listener
 * @param jobThreads compile and evaluate the rules
 */
public record RuleContext(
        int brokerId,
        Supplier<RulesConfig> configs,
        Catalog catalog,
        Supplier<MetadataImage> metadata,
        Dialer dialer,
        String listener,
        Background jobThreads,
        RandomGenerator random,
        long heapBytes) {
    /** The settings in force. */
    RulesConfig config() {
        return configs.get();
    }

    Loop loop() {
        return dialer.loop();
    }

    long nowMs() {
        return dialer.clock().monotonicMs();
    }
}
