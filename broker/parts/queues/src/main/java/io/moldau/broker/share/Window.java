package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.log.Assert;
import io.moldau.config.ShareSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The states of the offsets of a share partition, from its start offset to the last that was delivered, as runs without
 * holes. A change takes effect at once and is never undone; but until it is stored its records go to no member, and the
 * start offset does not pass them. Owned by the partition's loop.
 */
final class Window {
    /**
     * With so many runs no new record is delivered. It bounds what does not count as a lock: unwritten dead letters, and
     * what is done behind a back-off.
     */
    static final int MAX_RUNS = 8192;

    private final List<Run> runs = new ArrayList<>();

    /** Exclusive. */
    private long end;

    /** The sequence of the next write. */
    private long nextWrite;

    /** The highest sequence that is stored. */
    private long stored;

    private boolean changed;

    /** @param sequence with which the state was read */
    Window(ShareState state, long sequence, int deliveryLimit, long nowMs) {
        this.end = state.startOffset();
        this.stored = sequence;
        this.nextWrite = sequence + 1;
        for (ShareState.Range range : state.ranges()) {
            if (range.firstOffset() > end) {
                add(new Run(end, range.firstOffset() - 1, RecordState.AVAILABLE, 0, nowMs));
            }
            var run = new Run(end, range.lastOffset(), range.state(), range.deliveryCount(), nowMs);
            // The reason is not stored.
            run.rejected = run.state == RecordState.ARCHIVING && run.deliveries < deliveryLimit;
            add(run);
        }
        tidy();
    }

    long start() {
        return runs.isEmpty() ? end : runs.get(0).first;
    }

    long end() {
        return end;
    }

    /** In the order of their offsets; a live view. */
    List<Run> runs() {
        return runs;
    }

    /** Adds a run that begins at the end. */
    void add(Run run) {
        runs.add(run);
        end = run.last + 1;
    }

    /** Lets the last run reach to an offset. */
    void extendTo(long last) {
        runs.get(runs.size() - 1).last = last;
        end = last + 1;
    }

