package io.moldau.broker.api.fetch;

import io.moldau.broker.api.BrokerRequests;
import io.moldau.broker.api.LeaderHints;
import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.api.fetch.DownConversion.Converted;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.FollowerCalls;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.ReadResult.Throttle;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.NetworkConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles Fetch. Stateless: the sessions of clients live in {@link FetchSessionCacheShard}. */
public final class FetchHandler implements PermittingHandler<FetchRequest, Boolean> {

    private static final int FORMAT_1_SINCE = 2;
    private static final int FORMAT_2_SINCE = 4;
    private static final int ZSTD_SINCE = 10;

    private static final int CONSUMER = -1;

    /** The replica id of a consumer that reads from the broker it has chosen, whether or not that broker leads. */
    private static final int ANY_REPLICA = -2;

    private static final int READ_COMMITTED = 1;

    /** Leaves room in a frame, whose size is an int, for everything beside the records. */
    private static final int MAX_REPLICA_BYTES = 1 << 30;

    private final Partitions partitions;
    private final FetchSessionCache sessions;
    private final Supplier<MetadataImage> cluster;
    private final ReplicationQuota leaderQuota;
    private final NetworkConfig network;
    private final Background conversions;
    private final Background readThreads;
    private final @Nullable ReplicaSelections selections;

    /**
     * @param cluster the cluster's metadata, with the topics' ids and the leaders of partitions that other brokers
     *     lead; called on network loops
     * @param leaderQuota counts the bytes sent for throttled partitions
     * @param network has the limit on one response to a consumer ({@code fetch.max.bytes}), and the listeners that
     *     brokers use
     * @param conversions convert records for consumers of formats 0 and 1
     * @param readThreads load old records into the page cache
     */
    public FetchHandler(
            Partitions partitions,
            FetchSessionCache sessions,
            Supplier<MetadataImage> cluster,
            ReplicationQuota leaderQuota,
            NetworkConfig network,
            Background conversions,
            Background readThreads) {
        this(partitions, sessions, cluster, leaderQuota, network, conversions, readThreads, null);
    }

    /** Lets {@code selections}, unless null, choose the replicas that consumers read. */
    public FetchHandler(
            Partitions partitions,
            FetchSessionCache sessions,
            Supplier<MetadataImage> cluster,
            ReplicationQuota leaderQuota,
            NetworkConfig network,
            Background conversions,
            Background readThreads,
            @Nullable ReplicaSelections selections) {
        this.selections = selections;
        this.readThreads = readThreads;
        this.conversions = conversions;
        this.partitions = partitions;
        this.sessions = sessions;
        this.cluster = cluster;
        this.leaderQuota = leaderQuota;
        this.network = network;
    }

    /** Whether the client may fetch as a broker: a follower, or one that compares the log of a removed replica. */
    @Override
    public Boolean permit(Access access, Request request, FetchRequest body) {
        if (BrokerRequests.replicaId(body) > CONSUMER) {
            return access.allows(Permission.CLUSTER_ACTION);
        }
        return body.fromRemovedReplica()
                && body.sessionEpoch() == FetchSessionEpoch.FINAL
                && network.isBetweenBrokers(request.listener())
                && access.allowsQuietly(Permission.CLUSTER_ACTION);
    }

    @Override
    public void handle(Request request, FetchRequest body, Boolean isBroker) {
        ErrorCode refusal = refusal(request, body);
        if (refusal != ErrorCode.NONE) {
            request.respond(FetchResponses.refused(body, request.header().apiVersion(), refusal));
            return;
        }
        if (BrokerRequests.replicaId(body) > CONSUMER && !isBroker) {
            // Refuse before opening a session: follower sessions evict consumer sessions (CVE-2018-1288).
            request.respond(FetchResponses.failedPartitions(body, ErrorCode.TOPIC_AUTHORIZATION_FAILED));
            return;
        }
        request.countAlsoAs(BrokerRequests.replicaId(body) > CONSUMER ? "FetchFollower" : "FetchConsumer");
        FetchSessionCache.Owner owner = sessions.ownerOf(body.sessionId(), preferredLoop(body));
        int quotaBytes = request.quotas().admitFetch();
        request.on(owner.loop()).run(() -> {
            if (quotaBytes == 0) {
                request.respond(throttled(owner, request, body));
            } else {
                request.access()
                        .decide(
                                request.on(owner.loop()),
                                access -> askForTopics(access, owner, request, body, isBroker),
                                names -> serve(owner, request, body, isBroker, quotaBytes, names));
            }
        });
    }

