package io.moldau.consumer;

import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.consumer.group.GroupEvent;
import io.moldau.consumer.group.TopicSelection;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Subscribes, revokes partitions before the member joins, takes the partitions that are assigned, and calls the user's
 * listener. Events of the group wait here until the user polls. User's thread only.
 */
final class Rebalances {

    private static final Logger LOG = LoggerFactory.getLogger(Rebalances.class);

    private final ConsumerGroup group;
    private final Loop loop;
    private final Assignment assignment;
    private final Commits commits;
    private final Deque<GroupEvent> pendingEvents = new ArrayDeque<>();

    /** The subscribed topics; null without a subscription. */
    private @Nullable TopicSelection selection;

    private RebalanceListener listener = RebalanceListener.NONE;

    /** Counts the subscriptions that ended, and those of them whose last event has not arrived. */
    private int endedSubscriptions;

    private int endingSubscriptions;

    /** Whether a commit is in flight that has to end before partitions are revoked. */
    private boolean revoking;

    /** Counts the revocations that began: the commit of an earlier one may end late. */
    private int revocations;

    /** Why the member is out of the group; thrown by every poll until the user subscribes again. */
    private @Nullable ConsumeException failure;

    private @Nullable RuntimeException listenerFailure;

    Rebalances(ConsumerGroup group, Loop loop, Assignment assignment, Commits commits) {
        this.group = group;
        this.loop = loop;
        this.assignment = assignment;
        this.commits = commits;
    }

    boolean isSubscribed() {
        return selection != null;
    }

    /** The topics that are subscribed to by name. */
    Set<String> topics() {
        return selection instanceof TopicSelection.Named named ? named.topics() : Set.of();
    }

    /** Subscribes, or subscribes to other topics. After a failure the member tries again to join. */
    void subscribe(TopicSelection newSelection, RebalanceListener newListener) {
        if (pendingEvents.removeIf(event -> event instanceof GroupEvent.Failed)) {
            pendingEvents.removeIf(event -> event instanceof GroupEvent.Assigned);
            lose();
        }
        selection = newSelection;
        listener = newListener;
        failure = null;
        loop.execute(() -> group.subscribe(newSelection));
    }

    /**
     * Gives up all partitions and leaves the group; {@code left} runs, on the loop, when the coordinator has responded.
     */
    void unsubscribe(String reason, Runnable left) {
        if (selection == null) {
            loop.execute(left);
            return;
        }
        // Before the listener runs, which may unsubscribe as well.
        selection = null;
        endedSubscriptions++;
        endingSubscriptions++;
        Set<TopicPartition> owned = assignment.names();
        if (!owned.isEmpty()) {
            notifyListener(
                    isLossWaiting()
                            ? () -> listener.onPartitionsLost(owned)
                            : () -> listener.onPartitionsRevoked(owned));
        }
        selection = null;
        assignment.assign(Set.of());
        revoking = false;
        failure = null;
        pendingEvents.clear();
        loop.execute(() -> group.unsubscribe(reason, left));
        throwListenerFailure();
    }

    /** Keeps an event for the next {@link #handleEvents}, unless its subscription has ended. */
    void add(GroupEvent event) {
        if (event instanceof GroupEvent.Unsubscribed) {
            endingSubscriptions--;
        } else if (endingSubscriptions == 0) {
            pendingEvents.add(event);
        }
    }

    /**
     * Handles events until one has to wait for a commit.
     *
     * @throws ConsumeException if the member is out of the group, or a listener failed
     */
    void handleEvents() {
        // A loss does not wait for that commit, whose coordinator may be out of reach.
        while (!pendingEvents.isEmpty() && (!revoking || isLossWaiting())) {
            handle(pendingEvents.remove());
        }
        throwListenerFailure();
        if (failure != null) {
            throw failure;
        }
    }

