package io.moldau.protocol.runtime.system;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.FaultHandler;
import io.moldau.protocol.runtime.Loop;
import java.util.List;

/**
 * All threads of a broker: network loops, partition loops, one controller loop and the background threads, with their
 * names in thread dumps.
 *
 * <p>All are daemon threads: the code that starts a broker keeps the process alive. Immutable; safe from any thread.
 * {@link #close} is called last, after all components on the loops were stopped.
 */
public final class NettyLoops implements AutoCloseable {

    /** The loops that own partitions. */
    public enum Placement {
        /** The network loops: a request needs no thread switch if its connection and its partition share a loop. */
        SHARED,
        /** Separate loops. */
        DEDICATED
    }

    /**
     * More threads than cores: they mostly wait for the disk, and the file system combines syncs that run at the same
     * time.
     */
    private static final int BACKGROUND_THREADS = 4;

    /** Tens of thousands of partitions may each queue a write at the same time, with their first records. */
    private static final int BACKGROUND_QUEUE = 200_000;

    private static final int RESOLVER_QUEUE = 1_000;
    /** Each fetch of old records occupies one while it waits, and a disk serves many requests at a time. */
    private static final int MIN_READ_THREADS = 8;

    private static final int JOB_THREADS = 2;
    private static final int JOB_QUEUE = 1_000;

    /** The largest batch takes a quarter of a gibibyte while it is converted, and all may take half of the heap. */
    private static final long HEAP_BYTES_PER_CONVERSION = 512 << 20;

    private final NettyLoopGroup network;
    private final NettyLoopGroup partitions;
    private final NettyLoopGroup controller;
    private final BackgroundThreads background;
    private final BackgroundThreads resolver;
    private final BackgroundThreads quorumThread;
    private final BackgroundThreads jobThreads;
    private final BackgroundThreads conversionThreads;
    private final BackgroundThreads readThreads;

    /**
     * @param networkLoops at least 1
     * @param partitionLoops at least 1; ignored when {@code placement} is SHARED
     */
    public NettyLoops(int networkLoops, int partitionLoops, Placement placement, FaultHandler faults) {
        this.network = new NettyLoopGroup("network", networkLoops, faults);
        this.partitions =
                placement == Placement.SHARED ? network : new NettyLoopGroup("partition", partitionLoops, faults);
        this.controller = new NettyLoopGroup("controller", 1, faults);
        this.background = new BackgroundThreads("background", BACKGROUND_THREADS, BACKGROUND_QUEUE);
        this.quorumThread = new BackgroundThreads("quorum-log", 1, BACKGROUND_QUEUE);
        this.resolver = new BackgroundThreads("resolver", 1, RESOLVER_QUEUE);
        this.jobThreads = BackgroundThreads.lowPriority("job", JOB_THREADS, JOB_QUEUE);
        this.readThreads = new BackgroundThreads("read", Math.max(MIN_READ_THREADS, networkLoops), BACKGROUND_QUEUE);
        this.conversionThreads = new BackgroundThreads(
                "conversion",
                conversionThreadCount(networkLoops, Runtime.getRuntime().maxMemory()),
                BACKGROUND_QUEUE);
    }

    static int conversionThreadCount(int networkLoops, long heapBytes) {
        return (int) Math.max(1, Math.min(networkLoops / 2, heapBytes / HEAP_BYTES_PER_CONVERSION));
    }

    /** The loops that own connections, as one group for the transport. */
    public NettyLoopGroup networkGroup() {
        return network;
    }

    /** Loops that own connections. */
    public List<NettyLoop> network() {
        return network.loops();
    }

    /** Loops that own partitions; the {@link #network} loops if shared. */
    public List<NettyLoop> partitions() {
        return partitions.loops();
    }

    /** The loop that owns the cluster image while this broker is the controller. */
    public Loop controller() {
        return controller.loops().get(0);
    }

    /** Threads for blocking work. */
    public Background background() {
        return background;
    }

    /** A thread for the log of the quorum, so that no commit waits for the work on partitions. */
    public Background quorumThread() {
        return quorumThread;
    }

    /**
     * Threads of low priority for scans and audits. Separate from the {@link #background} threads, so that no fsync
     * waits for them.
     */
    public Background jobThreads() {
        return jobThreads;
    }

    /** Threads that convert records for old consumers, so that neither a loop nor an fsync waits for that. */
    public Background conversionThreads() {
        return conversionThreads;
    }

    /** Threads that load old records into the page cache, so that neither a loop nor an fsync waits for that. */
    public Background readThreads() {
        return readThreads;
    }

    /**
     * A thread that resolves host names. Separate from the {@link #background} threads: a connection to another broker
     * must not wait until thousands of logs are created.
     */
    public Background resolver() {
        return resolver;
    }

    /** Ends the background threads first, whose results still reach the loops, then the loops. */
    @Override
    public void close() {
        jobThreads.close();
        conversionThreads.close();
        readThreads.close();
        background.close();
        quorumThread.close();
        resolver.close();
        controller.close();
        if (partitions != network) {
            partitions.close();
        }
        network.close();
    }
}
