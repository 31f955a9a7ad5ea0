package io.moldau.broker.metrics;

import com.codahale.metrics.Snapshot;
import io.moldau.protocol.metrics.Distribution;
import java.util.Collection;
import java.util.function.Supplier;

/**
 * Merges the samples of several loops into one distribution. As in Kafka, percentiles favour the last minutes, while
 * the mean, the deviation and the bounds cover all values since the start. One thread ticks; any thread reads.
 */
final class RecentValues {

    /** After this time a value has a weight of 1/e, as in Kafka. */
    private static final double WINDOW_SECONDS = 67;

    private static final double NANOS = 1e9;

    /** Shared by the many distributions that never have a value. */
    private static final Weighted NONE =
            new Weighted(0, new double[Distribution.BUCKETS], new long[Distribution.BUCKETS]);

    private static final Snapshot EMPTY = new DistributionSnapshot(NONE.weights, NONE.counts, 0, 0, 1);

    private final Supplier<? extends Collection<Distribution>> sources;
    private final double scale;
    private volatile Weighted last = NONE;

    /** The plain counts of the buckets at a time, and those counts with less weight for older values. */
    private static final class Weighted {

        private final long atNs;
        private final double[] weights;
        private final long[] counts;

        private Weighted(long atNs, double[] weights, long[] counts) {
            this.atNs = atNs;
            this.weights = weights;
            this.counts = counts;
        }

        double[] plus(long[] now, double weight) {
            double[] sum = new double[now.length];
            for (int i = 0; i < sum.length; i++) {
                sum[i] = weights[i] * weight + (now[i] - counts[i]);
            }
            return sum;
        }
    }

    /**
     * @param sources one for each loop; may grow
     * @param scale converts the unit of the sources to that of the metric
     */
    RecentValues(Supplier<? extends Collection<Distribution>> sources, double scale) {
        this.sources = sources;
        this.scale = scale;
    }

    private static long[] counts(Collection<Distribution> distributions) {
        long[] counts = new long[Distribution.BUCKETS];
        distributions.forEach(source -> source.addTo(counts));
        return counts;
    }

    /** How many values were measured. */
    long count() {
        return sources.get().stream().mapToLong(Distribution::count).sum();
    }

    /** Decays the weights of older values. */
    void tick(long nowNs) {
        Collection<Distribution> distributions = sources.get();
        if (!distributions.isEmpty()) {
            Weighted before = last;
            double seconds = (nowNs - before.atNs) / NANOS;
            long[] now = counts(distributions);
            last = new Weighted(nowNs, before.plus(now, Math.exp(-seconds / WINDOW_SECONDS)), now);
        }
    }

    /** The current values. A reader of an MBean takes a snapshot per attribute, so the empty snapshot is shared. */
    Snapshot snapshot() {
        Collection<Distribution> distributions = sources.get();
        if (distributions.isEmpty()) {
            return EMPTY;
        }
        long[] counts = counts(distributions);
        long sum = 0;
        long max = 0;
        for (Distribution source : distributions) {
            sum += source.sum();
            max = Math.max(max, source.max());
        }
        return new DistributionSnapshot(last.plus(counts, 1), counts, sum, max, scale);
    }
}
