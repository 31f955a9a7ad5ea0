package io.moldau.consumer;

import io.moldau.config.ConsumerConfig;
import io.moldau.config.ShareConsumerConfig;
import io.moldau.consumer.ConsumeException.Reason;
import io.moldau.consumer.share.Acknowledgements;
import io.moldau.consumer.share.ShareEvent;
import io.moldau.consumer.share.ShareFetcher;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.wire.Uuid;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a share group (KIP-932): it takes records from partitions that other members read as well, and
 * acknowledges each record on its own. The leader locks a record for this member until then, or for {@link
 * ShareRecord#lockDuration}.
 *
 * <p>With {@code share.acknowledgement.mode=implicit} the next poll or commit accepts what a poll has returned. With
 * {@code explicit} the user {@link #acknowledge acknowledges} each record before the next poll. An acknowledgement is
 * sent once. If it fails, because the lock, the connection or the leader is gone, the record may come again.
 *
 * <p>For one thread at a time, except {@link #wakeup}. A background loop sends the heartbeats.
 */
public final class ShareConsumer<K, V> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShareConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final ShareConsumerConfig config;
    private final ClientRuntime runtime;
    private final ClusterClient client;
    private final ShareFetcher fetcher;
    private final BackgroundEvents events;
    private final ShareBuffer<K, V> buffer;
    private final UnsentAcknowledgements unsent = new UnsentAcknowledgements();
    private final SingleThreadGuard threadGuard = new SingleThreadGuard();

    /** The records of the last poll that have no acknowledgement. */
    private final Set<ShareRecord<K, V>> open = new LinkedHashSet<>();

    /** The records whose last acknowledgement is a renewal. */
    private final Set<ShareRecord<K, V>> renewed = new LinkedHashSet<>();

    /** The number of acknowledgements without a result, by partition. */
    private final Map<TopicPartition, Integer> pending = new HashMap<>();

    /** For the next {@link #commitSync}. */
    private final Map<TopicPartition, ErrorCode> results = new TreeMap<>();

    private @Nullable AcknowledgeListener listener;
    private @Nullable ConsumeException refusal;
    private Set<String> subscription = Set.of();

    /** How many {@link ShareEvent.Left} are still to come; the records before them belong to sessions that end. */
    private int leaving;

    ShareConsumer(
            ShareConsumerConfig config,
            ClientRuntime runtime,
            BackgroundEvents events,
            Deserializer<? extends K> keys,
            Deserializer<? extends V> values) {
        ConsumerConfig consumer = config.consumer();
        this.config = config;
        this.runtime = runtime;
        this.events = events;
        this.buffer = new ShareBuffer<>(consumer, keys, values, unsent);
        Uuid memberId = new Uuid(runtime.random().nextLong(), runtime.random().nextLong());
        this.client = runtime.newClient(consumer.client(), consumer.autoCreateTopics());
        this.fetcher = new ShareFetcher(
                config, client, runtime.clock(), runtime.newRetryBackoff(consumer.client()), memberId, events::add);
        client.onAuthenticationFailure(events::onAuthenticationFailure);
    }

    /** Replaces the subscription; the next poll joins the group. An empty collection {@link #unsubscribe unsubscribes}. */
    public void subscribe(Collection<String> topics) {
        if (topics.isEmpty()) {
            unsubscribe();
            return;
        }
        if (topics.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException("a topic's name is empty");
        }
        threadGuard.run(() -> {
            subscription = Ordered.copyOf(topics);
            List<String> names = List.copyOf(subscription);
            runtime.loop().execute(() -> fetcher.subscribe(names));
        });
    }

    /** The subscribed topics. */
    public Set<String> subscription() {
        return subscription;
    }

    /** Sends the acknowledgements so far, releases all other records and leaves the group. Does not wait. */
    public void unsubscribe() {
        threadGuard.run(() -> leave(() -> {}));
    }

    private void leave(Runnable done) {
        subscription = Set.of();
        // Apart from the releases: one of those fails if its lock has ended, and all in its request with it.
        send();
        Stream.concat(open.stream(), renewed.stream()).forEach(record -> add(record, AcknowledgeType.RELEASE));
        open.clear();
        renewed.clear();
        buffer.releaseAll();
        leaving++;
        List<Acknowledgements> releases = takeUnsent();
        runtime.loop().execute(() -> fetcher.unsubscribe(releases, done));
    }

    /** Passes the result of every later acknowledgement to this one listener, also of the consumer's own releases. */
    public void onAcknowledged(AcknowledgeListener listener) {
        threadGuard.run(() -> this.listener = listener);
    }

    /**
     * Sends the acknowledgements so far, waits for records and returns them: at most {@code max.poll.records}, and none
     * if none came in time.
     *
     * @throws ConsumeException if the cluster refuses this member or a partition, or has no share groups; or if a record
     *     cannot be read, which is then released. The consumer stays usable
     * @throws IllegalStateException without a subscription, or if a record lacks its explicit acknowledgement
     * @throws WakeupException after {@link #wakeup}
     */
    public List<ShareRecord<K, V>> poll(Duration timeout) {
        return threadGuard.call(() -> {
            if (subscription.isEmpty()) {
                throw new IllegalStateException("nothing is subscribed to");
            }
            events.checkState();
            acceptImplicitly();
            if (!open.isEmpty()) {
                throw new IllegalStateException(open.size() + " records of the last poll are not acknowledged, such as "
                        + open.iterator().next());
            }
            Deadline deadline = Deadline.after(timeout, runtime.clock());
            // A poll that waits is no reason to leave the group.
            long maxWaitNanos = TimeUnit.MILLISECONDS.toNanos(config.maxPollIntervalMs()) / 2;
            while (true) {
                List<ShareRecord<K, V>> records = takeRecords();
                long leftNanos = deadline.leftNanos();
                if (!records.isEmpty() || leftNanos <= 0) {
                    return records;
                }
                accept(events.await(Math.min(leftNanos, maxWaitNanos)));
            }
        });
    }

    private List<ShareRecord<K, V>> takeRecords() {
        List<ShareRecord<K, V>> records = List.of();
        try {
            takeEvents();
            ConsumeException refused = refusal;
            if (refused != null) {
                refusal = null;
                throw refused;
            }
            records = buffer.take(runtime.clock().monotonicMs());
            open.addAll(records);
            return records;
        } finally {
            List<Acknowledgements> acknowledgements = takeUnsent();
            long consumed = records.isEmpty() ? buffer.consumed() : -1;
            runtime.loop().execute(() -> fetcher.poll(acknowledgements, consumed));
        }
    }

    /**
     * Acknowledges a record; the next poll or commit sends that. A renewed record stays with the user over later polls.
     *
     * @throws IllegalStateException in the implicit mode, or if the record is accepted, released or rejected already
     */
    public void acknowledge(ShareRecord<K, V> record, AcknowledgeType type) {
        Objects.requireNonNull(type, "type");
        threadGuard.run(() -> {
            if (!config.explicit()) {
                throw new IllegalStateException("acknowledge needs share.acknowledgement.mode=explicit");
            }
            if (!open.remove(record) && !renewed.remove(record)) {
                throw new IllegalStateException(record + " does not wait for an acknowledgement of this consumer");
            }
            if (type == AcknowledgeType.RENEW) {
                renewed.add(record);
            }
            add(record, type);
        });
    }

    /**
     * Sends the acknowledgements so far, and waits until all have a result.
     *
     * @return for each partition with acknowledgements since the last call: NONE if all are confirmed, or else the first
     *     error, or REQUEST_TIMED_OUT if some have no result yet
     * @throws WakeupException after {@link #wakeup}; the next call has the results
     */
    public Map<TopicPartition, ErrorCode> commitSync(Duration timeout) {
        return threadGuard.call(() -> {
            acceptImplicitly();
            send();
            awaitResults(Deadline.after(timeout, runtime.clock()));
            pending.keySet().forEach(partition -> note(partition, ErrorCode.REQUEST_TIMED_OUT));
            Map<TopicPartition, ErrorCode> all = Ordered.copyOf(results);
            results.clear();
            return all;
        });
    }

    /** Sends the acknowledgements so far, without waiting; {@link #onAcknowledged the listener} gets the results. */
    public void commitAsync() {
        threadGuard.run(() -> {
            acceptImplicitly();
            send();
            takeEvents();
        });
    }

    private void acceptImplicitly() {
        if (!config.explicit()) {
            open.forEach(record -> add(record, AcknowledgeType.ACCEPT));
            open.clear();
        }
    }

    private void add(ShareRecord<K, V> record, AcknowledgeType type) {
        unsent.add(record.lease(), record.offset(), record.offset(), type.id());
    }

    private void send() {
        List<Acknowledgements> acknowledgements = takeUnsent();
        if (!acknowledgements.isEmpty()) {
            runtime.loop().execute(() -> fetcher.acknowledge(acknowledgements));
        }
    }

    private List<Acknowledgements> takeUnsent() {
        List<Acknowledgements> taken = unsent.take();
        taken.forEach(some -> pending.merge(some.lease().name(), 1, Integer::sum));
        return taken;
    }

    private void awaitResults(Deadline deadline) {
        takeEvents();
        while (!pending.isEmpty() && !deadline.isPast()) {
            accept(events.await(deadline.leftNanos()));
        }
    }

    private void takeEvents() {
        for (Object event = events.poll(); event != null; event = events.poll()) {
            accept(event);
        }
    }

    private void accept(@Nullable Object event) {
        if (event instanceof ShareEvent.Acquired acquired) {
            if (leaving > 0) {
                buffer.drop(acquired);
            } else {
                buffer.add(acquired);
            }
        } else if (event instanceof ShareEvent.Left) {
            leaving--;
        } else if (event instanceof ShareEvent.Refused refused) {
            refusal = new ConsumeException(Reason.REFUSED, refused.partition(), refused.message());
        } else if (event instanceof ShareEvent.Acknowledged result) {
            onResult(result.acknowledgements(), result.error());
        }
    }

    private void onResult(Acknowledgements acknowledgements, ErrorCode error) {
        TopicPartition partition = acknowledgements.lease().name();
        pending.computeIfPresent(partition, (any, count) -> count == 1 ? null : count - 1);
        List<Acknowledgements.Run> runs = acknowledgements.runs().stream()
                .filter(run -> run.type() != Acknowledgements.GAP)
                .toList();
        if (runs.isEmpty()) {
            return;
        }
        note(partition, error);
        if (listener != null) {
            listener.onResult(
                    partition,
                    runs.stream()
                            .flatMap(run -> LongStream.rangeClosed(run.first(), run.last())
                                    .boxed())
                            .toList(),
                    error);
        }
    }

    private void note(TopicPartition partition, ErrorCode error) {
        results.merge(partition, error, (first, later) -> first == ErrorCode.NONE ? later : first);
    }

    /** Ends the poll or commit that waits, or the next one that would, with {@link WakeupException}. Any thread. */
    public void wakeup() {
        events.wakeup();
    }

    /** {@link #close(Duration) Closes} with a timeout of 10 s. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Closes the consumer and its connections. First, within {@code timeout}, it does what {@link #unsubscribe} does and
     * waits for the results. So in the implicit mode it releases the records of the last poll, unless a commit has
     * followed it. May be called again.
     */
    public void close(Duration timeout) {
        threadGuard.close(() -> {
            events.close();
            Deadline deadline = Deadline.after(timeout, runtime.clock());
            try {
                CompletableFuture<Boolean> left = new CompletableFuture<>();
                leave(() -> left.complete(true));
                await(left, deadline);
                takeEvents();
            } finally {
                runtime.runLast(List.of(fetcher::close, client::close), CLOSE_TIMEOUT);
                listener = null;
                takeEvents();
                buffer.close();
                runtime.close();
            }
        });
    }

    private void await(CompletableFuture<Boolean> left, Deadline deadline) {
        try {
            events.<Boolean>call(
                    runtime.loop(),
                    result -> {
                        var unused = left.thenAccept(result::complete);
                    },
                    deadline.left());
        } catch (ConsumeException e) {
            // The leaders release the records when the connections close.
            LOG.info("group {}: closes without the last responses: {}", config.groupId(), e.getMessage());
        }
    }
}