    /**
     * The loop for a follower's new session, or null. A replica fetcher has the partitions of one loop, and these share
     * a loop on a leader with as many. A session on that loop waits and reads without changing threads.
     */
    private @Nullable Loop preferredLoop(FetchRequest body) {
        FollowerCalls.Listener listener = body.sessionId() == FetchSessionEpoch.NO_SESSION ? listener(body) : null;
        if (listener != null && body.topics().isEmpty()) {
            return partitions.callersOf(listener).get(0).loop();
        } else if (body.sessionId() != FetchSessionEpoch.NO_SESSION
                || BrokerRequests.replicaId(body) <= CONSUMER
                || body.topics().isEmpty()) {
            return null;
        }
        FetchRequest.FetchTopic first = body.topics().get(0);
        String topic = cluster.get().topicNames().getOrDefault(first.topicId(), first.topic());
        return first.partitions().isEmpty()
                ? null
                : partitions
                        .shardOf(new TopicPartition(
                                topic, first.partitions().get(0).partition()))
                        .loop();
    }

    /** Null unless a follower asks for calls. */
    private static FollowerCalls.@Nullable Listener listener(FetchRequest body) {
        int replica = BrokerRequests.replicaId(body);
        return replica > CONSUMER && body.listeningLoop() >= 0 && body.listeningLoop() < body.listeningLoops()
                ? new FollowerCalls.Listener(replica, body.listeningLoop(), body.listeningLoops())
                : null;
    }

    /** A fetch with a replica id moves the high watermark, so only a listener that brokers use accepts it. */
    private ErrorCode refusal(Request request, FetchRequest body) {
        int replica = BrokerRequests.replicaId(body);
        if (replica > CONSUMER) {
            return network.isBetweenBrokers(request.listener())
                    ? ErrorCode.NONE
                    : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
        }
        boolean consumer = replica == CONSUMER || replica == ANY_REPLICA;
        boolean isolation = body.isolationLevel() >= 0 && body.isolationLevel() <= READ_COMMITTED;
        return consumer && isolation ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
    }

    private Reader reader(Request request, FetchRequest body, int version) {
        int replica = BrokerRequests.replicaId(body);
        if (replica > CONSUMER) {
            return new Reader.Replica(replica, body.replicaState().replicaEpoch());
        }
        return new Reader.Consumer(
                body.rackId(),
                replica == ANY_REPLICA || version >= FetchRequest.RACK_ID_SINCE,
                body.isolationLevel() == READ_COMMITTED,
                formatOf(version),
                version >= ZSTD_SINCE,
                selections == null || version < FetchRequest.RACK_ID_SINCE
                        ? null
                        : selections.of(new ReplicaSelectorPort.Client(
                                request.identity(),
                                Objects.requireNonNullElse(request.header().clientId(), ""),
                                body.rackId(),
                                request.peer().getAddress(),
                                request.listener())),
                replica == ANY_REPLICA);
    }

    /** The newest record format that a client knows. */
    private static byte formatOf(int version) {
        return (byte) (version >= FORMAT_2_SINCE ? 2 : version >= FORMAT_1_SINCE ? 1 : 0);
    }

