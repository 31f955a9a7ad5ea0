package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses and locks the records for one fetch of a member, from the batches that it is offered in order. */
final class Acquisition {
    /** By so many records the rest of a batch may exceed the limit of locks. */
    static final int MAX_EXCESS = 10_000;

    private final Window window;
    private final String member;
    private final AcquireLimits limits;
    private final ShareSettings settings;
    private final long fairShare;
    private final long nowMs;

    /** From so many failed deliveries on a record is suspected of making its members fail. */
    private final int suspectFrom;

    private final List<Acquired.Range> ranges = new ArrayList<>(2);
    private long room;
    private int count;

    /** The run that was locked last. */
    private @Nullable Run current;

    /** How many records the fetch may get, once it has a suspect; 0 before. */
    private long withSuspects;

    private boolean full;

    /** @param fairShare the most records that leave enough to the other members */
    Acquisition(
            Window window, String member, AcquireLimits limits, ShareSettings settings, long fairShare, long nowMs) {
        this.window = window;
        this.member = member;
        this.limits = limits;
        this.settings = settings;
        this.fairShare = fairShare;
        this.nowMs = nowMs;
        this.suspectFrom = Math.max(2, (settings.deliveryLimit() + 1) / 2);
        this.room = window.room(settings);
    }

    /** The first offset from this one on that the member may get, or −1. */
    long next(long offset) {
        long next = full ? -1 : window.nextReady(offset, nowMs);
        return next >= window.end() && (room <= 0 || count >= limits.maxRecords()) ? -1 : next;
    }

    /** These offsets have no records for members. */
    void skip(long first, long last) {
        window.skip(first, last, nowMs);
    }

    /**
     * Takes what it may of one batch.
     *
     * @param first at most the end of the window
     * @return whether it took any
     */
    boolean offer(long first, long last) {
        int before = count;
        for (long at = next(first); at >= 0 && at <= last; ) {
            long taken = at < window.end() ? takeAgain(at, last, count == before) : takeNew(at, last, count == before);
            full = taken == 0;
            at = taken == last - at + 1 ? -1 : next(at + taken);
        }
        return count > before;
    }

    private long takeNew(long first, long last, boolean beginsBatch) {
        long most = limits.recordLimit() ? Math.min(room, limits.maxRecords() - count) : room + MAX_EXCESS;
        long size = fairly(Math.min(last - first + 1, most), beginsBatch);
        if (size == 0) {
            return 0;
        }
        Run run = current;
        boolean continues = run != null
                && run.last + 1 == first
                && run.origin + run.originSize == first
                && run.deliveries == 1
                && (limits.recordLimit() || run.size() < limits.batchSize());
        if (run != null && continues) {
            window.extendTo(first + size - 1);
            run.originSize += size;
            note(run, first, size, true);
        } else if (withSuspects == 0) {
            run = new Run(first, first + size - 1, RecordState.AVAILABLE, 0, nowMs);
            window.add(run);
            lock(run, false);
        } else {
            return 0;
        }
        room -= size;
        return size;
    }

    private long takeAgain(long first, long last, boolean beginsBatch) {
        Run run = window.runs().get(window.indexOf(first));
        Run previous = current;
        // What was delivered together comes again together, as in Kafka.
        boolean together = previous != null && previous.origin == run.origin && run.deliveries > 0;
        boolean suspect = run.deliveries >= suspectFrom;
        boolean lastChance = settings.deliveryLimit() > 2 && run.deliveries >= settings.deliveryLimit() - 1;
        boolean satisfied = count >= limits.maxRecords() && (beginsBatch || limits.recordLimit());
        if (count > 0 && (lastChance || (!together && (suspect || withSuspects > 0 || satisfied)))) {
            return 0;
        }
        if (suspect && withSuspects == 0) {
            int halvings = Math.min(Long.SIZE - 1, run.deliveries - suspectFrom + 1);
            withSuspects = lastChance ? 1 : Math.max(1, run.originSize >> halvings);
        }
        long size = Math.min(last, run.last) - first + 1;
        size = withSuspects > 0 ? Math.min(size, withSuspects - count) : size;
        size = fairly(limits.recordLimit() ? Math.min(size, limits.maxRecords() - count) : size, beginsBatch);
        if (size <= 0) {
            return 0;
        }
        boolean continues = previous != null
                && previous.last + 1 == first
                && previous.origin == run.origin
                && previous.deliveries == run.deliveries + 1;
        if (previous != null && continues && size < run.size()) {
            // No run for each batch.
            previous.last += size;
            run.first += size;
            note(previous, first, size, true);
        } else {
            lock(window.isolate(first, first + size - 1), continues);
        }
        return size;
    }

    /** A batch that is divided is sent to each of its members, so only the first one of a fetch is. */
    private long fairly(long size, boolean beginsBatch) {
        if (size <= fairShare - count) {
            return size;
        }
        return count > 0 && beginsBatch ? 0 : fairShare - count;
    }

    private void lock(Run run, boolean continues) {
        run.state = RecordState.ACQUIRED;
        run.deliveries++;
        run.member = member;
        run.sinceMs = nowMs;
        run.untilMs = nowMs + settings.lockDurationMs();
        note(run, run.first, run.size(), continues);
    }

    private void note(Run run, long first, long size, boolean continues) {
        long from = continues ? ranges.remove(ranges.size() - 1).firstOffset() : first;
        ranges.add(new Acquired.Range(from, first + size - 1, run.deliveries));
        count += (int) size;
        current = run;
    }

    boolean isEmpty() {
        return count == 0;
    }

    Acquired result(LogSlice slice) {
        return new Acquired(ErrorCode.NONE, slice, ranges, count, settings.lockDurationMs());
    }
}
