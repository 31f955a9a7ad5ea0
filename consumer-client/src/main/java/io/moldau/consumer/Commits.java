package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ConsumerGroupConfig;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.consumer.group.GroupEvent;
import io.moldau.consumer.group.GroupFailure;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits offsets: on request, every {@code auto.commit.interval.ms}, and before partitions are revoked. User's thread
 * only.
 */
final class Commits {

    private static final Logger LOG = LoggerFactory.getLogger(Commits.class);

    private final ConsumerGroupConfig config;
    private final Duration revocationTimeout;
    private final ConsumerGroup group;
    private final Clock clock;
    private final Loop loop;
    private final BackgroundEvents events;
    private final Assignment assignment;
    private long nextAutoCommitMs;

    /** Asynchronous commits whose callbacks have not run. */
    private int pending;

    private boolean autoCommitPending;
    private final Deque<Runnable> callbacks = new ArrayDeque<>();

    Commits(
            ConsumerConfig consumer,
            ConsumerGroupConfig config,
            ConsumerGroup group,
            Clock clock,
            Loop loop,
            BackgroundEvents events,
            Assignment assignment) {
        this.config = config;
        this.revocationTimeout = Duration.ofMillis(Math.min(consumer.apiTimeoutMs(), config.maxPollIntervalMs()));
        this.group = group;
        this.clock = clock;
        this.loop = loop;
        this.events = events;
        this.assignment = assignment;
        this.nextAutoCommitMs = clock.monotonicMs() + config.autoCommitIntervalMs();
    }

    /** Commits and waits; retries after retriable errors. */
    void sync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        if (!offsets.isEmpty()) {
            events.<Boolean>call(
                    loop,
                    result -> group.commit(offsets, () -> !result.isDone(), failure -> complete(result, true, failure)),
                    timeout);
        }
    }

    private static <T> void complete(CompletableFuture<T> result, T value, @Nullable GroupFailure failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(ConsumeException.of(failure));
        }
    }

    /** Commits, without waiting or repeating; {@code callback} runs during a later poll or close. */
    void async(Map<TopicPartition, OffsetAndMetadata> offsets, CommitCallback callback) {
        Map<TopicPartition, OffsetAndMetadata> copy = Ordered.copyOf(offsets);
        post(
                copy,
                Duration.ZERO,
                failure -> callback.onCommitted(copy, failure == null ? null : ConsumeException.of(failure)));
    }

    /** With auto-commit, commits what polls have returned; {@code then} runs in any case. */
    void beforeRevocation(Consumer<@Nullable GroupFailure> then) {
        Map<TopicPartition, OffsetAndMetadata> consumed = assignment.consumed();
        if (!config.autoCommit() || consumed.isEmpty()) {
            then.accept(null);
        } else {
            post(consumed, revocationTimeout, then);
        }
    }

    private void post(
            Map<TopicPartition, OffsetAndMetadata> offsets,
            Duration retryTimeout,
            Consumer<@Nullable GroupFailure> then) {
        Deadline deadline = Deadline.after(retryTimeout, clock);
        pending++;
        loop.execute(() -> group.commit(
                offsets,
                () -> !deadline.isPast(),
                failure -> events.add(new GroupEvent.CommitEnded(() -> {
                    pending--;
                    then.accept(failure);
                }))));
    }

    /** Keeps the callback of a commit for the next {@link #runCallbacks}. */
    void add(Runnable callback) {
        callbacks.add(callback);
    }

    void runCallbacks() {
        for (Runnable callback = callbacks.poll(); callback != null; callback = callbacks.poll()) {
            callback.run();
        }
    }

    /** Commits what polls have returned if the auto-commit interval is over. */
    void maybeAutoCommit() {
        long nowMs = clock.monotonicMs();
        if (config.autoCommit() && nowMs >= nextAutoCommitMs && !autoCommitPending) {
            nextAutoCommitMs = nowMs + config.autoCommitIntervalMs();
            Map<TopicPartition, OffsetAndMetadata> consumed = assignment.consumed();
            if (!consumed.isEmpty()) {
                autoCommitPending = true;
                post(consumed, Duration.ZERO, failure -> {
                    autoCommitPending = false;
                    if (failure != null) {
                        LOG.debug("{}; next auto-commit in {} ms", failure.message(), config.autoCommitIntervalMs());
                    }
                });
            }
        }
    }

    /**
     * With auto-commit, commits what polls have returned and waits; only logs a failure, as the consumer closes anyway.
     */
    void beforeClose(Duration timeout) {
        if (config.autoCommit()) {
            try {
                sync(assignment.consumed(), timeout);
            } catch (ConsumeException e) {
                LOG.warn("the consumer closes without its last commit: {}", e.getMessage());
            }
        }
    }

    /** What a transactional producer sends with the offsets of this consumer. */
    ConsumerGroupMetadata metadata(Duration timeout) {
        return events.<ConsumerGroupMetadata>call(loop, result -> result.complete(group.metadata()), timeout);
    }

    boolean isPending() {
        return pending > 0;
    }

    /** Committed offsets; omits the partitions for which nothing is committed. */
    Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        return events.<Map<TopicPartition, OffsetAndMetadata>>call(
                loop,
                result -> group.committed(
                        partitions, () -> !result.isDone(), (offsets, failure) -> complete(result, offsets, failure)),
                timeout);
    }
}
