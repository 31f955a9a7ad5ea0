package io.moldau.broker.maintenance.scan;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the scans of one broker share.
 *
 * @param dialer reaches other brokers; its loop owns the scans
 * @param listener the inter-broker listener
 * @param random must be hard to guess: the id of a scan gives access to its results
 */
public record ScanContext(
        int brokerId,
        Jobs jobs,
        ReplicaScanner local,
        Supplier<MetadataImage> metadata,
        Dialer dialer,
        String listener,
        RandomGenerator random) {
    Loop loop() {
        return dialer.loop();
    }

    long nowMs() {
        return dialer.clock().monotonicMs();
    }
}
