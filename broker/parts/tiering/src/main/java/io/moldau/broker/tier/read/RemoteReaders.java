package io.moldau.broker.tier.read;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Creates the readers of a broker's tiered replicas. The readers of one loop share its caches. */
public final class RemoteReaders {
    /** For the manifests, pages and maps of segments. */
    private static final int HEAP_BYTES = 32 << 20;

    private final ReadPorts ports;

    /**
     * Prepares the reads; touches neither disk nor store.
     *
     * @param threads may wait for the disk
     * @param loops the number of partition loops
     */
    public RemoteReaders(TierPorts tier, Background threads, ReadMeter meter, int loops) {
        this(tier.config(), threads, tier.clock(), tier.random(), meter, loops);
    }

    RemoteReaders(
            Supplier<RemoteConfig> config,
            Background threads,
            Clock clock,
            RandomGenerator random,
            ReadMeter meter,
            int loops) {
        this.ports = new ReadPorts(
                config,
                threads,
                clock,
                random,
                meter,
                loops,
                new Counters<>(CacheMetric.class),
                new CleanerThrottle(Double.MAX_VALUE, clock.nanos()),
                new AtomicLong());
    }

    /** Any thread. */
    public Counters<CacheMetric> counters() {
        return ports.counters();
    }

    /** Creates the caches of a loop. The result creates the reader of a log and its objects, on that loop. */
    public BiFunction<Log, RemotePartition, RemoteRecords> on(Loop loop) {
        var objects = new ObjectCache(HEAP_BYTES / ports.loops());
        var chunks = new ChunkCache(ports, loop);
        return (log, partition) -> new RemoteReader(
                log, new RemoteSegmentFinder(log, partition, objects, chunks.chunkBytes()), chunks, ports, loop);
    }
}
