package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionState;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicState;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the controller's requests about this broker's replicas: creates them, changes their roles, removes them.
 * Owned by the loop of the {@link LogStore}; a replica itself changes on the loop of its shard.
 */
public final class Replicas {

    private static final Logger LOG = LoggerFactory.getLogger(Replicas.class);

    /**
     * Stands for a leader epoch that is not checked: the partition is being deleted, or the controller does not know
     * its epoch.
     */
    private static final int UNCHECKED_EPOCH = -1;

    /** @param disposal null if the log stays */
    private record Removed(
            TopicPartition partition,
            int leaderEpoch,
            @Nullable Disposal disposal) {}

    private final LogStore store;
    private final Partitions partitions;
    private final BiConsumer<String, Consumer<TopicConfig>> topicConfigs;
    private final Function<String, TopicConfig> currentConfigs;
    private final Loop loop;

    /**
     * @param topicConfigs reads the configuration of a topic that is new on this broker; is called, and answers, on
     *     {@code loop}
     * @param currentConfigs returns the configuration of a topic as it is known now; called on {@code loop}
     * @param loop the store's loop
     */
    public Replicas(
            LogStore store,
            Partitions partitions,
            BiConsumer<String, Consumer<TopicConfig>> topicConfigs,
            Function<String, TopicConfig> currentConfigs,
            Loop loop) {
        this.store = store;
        this.partitions = partitions;
        this.topicConfigs = topicConfigs;
        this.currentConfigs = currentConfigs;
        this.loop = loop;
    }

    /** Adds the replicas whose logs were found on disk. They have no role until the controller assigns one. */
    public void adopt() {
        loop.assertOnLoop();
        for (Log log : store.logs()) {
            PartitionShard shard = partitions.shardOf(log.partition());
            shard.loop().execute(() -> shard.host(log));
        }
    }

    /**
     * Prepares every partition that this broker leads for another leader: when {@code done} runs, every in-sync replica
     * has all acknowledged records, or {@code timeoutMs} have passed.
     *
     * @param done runs on this loop
     */
    public void handOver(int timeoutMs, Runnable done) {
        Gather.each(
                loop,
                partitions.shards(),
                (PartitionShard shard, Consumer<Boolean> ready) ->
                        shard.loop().execute(() -> shard.handOver(timeoutMs, () -> ready.accept(true))),
                all -> done.run());
    }

    /** Accepts all records again in the partitions that no other broker has taken over. */
    public void keepLeading() {
        onEachShard(shard -> shard.partitions().forEach(Partition::keepLeading));
    }

    private void onEachShard(Consumer<PartitionShard> action) {
        partitions.shards().forEach(shard -> shard.loop().execute(() -> action.accept(shard)));
    }

    /**
     * Removes every partition, for a clean shutdown: nothing replicates, leads or waits any more, and the logs may be
     * closed.
     *
     * @param done runs on this loop
     */
    public void shutDown(Runnable done) {
        List<PartitionShard> shards = partitions.shards();
        Gather.each(
                loop,
                shards,
                (shard, gone) -> shard.loop().execute(() -> {
                    shard.shutDown();
                    gone.accept(shard);
                }),
                (List<PartitionShard> all) -> done.run());
    }

    /** Stops replicating to log directories that failed. */
    public void leaveFailedDirs() {
        onEachShard(PartitionShard::leaveFailedDirs);
    }

    /** Applies a topic's changed configuration. */
    public void configure(String topic, TopicConfig config) {
        onEachShard(shard -> shard.configure(topic, config));
    }

    /**
     * Applies changed configurations of all topics.
     *
     * @param configs returns the configuration of a topic; called on the partitions' loops
     */
    public void configure(Function<String, TopicConfig> configs) {
        onEachShard(shard -> shard.configure(configs));
    }

