package io.moldau.consumer.fetch;

import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.fetch.FetchSession.PartitionRequest;
import io.moldau.consumer.group.ConsumerGroup;
import io.moldau.consumer.group.OffsetAndMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Broker;
import io.moldau.protocol.wire.Uuid;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches ahead of the user's thread: one request at a time from each broker that leads assigned partitions, for the
 * partitions that have room. Repeats what fails, except after errors that only the user can resolve. On the loop only.
 *
 * <p>Memory is bounded: no request is sent while the user's thread holds {@code fetch.max.bytes}, so there is never
 * more than that and one response per broker. Paused partitions hold at most {@link PartitionFetch#MAX_BUFFERED}
 * responses each on top of that, because they must not stop the others from being fetched.
 */
public final class Fetcher {

    private static final int UNKNOWN_EPOCH = -1;

    private final ConsumerConfig config;
    private final ClusterClient client;
    private final Clock clock;
    private final Loop loop;
    private final Backoff backoff;
    private final Consumer<PartitionEvent> events;
    private final Map<TopicPartition, PartitionFetch> partitions = new LinkedHashMap<>();
    private final Map<TopicPartition, OffsetLookup> lookups = new HashMap<>();
    private final Map<Integer, BrokerFetch> brokers = new HashMap<>();

    /** Bytes of records that the user's thread has not released. */
    private long bufferedBytes;

    private boolean fetchPending;
    private boolean closed;

    /** @param events receives, on the loop, the events for the user's thread */
    public Fetcher(
            ConsumerConfig config,
            ClusterClient client,
            Clock clock,
            Backoff backoff,
            Consumer<PartitionEvent> events) {
        this.config = config;
        this.client = client;
        this.clock = clock;
        this.loop = client.loop();
        this.backoff = backoff;
        this.events = events;
        client.onMetadata(metadata -> fetchSoon());
    }

    /** Starts to fetch a partition, or starts again elsewhere; {@code ends} is updated with every response. */
    public void start(TopicPartition name, int generation, StartPosition start, boolean paused, EndOffsets ends) {
        stop(name);
        PartitionFetch partition = new PartitionFetch(name, generation, paused, ends);
        partitions.put(name, partition);
        client.addTopics(Set.of(name.topic()));
        if (start instanceof StartPosition.At at) {
            partition.becomeFetching(at.offset(), UNKNOWN_EPOCH);
        } else if (start instanceof StartPosition.AtTime time) {
            lookUp(partition, time.timestamp());
        }
        fetchSoon();
    }

    /**
     * Continues with partitions that were started as {@link StartPosition.Committed}, each where the group has
     * committed.
     *
     * @param generations by partition; a later seek or removal takes precedence
     */
    public void startCommitted(ConsumerGroup group, Map<TopicPartition, Integer> generations) {
        group.committed(
                Ordered.copyOf(generations.keySet()),
                () -> generations.entrySet().stream()
                        .anyMatch(entry -> awaitingOffset(entry.getKey(), entry.getValue()) != null),
                (offsets, failure) -> generations.forEach((name, generation) -> {
                    PartitionFetch partition = awaitingOffset(name, generation);
                    OffsetAndMetadata committed = offsets.get(name);
                    if (partition == null) {
                        return;
                    }
                    if (failure != null) {
                        stop(partition, failure.error(), failure.message());
                    } else if (committed == null) {
                        events.accept(new PartitionEvent.NothingCommitted(name, generation));
                    } else {
                        fetchFrom(partition, committed.offset(), committed.leaderEpoch());
                    }
                }));
    }

    private @Nullable PartitionFetch awaitingOffset(TopicPartition name, int generation) {
        PartitionFetch partition = partitions.get(name);
        return partition != null && partition.generation() == generation && partition.isAwaitingOffset()
                ? partition
                : null;
    }

    private void lookUp(PartitionFetch partition, long timestamp) {
        Map<TopicPartition, Long> timestamps = Map.of(partition.name(), timestamp);
        OffsetLookup lookup = new OffsetLookup(config, client, backoff, timestamps, new OffsetLookup.Listener() {
            @Override
            public void onFound(TopicPartition name, OffsetAndTimestamp found) {
                lookups.remove(name);
                fetchFrom(partition, found.offset(), UNKNOWN_EPOCH);
            }

            @Override
            public void onRefused(TopicPartition name, ErrorCode error) {
                lookups.remove(name);
                stop(partition, error, error.message());
            }
        });
        lookups.put(partition.name(), lookup);
        lookup.start();
    }

    private void fetchFrom(PartitionFetch partition, long offset, int lastEpoch) {
        partition.becomeFetching(offset, lastEpoch);
        events.accept(new PartitionEvent.Positioned(partition.name(), partition.generation(), offset));
        fetchSoon();
    }

    /** Ends fetching a partition. */
    public void stop(TopicPartition name) {
        partitions.remove(name);
        OffsetLookup lookup = lookups.remove(name);
        if (lookup != null) {
            lookup.cancel();
        }
    }

    /** Fetches no further until the next {@link #start}: the user has to resolve the error. */
    private void stop(PartitionFetch partition, ErrorCode error, String message) {
        partition.becomeStopped();
        events.accept(new PartitionEvent.Stopped(partition.name(), partition.generation(), error, message));
    }

    /** Stops or continues to fetch a partition, which keeps its position. */
    public void setPaused(TopicPartition name, boolean paused) {
        PartitionFetch partition = partitions.get(name);
        if (partition != null) {
            partition.setPaused(paused);
            fetchSoon();
        }
    }

    /** The user's thread has released fetched records. */
    public void onReleased(PartitionEvent.Fetched fetched) {
        bufferedBytes -= fetched.bytes();
        PartitionFetch partition = partitions.get(fetched.partition());
        if (partition != null && partition.generation() == fetched.generation()) {
            partition.onReleased(fetched.bytes());
        }
        fetchSoon();
    }

    /** Schedules a fetch, at most one per loop iteration. */
    private void fetchSoon() {
        if (!fetchPending && !closed) {
            fetchPending = true;
            loop.execute(() -> {
                fetchPending = false;
                fetch();
            });
        }
    }

    private void fetch() {
        if (closed || isBufferFull()) {
            return;
        }
        long nowMs = clock.monotonicMs();
        Map<Integer, Map<TopicPartition, PartitionRequest>> byLeader = new HashMap<>();
        for (PartitionFetch partition : partitions.values()) {
            if (!partition.mayFetch(nowMs)) {
                continue;
            }
            Broker leader = client.metadata().leader(partition.name());
            if (leader == null) {
                onLeaderUnknown(partition);
            } else {
                byLeader.computeIfAbsent(leader.id(), id -> new LinkedHashMap<>())
                        .put(partition.name(), request(partition));
            }
        }
        byLeader.forEach((leader, requests) -> brokers.computeIfAbsent(
                        leader, id -> new BrokerFetch(id, config, client, this::onResponse))
                .fetch(requests));
    }

    private boolean isBufferFull() {
        return bufferedBytes >= config.fetchMaxBytes() && bufferedBytes - pausedBytes() >= config.fetchMaxBytes();
    }

    private long pausedBytes() {
        return partitions.values().stream()
                .mapToLong(PartitionFetch::pausedBytes)
                .sum();
    }

    private void onLeaderUnknown(PartitionFetch partition) {
        ErrorCode refusal =
                OffsetLookup.refusal(client.metadata().topic(partition.name().topic()));
        if (refusal != null) {
            stop(partition, refusal, refusal.message());
        } else {
            retryLater(partition);
        }
    }

    private PartitionRequest request(PartitionFetch partition) {
        ClusterMetadata.Partition known = client.metadata().partition(partition.name());
        ClusterMetadata.Topic topic = client.metadata().topic(partition.name().topic());
        return new PartitionRequest(
                topic == null ? Uuid.ZERO : topic.id(),
                partition.offset(),
                known == null ? UNKNOWN_EPOCH : known.leaderEpoch(),
                partition.lastEpoch(),
                partition.generation());
    }

    private void retryLater(PartitionFetch partition) {
        long delayMs = Math.max(1, backoff.delayMs(1));
        partition.backOff(clock.monotonicMs() + delayMs);
        client.refreshMetadata();
        loop.schedule(delayMs, this::fetchSoon);
    }

    /** A null response stands for a request that failed. */
    private void onResponse(Map<TopicPartition, PartitionRequest> requested, @Nullable FetchResponse response) {
        if (closed) {
            return;
        }
        if (response == null) {
            requested.forEach((name, request) -> {
                PartitionFetch partition = expecting(name, request);
                if (partition != null) {
                    retryLater(partition);
                }
            });
        } else {
            FetchedPartitions.of(response, requested).forEach((name, data) -> {
                PartitionRequest request = requested.get(name);
                PartitionFetch partition = request == null ? null : expecting(name, request);
                if (partition != null) {
                    receive(partition, data);
                }
            });
        }
        fetchSoon();
    }

    /** The partition, unless a seek or a removal followed the request. */
    private @Nullable PartitionFetch expecting(TopicPartition name, PartitionRequest request) {
        PartitionFetch partition = partitions.get(name);
        return partition != null && partition.expects(request.generation(), request.offset()) ? partition : null;
    }

    private void receive(PartitionFetch partition, PartitionData data) {
        ErrorCode error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.NONE) {
            receiveRecords(partition, data);
        } else if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            stop(partition, error, "offset " + partition.offset() + " is not in the log");
        } else if (error == ErrorCode.CORRUPT_MESSAGE) {
            // Producers may repeat after this error. A log that its leader cannot read stays as it is.
            stop(partition, error, "the leader cannot read its log at offset " + partition.offset());
        } else if (error.isRetriable() || error == ErrorCode.UNKNOWN_SERVER_ERROR) {
            retryLater(partition);
        } else {
            stop(partition, error, error.message());
        }
    }

    private void receiveRecords(PartitionFetch partition, PartitionData data) {
        long divergingOffset = data.divergingEpoch().endOffset();
        if (divergingOffset >= partition.offset()) {
            // The leader does not know the epoch, for instance after compaction, but has every offset so far.
            partition.becomeFetching(partition.offset(), UNKNOWN_EPOCH);
            return;
        } else if (divergingOffset >= 0) {
            partition.becomeStopped();
            events.accept(new PartitionEvent.Truncated(partition.name(), partition.generation(), divergingOffset));
            return;
        }
        partition.ends().update(data.logStartOffset(), data.highWatermark(), data.lastStableOffset());
        FetchedPartitions.Batches batches = FetchedPartitions.batches(data);
        if (batches.defect() != null) {
            stop(partition, ErrorCode.CORRUPT_MESSAGE, batches.defect());
        } else if (batches.bytes() > 0) {
            events.accept(new PartitionEvent.Fetched(
                    partition.name(),
                    partition.generation(),
                    batches.retain(),
                    batches.bytes(),
                    partition.offset(),
                    data.abortedTransactions() == null ? List.of() : data.abortedTransactions()));
            bufferedBytes += batches.bytes();
            partition.onFetched(batches.nextOffset(), batches.lastEpoch(), batches.bytes());
        }
    }

    /** Ends fetching, and the sessions with the brokers. */
    public void close() {
        closed = true;
        lookups.values().forEach(OffsetLookup::cancel);
        lookups.clear();
        partitions.clear();
        brokers.values().forEach(BrokerFetch::close);
    }
}
