package io.moldau.broker.metrics;

import com.codahale.metrics.Snapshot;
import io.moldau.protocol.metrics.Distribution;
import java.io.OutputStream;

/** The statistics of a distribution at one moment. Immutable. */
final class DistributionSnapshot extends Snapshot {

    private final double[] weights;
    private final long[] counts;
    private final long count;
    private final long sum;
    private final long max;
    private final double scale;

    /**
     * @param weights of the buckets, for percentiles
     * @param counts of the buckets
     * @param sum of all values
     * @param max the largest value
     * @param scale converts values to the unit of the metric
     */
    DistributionSnapshot(double[] weights, long[] counts, long sum, long max, double scale) {
        this.weights = weights;
        this.counts = counts;
        this.sum = sum;
        this.max = max;
        this.scale = scale;
        long all = 0;
        for (long bucket : counts) {
            all += bucket;
        }
        this.count = all;
    }

    @Override
    public double getValue(double quantile) {
        double total = 0;
        for (double weight : weights) {
            total += weight;
        }
        double cumulative = 0;
        for (int bucket = 0; bucket < weights.length; bucket++) {
            cumulative += weights[bucket];
            if (weights[bucket] > 0 && cumulative >= quantile * total) {
                return Math.min(middle(bucket), (double) max) * scale;
            }
        }
        return max * scale;
    }

    private static double middle(int bucket) {
        return (Distribution.lowerBound(bucket) + Distribution.lowerBound(bucket + 1) - 1) / 2.0;
    }

    /** Empty: individual values are not kept. */
    @Override
    public long[] getValues() {
        return new long[0];
    }

    @Override
    public int size() {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }

    @Override
    public long getMax() {
        return Math.round(max * scale);
    }

    @Override
    public double getMean() {
        return count == 0 ? 0 : sum * scale / count;
    }

    @Override
    public long getMin() {
        for (int bucket = 0; bucket < counts.length; bucket++) {
            if (counts[bucket] > 0) {
                return Math.round(Distribution.lowerBound(bucket) * scale);
            }
        }
        return 0;
    }

    @Override
    public double getStdDev() {
        if (count < 2) {
            return 0;
        }
        double mean = (double) sum / count;
        double squares = 0;
        for (int bucket = 0; bucket < counts.length; bucket++) {
            double distance = middle(bucket) - mean;
            squares += counts[bucket] * distance * distance;
        }
        return Math.sqrt(squares / (count - 1)) * scale;
    }

    @Override
    public void dump(OutputStream output) {
        throw new UnsupportedOperationException("the single values are not kept");
    }
}
