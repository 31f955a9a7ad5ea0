package io.moldau.broker.partition;

import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.directory.LogServices;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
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
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The partitions of one broker on a disk in memory, on loops that run when the test says so. */
public final class PartitionFixture {

    public static final int BROKER = 1;
    public static final Uuid TOPIC_ID = new Uuid(3, 4);

    /** Neighbours, so on two loops where there are two. */
    public static final TopicPartition ZERO = new TopicPartition("topic", 0);

    public static final TopicPartition ONE = new TopicPartition("topic", 1);

    /** The bound on followers' lag. */
    public static final int MAX_LAG_MS = 10_000;

    public final Timeline scheduler;
    public final SimLoop controllerLoop;
    public final SimDisk disk = new SimDisk("disk");

    /** The log directories of the next start. */
    final List<Disk> disks = new ArrayList<>(List.of(disk));

    /** Whom the leaders here ask for other in-sync sets. */
    public final FakeController controller = new FakeController();

    /** Brokers that the controller does not count among the living. */
    public final Set<Integer> dead = new HashSet<>();

    /** Whether the leaders here may have been replaced. */
    boolean doubts;

    /** The racks of brokers, where consumers are sent to closer replicas. */
    final Map<Integer, String> racks = new HashMap<>();

    /** How fast throttled leaders here may be copied from. */
    public final ReplicationQuota leaderQuota;

    /** Receives every role that a partition here takes. */
    public RoleObserver observer = RoleObserver.NONE;

    final RecordedFetchers fetchers = new RecordedFetchers();
    private final int brokerId;
    private final Replication replication;
    final Map<String, String> topicKeys = new HashMap<>();

    /** The keys of the broker on which the settings of topics are based. */
    public final Map<String, String> brokerKeys = new HashMap<>();

    final Set<TopicPartition> redirect = new HashSet<>();
    private final List<SimLoop> loops = new ArrayList<>();
    final Alarms alarms = new Alarms();

    /** What the metadata store says of every topic; null for what the last request implies. */
    @Nullable
    TopicFacts stored;

    /** The leader of every partition that has left this broker. */
    @Nullable
    LeaderLog leader;

    /** How often a log has shown that the store has gone back in time. */
    int logsAhead;

    private TopicFacts implied = new TopicFacts(null, false);
    private Partitions partitions;
    private LogStore store;
    private Replicas replicas;

    /** Broker 1, whose followers copy nothing by themselves. */
    public PartitionFixture(int shards) {
        this(new Timeline(), BROKER, shards, null);
    }

    /**
     * Opens an empty disk.
     *
     * @param copying where the followers of a loop copy from; null for nowhere
     */
    public PartitionFixture(
            Timeline scheduler, int brokerId, int shards, @Nullable Function<Loop, ReplicaFetchers> copying) {
        this.scheduler = scheduler;
        this.brokerId = brokerId;
        this.controllerLoop = scheduler.loop("home-" + brokerId);
        for (int i = 0; i < shards; i++) {
            loops.add(scheduler.loop("shard-" + brokerId + "-" + i));
        }
        this.leaderQuota =
                new ReplicationQuota(scheduler.clock(), brokerConfig().throttle());
        this.replication = new Replication(
                controller,
                copying == null ? loop -> fetchers : copying,
                broker -> !dead.contains(broker),
                racks::get,
                leaderQuota,
                MAX_LAG_MS,
                () -> doubts);
        partitions = newPartitions();
        store = newStore();
        replicas = newReplicas();
        open();
    }

    private Partitions newPartitions() {
        return new Partitions(
                brokerId,
                loops,
                scheduler.clock(),
                replication,
                loop -> partition -> observer.onRole(partition),
                redirect::contains);
    }

    private LogStore newStore() {
        Partitions owners = partitions;
        return new LogStore(
                disks,
                brokerConfig().storage(),
                new LogServices(
                        scheduler.background(),
                        new Jobs(1, scheduler.loop("jobs"), scheduler.clock()),
                        new SplittableRandom(1),
                        100,
                        () -> 86_400_000,
                        flushMicros -> {},
                        64 << 20,
                        1,
                        false),
                scheduler.clock(),
                controllerLoop,
                partition -> owners.shardOf(partition).loop(),
                failure -> {});
    }