    /**
     * A response without partitions (KIP-219). The session takes the request's changes and keeps its unread partitions
     * for the next fetch. A full fetch opens no session, as its response would have to name every partition.
     */
    private static FetchResponse throttled(FetchSessionCache.Owner owner, Request request, FetchRequest body) {
        boolean isFull =
                body.sessionEpoch() == FetchSessionEpoch.FULL || body.sessionEpoch() == FetchSessionEpoch.FINAL;
        FetchRequest applied = isFull
                ? FetchRequest.builder()
                        .sessionId(body.sessionId())
                        .sessionEpoch(FetchSessionEpoch.FINAL)
                        .build()
                : body;
        ErrorCode error = FetchPlan.of(
                        owner.sessions(),
                        request.header().apiVersion(),
                        request.identity().principal(),
                        false,
                        applied)
                .error();
        return error == ErrorCode.NONE
                ? FetchResponse.builder()
                        .sessionId(isFull ? FetchSessionEpoch.NO_SESSION : body.sessionId())
                        .build()
                : FetchResponses.failed(error);
    }

    /** Lets a plug-in decide before the session changes, and returns the names of the topics by which it has decided. */
    private Map<Uuid, String> askForTopics(
            Access access, FetchSessionCache.Owner owner, Request request, FetchRequest body, boolean isBroker) {
        Map<Uuid, String> names = cluster.get().topicNames();
        if (access.isPlugin() && !isBroker) {
            for (FetchTarget.Key key : FetchPlan.toAuthorize(
                    owner.sessions(),
                    request.header().apiVersion(),
                    request.identity().principal(),
                    access,
                    body)) {
                String topic = key.usesId() ? names.get(key.topicId()) : key.topic();
                if (topic != null) {
                    access.allows(Permission.READ_TOPIC, topic);
                }
            }
        }
        return names;
    }

    private void serve(
            FetchSessionCache.Owner owner,
            Request request,
            FetchRequest body,
            boolean isBroker,
            int quotaBytes,
            Map<Uuid, String> topicNames) {
        int version = request.header().apiVersion();
        Reader reader = reader(request, body, version);
        boolean ofReplica = reader instanceof Reader.Replica;
        if (reader instanceof Reader.Replica follower && body.sessionEpoch() == FetchSessionEpoch.FULL) {
            sessions.closeSupersededBy(follower);
        }
        FetchPlan plan =
                FetchPlan.of(owner.sessions(), version, request.identity().principal(), ofReplica, body);
        FetchSession session = plan.session();
        if (session == null) {
            request.respond(FetchResponses.failed(plan.error()));
            return;
        }
        // Followers set their own limit, replica.fetch.response.max.bytes.
        FetchLimits limits =
                FetchLimits.of(body, ofReplica ? MAX_REPLICA_BYTES : Math.min(quotaBytes, network.maxFetchBytes()));
        FollowerCalls.Listener listener = listener(body);
        List<TopicPartition> calls = listener == null ? List.of() : new ArrayList<>(0);
        FetchOperation operation = new FetchOperation(
                request.on(owner.loop()), session, reader, limits, request.quotas(), readThreads, results -> {
                    if (calls.isEmpty() && isShortOf(limits, results.values())) {
                        sessions.metrics()
                                .increment(ofReplica ? FetchMetric.EXPIRED_FOLLOWERS : FetchMetric.EXPIRED_CONSUMERS);
                    }
                    if (version < FORMAT_2_SINCE && results.values().stream().anyMatch(ReadResult::hasRecords)) {
                        convert(
                                request,
                                request.on(owner.loop()),
                                results,
                                messages -> respond(request, body, session, false, results, messages, calls));
                    } else {
                        respond(request, body, session, plan.onlyChanged(), results, Map.of(), calls);
                    }
                });
        if (listener != null) {
            operation.listen(listener, calls);
        }
        operation.start(partitions, topicNames::get, isBroker ? Access.UNRESTRICTED : request.access());
        request.loop().run(() -> {
            request.parked();
            request.onAbandoned(() -> owner.loop().run(() -> {
                if (!plan.onlyChanged()) {
                    // Its client never learns the id, so it could neither use nor end the session.
                    owner.sessions().close(session.id());
                }
                operation.cancel();
            }));
        });
    }