    /**
     * Applies LeaderAndIsr of a valid controller.
     *
     * @param reply receives the response on this loop, when every replica has taken its role
     */
    public void applyLeaderAndIsr(LeaderAndIsrRequest request, Consumer<LeaderAndIsrResponse> reply) {
        List<AssignedReplica> assigned = new ArrayList<>();
        for (LeaderAndIsrTopicState topic : request.topicStates()) {
            for (LeaderAndIsrPartitionState state : topic.partitionStates()) {
                PartitionState assignment = PartitionState.of(state);
                assigned.add(new AssignedReplica(
                        new TopicPartition(topic.topicName(), state.partitionIndex()),
                        topic.topicId(),
                        state.isNew() ? ReplicaStatus.NEW : assignment.statusOf(partitions.brokerId()),
                        assignment));
            }
        }
        Gather.each(
                loop,
                assigned,
                this::assign,
                (List<ErrorCode> errors) -> reply.accept(ReplicaResponses.leaderAndIsr(request, errors)));
    }

    private void assign(AssignedReplica assigned, Consumer<ErrorCode> done) {
        Log log = store.find(assigned.partition());
        if (log == null) {
            create(assigned, done);
        } else {
            apply(log, assigned, done);
        }
    }

    private void create(AssignedReplica assigned, Consumer<ErrorCode> done) {
        TopicPartition partition = assigned.partition();
        topicConfigs.accept(
                partition.topic(),
                config -> store.create(partition, assigned.topicId(), config, assigned.replica(), (log, error) -> {
                    if (log != null) {
                        applyMissedConfig(log, config);
                        apply(log, assigned, done);
                    } else {
                        done.accept(error instanceof ApiException e ? e.error() : ErrorCode.UNKNOWN_SERVER_ERROR);
                    }
                }));
    }

    /** A change of configuration reaches only existing replicas, so a log that is being created misses it. */
    private void applyMissedConfig(Log log, TopicConfig createdWith) {
        TopicConfig current = currentConfigs.apply(log.partition().topic());
        if (!current.equals(createdWith)) {
            partitions.shardOf(log.partition()).loop().execute(() -> log.configure(current));
        }
    }

    private void apply(Log log, AssignedReplica assigned, Consumer<ErrorCode> done) {
        PartitionShard shard = partitions.shardOf(log.partition());
        shard.loop().execute(() -> {
            ErrorCode error = apply(shard, log, assigned);
            if (error == ErrorCode.INCONSISTENT_TOPIC_ID && assigned.disposalOfOtherTopic() != null) {
                replace(assigned, done);
            } else {
                done.accept(error);
            }
        });
    }

    /** Replaces the log of an earlier topic of the same name with an empty one. */
    private void replace(AssignedReplica assigned, Consumer<ErrorCode> done) {
        LOG.info("{}: replaces the log of an earlier topic of this name", assigned.partition());
        remove(new Removed(assigned.partition(), UNCHECKED_EPOCH, assigned.disposalOfOtherTopic()), deleted -> {
            if (deleted == ErrorCode.NONE) {
                create(assigned, done);
            } else {
                done.accept(deleted);
            }
        });
    }

    private static ErrorCode apply(PartitionShard shard, Log log, AssignedReplica assigned) {
        if (!log.dir().isOnline()) {
            return refuseOffline(shard.find(log.partition()), assigned.state());
        }
        if (!assigned.topicId().equals(Uuid.ZERO)) {
            if (log.topicId() == null) {
                log.assignTopicId(assigned.topicId());
            } else if (!assigned.topicId().equals(log.topicId())) {
                return ErrorCode.INCONSISTENT_TOPIC_ID;
            }
        }
        Partition partition = shard.find(log.partition());
        return (partition == null ? shard.host(log) : partition).apply(assigned.state());
    }

    /** Tells the controller that this replica is offline. If it led before, another replica leads now. */
    private static ErrorCode refuseOffline(@Nullable Partition partition, PartitionState state) {
        if (partition != null && state.leaderEpoch() > partition.role().leaderEpoch()) {
            partition.becomeUnassigned();
        }
        return ErrorCode.KAFKA_STORAGE_ERROR;
    }

