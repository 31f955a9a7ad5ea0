package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.ControlPlane;
import io.moldau.broker.OptionalParts;
import io.moldau.broker.Part;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.watch.TopicInBucket;
import io.moldau.broker.tier.writer.WriterGuard;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts that every released broker has: inspection, maintenance, queues and tiering.
 *
 * @param bucket of tiered storage; null if that is off. The caller closes it after the broker has stopped
 */
public record StandardParts(SqlEngine sql, @Nullable ObjectStore bucket) implements OptionalParts {

    @Override
    public List<Part> plugInto(Core core) {
        BrokerContext broker = core.broker();
        Partitions partitions = core.replication().partitions();
        ControlPlane control = core.control();
        RelationGraph relations = new RelationGraph(core, sql);
        List<Part> parts = new ArrayList<>(List.of(
                relations,
                new ScanGraph(broker, partitions),
                AuditGraph.of(broker, core.replication()),
                new ShareGraph(broker, partitions, core.groups(), control.creation(), core.features())));
        WriterGuard guard = bucket == null ? null : TierGraph.guardOf(broker, bucket, core.features());
        parts.add(RestoreGraph.of(broker, control, relations, core.acls(), core.features(), guard));
        TierGraph tier = guard == null
                ? null
                : new TierGraph(
                        broker,
                        guard,
                        core.replication(),
                        core.features(),
                        core.logs().replicas().lostLogs());
        parts.add(StrayGraph.of(
                broker, core.logs(), partitions, tier == null ? List::of : tier::shards, control.controller()));
        parts.add(new TierWatchGraph(
                broker, tier, core.replication(), control.tiering(), core.logs().growth()));
        return parts;
    }

    @Override
    public boolean hasBucket() {
        return bucket != null;
    }

    @Override
    public TieringRules.@Nullable RemoteRecords remoteRecords(BrokerContext broker) {
        return bucket == null ? null : new TopicInBucket(new Bucket(bucket, broker.loop()), broker::image)::hasRecords;
    }
}
