package io.moldau.broker.partition;

import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Replies that wait until an offset of one partition reaches a target. The offset only rises: it is the high watermark
 * for acks=all, the low watermark for DeleteRecords, or the recovery point for acknowledgements that require the disk.
 * Owned by the partition's loop.
 *
 * <p>The queue is sorted by target, so completing costs O(completed). The shard expires replies at intervals, as long
 * as there are any. Bounded by the unanswered requests that connections may have.
 */
final class OffsetWaiters {

    /**
     * One reply.
     *
     * @param target what the offset must reach
     * @param deadlineMs on the monotonic clock
     * @param reply runs once, on the partition's loop
     */
    private record Parked(long target, long deadlineMs, Consumer<ErrorCode> reply) {}

    private final Deque<Parked> parked = new ArrayDeque<>(0);

    /** Replies with NONE when {@code offset} has reached the target: now or later. */
    void await(long offset, long target, long deadlineMs, Consumer<ErrorCode> reply) {
        if (target <= offset) {
            reply.accept(ErrorCode.NONE);
        } else {
            park(new Parked(target, deadlineMs, reply));
        }
    }

    private void park(Parked next) {
        if (parked.isEmpty() || parked.getLast().target() <= next.target()) {
            parked.addLast(next);
        } else {
            insert(next);
        }
    }

    /**
     * Appends arrive in the order of their targets, except the repetition of an earlier batch by an idempotent
     * producer.
     */
    private void insert(Parked late) {
        Deque<Parked> behind = new ArrayDeque<>();
        while (!parked.isEmpty() && parked.getLast().target() > late.target()) {
            behind.addFirst(parked.removeLast());
        }
        parked.addLast(late);
        parked.addAll(behind);
    }

    /** The offset has risen: replies with NONE to every request whose target it has reached. */
    void completeUpTo(long offset) {
        while (!parked.isEmpty() && parked.peekFirst().target() <= offset) {
            parked.removeFirst().reply().accept(ErrorCode.NONE);
        }
    }

    /** Replies with REQUEST_TIMED_OUT where the deadline has passed; the records stay in the log. */
    void expire(long nowMs) {
        List<Parked> late = new ArrayList<>(0);
        for (Iterator<Parked> each = parked.iterator(); each.hasNext(); ) {
            Parked next = each.next();
            if (next.deadlineMs() <= nowMs) {
                each.remove();
                late.add(next);
            }
        }
        // Not within the loop above, as a reply may add another one to the queue.
        late.forEach(each -> each.reply().accept(ErrorCode.REQUEST_TIMED_OUT));
    }

    /** Replies to every request with this error: the partition lost its leadership or its disk. */
    void failAll(ErrorCode error) {
        while (!parked.isEmpty()) {
            parked.removeFirst().reply().accept(error);
        }
    }

    boolean isEmpty() {
        return parked.isEmpty();
    }
}