    /** Replaces the slices in the results with message sets, which {@code then} receives on the session's loop. */
    private void convert(
            Request request,
            Loop loop,
            Map<FetchTarget, ReadResult> results,
            Consumer<Map<FetchTarget, Records>> then) {
        RequestHeader header = request.header();
        RequestQuotas quotas = request.quotas();
        conversions.run(
                () -> {
                    long started = quotas.startWork();
                    try {
                        return DownConversion.run(results, formatOf(header.apiVersion()), header.correlationId());
                    } finally {
                        quotas.endWork(started);
                    }
                },
                loop,
                (converted, failure) -> {
                    results.values().forEach(result -> result.slice().end(failure == null));
                    if (converted == null) {
                        throw new IllegalStateException("converting records has failed", failure);
                    }
                    Map<FetchTarget, Records> messages = new HashMap<>();
                    results.replaceAll((target, result) -> {
                        Converted each = converted.getOrDefault(target, Converted.NOTHING);
                        if (each.messages().length > 0) {
                            messages.put(target, new MemoryRecords(Unpooled.wrappedBuffer(each.messages())));
                            Counters<TopicMetric> metrics =
                                    partitions.metrics().of(target.partition().topic());
                            metrics.add(TopicMetric.BYTES_OUT, each.messages().length);
                            metrics.add(TopicMetric.FETCH_CONVERSIONS, each.records());
                        }
                        return each.error() == ErrorCode.NONE
                                ? result.withoutRecords()
                                : ReadResult.failed(each.error());
                    });
                    then.accept(messages);
                });
    }

    private void respond(
            Request request,
            FetchRequest body,
            FetchSession session,
            boolean onlyChanged,
            Map<FetchTarget, ReadResult> results,
            Map<FetchTarget, Records> messages,
            List<TopicPartition> calls) {
        count(results, session.isOfReplica());
        var shape = new FetchResponses.Shape(
                request.header().apiVersion(), onlyChanged, body.isolationLevel() == READ_COMMITTED, hints(request));
        FetchResponse response = FetchResponses.of(session, shape, results, messages, calls);
        request.respond(response, () -> FetchResponses.release(response));
    }

    private LeaderHints hints(Request request) {
        return new LeaderHints(
                cluster.get(), request.listener(), request.header().apiVersion() >= FetchResponse.NODE_ENDPOINTS_SINCE);
    }

    /** Whether a fetch expired before it reached minBytes. */
    private static boolean isShortOf(FetchLimits limits, Collection<ReadResult> results) {
        long bytes = 0;
        for (ReadResult result : results) {
            if (result.isUrgent() || result.isWithheld() || result.slice().isRemote()) {
                return false;
            }
            bytes += result.slice().sizeInBytes();
        }
        return limits.mayWait() && bytes < limits.minBytes();
    }

    private void count(Map<FetchTarget, ReadResult> results, boolean ofReplica) {
        long throttledBytes = 0;
        for (Map.Entry<FetchTarget, ReadResult> each : results.entrySet()) {
            ReadResult result = each.getValue();
            int bytes = result.slice().sizeInBytes();
            TopicPartition partition = each.getKey().resolved();
            if (partition != null) {
                Counters<TopicMetric> metrics = partitions.metrics().of(partition.topic());
                metrics.increment(TopicMetric.FETCH_REQUESTS);
                if (result.error() == ErrorCode.UNKNOWN_SERVER_ERROR || result.error() == ErrorCode.CORRUPT_MESSAGE) {
                    metrics.increment(TopicMetric.FAILED_FETCH_REQUESTS);
                }
                if (ofReplica) {
                    partitions.metrics().total().add(TopicMetric.REPLICATION_BYTES_OUT, bytes);
                } else {
                    metrics.add(TopicMetric.BYTES_OUT, bytes);
                }
            }
            throttledBytes += result.throttle() == Throttle.COUNTS ? bytes : 0;
        }
        if (throttledBytes > 0) {
            leaderQuota.count(throttledBytes);
        }
    }
}
