package io.moldau.broker.replication;

import io.moldau.broker.partition.ReplicaPosition;
import io.moldau.broker.replication.FetchedReplica.WireId;
import io.moldau.config.ReplicationConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchRequest.ForgottenTopic;
import io.moldau.protocol.message.FetchRequest.ReplicaState;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of a fetch session (KIP-227): the leader remembers the fetched partitions, so that a request
 * contains only those whose position has changed. Without a session every request contains all of them. Belongs to one
 * {@link ReplicaFetcher}.
 *
 * <p>From version 13 on requests identify topics by id. A change between ids and names starts a new session.
 */
final class ReplicaFetchSession {

    /** How long a fetch may wait while a DeleteRecords request at the leader may wait for the next one. */
    private static final int WRITING_START_WAIT_MS = 10;

    private static final int NO_EPOCH = -1;

    private record Topic(String name, Uuid id) {}

    private final FetcherPorts ports;
    private final Map<TopicPartition, FetchedReplica> replicas = new LinkedHashMap<>();
    private final Map<Uuid, String> topicNames = new HashMap<>();

    /** Replicas whose current position was not yet sent to the leader. */
    private final Set<FetchedReplica> unsent = new LinkedHashSet<>();

    /** Replicas whose log start offset was not durable yet at the last request: the next one reports it. */
    private final Set<FetchedReplica> writingStart = new LinkedHashSet<>();

    /** The partitions in the leader's side of the session. */
    private final Set<WireId> atLeader = new HashSet<>();

    /** The partitions that the next request removes from the leader's side. */
    private final Set<WireId> toForget = new LinkedHashSet<>();

    private int withoutId;
    private FetchSessionEpoch next = FetchSessionEpoch.NONE;
    private boolean byId;
    private int listeningLoops;

    ReplicaFetchSession(FetcherPorts ports) {
        this.ports = ports;
    }

    boolean isEmpty() {
        return replicas.isEmpty();
    }

    /** Whether the next request contains every replica. */
    boolean isFull() {
        return next.isFull();
    }

    /** The highest version that can identify all replicas: some may have no topic id, or none that the leader knows. */
    int highestVersion() {
        return withoutId == 0 && ports.hasTopicIds().getAsBoolean()
                ? ApiKey.FETCH.highestVersion()
                : FetchTopic.TOPIC_ID_SINCE - 1;
    }

    /** The replicas in the session. */
    List<FetchedReplica> replicas() {
        return List.copyOf(replicas.values());
    }

    /** Adds a replica, from the next request on. */
    void add(FetchedReplica replica) {
        FetchedReplica before = replicas.get(replica.partition());
        if (before != null) {
            remove(before);
        }
        replicas.put(replica.partition(), replica);
        topicNames.put(replica.wireId().topicId(), replica.wireId().topic());
        unsent.add(replica);
        toForget.remove(replica.wireId());
        withoutId += replica.wireId().hasTopicId() ? 0 : 1;
    }

    /** Removes a replica: it ignores responses to requests in flight. Does nothing if it is not in the session. */
    void remove(FetchedReplica replica) {
        if (replicas.remove(replica.partition(), replica)) {
            unsent.remove(replica);
            writingStart.remove(replica);
            withoutId -= replica.wireId().hasTopicId() ? 0 : 1;
            if (atLeader.contains(replica.wireId())) {
                toForget.add(replica.wireId());
            }
        }
    }

    /** Adds a replica's new position to the next request. */
    void positionChanged(FetchedReplica replica) {
        unsent.add(replica);
    }

    /** Adds a partition's position to the next request, if the session has it. */
    void repeat(TopicPartition partition) {
        FetchedReplica replica = replicas.get(partition);
        if (replica != null) {
            unsent.add(replica);
        }
    }

    /** Ends the session, whose state at the leader is unknown: the next request is a full one. */
    void restart() {
        next = next.restarted();
    }

