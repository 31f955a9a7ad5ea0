package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.Part;
import io.moldau.broker.ReplicationGraph;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.api.tier.CheckRecallHandler;
import io.moldau.broker.api.tier.DescribeRetentionHandler;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.snapshot.DiskGrowth;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.tier.watch.MissingBucket;
import io.moldau.broker.tier.watch.TierAlarms;
import io.moldau.broker.tier.watch.TierMetrics;
import io.moldau.broker.tier.watch.TierRelations;
import io.moldau.broker.tier.watch.TierWatch;
import io.moldau.config.RemoteConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a broker's graph that shows tiered storage to operators. A broker without a bucket has it as well. */
final class TierWatchGraph implements Part {
    private final BrokerContext broker;
    private final Partitions partitions;
    private final @Nullable TierGraph tier;
    private final @Nullable TierWatch watch;

    TierWatchGraph(
            BrokerContext broker,
            @Nullable TierGraph tier,
            ReplicationGraph replication,
            TieringRules rules,
            DiskGrowth growth) {
        BrokerPorts ports = broker.ports();
        this.broker = broker;
        this.tier = tier;
        this.partitions = replication.partitions();
        if (tier == null) {
            this.watch = null;
            MissingBucket missing = new MissingBucket(ports.alarms(), broker.loop());
            replication.observe(loop -> missing.observer());
        } else {
            this.watch = new TierWatch(
                    tier.shards(),
                    broker.loop(),
                    () -> RemoteConfig.of(broker.configs().broker().get().settings()),
                    new TierAlarms(
                            ports.alarms(),
                            ports.clock(),
                            rules::whyNotInForce,
                            growth::msUntilFull,
                            tier.deletions()::failure));
        }
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(
                new CheckRecallHandler(partitions),
                new DescribeRetentionHandler(partitions, broker.ports().clock()));
    }

    @Override
    public void addMetrics(MetricTable table) {
        if (tier != null && watch != null) {
            table.onTick(new TierMetrics(
                    tier.meters(), watch::latest, topic -> broker.image().topic(topic) != null, table)::update);
            TierMetrics.addCache(tier.cache(), table);
        }
    }

    @Override
    public List<Source<?>> relations() {
        return List.of(TierRelations.source(broker.id(), tier == null ? List.of() : tier.shards(), broker.loop()));
    }
}
