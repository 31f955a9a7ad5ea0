package io.moldau.broker.snapshot;

import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.runtime.Clock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures how fast the disks of the log directories fill. One thread samples, not a loop; any thread reads. */
public final class DiskGrowth {
    /** Spans three rounds of retention at its default interval, so that deletions count as well. */
    static final long WINDOW_MS = 15 * 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(DiskGrowth.class);

    private record Sample(long atMs, long freeBytes) {}

    private final List<Disk> disks;
    private final Clock clock;
    private final Map<String, Deque<Sample>> samples = new HashMap<>();
    private final Map<String, Long> rates = new ConcurrentHashMap<>();
    private final Map<String, Long> freeBytes = new ConcurrentHashMap<>();

    public DiskGrowth(List<Disk> disks, Clock clock) {
        this.disks = disks;
        this.clock = clock;
    }

    /** Asks each file system for its free space. */
    public void sample() {
        for (Disk disk : disks) {
            try {
                add(disk.name(), new Sample(clock.monotonicMs(), disk.usableBytes()));
            } catch (IOException e) {
                LOG.debug("the free space of {} is unknown", disk.name(), e);
                rates.remove(disk.name());
            }
        }
    }

    private void add(String logDir, Sample latest) {
        Deque<Sample> window = samples.computeIfAbsent(logDir, name -> new ArrayDeque<>());
        window.add(latest);
        freeBytes.put(logDir, latest.freeBytes());
        while (latest.atMs() - window.getFirst().atMs() > WINDOW_MS) {
            window.removeFirst();
        }
        Sample first = window.getFirst();
        if (latest.atMs() > first.atMs()) {
            rates.put(
                    logDir,
                    TimeUnit.SECONDS.toMillis(1)
                            * (first.freeBytes() - latest.freeBytes())
                            / (latest.atMs() - first.atMs()));
        }
    }

    /** The loss of free space; null before the second sample. */
    @Nullable
    Long bytesPerSecond(String logDir) {
        return rates.get(logDir);
    }

    /** How long the free space lasts at the present loss; {@link Long#MAX_VALUE} if none is measured. */
    public long msUntilFull(String logDir) {
        long rate = rates.getOrDefault(logDir, 0L);
        return rate <= 0 ? Long.MAX_VALUE : TimeUnit.SECONDS.toMillis(freeBytes.getOrDefault(logDir, 0L) / rate);
    }
}
