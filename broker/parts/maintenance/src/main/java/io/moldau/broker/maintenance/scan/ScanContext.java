package io.moldau.broker.maintenance.scan;

import io.moldau.broker.control.Peers;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Supplier;

/**
 * What the scans of one broker share.
 *
 * @param peers its loop owns the scans. Its random numbers must be hard to guess: the id of a scan gives access to its
 *     results
 */
public record ScanContext(
        int brokerId, Jobs jobs, ReplicaScanner local, Supplier<MetadataImage> metadata, Peers peers) {
    Loop loop() {
        return peers.loop();
    }

    long nowMs() {
        return peers.dialer().clock().monotonicMs();
    }
}
