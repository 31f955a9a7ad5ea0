package io.moldau.broker.replication;

import io.moldau.broker.partition.FollowerLog;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ReconnectingChannel;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches from one leading broker for the replicas of one loop. It has one request in flight, and sends the next when
 * the response is in the replicas' logs. Confined to that loop.
 *
 * <p>A failure affects its own replica alone: that one backs off, or finds its offset in the leader's log, while the
 * others continue.
 */
final class ReplicaFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetcher.class);

    /** The lowest version that returns the diverging epoch, which truncation depends on (KIP-595). */
    private static final int LOWEST_FETCH = 12;

    /**
     * How long a new replica waits for the response to a request that does not contain it. A leader without new records
     * delays that response far longer, and producers may be waiting for the new replica.
     */
    private static final int NEW_REPLICA_WAIT_MS = 20;

    /**
     * To give up a request costs a full one. So for this long after a replica was added, while more are likely to come, no
     * request waits for longer than a new replica would.
     */
    private static final long GROWING_MS = 2_000;

    /** Below this many replicas a full request costs less than the short waits. */
    static final int LARGE_SESSION = 100;

    private static final long FIRST_BACKOFF_MS = 50;

    private final int leader;
    private final FetcherPorts ports;
    private final Loop loop;
    private final Counters<FetcherMetric> metrics;
    private final ReconnectingChannel connection;
    private final ReplicaFetchSession session;
    private final OutOfRangeReplicas outOfRange = new OutOfRangeReplicas();
    private final BackedOffReplicas backedOff;
    private final ThrottledFetches throttled;
    private final TailStarts tails;
    private final Backoff backoff;
    private final Map<TopicPartition, FetchedReplica> replicas = new HashMap<>();

    /** The call in flight, or null. */
    private @Nullable PendingCall<?> pending;

    /** Whether the leader may delay the response to that call for longer than {@link #NEW_REPLICA_WAIT_MS}. */
    private boolean mayWaitLong;

    private long growingUntilMs = Long.MIN_VALUE;
    private boolean paused;
    private boolean newReplicasScheduled;
    private int failures;

    private final Supplier<CallListening> listening;

    /** The followers of this leader that rest. While there are any, even an empty session waits for calls. */
    private int resting;

    private boolean isTakingCalls;

    ReplicaFetcher(int leader, String clientId, FetcherPorts ports, Loop loop, Supplier<CallListening> listening) {
        this.listening = listening;
        this.leader = leader;
        this.ports = ports;
        this.loop = loop;
        this.metrics = ports.metrics().open(leader);
        this.session = new ReplicaFetchSession(ports);
        this.backedOff = new BackedOffReplicas(leader, ports, loop, this::retry);
        this.throttled = new ThrottledFetches(ports, loop, session, this::sendNext);
        this.tails = new TailStarts(loop, this::awaitTruncation, this::fail);
        this.backoff = new Backoff(FIRST_BACKOFF_MS, ports.config().fetchBackoffMs(), ports.random());
        this.connection = new ReconnectingChannel(
                "broker " + leader,
                () -> ports.addresses().apply(leader),
                ports.dialer(clientId, loop),
                backoff::delayMs,
                new Events());
    }

    int leader() {
        return leader;
    }

    boolean isIdle() {
        return replicas.isEmpty() && resting == 0;
    }

    void countResting(int change) {
        resting += change;
        if (resting == change) {
            loop.execute(this::sendNext);
        }
    }

    /** Closes the connection and stops fetching. */
    void close() {
        pending = null;
        connection.close();
        ports.metrics().close(leader);
    }

    /** Starts fetching for a replica, which this fetcher does not have yet. */
    void follow(FollowerLog log, int leaderEpoch) {
        FetchedReplica replica = new FetchedReplica(log, leaderEpoch);
        replicas.put(replica.partition(), replica);
        if (log.prefersTail()) {
            tails.prefer(replica);
        } else if (log.unrecalledEnd() >= 0) {
            tails.awaitRecall(replica);
        } else {
            addToSession(replica);
        }
    }

    private void addToSession(FetchedReplica replica) {
        session.add(replica);
        if (replicas.size() >= LARGE_SESSION && !isTakingCalls) {
            growingUntilMs = ports.clock().monotonicMs() + GROWING_MS;
        }
        scheduleNewReplicas();
    }

    /** Stops fetching for a partition: the response in flight is not applied to it. */
    void stop(TopicPartition partition) {
        FetchedReplica replica = replicas.remove(partition);
        if (replica != null) {
            session.remove(replica);
            outOfRange.remove(replica);
            backedOff.remove(replica);
            throttled.remove(replica);
            tails.remove(replica);
        }
    }

    /** Fetches for new replicas soon. Deferred, because one LeaderAndIsr request adds many of them. */
    private void scheduleNewReplicas() {
        if (newReplicasScheduled) {
            return;
        }
        newReplicasScheduled = true;
        PendingCall<?> inFlight = pending;
        if (inFlight == null) {
            loop.execute(() -> fetchNewReplicas(null));
        } else {
            loop.schedule(NEW_REPLICA_WAIT_MS, () -> fetchNewReplicas(inFlight));
        }
    }

    /** @param before the request in flight that does not contain the new replicas, or null */
    private void fetchNewReplicas(@Nullable PendingCall<?> before) {
        newReplicasScheduled = false;
        if (before != null && pending == before && mayWaitLong) {
            pending = null;
            session.restart();
            connection.disconnect();
        }
        sendNext();
    }

    private void sendNext() {
        if (pending != null || paused) {
            return;
        }
        throttled.removeThrottled();
        if (session.isEmpty() && outOfRange.isEmpty() && resting == 0) {
            return;
        }
        if (!connection.canSend()) {
            connection.open();
        } else if (outOfRange.isEmpty()) {
            fetch();
        } else {
            listOffsets();
        }
    }

    private void fetch() {
        PendingCall<FetchResponse> answer = new PendingCall<>(this::onFetched);
        pending = answer;
        int limitMs = ports.config().fetchMaxWaitMs();
        int maxWaitMs = backedOff.nextRetryWithinMs(
                ports.clock().monotonicMs() < growingUntilMs ? Math.min(limitMs, NEW_REPLICA_WAIT_MS) : limitMs);
        mayWaitLong = maxWaitMs > NEW_REPLICA_WAIT_MS;
        connection.send(new Call<>(
                ApiKey.FETCH,
                LOWEST_FETCH,
                session.highestVersion(),
                version -> session.request(version, maxWaitMs, listening.get()),
                FetchResponse.class,
                ports.config().socketTimeoutMs(),
                true,
                answer));
    }

    private void onFetched(FetchResponse response) {
        metrics.increment(FetcherMetric.REQUESTS);
        boolean wasFull = session.isFull();
        ErrorCode error = session.accept(response);
        if (error != ErrorCode.NONE) {
            LOG.info("broker {} refuses a fetch request: {}", leader, error);
            if (wasFull) {
                pause();
            }
            return;
        }
        failures = 0;
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                FetchedReplica replica = session.find(topic.topic(), topic.topicId(), data.partitionIndex());
                if (replica != null) {
                    apply(replica, data);
                }
            }
        }
        isTakingCalls = true;
        for (FetchResponse.CalledTopic topic : response.calls()) {
            topic.partitions().forEach(number -> onCall(new TopicPartition(topic.topic(), number)));
        }
        isTakingCalls = false;
    }

    /** A follower that is awake answers too: its own retention may have moved its start since its last request. */
    private void onCall(TopicPartition partition) {
        listening.get().onCall().accept(partition);
        session.repeat(partition);
    }

    private void apply(FetchedReplica replica, PartitionData data) {
        ErrorCode error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            LOG.info("{}: offset {} is out of range at the leader", replica, replica.endOffset());
            replica.log().onLeaderStart(data.logStartOffset(), data.orderedStartOffset());
            session.remove(replica);
            outOfRange.add(replica);
        } else if (error == ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE) {
            replica.log().onLeaderStart(data.logStartOffset(), data.orderedStartOffset());
            session.remove(replica);
            tails.require(replica, data.logStartOffset());
        } else if (error == ErrorCode.INVALID_RECORD && replica.log().position().lastChecksum() >= 0) {
            replica.log().onOtherHistory();
        } else if (error != ErrorCode.NONE) {
            fail(replica, error, error.message());
        } else {
            try {
                boolean moved = replica.apply(data);
                int bytes = FetchedReplica.records(data).remaining();
                metrics.add(FetcherMetric.BYTES, bytes);
                throttled.countFetched(replica, bytes);
                if (moved) {
                    session.positionChanged(replica);
                } else if (replica.log().isTruncating()) {
                    awaitTruncation(replica);
                }
            } catch (ApiException e) {
                onLogError(replica, e);
            }
        }
    }

    /** Pauses a replica until its truncation is durable: the log would drop any fetched records. */
    private void awaitTruncation(FetchedReplica replica) {
        session.remove(replica);
        replica.log().onceTruncated(() -> {
            if (replicas.get(replica.partition()) == replica) {
                addToSession(replica);
            }
        });
    }

    /** Handles an error of the replica's own log. After a disk failure the replica waits for the controller. */
    private void onLogError(FetchedReplica replica, ApiException refusal) {
        if (refusal.error() == ErrorCode.KAFKA_STORAGE_ERROR) {
            LOG.warn("{}: stops fetching: {}", replica, refusal.getMessage());
            session.remove(replica);
            outOfRange.remove(replica);
        } else {
            fail(replica, refusal.error(), refusal.getMessage());
            if (refusal.error() == ErrorCode.OFFSET_NOT_AVAILABLE) {
                session.restart(); // within a session the leader does not repeat unchanged offsets
            }
        }
    }

    private void fail(FetchedReplica replica, ErrorCode error, @Nullable String message) {
        session.remove(replica);
        outOfRange.remove(replica);
        backedOff.onError(replica, error, message);
    }

    private void retry(Set<FetchedReplica> due) {
        due.forEach(session::add);
        sendNext();
    }

    private void listOffsets() {
        PendingCall<ListOffsetsResponse> answer =
                new PendingCall<>(response -> outOfRange.forEach(response, this::applyOffset));
        pending = answer;
        mayWaitLong = false;
        connection.send(outOfRange.call(ports.brokerId(), ports.config().socketTimeoutMs(), answer));
    }

    /**
     * A replica that is back in range fetches at once: retention may soon delete the leader's oldest records again, and
     * a replica that waits would never catch up. It backs off only if the leader refuses the same offset again,
     * with and without its epoch.
     */
    private void applyOffset(FetchedReplica replica, ListOffsetsPartitionResponse answer) {
        ErrorCode error = ErrorCode.of(answer.errorCode());
        if (error != ErrorCode.NONE) {
            fail(replica, error, error.message());
            return;
        }
        try {
            if (outOfRange.apply(replica, answer)) {
                LOG.info("{}: continues at offset {}", replica, replica.endOffset());
                if (replica.isNewStart() || replica.continueWithoutEpochs()) {
                    awaitTruncation(replica);
                } else {
                    backedOff.add(replica);
                }
            }
        } catch (ApiException e) {
            onLogError(replica, e);
        }
    }

    private void pause() {
        paused = true;
        failures++;
        loop.schedule(backoff.delayMs(failures), () -> {
            paused = false;
            sendNext();
        });
    }

    private final class Events implements ReconnectingChannel.Listener {

        @Override
        public void onReady() {
            sendNext();
        }

        @Override
        public void onCapacity() {
            sendNext();
        }

        @Override
        public void onUnreachable(@Nullable Throwable cause) {
            if (cause instanceof ConnectionRefusedException) {
                ports.suspects().refused(leader);
            }
        }
    }

    /** Receives one response; ignores it if the call was abandoned before. */
    private final class PendingCall<R> implements RpcCallback<R> {

        private final Consumer<R> onAnswer;

        PendingCall(Consumer<R> onAnswer) {
            this.onAnswer = onAnswer;
        }

        @Override
        public void onResponse(R response, int version) {
            if (pending == this) {
                pending = null;
                onAnswer.accept(response);
                sendNext();
            }
        }

        @Override
        public void onFailure(RpcFailure failure) {
            if (pending == this) {
                LOG.info("no response from broker {}: {}", leader, failure);
                pending = null;
                session.restart();
                if (!failure.retriable()) {
                    pause();
                }
            }
        }
    }
}
