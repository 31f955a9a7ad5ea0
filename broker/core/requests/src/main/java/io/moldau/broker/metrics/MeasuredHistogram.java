package io.moldau.broker.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.UniformReservoir;

/** A histogram that shows values recorded by the loops. */
final class MeasuredHistogram extends Histogram implements MetricTable.Ticking {

    private final RecentValues values;

    MeasuredHistogram(RecentValues values) {
        super(new UniformReservoir(1));
        this.values = values;
    }

    @Override
    public void tick(long nowNs) {
        values.tick(nowNs);
    }

    @Override
    public long getCount() {
        return values.count();
    }

    @Override
    public Snapshot getSnapshot() {
        return values.snapshot();
    }
}
