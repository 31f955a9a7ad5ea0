package io.moldau.broker.api.share;

import io.moldau.broker.api.share.ShareTarget.Source;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.network.Request;
import io.moldau.broker.share.AcquireLimits;
import io.moldau.broker.share.Acquired;
import io.moldau.broker.share.ByteMinimum;
import io.moldau.broker.share.ShareShard;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 *
 * <p>A fetch with a minimum of bytes locks nothing while it waits. When one partition completes that minimum, or the time
 * is over, a last round takes what the others have.
 */
final class AcquireOperation {
    /** Each slice keeps a file open until the response is sent. */
    private static final int MAX_SLICES = 1_000;

    /** How long a fetch without any wait of its own gives its partitions to load; each new session needs that. */
    private static final int LOADING_WAIT_MS = 500;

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
    private volatile boolean isOverdue;

    /** Null if one record is enough. */
    private @Nullable ByteMinimum minimum;

    /** The partitions for which a fetch waits that waits for no records; null for other fetches. */
    private final @Nullable Set<Source> loading;

    private boolean isLastRound;

    private int seen = 1;
    private int records;
    private int bytes;
    private Loop.@Nullable Timer timer;

    /**
     * @param inTurn not empty
     * @param limits of the whole response
     * @param minBytes 0 or less to answer once the partitions are loaded
     * @param maxWaitMs 0 or less for the same
     * @param done runs once, on any of the loops, with the partitions that have records or an error; takes the slices
     */
    AcquireOperation(
            Request request,
            List<Source> inTurn,
            AcquireLimits limits,
            int minBytes,
            int maxWaitMs,
            Consumer<Map<Source, Acquired>> done) {
        this.request = request;
        this.limits = limits;
        this.maxWaitMs = maxWaitMs > 0 ? maxWaitMs : LOADING_WAIT_MS;
        this.mayWait = true;
        int wanted = maxWaitMs > 0 ? Math.max(0, Math.min(minBytes, limits.maxBytes())) : 0;
        this.minimum = wanted == 1 ? null : new ByteMinimum(wanted);
        this.loading = wanted == 0 ? new HashSet<>() : null;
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
            } else if (!results.isEmpty()
                    || !mayWait
                    || !request.isAwaited()
                    || (loading != null && loading.isEmpty())) {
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
        if (isLastRound ? results.containsKey(source) : source.isAwaited) {
            return;
        }
        try {
            source.attachment.expect(minimum);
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
            } else if (loading != null && !source.attachment.isLoading()) {
                loading.remove(source);
            } else if (results.isEmpty() && mayWait) {
                if (loading != null) {
                    loading.add(source);
                }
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
            timer = loop.schedule(maxWaitMs, () -> {
                isOverdue = true;
                hurry();
            });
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
        if (minimum != null && !minimum.isZero() && (isOverdue || !results.isEmpty())) {
            minimum = null;
            mayWait = false;
            isLastRound = true;
            start();
            return;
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
