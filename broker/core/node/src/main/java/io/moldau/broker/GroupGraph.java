package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.group.ConsumerGroupDescribeHandler;
import io.moldau.broker.api.group.ConsumerGroupHeartbeatHandler;
import io.moldau.broker.api.group.DeleteGroupsHandler;
import io.moldau.broker.api.group.DescribeCoordinatorsHandler;
import io.moldau.broker.api.group.DescribeGroupsHandler;
import io.moldau.broker.api.group.FindCoordinatorHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.api.group.HeartbeatHandler;
import io.moldau.broker.api.group.JoinGroupHandler;
import io.moldau.broker.api.group.LeaveGroupHandler;
import io.moldau.broker.api.group.ListGroupsHandler;
import io.moldau.broker.api.group.OffsetCommitHandler;
import io.moldau.broker.api.group.OffsetDeleteHandler;
import io.moldau.broker.api.group.OffsetFetchHandler;
import io.moldau.broker.api.group.SyncGroupHandler;
import io.moldau.broker.api.group.TxnOffsetCommitHandler;
import io.moldau.broker.api.group.ZkOffsets;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.consumer.ConsumerPorts;
import io.moldau.broker.metadata.DeletedTopics;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metrics.CoordinatorMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.snapshot.CoordinatorRelations;
import io.moldau.broker.snapshot.Source;
import java.util.List;

/** The part of a broker's graph that coordinates groups and keeps their offsets. */
public final class GroupGraph implements Part {

    private final BrokerContext broker;
    private final GroupCoordinatorKind kind;
    private final Coordinators<GroupShard> shards;
    private final GroupCoordinatorLookup lookup;
    private final GroupCalls calls;
    private final List<ApiHandler<?>> handlers;

    GroupGraph(
            BrokerContext broker,
            Partitions partitions,
            TransactionGraph transactions,
            AutoCreation creation,
            FeatureLevels features) {
        BrokerPorts ports = broker.ports();
        this.broker = broker;
        ConsumerPorts consumers = new ConsumerPorts(
                broker::image,
                broker.metadata()::topicsCreated,
                features::inForce,
                broker.configs().groups()::of,
                broker.config().settings().getInt("moldau.group.consumer.disconnect.timeout.ms"),
                ports.threads().jobThreads());
        this.kind = new GroupCoordinatorKind(broker.config().groups(), consumers, ports.clock(), ports::random);
        this.shards = new Coordinators<>(
                kind, broker.config().coordinator(), ports.threads().partitionLoops(), ports.clock());
        features.listen(() -> shards.runOnAll(GroupShard::tidy));
        broker.metadata().listenToDeletions(topics -> shards.runOnAll(shard -> shard.topicsDeleted(topics)));
        new DeletedTopics(broker.id(), ports.store(), broker.loop(), ports.clock(), deleted -> {
                    kind.onDeletedTopics(deleted);
                    shards.runOnAll(shard -> shard.onDeletedTopics(deleted));
                })
                .follow(broker.metadata());
        this.lookup = new GroupCoordinatorLookup(broker::image);
        this.calls = new GroupCalls(lookup, partitions, shards);
        ZkOffsets zkOffsets = new ZkOffsets(
                ports.store(), broker.loop(), broker.config().groups().maxOffsetMetadataLength());
        OffsetCommitHandler commits = new OffsetCommitHandler(calls, zkOffsets, broker::image);
        this.handlers = List.of(
                broker.awaitingMetadata(
                        new FindCoordinatorHandler(broker::image, lookup, creation, transactions.lookup())),
                new JoinGroupHandler(calls),
                new SyncGroupHandler(calls),
                new HeartbeatHandler(calls),
                new LeaveGroupHandler(calls),
                commits,
                new TxnOffsetCommitHandler(commits, lookup, partitions, transactions.verifier()),
                new OffsetFetchHandler(calls, zkOffsets, broker::image),
                new OffsetDeleteHandler(calls, broker::image),
                new DescribeGroupsHandler(calls),
                new ConsumerGroupHeartbeatHandler(calls, consumers),
                new ConsumerGroupDescribeHandler(calls, consumers),
                new ListGroupsHandler(shards),
                new DeleteGroupsHandler(calls),
                new DescribeCoordinatorsHandler(shards));
    }

    public GroupCoordinatorKind kind() {
        return kind;
    }

    public GroupCalls calls() {
        return calls;
    }

    public GroupCoordinatorLookup lookup() {
        return lookup;
    }

    public Coordinators<GroupShard> shards() {
        return shards;
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return handlers;
    }

    @Override
    public void addMetrics(MetricTable table) {
        new CoordinatorMetrics(table).ofGroups(kind.metrics());
    }

    @Override
    public List<Source<?>> relations() {
        return new CoordinatorRelations(
                        broker.id(), broker.loop(), broker.ports().machine().heapBytes())
                .ofGroups(shards);
    }

    @Override
    public List<Coordinators<?>> coordinators() {
        return List.of(shards);
    }
}