    /**
     * Builds a request with all positions that have changed. The session counts it as sent.
     *
     * @param maxWaitMs how long the leader may wait for new records before it responds
     */
    FetchRequest request(int version, int maxWaitMs, CallListening listening) {
        boolean ids = version >= FetchTopic.TOPIC_ID_SINCE;
        if (ids != byId || listening.loops() != listeningLoops) {
            listeningLoops = listening.loops();
            byId = ids;
            restart();
        }
        if (isFull()) {
            prepareFull();
        }
        unsent.addAll(writingStart);
        writingStart.clear();
        for (FetchedReplica replica : unsent) {
            if (replica.log().durableStartOffset() < replica.log().position().logStartOffset()) {
                writingStart.add(replica);
            }
        }
        ReplicationConfig config = ports.config();
        FetchRequest.Builder request = FetchRequest.builder()
                .maxWaitMs(writingStart.isEmpty() ? maxWaitMs : Math.min(maxWaitMs, WRITING_START_WAIT_MS))
                .minBytes(config.fetchMinBytes())
                .maxBytes(config.fetchResponseMaxBytes())
                .listeningLoop(listening.loop())
                .listeningLoops(listening.loops())
                .sessionId(next.sessionId())
                .sessionEpoch(next.epoch())
                .topics(positions(unsent))
                .forgottenTopicsData(forgotten());
        unsent.forEach(replica -> atLeader.add(replica.wireId()));
        unsent.clear();
        atLeader.removeAll(toForget);
        toForget.clear();
        return version >= FetchRequest.REPLICA_STATE_SINCE
                ? request.replicaState(new ReplicaState(
                                ports.brokerId(), ports.brokerEpoch().getAsLong()))
                        .build()
                : request.replicaId(ports.brokerId()).build();
    }

    private void prepareFull() {
        atLeader.clear();
        toForget.clear();
        topicNames.clear();
        for (FetchedReplica replica : replicas.values()) {
            unsent.add(replica);
            topicNames.put(replica.wireId().topicId(), replica.wireId().topic());
        }
    }

    private List<FetchTopic> positions(Collection<FetchedReplica> fetched) {
        Map<Topic, List<FetchPartition>> topics = new LinkedHashMap<>();
        for (FetchedReplica replica : fetched) {
            WireId wireId = replica.wireId();
            ReplicaPosition position = replica.log().position();
            topics.computeIfAbsent(new Topic(wireId.topic(), wireId.topicId()), topic -> new ArrayList<>())
                    .add(FetchPartition.builder()
                            .partition(wireId.partition())
                            .currentLeaderEpoch(replica.leaderEpoch())
                            .fetchOffset(position.endOffset())
                            .lastFetchedEpoch(replica.comparesEpochs() ? position.lastEpoch() : NO_EPOCH)
                            .lastChecksum(position.lastChecksum())
                            .logStartOffset(replica.log().durableStartOffset())
                            .partitionMaxBytes(ports.config().fetchMaxBytes())
                            .build());
        }
        List<FetchTopic> requestTopics = new ArrayList<>(topics.size());
        topics.forEach((topic, partitions) -> requestTopics.add(new FetchTopic(topic.name(), topic.id(), partitions)));
        return requestTopics;
    }

    /** With topic names, a recreated topic has the name of the deleted one and must not be removed. */
    private List<ForgottenTopic> forgotten() {
        Map<Topic, List<Integer>> topics = new LinkedHashMap<>();
        for (WireId wireId : toForget) {
            if (byId || !replicas.containsKey(new TopicPartition(wireId.topic(), wireId.partition()))) {
                topics.computeIfAbsent(new Topic(wireId.topic(), wireId.topicId()), topic -> new ArrayList<>())
                        .add(wireId.partition());
            }
        }
        List<ForgottenTopic> requestTopics = new ArrayList<>(topics.size());
        topics.forEach(
                (topic, partitions) -> requestTopics.add(new ForgottenTopic(topic.name(), topic.id(), partitions)));
        return requestTopics;
    }

    /**
     * Applies the session id and error of a response.
     *
     * @return NONE, or the error of the whole response; after an error the next request is a full one
     */
    ErrorCode accept(FetchResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        next = next.after(error, response.sessionId());
        return error;
    }

    /** The replica that a response is for, or null if it was removed or its position changed since the request. */
    @Nullable
    FetchedReplica find(String topic, Uuid topicId, int partition) {
        String name = byId ? topicNames.get(topicId) : topic;
        FetchedReplica replica = name == null ? null : replicas.get(new TopicPartition(name, partition));
        return replica == null || unsent.contains(replica) ? null : replica;
    }
}
