package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.GroupGraph;
import io.moldau.broker.Part;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.group.GroupCalls;
import io.moldau.broker.api.share.AlterShareGroupOffsetsHandler;
import io.moldau.broker.api.share.CoordinatorChannel;
import io.moldau.broker.api.share.DeleteShareGroupOffsetsHandler;
import io.moldau.broker.api.share.DeliveryPorts;
import io.moldau.broker.api.share.DescribeShareDeliveriesHandler;
import io.moldau.broker.api.share.DescribeShareGroupOffsetsHandler;
import io.moldau.broker.api.share.KeepShareStatesHandler;
import io.moldau.broker.api.share.ListShareEndsHandler;
import io.moldau.broker.api.share.ShareAcknowledgeHandler;
import io.moldau.broker.api.share.ShareEnds;
import io.moldau.broker.api.share.ShareFetchHandler;
import io.moldau.broker.api.share.ShareGroupDescribeHandler;
import io.moldau.broker.api.share.ShareGroupHeartbeatHandler;
import io.moldau.broker.api.share.ShareSessions;
import io.moldau.broker.api.share.WriteDeadLettersHandler;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.coordinator.group.share.ShareGroupPorts;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.share.ShareShard;
import io.moldau.broker.share.letters.LetterAlarm;
import io.moldau.broker.share.letters.LetterCalls;
import io.moldau.broker.share.letters.LetterPorts;
import io.moldau.broker.share.letters.LetterTopics;
import io.moldau.broker.share.letters.LetterWriter;
import io.moldau.broker.share.state.BatchingStateStore;
import io.moldau.broker.share.watch.ShareGroupRelations;
import io.moldau.broker.share.watch.ShareMetrics;
import io.moldau.broker.share.watch.ShareRelations;
import io.moldau.broker.snapshot.CoordinatorRelations;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.Feature;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The part of a broker's graph that coordinates share groups, and delivers records to their members. */
final class ShareGraph implements Part {
    private final Map<PartitionShard, ShareShard> shards = new LinkedHashMap<>();
    private final BrokerContext broker;
    private final GroupGraph groups;
    private final ShareSessions sessions;
    private final List<ApiHandler<?>> handlers = new ArrayList<>();

    ShareGraph(
            BrokerContext broker,
            Partitions partitions,
            GroupGraph groups,
            AutoCreation creation,
            FeatureLevels features) {
        this.broker = broker;
        this.groups = groups;
        BrokerPorts ports = broker.ports();
        Function<String, ShareSettings> settings = broker.configs().groups()::share;
        int disconnectTimeoutMs = broker.config().settings().getInt("moldau.group.consumer.disconnect.timeout.ms");
        coordinate(new ShareGroupPorts(broker::image, features::inForce, settings, disconnectTimeoutMs), partitions);
        var letterTopics = new LetterTopics(
                () -> broker.configs().broker().get().settings(),
                broker.configs().topics()::of,
                broker::image,
                creation::requestDeadLetters,
                partitions);
        var letterPorts = new LetterPorts(
                settings,
                letterTopics,
                new LetterAlarm(broker.loop(), ports.alarms()),
                ports.clock(),
                ports.threads().readThreads(),
                ports.threads().conversionThreads());
        handlers.add(new WriteDeadLettersHandler(letterTopics));
        for (PartitionShard shard : partitions.shards()) {
            ShareStateStore store = shareStates(shard.loop());
            var leaders = new LetterCalls(broker.id(), shard.loop(), letterTopics, broker.peers());
            var letters = new LetterWriter(shard.loop(), letterPorts, leaders);
            shards.put(
                    shard,
                    new ShareShard(shard, ports.clock(), ports.threads().readThreads(), store, letters, settings));
        }
        this.sessions = new ShareSessions(ports.machine().heapBytes());
        features.listen(() -> {
            if (features.inForce().level(Feature.SHARE) == 0) {
                sessions.endAll();
            }
        });
        var delivery = new DeliveryPorts(
                broker::image,
                features::inForce,
                settings,
                id -> Objects.requireNonNull(shards.get(partitions.shardOf(id))),
                sessions,
                partitions.metrics());
        handlers.add(new ShareFetchHandler(delivery, broker.config().network().maxFetchBytes()));
        handlers.add(new ShareAcknowledgeHandler(delivery));
        handlers.add(new DescribeShareDeliveriesHandler(List.copyOf(shards.values()), ports.clock()));
    }

    private void coordinate(ShareGroupPorts shares, Partitions partitions) {
        groups.kind().register((context, loaded) -> new ShareGroups(context, shares, loaded));
        GroupCalls calls = groups.calls();
        handlers.addAll(List.of(
                new ShareGroupHeartbeatHandler(calls, shares),
                new ShareGroupDescribeHandler(calls, shares),
                new DescribeShareGroupOffsetsHandler(calls, shares, new ShareEnds(broker::image, broker.peers())),
                new AlterShareGroupOffsetsHandler(calls, shares),
                new DeleteShareGroupOffsetsHandler(calls, shares),
                new KeepShareStatesHandler(calls, groups.lookup()),
                new ListShareEndsHandler(partitions)));
    }

    /** A new store for the share partitions of one loop. It opens no connection until it is used. */
    private ShareStateStore shareStates(Loop loop) {
        BrokerPorts ports = broker.ports();
        return new BatchingStateStore(
                new CoordinatorChannel(broker.id(), groups.calls(), groups.lookup(), broker.peers(), loop),
                loop,
                ports.clock(),
                ports.random());
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return handlers;
    }

    @Override
    public void addMetrics(MetricTable table) {
        MetricGroup cache = table.server("ShareSessionCache");
        cache.gauge("ShareSessionsCount", sessions::count);
        cache.gauge("SharePartitionsCount", sessions::partitions);
        cache.meter("ShareSessionEvictionsPerSec", sessions::evictions);
        new ShareMetrics(table, List.copyOf(shards.values()), broker.loop()).register();
    }

    @Override
    public List<Source<?>> relations() {
        var coordinators = new CoordinatorRelations(
                broker.id(), broker.loop(), broker.ports().machine().heapBytes());
        List<Source<?>> all = new ArrayList<>(new ShareGroupRelations(coordinators, groups.shards()).sources());
        all.addAll(new ShareRelations(broker.id(), broker.loop(), broker.ports().clock(), List.copyOf(shards.values()))
                .sources());
        return all;
    }
}