    /**
     * Applies StopReplica of a valid controller: the replicas stop serving, and with {@code deletePartition} their logs
     * are deleted.
     *
     * @param reply receives the response on this loop, when a partition of the same name could be created again
     */
    public void stop(StopReplicaRequest request, Consumer<StopReplicaResponse> reply) {
        List<Removed> removed = new ArrayList<>();
        for (StopReplicaTopicState topic : request.topicStates()) {
            for (StopReplicaPartitionState state : topic.partitionStates()) {
                removed.add(new Removed(
                        new TopicPartition(topic.topicName(), state.partitionIndex()),
                        state.leaderEpoch(),
                        state.deletePartition() ? Disposal.DELETE : null));
            }
        }
        Gather.each(
                loop,
                removed,
                this::remove,
                (List<ErrorCode> errors) -> reply.accept(ReplicaResponses.stopReplica(
                        removed.stream().map(Removed::partition).toList(), errors)));
    }

    /**
     * Deletes replicas that were reassigned to other brokers while this one was down, when StopReplica could not reach
     * it. Keeps a replica as long as no other broker leads the partition, since it may be the last copy.
     *
     * @param request one that was applied, and is newer than the roles of the replicas that it names
     * @param done runs on this loop, at once when there are none
     */
    public void deleteStrays(UpdateMetadataRequest request, int brokerId, Runnable done) {
        List<Removed> strays = new ArrayList<>(0);
        for (UpdateMetadataTopicState topic : request.topicStates()) {
            for (UpdateMetadataPartitionState state : topic.partitionStates()) {
                TopicPartition partition = new TopicPartition(topic.topicName(), state.partitionIndex());
                boolean othersLead = state.leader() >= 0 && state.leader() != brokerId;
                if (othersLead && !state.replicas().contains(brokerId) && store.find(partition) != null) {
                    strays.add(new Removed(partition, state.leaderEpoch(), Disposal.DELETE));
                }
            }
        }
        Gather.<Removed, ErrorCode>each(
                loop,
                strays,
                (stray, removed) -> remove(stray, error -> {
                    LOG.info("{}: reassigned to other brokers, deletes the log: {}", stray.partition(), error);
                    removed.accept(error);
                }),
                all -> done.run());
    }

    /**
     * Reports the log end offsets of the requested replicas.
     *
     * @param reply receives the response on this loop
     */
    public void describeLogEnds(DescribeLogEndsRequest request, Consumer<DescribeLogEndsResponse> reply) {
        List<TopicPartition> ids = request.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> new TopicPartition(topic.name(), number)))
                .toList();
        Gather<LogEndPartitionResult> ends =
                new Gather<>(loop, ids.size(), all -> reply.accept(ReplicaResponses.logEnds(request, all)));
        partitions.forEach(ids, (shard, index) -> {
            TopicPartition id = ids.get(index);
            ends.put(index, ReplicaResponses.logEnd(id.partition(), shard.find(id)));
        });
    }

    private void remove(Removed removed, Consumer<ErrorCode> done) {
        PartitionShard shard = partitions.shardOf(removed.partition());
        shard.loop().execute(() -> {
            Partition partition = shard.find(removed.partition());
            if (partition != null
                    && removed.leaderEpoch() > UNCHECKED_EPOCH
                    && removed.leaderEpoch() < partition.role().leaderEpoch()) {
                done.accept(ErrorCode.FENCED_LEADER_EPOCH);
                return;
            }
            if (partition != null && removed.disposal() != null) {
                shard.remove(partition);
            } else if (partition != null) {
                partition.becomeUnassigned();
            }
            loop.execute(() -> {
                if (removed.disposal() != null) {
                    store.delete(
                            removed.partition(),
                            removed.disposal(),
                            error -> done.accept(error == null ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR));
                } else {
                    done.accept(ErrorCode.NONE);
                }
            });
        });
    }
}