    /** The index of the first run that ends at or after an offset; the number of runs if none does. */
    int indexOf(long offset) {
        int low = 0;
        int high = runs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (runs.get(middle).last < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The offsets from {@code first} on, up to {@code last} at most, as a run of their own. */
    Run isolate(long first, long last) {
        int index = indexOf(first);
        Run run = runs.get(index);
        if (run.first < first) {
            run = run.splitAt(first);
            runs.add(++index, run);
        }
        if (run.last > last) {
            runs.add(index + 1, run.splitAt(last + 1));
        }
        return run;
    }

    /** Gives a run a state that has to be stored. */
    void change(Run run, RecordState state, long nowMs) {
        Assert.that(!run.state.isDone() || run.state == state, "a share partition", "a record that is done stays so");
        run.state = state;
        run.sinceMs = nowMs;
        run.untilMs = nowMs;
        run.write = demandWrite();
    }

    /** Archives offsets that have no record for members. Those that a member holds stay until it lets them go. */
    void skip(long first, long last, long nowMs) {
        for (long at = Math.max(first, start()); at <= last && at < end; ) {
            Run run = runs.get(indexOf(at));
            if (run.state == RecordState.AVAILABLE) {
                run = isolate(at, last);
                run.deliveries = 0;
                change(run, RecordState.ARCHIVED, nowMs);
            }
            at = run.last + 1;
        }
        if (last >= end) {
            if (runs.isEmpty() || !runs.get(runs.size() - 1).isVoid()) {
                add(new Run(end, last, RecordState.ARCHIVED, 0, nowMs));
            }
            extendTo(last);
            change(runs.get(runs.size() - 1), RecordState.ARCHIVED, nowMs);
        }
    }

    /** Forgets the offsets from this one on: other records are going to have them. */
    void truncateTo(long offset) {
        runs.removeIf(run -> run.first >= offset);
        if (!runs.isEmpty()) {
            extendTo(offset - 1);
        }
        end = offset;
        demandWrite();
    }

    boolean isStored(Run run) {
        return run.write <= stored;
    }

    /** Whether a member may get the records now. */
    boolean isReady(Run run, long nowMs) {
        return run.state == RecordState.AVAILABLE && isStored(run) && run.untilMs <= nowMs;
    }

    /** The first offset from this one on that a member may get again; at least the end if there is none. */
    long nextReady(long offset, long nowMs) {
        for (int i = indexOf(offset); i < runs.size(); i++) {
            if (isReady(runs.get(i), nowMs)) {
                return Math.max(offset, runs.get(i).first);
            }
        }
        return Math.max(offset, end);
    }

    /** How many records members may get again now. */
    long ready(long nowMs) {
        long ready = 0;
        for (Run run : runs) {
            ready += isReady(run, nowMs) ? run.size() : 0;
        }
        return ready;
    }

    long heldBy(String member) {
        long held = 0;
        for (Run run : runs) {
            held += run.isHeldBy(member) ? run.size() : 0;
        }
        return held;
    }

    /**
     * The records that count towards the limit of locks: as in Kafka all from the first open one on. With a back-off
     * only the open ones, or each back-off would stop the queue.
     */
    long inFlight(ShareSettings settings) {
        long open = 0;
        long behind = 0;
        long unstored = 0;
        for (Run run : runs) {
            if (run.isOpen()) {
                open += run.size();
            } else if (!run.isVoid()) {
                behind += open > 0 && settings.backoffMs() == 0 ? run.size() : 0;
                unstored += isStored(run) ? 0 : run.size();
            }
        }
        // Members need not wait for one write; but what a failover would deliver again is bounded.
        return Math.max(open + behind, open + unstored - settings.maxLocks());
    }

    /** How many records beyond the end may be delivered. */
    long room(ShareSettings settings) {
        return runs.size() >= MAX_RUNS ? 0 : Math.max(0, settings.maxLocks() - inFlight(settings));
    }

    /** Asks for a write, and returns its sequence. */
    long demandWrite() {
        changed = true;
        return nextWrite;
    }

    boolean needsWrite() {
        return changed;
    }

    /** Returns the sequence for a write of the present state. */
    long beginWrite() {
        changed = false;
        return nextWrite++;
    }

    long stored() {
        return stored;
    }

    void onStored(long sequence) {
        // A difference, because the first sequence comes from the store and may overflow.
        Assert.that(nextWrite - sequence > 0, "a share partition", "only a write that has begun is stored");
        stored = Math.max(stored, sequence);
        tidy();
    }

    /** The state to store. A delivery that has not ended is not in it. */
    ShareState state(long stateEpoch, int logEpoch) {
        List<ShareState.Range> ranges = new ArrayList<>();
        long start = start();
        for (Run run : runs) {
            boolean acquired = run.state == RecordState.ACQUIRED;
            RecordState state = acquired ? RecordState.AVAILABLE : run.state;
            int deliveries = acquired ? run.deliveries - 1 : run.deliveries;
            if (run.first == start && state.isDone()) {
                start = run.last + 1;
            } else if (state != RecordState.AVAILABLE || deliveries > 0) {
                long first = run.first;
                ShareState.Range before = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
                if (before != null
                        && before.lastOffset() + 1 == first
                        && before.state() == state
                        && before.deliveryCount() == deliveries) {
                    first = ranges.remove(ranges.size() - 1).firstOffset();
                }
                ranges.add(new ShareState.Range(first, run.last, state, deliveries));
            }
        }
        return new ShareState(stateEpoch, start, Collections.unmodifiableList(ranges), logEpoch);
    }

    /** Moves the start offset past what is done and stored, and joins runs that no longer differ. */
    private void tidy() {
        int kept = 0;
        boolean behindOpen = false;
        for (int i = 0; i < runs.size(); i++) {
            Run run = runs.get(i);
            if (kept == 0 ? !(run.state.isDone() && isStored(run)) : !join(runs.get(kept - 1), run, behindOpen)) {
                runs.set(kept++, run);
            }
            behindOpen |= run.isOpen();
        }
        runs.subList(kept, runs.size()).clear();
    }

    private boolean join(Run left, Run right, boolean behindOpen) {
        if (!isStored(left) || !isStored(right)) {
            return false;
        } else if (left.state.isDone() && right.state.isDone()) {
            // Before the first open record nothing counts as a lock, so only dead letters need to stand out.
            if (behindOpen && (left.state != right.state || left.isVoid() != right.isVoid())) {
                return false;
            }
            left.state = left.state == right.state ? left.state : RecordState.ARCHIVED;
            left.deliveries = Math.max(left.deliveries, right.deliveries);
        } else if (left.state != RecordState.ARCHIVING
                || right.state != RecordState.ARCHIVING
                || left.deliveries != right.deliveries
                || left.rejected != right.rejected) {
            return false;
        }
        left.last = right.last;
        return true;
    }
}
