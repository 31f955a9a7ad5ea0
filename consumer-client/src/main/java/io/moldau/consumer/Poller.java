package io.moldau.consumer;

import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.fetch.PartitionEvent;
import io.moldau.consumer.group.GroupEvent;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Polls: takes the loop's events, acts on them, and waits for more. User's thread only. */
final class Poller<K, V> {

    private final int maxPollRecords;
    private final Clock clock;
    private final BackgroundEvents events;
    private final Assignment assignment;
    private final FetchBuffer<K, V> buffer;
    private final @Nullable GroupMember member;
    private final ConsumerMetrics metrics;

    /**
     * Reads what {@code buffer} holds.
     *
     * @param buffer closed with this
     * @param member null without a {@code group.id}
     */
    Poller(
            int maxPollRecords,
            Clock clock,
            BackgroundEvents events,
            Assignment assignment,
            FetchBuffer<K, V> buffer,
            @Nullable GroupMember member,
            ConsumerMetrics metrics) {
        this.maxPollRecords = maxPollRecords;
        this.clock = clock;
        this.events = events;
        this.assignment = assignment;
        this.buffer = buffer;
        this.member = member;
        this.metrics = metrics;
    }

    /** The next records; none if none came in time. */
    List<ConsumerRecord<K, V>> poll(Duration timeout) {
        events.checkState();
        metrics.recordPoll();
        Deadline deadline = Deadline.after(timeout, clock);
        while (true) {
            takeEvents();
            List<ConsumerRecord<K, V>> records = takeRecords();
            long leftNanos = deadline.leftNanos();
            if (!records.isEmpty() || leftNanos <= 0) {
                return records;
            }
            accept(events.await(member == null ? leftNanos : Math.min(leftNanos, member.maxWaitNanos())));
        }
    }

    private List<ConsumerRecord<K, V>> takeRecords() {
        if (member != null) {
            member.onPoll();
        }
        assignment.startUnpositioned();
        return buffer.take(maxPollRecords);
    }

    /** The offset of the next record to return; waits while it is looked up. */
    long position(TopicPartition partition, Duration timeout) {
        PartitionPosition position = assignment.get(partition);
        assignment.startUnpositioned();
        Deadline deadline = Deadline.after(timeout, clock);
        takeEvents();
        while (position.offset().isEmpty()) {
            ConsumeException failure = position.failure();
            if (failure != null) {
                throw failure;
            }
            long leftNanos = deadline.leftNanos();
            if (leftNanos <= 0) {
                throw new ConsumeException(Reason.TIMEOUT, partition, "no position in " + timeout);
            }
            accept(events.await(leftNanos));
        }
        return position.offset().getAsLong();
    }

    /**
     * Ends the commits in flight, commits for the last time and leaves the group, as far as {@code deadline} allows.
     */
    void leaveGroup(Deadline deadline) {
        if (member == null) {
            return;
        }
        try {
            awaitCommits(member.commits(), deadline);
        } finally {
            // Also after a callback has thrown: the group must not wait for a member that is gone.
            member.commits().beforeClose(deadline.left());
            takeEvents();
            member.leave(deadline);
            // The listener may have committed when its partitions were revoked.
            awaitCommits(member.commits(), deadline);
        }
    }

    /** Waits for asynchronous commits and runs their callbacks. */
    private void awaitCommits(Commits commits, Deadline deadline) {
        takeEvents();
        commits.runCallbacks();
        while (commits.isPending() && !deadline.isPast()) {
            accept(events.await(deadline.leftNanos()));
            commits.runCallbacks();
        }
    }

    /** Takes the events that have arrived, without waiting. */
    void takeEvents() {
        for (Object event = events.poll(); event != null; event = events.poll()) {
            accept(event);
        }
    }

    private void accept(@Nullable Object event) {
        if (event instanceof PartitionEvent ofPartition) {
            buffer.accept(ofPartition);
        } else if (event instanceof GroupEvent ofGroup && member != null) {
            if (ofGroup instanceof GroupEvent.Assigned) {
                metrics.recordRebalance();
            }
            member.accept(ofGroup);
        }
    }

    /** The consumer's metrics. */
    ConsumerMetrics metrics() {
        return metrics;
    }

    /** Releases everything fetched; the loop must have stopped. */
    void close() {
        takeEvents();
        buffer.close();
    }
}
