package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.fetch.Fetcher;
import io.moldau.consumer.fetch.StartPosition;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.consumer.group.TopicSelection;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from partitions: those that the user assigns, or those that a group assigns to this consumer as its
 * member.
 *
 * <p>For one thread at a time, except {@link #wakeup}, which is for other threads. The consumer's background loop
 * fetches ahead between polls, within {@code fetch.max.bytes}; the polling thread decompresses and deserializes. The
 * loop also sends the heartbeats of a member, but a member that does not poll for {@code max.poll.interval.ms} leaves
 * its group.
 *
 * <p>With a {@code group.id} a partition begins where the group has committed. Unless {@code enable.auto.commit} is
 * false, the consumer commits what polls have returned: at a later poll, before a rebalance revokes partitions, and in
 * {@link #close}.
 *
 * <p>When {@link #poll} throws because of one partition, later polls continue with the others. The failed one is read
 * again after a seek. If every partition has failed, each poll throws.
 */
public final class Consumer<K, V> implements AutoCloseable, OffsetsByTime.Source {

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final ConsumerConfig config;
    private final ClientRuntime runtime;
    private final ClusterClient client;
    private final Fetcher fetcher;
    private final BackgroundEvents events;
    private final OffsetQueries queries;
    private final Assignment assignment;
    private final Poller<K, V> poller;
    private final @Nullable GroupMember member;
    private final SingleThreadGuard threadGuard = new SingleThreadGuard();

    /** @param member null without a {@code group.id} */
    Consumer(
            ConsumerConfig config,
            ClientRuntime runtime,
            ClusterClient client,
            Fetcher fetcher,
            BackgroundEvents events,
            OffsetQueries queries,
            Assignment assignment,
            Poller<K, V> poller,
            @Nullable GroupMember member) {
        this.config = config;
        this.runtime = runtime;
        this.client = client;
        this.fetcher = fetcher;
        this.events = events;
        this.queries = queries;
        this.assignment = assignment;
        this.poller = poller;
        this.member = member;
    }

    /**
     * Subscribes to topics as a member of the group, which assigns partitions to this consumer during later polls.
     * Replaces an earlier subscription; an empty collection is equivalent to {@link #unsubscribe}.
     *
     * @throws IllegalStateException without a {@code group.id}, or while partitions are assigned manually
     */
    public void subscribe(Collection<String> topics, RebalanceListener listener) {
        if (topics.isEmpty()) {
            unsubscribe();
        } else {
            subscribe(new TopicSelection.Named(Ordered.copyOf(topics)), listener);
        }
    }

    /** {@link #subscribe(Collection, RebalanceListener) Subscribes} without a listener. */
    public void subscribe(Collection<String> topics) {
        subscribe(topics, RebalanceListener.NONE);
    }

    /**
     * Subscribes to the topics whose whole names match, including topics that are created later. With {@code
     * group.protocol=consumer} the coordinator finds them, if the pattern means the same to it.
     */
    public void subscribe(Pattern topics, RebalanceListener listener) {
        subscribe(new TopicSelection.Matching(topics), listener);
    }

    private void subscribe(TopicSelection selection, RebalanceListener listener) {
        threadGuard.run(() -> {
            Rebalances rebalances = member().rebalances();
            poller.takeEvents();
            if (!rebalances.isSubscribed() && !assignment.isEmpty()) {
                throw new IllegalStateException("partitions are assigned by hand: unsubscribe first");
            }
            rebalances.subscribe(selection, listener);
        });
    }

    /** The topics subscribed to by name; empty for a pattern and without a subscription. */
    public Set<String> subscription() {
        return member == null ? Set.of() : member.rebalances().topics();
    }

    /**
     * Ends the subscription and leaves the group, or gives up the partitions assigned manually. Does not commit by
     * itself, as in Kafka; a {@link RebalanceListener} can.
     */
    public void unsubscribe() {
        threadGuard.run(() -> {
            poller.takeEvents();
            if (member != null && member.rebalances().isSubscribed()) {
                member.rebalances().unsubscribe("the user unsubscribed", () -> {});
            } else {
                assignment.assign(Set.of());
            }
        });
    }

    /** Commits what polls have returned, and waits; fails as {@link #commitSync(Map, Duration)}. */
    public void commitSync(Duration timeout) {
        threadGuard.run(() -> member().commits().sync(assignment.consumed(), timeout));
    }

    /**
     * Commits offsets, each that of the next record to read, and waits.
     *
     * @throws ConsumeException if the offsets are not committed; after a timeout they may be committed later
     */
    public void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets, Duration timeout) {
        threadGuard.run(() -> member().commits().sync(Ordered.copyOf(offsets), timeout));
    }

    /** Commits what polls have returned, without waiting; {@code callback} receives the result. */
    public void commitAsync(CommitCallback callback) {
        threadGuard.run(() -> member().commits().async(assignment.consumed(), callback));
    }

    /** Commits offsets without waiting; {@code callback} receives the result. A failed request is not repeated. */
    public void commitAsync(Map<TopicPartition, OffsetAndMetadata> offsets, CommitCallback callback) {
        threadGuard.run(() -> member().commits().async(offsets, callback));
    }

    /** The offsets that the group has committed; omits the partitions that have none. */
    public Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions, Duration timeout) {
        return threadGuard.call(() -> member().commits().committed(Ordered.copyOf(partitions), timeout));
    }

    /**
     * The current group membership, for a transactional producer that commits the offsets of
     * what this consumer has read. Valid until the next poll.
     */
    public ConsumerGroupMetadata groupMetadata() {
        return threadGuard.call(() -> member().commits().metadata(Duration.ofMillis(config.apiTimeoutMs())));
    }

    /** Reads exactly these partitions from now on; those assigned before keep their positions. */
    public void assign(Collection<TopicPartition> partitions) {
        threadGuard.run(() -> {
            if (member != null && member.rebalances().isSubscribed()) {
                throw new IllegalStateException("topics are subscribed to: unsubscribe first");
            }
            assignment.assign(Ordered.copyOf(partitions));
        });
    }

    /** The assigned partitions. */
    public Set<TopicPartition> assignment() {
        return assignment.names();
    }

    /** Continues at {@code offset}, at least 0. */
    public void seek(TopicPartition partition, long offset) {
        if (offset < 0) {
            throw new IllegalArgumentException("offset is negative: " + offset);
        }
        threadGuard.run(() -> assignment.start(partition, new StartPosition.At(offset)));
    }

    /** Continues at the first record of each partition. */
    public void seekToBeginning(Collection<TopicPartition> partitions) {
        threadGuard.run(() -> partitions.forEach(partition -> assignment.start(partition, StartPosition.EARLIEST)));
    }

    /** Continues after the last record of each partition. */
    public void seekToEnd(Collection<TopicPartition> partitions) {
        threadGuard.run(() -> partitions.forEach(partition -> assignment.start(partition, StartPosition.LATEST)));
    }

    /** Returns no records of these partitions until {@link #resume}; they keep their positions. */
    public void pause(Collection<TopicPartition> partitions) {
        threadGuard.run(() -> partitions.forEach(partition -> assignment.setPaused(partition, true)));
    }

    /** Ends {@link #pause}. */
    public void resume(Collection<TopicPartition> partitions) {
        threadGuard.run(() -> partitions.forEach(partition -> assignment.setPaused(partition, false)));
    }

    /** The paused partitions. */
    public Set<TopicPartition> paused() {
        return assignment.paused();
    }

    /**
     * Waits for records and returns them, at most {@code max.poll.records}, in the order of their offsets within each
     * partition; none if none came in time.
     *
     * @throws ConsumeException if a partition cannot be read, the group refuses this member, or a listener failed
     * @throws WakeupException after {@link #wakeup}
     */
    public List<ConsumerRecord<K, V>> poll(Duration timeout) {
        return threadGuard.call(() -> {
            if (assignment.isEmpty() && (member == null || !member.rebalances().isSubscribed())) {
                throw new IllegalStateException("nothing is assigned and nothing subscribed to");
            }
            return poller.poll(timeout);
        });
    }

    /**
     * The offset of the next record that {@link #poll} will return. Waits while it is looked up.
     *
     * @throws ConsumeException if it is not found in time
     */
    public long position(TopicPartition partition, Duration timeout) {
        return threadGuard.call(() -> poller.position(partition, timeout));
    }

    /** How many offsets the position is behind the end that this consumer may read; empty before the first response. */
    public OptionalLong lag(TopicPartition partition) {
        return assignment.lag(partition, config.readCommitted());
    }

    /**
     * The current values of Kafka's consumer metrics, by MBean name and attribute, such as {@code
     * kafka.consumer:type=consumer-fetch-manager-metrics,client-id=…} and {@code records-lag-max}. Any thread.
     */
    public Map<String, Map<String, Object>> metrics() {
        return poller.metrics().values();
    }

    /** The first offset of each partition. */
    public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return threadGuard.call(() -> queries.ends(partitions, StartPosition.EARLIEST_TIMESTAMP, timeout));
    }

    /** The offset after the last record of each partition that this consumer may read. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
        return threadGuard.call(() -> queries.ends(partitions, StartPosition.LATEST_TIMESTAMP, timeout));
    }

    /**
     * The first record of each partition at or after a timestamp.
     *
     * @param timestampsMs milliseconds since the epoch, at least 0
     * @return without the partitions that have no such record
     */
    @Override
    public OffsetsByTime offsetsForTimes(Map<TopicPartition, Long> timestampsMs, Duration timeout) {
        return threadGuard.call(() -> new OffsetsByTime(queries.byTime(timestampsMs, timeout)));
    }

    /** The partitions of a topic; none if it does not exist. */
    public List<ClusterMetadata.Partition> partitionsFor(String topic, Duration timeout) {
        return threadGuard.call(() -> queries.partitions(topic, timeout));
    }

    /** All topics of the cluster. */
    public Map<String, Topic> listTopics(Duration timeout) {
        return threadGuard.call(() -> queries.topics(null, timeout));
    }

    /**
     * Ends the call that waits for brokers, or the next one that would, with {@link WakeupException}: a poll, a query,
     * or a commit, which may succeed all the same. Does not affect {@link #close}. For any thread.
     */
    public void wakeup() {
        events.wakeup();
    }

    /** {@link #close(Duration) Closes} with a timeout of 10 s. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Closes the consumer and its connections. First, within {@code timeout}, it waits for the commits in flight and
     * runs their callbacks, commits what polls have returned if auto-commit is on, and leaves the group, in which a
     * static member keeps its partitions. May be called again.
     */
    public void close(Duration timeout) {
        threadGuard.close(() -> {
            events.close();
            try {
                poller.leaveGroup(Deadline.after(timeout, runtime.clock()));
            } finally {
                // The requests that end the fetch sessions are written at the end of the loop's turn.
                runtime.runLast(List.of(fetcher::close, client::close), CLOSE_TIMEOUT);
                poller.close();
                runtime.close();
            }
        });
    }

    private GroupMember member() {
        if (member == null) {
            throw new IllegalStateException("the consumer has no group: set group.id");
        }
        return member;
    }
}
