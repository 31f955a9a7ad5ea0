package io.moldau.broker.api.share;

import io.moldau.broker.api.share.ShareTarget.Source;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.network.Request;
import io.moldau.broker.share.AcquireLimits;
import io.moldau.broker.share.Acquired;
import io.moldau.broker.share.ShareShard;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One share fetch on its way through the partition loops. It visits one shard after the other and carries its limits
 * along, until it has records or an error. Otherwise it parks, and holds no thread.
 *
 * <p>A parked fetch goes on in the loop that wakes it, which saves two changes of thread for each record that finds an
 * idle member. {@link #signals} decides which loop that is: the fields belong to the one that has raised it from 0, and
 * pass on with the visits.
 */
final class AcquireOperation {
    /** Each slice keeps a file open until the response is sent. */
    private static final int MAX_SLICES = 1_000;

    /** The partitions of one shard, in their turn. */
    private static final class Stop {
        final Loop loop;
        final List<Source> sources = new ArrayList<>();
        boolean hasWaited;

        Stop(Loop loop) {
            this.loop = loop;
        }
    }

    private final Request request;
    private final AcquireLimits limits;
    private final int maxWaitMs;
    private final Consumer<Map<Source, Acquired>> done;
    private final List<Stop> stops;
    private final Map<Source, Acquired> results = new HashMap<>();

    /** The wake-ups that no finished round has seen; 0 while parked, and never again after the end. */
    private final AtomicInteger signals = new AtomicInteger(1);

    private volatile boolean mayWait;

    private int seen = 1;
    private int records;
    private int bytes;
    private Loop.@Nullable Timer timer;

    /**
     * @param inTurn not empty
     * @param limits of the whole response
     * @param maxWaitMs 0 or less to answer at once
     * @param done runs once, on any of the loops, with the partitions that have records or an error; takes the slices
     */
    AcquireOperation(
            Request request,
            List<Source> inTurn,
            AcquireLimits limits,
            int maxWaitMs,
            Consumer<Map<Source, Acquired>> done) {
        this.request = request;
        this.limits = limits;
        this.maxWaitMs = maxWaitMs;
        this.mayWait = maxWaitMs > 0;
        this.done = done;
        Map<ShareShard, Stop> byShard = new LinkedHashMap<>();
        for (Source source : inTurn) {
            byShard.computeIfAbsent(source.shard, shard -> new Stop(shard.loop()))
                    .sources
                    .add(source);
        }
        this.stops = List.copyOf(byShard.values());
    }

    void start() {
        visit(0, stops.size());
    }

    /** Ends the wait for records; any thread, at any time. */
    void hurry() {
        mayWait = false;
        if (signals.getAndIncrement() == 0) {
            finish();
        }
    }

    private void onTurn(int stop, Source source) {
        source.isAwaited = false;
        if (signals.getAndIncrement() == 0) {
            seen = 1;
            visit(stop, 1);
        }
    }

    /** Visits {@code count} stops from this one on. */
    private void visit(int index, int count) {
        Stop stop = stops.get(index);
        stop.loop.run(() -> {
            long started = request.quotas().startWork();
            try {
                for (int i = 0; i < stop.sources.size() && hasRoom(); i++) {
                    acquire(index, stop.sources.get(i));
                }
            } finally {
                request.quotas().endWork(started);
            }
            if (count > 1 && hasRoom()) {
                visit((index + 1) % stops.size(), count - 1);
            } else if (!results.isEmpty() || !mayWait || !request.isAwaited()) {
                finish();
            } else {
                park(index);
            }
        });
    }

    private boolean hasRoom() {
        return records < limits.maxRecords()
                && bytes < limits.maxBytes()
                && results.size() < MAX_SLICES
                && request.isAwaited();
    }

    private void acquire(int stop, Source source) {
        if (source.isAwaited) {
            return;
        }
        try {
            Acquired acquired = source.attachment.acquire(new AcquireLimits(
                    limits.maxRecords() - records,
                    limits.batchSize(),
                    limits.maxBytes() - bytes,
                    bytes == 0,
                    limits.recordLimit()));
            if (!acquired.isEmpty() || acquired.error() != ErrorCode.NONE) {
                results.put(source, acquired);
                records += acquired.count();
                bytes += acquired.slice().sizeInBytes();
            } else if (results.isEmpty() && mayWait) {
                source.isAwaited = true;
                stops.get(stop).hasWaited = true;
                source.attachment.await(() -> onTurn(stop, source));
            }
        } catch (RuntimeException e) {
            // The other partitions may have locked records, and the session waits for the end of this fetch.
            results.put(source, new Acquired(request.errorOf(e).error(), LogSlice.empty(-1), List.of(), 0, 0));
        }
    }

    private void park(int index) {
        Loop loop = stops.get(index).loop;
        if (timer == null) {
            timer = loop.schedule(maxWaitMs, this::hurry);
        }
        int unseen = signals.addAndGet(-seen);
        if (unseen > 0) {
            seen = unseen;
            loop.execute(() -> visit(index, stops.size()));
        }
    }

    private void finish() {
        if (timer != null) {
            timer.cancel();
        }
        // Posted before the answer, so that they precede the next fetch of the session.
        for (Stop stop : stops) {
            if (stop.hasWaited) {
                stop.loop.run(() -> stop.sources.forEach(source -> {
                    source.isAwaited = false;
                    source.attachment.stopWaiting();
                }));
            }
        }
        done.accept(results);
    }
}
