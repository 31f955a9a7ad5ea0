package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.ReplicationGraph;
import io.moldau.broker.control.Forwarder;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.partition.LostLogs;
import io.moldau.broker.partition.RefusedReplicas;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.TierShard;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.Site;
import io.moldau.broker.tier.deletion.RemoteDeletions;
import io.moldau.broker.tier.read.CacheMetric;
import io.moldau.broker.tier.read.RemoteReaders;
import io.moldau.broker.tier.recall.Leftovers;
import io.moldau.broker.tier.recall.Recall;
import io.moldau.broker.tier.recall.RecallChecks;
import io.moldau.broker.tier.recall.RecallTurns;
import io.moldau.broker.tier.recall.Release;
import io.moldau.broker.tier.recall.StartCheck;
import io.moldau.broker.tier.restore.EpochRequests;
import io.moldau.broker.tier.restore.LostStrays;
import io.moldau.broker.tier.restore.Resumption;
import io.moldau.broker.tier.restore.UseNote;
import io.moldau.broker.tier.upload.UploadDuties;
import io.moldau.broker.tier.upload.UploadTurns;
import io.moldau.broker.tier.watch.TierMeters;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.broker.tier.writer.WriterTokens;
import io.moldau.config.Feature;
import io.moldau.config.HostPort;
import io.moldau.config.RemoteConfig;
import io.moldau.config.ZooKeeperConfig;
import io.moldau.protocol.metrics.Counters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The part of a broker's graph that keeps older records in a bucket. Only a broker with a bucket has it. */
final class TierGraph {
    private final BrokerContext broker;
    private final TierPorts ports;
    private final EpochRequests epochs;
    private final BucketUse use;
    private final LostLogs lostLogs;
    private final RefusedReplicas awaiting;
    private final UploadDuties uploads;
    private final RemoteReaders readers;
    private final RecallTurns recallTurns;
    private final RecallChecks recallChecks;
    private final RemoteDeletions deletions;
    private final List<TierShard> shards = new ArrayList<>();
    private final TierMeters meters = new TierMeters();

    TierGraph(
            BrokerContext broker,
            WriterGuard guard,
            ReplicationGraph replication,
            FeatureLevels features,
            LostLogs lostLogs) {
        this.lostLogs = lostLogs;
        this.broker = broker;
        this.epochs =
                new EpochRequests(new Forwarder(broker.id(), broker.listener(), broker.dialer(), broker.metadata()));
        this.use = new BucketUse(broker.ports().store(), broker.loop());
        this.awaiting = Resumption.alarm(broker.ports().alarms());
        this.ports = new TierPorts(
                broker.id(),
                broker.clusterId(),
                guard.guardedStore(),
                () -> RemoteConfig.of(broker.configs().broker().get().settings()),
                () -> features.inForce().level(Feature.REMOTE) > 0,
                broker::image,
                broker.ports().threads().background(),
                broker.ports().clock(),
                broker.ports().random(),
                broker.jobs(),
                broker.ports().alarms(),
                guard);
        this.uploads = new UploadDuties(
                new UploadTurns(broker.loop(), ports.clock(), ports.config()),
                meters,
                RestoreGraph.topicFiles(broker)::ensure);
        this.readers = new RemoteReaders(
                ports,
                broker.ports().threads().readThreads(),
                meters,
                broker.ports().threads().partitionLoops().size());
        replication.observe(loop -> {
            var readerOf = readers.on(loop);
            TierShard shard = new TierShard(ports, loop, replica -> {
                replica.readWith(() -> readerOf.apply(replica.log(), replica.objects()));
                return duties(replica);
            });
            shards.add(shard);
            return shard;
        });
        this.recallTurns = new RecallTurns(broker.loop());
        this.recallChecks = new RecallChecks(broker.peers());
        replication.partitions().shards().forEach(shard -> new Leftovers(shard, ports).start());
        this.deletions = new RemoteDeletions(broker.ports().store(), broker.loop(), ports);
        broker.metadata().listen(deletions::onImage);
    }

    /** What every write to the bucket has to pass. */
    static WriterGuard guardOf(BrokerContext broker, ObjectStore store, FeatureLevels features) {
        BrokerPorts ports = broker.ports();
        return new WriterGuard(
                new WriterTokens(
                        new Bucket(store, broker.loop()),
                        ports.store(),
                        broker.clusterId(),
                        () -> {
                            HostPort address = broker.address(broker.id());
                            return "broker " + broker.id() + (address == null ? "" : " at " + address);
                        },
                        () -> siteOf(broker, store),
                        ports.random()),
                ports.clock(),
                () -> RemoteConfig.of(broker.configs().broker().get().settings()),
                () -> features.inForce().level(Feature.REMOTE) > 0,
                ports.alarms());
    }

    private static @Nullable Site siteOf(BrokerContext broker, ObjectStore bucket) {
        HostPort address = broker.address(broker.id());
        if (address == null) {
            return null;
        }
        List<String> logDirs =
                broker.ports().machine().disks().stream().map(Disk::name).toList();
        ZooKeeperConfig zooKeeper = broker.config().zooKeeper();
        String store = zooKeeper.embedded()
                ? broker.config().quorum().voters().toString()
                : zooKeeper.servers() + zooKeeper.chroot();
        return new Site(broker.id(), bucket.name().replaceAll("/+$", ""), address.toString(), store, logDirs);
    }

    RemoteDeletions deletions() {
        return deletions;
    }

    List<TierShard> shards() {
        return shards;
    }

    TierMeters meters() {
        return meters;
    }

    Counters<CacheMetric> cache() {
        return readers.counters();
    }

    private List<Duty> duties(TieredReplica replica) {
        List<Duty> duties = new ArrayList<>();
        duties.add(new Resumption(replica, epochs, use, awaiting, lostLogs));
        duties.add(new StartCheck(replica, use));
        duties.addAll(uploads.of(replica));
        duties.add(new UseNote(replica, use));
        duties.add(new LostStrays(replica, lostLogs));
        duties.add(new Recall(
                replica, recallTurns, recallChecks, broker.ports().threads().jobThreads()));
        duties.add(new Release(replica, recallChecks));
        return duties;
    }
}