    private Replicas newReplicas() {
        return new Replicas(
                store,
                partitions,
                (topic, read) -> read.accept(topicConfig()),
                topic -> topicConfig(),
                (topics, done) -> done.accept(topics.stream()
                        .collect(Collectors.toMap(topic -> topic, topic -> stored == null ? implied : stored))),
                (partition, owner, done) -> owner.execute(() -> done.accept(leader)),
                () -> logsAhead++,
                alarms,
                controllerLoop);
    }

    /** A topic whose two partitions have these replicas. */
    static TopicFacts facts(@Nullable Uuid id, List<Integer> replicas, boolean deleting) {
        Assignment assignment = Assignment.of(replicas);
        return new TopicFacts(new TopicNode(id, Map.of(0, assignment, 1, assignment)), deleting);
    }

    private void open() {
        controllerLoop.execute(() -> store.open("boot", partition -> topicConfig(), (report, error) -> {
            if (error != null) {
                throw new AssertionError(error);
            }
            replicas.adopt();
        }));
        scheduler.runReady();
    }

    /** Stops cleanly, and starts again on the same disk. */
    public void restart() {
        controllerLoop.execute(() -> replicas.shutDown(() -> store.close(() -> {})));
        scheduler.runReady();
        partitions = newPartitions();
        store = newStore();
        replicas = newReplicas();
        open();
    }

    private static BrokerConfig brokerConfig() {
        return BrokerConfig.of(Map.of("broker.id", "" + BROKER));
    }

    TopicConfig topicConfig() {
        return TopicConfig.of(topicKeys, BrokerConfig.of(brokerKeys));
    }

    /** Sets a topic key for partitions created from here on. */
    public PartitionFixture with(String key, Object value) {
        topicKeys.put(key, value.toString());
        return this;
    }

    public Partitions partitions() {
        return partitions;
    }

    public LogStore store() {
        return store;
    }

    public Replicas replicas() {
        return replicas;
    }

    /** Makes this broker the one replica of the partition, and its leader in epoch 0. */
    public Partition lead(TopicPartition id) {
        ErrorCode error = follow(id, TOPIC_ID, 0, BROKER, List.of(BROKER), List.of(BROKER));
        if (error != ErrorCode.NONE) {
            throw new AssertionError(error);
        }
        return find(id);
    }

    /** Sends LeaderAndIsr for one partition. */
    public ErrorCode follow(
            TopicPartition id, Uuid topicId, int epoch, int leader, List<Integer> isr, List<Integer> all) {
        return follow(id, topicId, epoch, 0, leader, isr, all);
    }

    /** Sends LeaderAndIsr for one partition, in a later version of its state. */
    public ErrorCode follow(
            TopicPartition id,
            Uuid topicId,
            int epoch,
            int partitionEpoch,
            int leader,
            List<Integer> isr,
            List<Integer> all) {
        return follow(
                id,
                topicId,
                LeaderAndIsrPartitionState.builder()
                        .partitionIndex(id.partition())
                        .leader(leader)
                        .leaderEpoch(epoch)
                        .partitionEpoch(partitionEpoch)
                        .isr(isr)
                        .replicas(all)
                        .build());
    }

    /** Sends LeaderAndIsr for a new partition whose only replica is on this broker. */
    public ErrorCode create(TopicPartition id, Uuid topicId) {
        return follow(
                id,
                topicId,
                LeaderAndIsrPartitionState.builder()
                        .partitionIndex(id.partition())
                        .leader(brokerId)
                        .isr(List.of(brokerId))
                        .replicas(List.of(brokerId))
                        .isNew(true)
                        .build());
    }

    ErrorCode follow(TopicPartition id, Uuid topicId, LeaderAndIsrPartitionState state) {
        implied = facts(topicId, state.replicas(), false);
        List<LeaderAndIsrResponse> responses = new ArrayList<>();
        controllerLoop.execute(() -> replicas.applyLeaderAndIsr(
                LeaderAndIsrRequest.builder()
                        .topicStates(List.of(new LeaderAndIsrTopicState(id.topic(), topicId, List.of(state))))
                        .build(),
                responses::add));
        scheduler.runReady();
        on(id, shard -> {
            // As if the bucket had nothing that an empty tiered log lacks.
            Partition partition = shard.find(id);
            if (partition != null && partition.awaitedLeadership() != null) {
                partition.takeLeadership();
            }
            return true;
        });
        scheduler.runReady();
        return ErrorCode.of(
                responses.get(0).topics().get(0).partitionErrors().get(0).errorCode());
    }

