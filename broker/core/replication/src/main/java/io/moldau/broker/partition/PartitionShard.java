package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one loop, on which all methods run. A partition stays in its shard for as long as the broker runs.
 */
public final class PartitionShard {

    /** The interval between deadline checks; a timeout fires at most this late. */
    private static final long TICK_MS = 50;

    /**
     * The number of lag checks per {@code replica.lag.time.max.ms}: the ISR shrinks at most a quarter of that time
     * late.
     */
    private static final int LAG_CHECKS = 4;

    private final PartitionPorts ports;

    /** Whether the cluster has a partition that this broker lacks. */
    private final Predicate<TopicPartition> existsElsewhere;

    private final Map<TopicPartition, Partition> partitions = new HashMap<>();

    /** Checks the deadlines of waiting requests. */
    private final PeriodicCheck deadlineCheck;

    /** Checks the lag of followers. */
    private final PeriodicCheck lagCheck;

    PartitionShard(
            int brokerId,
            Loop loop,
            Clock clock,
            Replication replication,
            RoleObserver observer,
            PartitionMetrics metrics,
            Predicate<TopicPartition> existsElsewhere,
            int shards) {
        this.existsElsewhere = existsElsewhere;
        this.deadlineCheck = new PeriodicCheck(loop, TICK_MS, this::expireParked);
        this.lagCheck =
                new PeriodicCheck(loop, Math.max(1, replication.maxLagMs() / LAG_CHECKS), Partition::checkFollowerLag);
        this.ports = new PartitionPorts(
                brokerId,
                loop,
                clock,
                replication,
                replication.fetchers().apply(loop),
                observer,
                metrics,
                deadlineCheck::add,
                lagCheck::add,
                new ShardRest(loop, clock, shards));
    }

    /** The loop that owns the partitions of this shard. */
    public Loop loop() {
        return ports.loop();
    }

    /** The partition, or null if this broker does not have it. */
    public @Nullable Partition find(TopicPartition id) {
        ports.loop().assertOnLoop();
        return partitions.get(id);
    }

    /**
     * The partition.
     *
     * @throws ApiException if this broker does not have it: NOT_LEADER_OR_FOLLOWER if other brokers may have it,
     *     otherwise UNKNOWN_TOPIC_OR_PARTITION
     */
    public Partition require(TopicPartition id) {
        Partition partition = find(id);
        if (partition == null) {
            throw new ApiException(
                    existsElsewhere.test(id) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return partition;
    }

    /**
     * Reads from a partition; the result is an error if this broker does not have it.
     *
     * @param topicId zero if the reader names topics; otherwise it must be the topic id of the log (KIP-516)
     * @return the caller closes its slice
     */
    public ReadResult read(TopicPartition id, Uuid topicId, ReadRequest request) {
        Partition partition = find(id);
        if (partition == null) {
            return ReadResult.failed(
                    existsElsewhere.test(id) ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        }
        Uuid known = partition.log().topicId();
        if (!topicId.equals(Uuid.ZERO) && known != null && !topicId.equals(known)) {
            return ReadResult.failed(ErrorCode.INCONSISTENT_TOPIC_ID);
        }
        return partition.read(request);
    }

    /** The calls of the leaders here to their followers, which may rest although this broker's replicas do not. */
    public FollowerCalls calls() {
        beginCalls();
        return ports.rest().calls();
    }

    private void beginCalls() {
        if (!ports.rest().isCalling()) {
            ports.rest().beginCalls();
            partitions.values().forEach(Partition::callFollowers);
        }
    }

    void allowRest(@Nullable RestRules rules, int shards) {
        beginCalls();
        ports.rest().allow(rules);
        ports.fetchers().listen(rules == null ? 0 : shards, this::onCall);
        for (Partition partition : partitions.values()) {
            if (rules == null) {
                partition.log().wake();
            } else if (!partition.isResting()) {
                ports.rest().watch(partition);
            }
        }
    }

    private void onCall(TopicPartition id) {
        Partition partition = find(id);
        if (partition != null) {
            partition.onCall();
        }
    }

    /** Every partition here: a live view. */
    public Collection<Partition> partitions() {
        ports.loop().assertOnLoop();
        return partitions.values();
    }

    /** Applies a topic's changed configuration. */
    void configure(String topic, TopicConfig config) {
        for (Partition partition : partitions.values()) {
            if (partition.id().topic().equals(topic)) {
                partition.configure(config);
            }
        }
    }

    /** Applies changed configurations of all topics. */
    void configure(Function<String, TopicConfig> configs) {
        for (Partition partition : partitions.values()) {
            partition.configure(configs.apply(partition.id().topic()));
        }
    }

    /** Adds the partition of a log that is not in this shard yet. It removes no record until it has a role. */
    Partition host(Log log, Consumer<Divergence> onDiverged) {
        log.hold(true);
        ports.metrics().add(log.partition());
        Partition partition = new Partition(log, ports, onDiverged);
        partitions.put(partition.id(), partition);
        return partition;
    }

    /** Removes a partition. Its waiting requests fail, and their clients look for another broker. */
    void remove(Partition partition) {
        partitions.remove(partition.id());
        deadlineCheck.remove(partition);
        lagCheck.remove(partition);
        partition.becomeUnassigned();
        partition.detach();
        ports.metrics().remove(partition.id());
    }

    /**
     * Stops replicating to log directories that failed. A leader there serves reads until the controller elects another
     * leader.
     */
    void leaveFailedDirs() {
        for (Partition partition : partitions.values()) {
            if (!partition.log().dir().isOnline() && partition.role() instanceof Role.Follower) {
                partition.becomeUnassigned();
            }
        }
    }

    /**
     * Prepares every partition that this broker leads for another leader; {@code done} runs when all are ready, or
     * after {@code timeoutMs}.
     */
    void handOver(int timeoutMs, Runnable done) {
        List<Partition> leaders = partitions.values().stream()
                .filter(partition -> partition.role() instanceof Role.Leader)
                .toList();
        Gather.each(
                ports.loop(),
                leaders,
                (Partition partition, Consumer<Boolean> ready) ->
                        partition.handOver(timeoutMs, () -> ready.accept(true)),
                all -> done.run());
    }

    /** Removes every partition. */
    void shutDown() {
        List.copyOf(partitions.values()).forEach(this::remove);
    }

    private boolean expireParked(Partition partition) {
        if (partition.isResting()) {
            return false;
        }
        partition.parked().expire(ports.nowMs());
        return partition.parked().hasDeadlines();
    }
}
