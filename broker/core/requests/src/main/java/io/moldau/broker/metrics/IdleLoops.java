package io.moldau.broker.metrics;

import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The idle ratio of the loops. The metrics thread computes it, any thread reads. */
final class IdleLoops implements MetricTable.Ticking {

    private final List<? extends Loop> loops;
    private final long[] lastBusyNs;
    private long lastNs;
    private volatile List<Double> shares;

    /** Since the start, as the average of the loops. */
    private final AtomicLong idleNs = new AtomicLong();

    IdleLoops(List<? extends Loop> loops, long nowNs) {
        this.loops = loops;
        this.lastBusyNs = loops.stream().mapToLong(Loop::busyNs).toArray();
        this.lastNs = nowNs;
        this.shares = loops.stream().map(loop -> 1.0).toList();
    }

    @Override
    public void tick(long nowNs) {
        long elapsedNs = nowNs - lastNs;
        if (elapsedNs <= 0) {
            return;
        }
        Double[] now = new Double[loops.size()];
        double sum = 0;
        for (int i = 0; i < now.length; i++) {
            long busyNs = loops.get(i).busyNs();
            now[i] = Math.min(1, Math.max(0, 1 - (double) (busyNs - lastBusyNs[i]) / elapsedNs));
            lastBusyNs[i] = busyNs;
            sum += now[i];
        }
        shares = List.of(now);
        idleNs.addAndGet((long) (sum / now.length * elapsedNs));
        lastNs = nowNs;
    }

    /** The idle share of one loop, between the last two ticks: 0 to 1. */
    double share(int loop) {
        return shares.get(loop);
    }

    /** The average idle share of all loops. */
    double share() {
        return shares.stream().mapToDouble(each -> each).average().orElse(1);
    }

    /** The average idle time of the loops since the start. */
    long idleNs() {
        return idleNs.get();
    }
}