    /** Has the controller say who leads a partition and who holds it, as UpdateMetadata does. */
    public void describe(TopicPartition id, int epoch, int leader, List<Integer> all) {
        UpdateMetadataPartitionState state = UpdateMetadataPartitionState.builder()
                .partitionIndex(id.partition())
                .leader(leader)
                .leaderEpoch(epoch)
                .isr(all)
                .replicas(all)
                .build();
        implied = facts(TOPIC_ID, all, false);
        boolean[] done = new boolean[1];
        controllerLoop.execute(() -> replicas.deleteStrays(
                UpdateMetadataRequest.builder()
                        .topicStates(List.of(new UpdateMetadataTopicState(id.topic(), TOPIC_ID, List.of(state), 0)))
                        .build(),
                brokerId,
                () -> done[0] = true));
        scheduler.runReady();
        if (!done[0]) {
            throw new AssertionError("no end");
        }
    }

    /** Sends StopReplica for one partition. */
    public ErrorCode stop(TopicPartition id, int epoch, boolean delete) {
        implied = facts(TOPIC_ID, List.of(brokerId + 1), epoch < 0);
        List<StopReplicaResponse> responses = new ArrayList<>();
        controllerLoop.execute(() -> replicas.stop(
                StopReplicaRequest.builder()
                        .topicStates(List.of(new StopReplicaTopicState(
                                id.topic(), List.of(new StopReplicaPartitionState(id.partition(), epoch, delete)))))
                        .build(),
                responses::add));
        scheduler.runReady();
        return ErrorCode.of(responses.get(0).partitionErrors().get(0).errorCode());
    }

    /** Reads on behalf of a follower that stands at {@code offset}. */
    public ReadResult fetchAs(int follower, TopicPartition id, long offset, int lastEpoch) {
        return fetchAs(follower, id, offset, lastEpoch, 0);
    }

    ReadResult fetchAs(int follower, TopicPartition id, long offset, int lastEpoch, long logStartOffset) {
        ReadResult result = on(
                id,
                shard -> shard.require(id)
                        .reads()
                        .read(new ReadRequest(
                                new Reader.Replica(follower, -1),
                                offset,
                                shard.require(id).role().leaderEpoch(),
                                lastEpoch,
                                logStartOffset,
                                1 << 20,
                                true,
                                true,
                                -1)));
        result.slice().close();
        return result;
    }

    /** Every byte of a log, which lies in one segment. */
    public ByteBuffer contents(TopicPartition id) {
        return on(id, shard -> {
            Log log = shard.require(id).log();
            try (LogSlice slice = log.read(log.logStartOffset(), Integer.MAX_VALUE, log.endOffset(), true)) {
                ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
                slice.read(0, bytes);
                return bytes.flip();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    /** The partition, which must be here. */
    public Partition find(TopicPartition id) {
        return on(id, shard -> shard.require(id));
    }

    /** How many fetches wait for the partition. */
    public int waiters(TopicPartition id) {
        return find(id).waiters(Reader.CONSUMER).size();
    }

    /** The loop that owns a partition. */
    public SimLoop loopOf(TopicPartition id) {
        return (SimLoop) partitions.shardOf(id).loop();
    }

    /** Does something on the loop of a partition. */
    public <T> T on(TopicPartition id, Function<PartitionShard, T> action) {
        PartitionShard shard = partitions.shardOf(id);
        return on(loopOf(id), () -> action.apply(shard));
    }

    /** Does something on a loop. */
    public static <T> T on(SimLoop loop, Callable<T> action) {
        List<T> result = new ArrayList<>(1);
        loop.call(() -> {
            try {
                result.add(action.call());
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        return result.get(0);
    }

    /** Appends a batch; the list receives the reply, at once or later. */
    public List<AppendReply> append(TopicPartition id, RecordBatch batch, int acks, int timeoutMs) {
        return append(id, bytes(batch), acks, timeoutMs);
    }

    /** Appends what may not be a batch. */
    public List<AppendReply> append(TopicPartition id, ByteBuffer records, int acks, int timeoutMs) {
        List<AppendReply> replies = new ArrayList<>(1);
        on(id, shard -> {
            shard.require(id).appends().append(records, (short) acks, timeoutMs, replies::add);
            return true;
        });
        return replies;
    }

    /** The bytes of one batch. */
    public static ByteBuffer bytes(RecordBatch batch) {
        return batch.buffer().duplicate().position(batch.position()).limit(batch.position() + batch.sizeInBytes());
    }
}