    private void handle(GroupEvent event) {
        if (event instanceof GroupEvent.JoinRequired join) {
            if (join.lost()) {
                lose();
                loop.execute(() -> group.join(join.round(), List.of()));
            } else if (!isLossWaiting()) {
                revoke(toRevokeBeforeJoining(), () -> {
                    List<TopicPartition> owned = List.copyOf(assignment.names());
                    loop.execute(() -> group.join(join.round(), owned));
                });
            }
        } else if (event instanceof GroupEvent.Assigned assigned && !isLossWaiting()) {
            assign(assigned.partitions());
        } else if (event instanceof GroupEvent.Failed failed) {
            lose();
            failure = ConsumeException.of(failed.failure());
        } else if (event instanceof GroupEvent.TopicsDenied denied) {
            throw ConsumeException.of(denied.failure());
        }
    }

    /** All partitions; in a cooperative group only those of topics that are not subscribed to any more. */
    private Set<TopicPartition> toRevokeBeforeJoining() {
        TopicSelection subscribed = selection;
        if (!group.isCooperative() || subscribed == null) {
            return assignment.names();
        }
        Set<TopicPartition> revoked = new HashSet<>(assignment.names());
        revoked.removeIf(partition -> subscribed.includes(partition.topic()));
        return revoked;
    }

    private void lose() {
        revoking = false;
        Set<TopicPartition> lost = assignment.names();
        if (!lost.isEmpty()) {
            LOG.info("lost {} partitions", lost.size());
            notifyListener(() -> listener.onPartitionsLost(lost));
            assignment.assign(Set.of());
        }
    }

    private void assign(Set<TopicPartition> partitions) {
        Set<TopicPartition> owned = assignment.names();
        Set<TopicPartition> revoked = minus(owned, partitions);
        revoke(revoked, () -> {
            assignment.assign(partitions);
            // Before the listener, which may take long while others wait for the revoked partitions.
            loop.execute(() -> group.onAssigned(!revoked.isEmpty()));
            notifyListener(() -> listener.onPartitionsAssigned(minus(partitions, owned)));
        });
    }

    private static Set<TopicPartition> minus(Set<TopicPartition> all, Set<TopicPartition> some) {
        Set<TopicPartition> rest = new HashSet<>(all);
        rest.removeAll(some);
        return Ordered.copyOf(rest);
    }

    /**
     * Revokes partitions after a last commit, then continues, unless the subscription ends or everything is lost
     * meanwhile.
     */
    private void revoke(Set<TopicPartition> revoked, Runnable then) {
        if (revoked.isEmpty()) {
            then.run();
            return;
        }
        revoking = true;
        revoked.forEach(partition -> assignment.get(partition).becomeRevoking());
        int revocation = ++revocations;
        int subscription = endedSubscriptions;
        commits.beforeRevocation(commitFailure -> {
            if (!revoking || revocation != revocations) {
                return;
            }
            revoking = false;
            if (isLossWaiting()) {
                return;
            }
            if (commitFailure != null) {
                LOG.warn(
                        "{} partitions are revoked without a last commit: {}", revoked.size(), commitFailure.message());
            }
            notifyListener(() -> listener.onPartitionsRevoked(revoked));
            if (subscription == endedSubscriptions) {
                assignment.assign(minus(assignment.names(), revoked));
                then.run();
            }
        });
    }

    /** Whether a queued event says that all partitions are lost: then it is too late to revoke any. */
    private boolean isLossWaiting() {
        return pendingEvents.stream()
                .anyMatch(event -> event instanceof GroupEvent.Failed
                        || (event instanceof GroupEvent.JoinRequired join && join.lost()));
    }

    /** Keeps an exception until the rebalance is handled: the group must not wait for this member because of it. */
    private void notifyListener(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException e) {
            if (listenerFailure == null) {
                listenerFailure = e;
            }
        }
    }

    private void throwListenerFailure() {
        RuntimeException thrown = listenerFailure;
        if (thrown != null) {
            listenerFailure = null;
            if (thrown instanceof WakeupException) {
                throw thrown;
            }
            throw new ConsumeException(Reason.LISTENER, null, "a rebalance listener failed", thrown);
        }
    }
}
