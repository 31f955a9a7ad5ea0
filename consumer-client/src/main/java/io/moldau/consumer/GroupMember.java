package io.moldau.consumer;

import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.consumer.group.GroupEvent;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs commits and rebalances during each poll, and leaves the group on close. User's thread only. */
final class GroupMember {

    private static final Logger LOG = LoggerFactory.getLogger(GroupMember.class);

    private final Loop loop;
    private final ConsumerGroup group;
    private final long maxWaitMs;
    private final Commits commits;
    private final Rebalances rebalances;

    GroupMember(Loop loop, ConsumerGroupConfig config, ConsumerGroup group, Commits commits, Rebalances rebalances) {
        this.loop = loop;
        this.group = group;
        int autoCommitMs = config.autoCommit() ? Math.max(1, config.autoCommitIntervalMs()) : Integer.MAX_VALUE;
        this.maxWaitMs = Math.max(1, Math.min(autoCommitMs, config.maxPollIntervalMs() / 2));
        this.commits = commits;
        this.rebalances = rebalances;
    }

    Commits commits() {
        return commits;
    }

    Rebalances rebalances() {
        return rebalances;
    }

    void accept(GroupEvent event) {
        if (event instanceof GroupEvent.CommitEnded ended) {
            commits.add(ended.callback());
        } else {
            rebalances.add(event);
        }
    }

    void onPoll() {
        group.onPoll();
        commits.runCallbacks();
        commits.maybeAutoCommit();
        rebalances.handleEvents();
    }

    /** Leaves the group; waits for the coordinator's response at most until {@code deadline}. */
    void leave(Deadline deadline) {
        CompletableFuture<Void> left = new CompletableFuture<>();
        try {
            rebalances.unsubscribe("the consumer closes", () -> left.complete(null));
        } catch (ConsumeException e) {
            LOG.warn("the consumer closes despite a failure", e);
        }
        try {
            left.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("the coordinator has not confirmed that this member left the group");
        }
        loop.execute(group::close);
    }

    /** The longest wait of a poll between two calls of {@link #onPoll}. */
    long maxWaitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(maxWaitMs);
    }
}
