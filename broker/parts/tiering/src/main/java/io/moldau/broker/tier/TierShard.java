package io.moldau.broker.tier;

import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The tiered replicas of one loop, on that loop. A replica counts while it has a role, and its topic is tiered or was
 * so during that time, or its log is marked. Other replicas cost nothing.
 */
public final class TierShard implements RoleObserver {
    private final TierPorts ports;
    private final Bucket bucket;
    private final Function<TieredReplica, List<Duty>> duties;
    private final Map<Partition, TieredReplica> replicas = new LinkedHashMap<>();
    private boolean scheduled;
    private volatile Runnable onLoss = () -> {};

    /** Takes the function that creates a replica's duties. */
    public TierShard(TierPorts ports, Loop loop, Function<TieredReplica, List<Duty>> duties) {
        this.ports = ports;
        this.bucket = new Bucket(ports.store(), loop);
        this.duties = duties;
    }

    /** Sets the listener that runs on the loop when a replica finds that the bucket lacks records. Any thread. */
    public void onLoss(Runnable listener) {
        onLoss = listener;
    }

    public Loop loop() {
        return bucket.loop();
    }

    public List<TieredReplica> replicas() {
        return List.copyOf(replicas.values());
    }

    @Override
    public void onRole(Partition partition) {
        if (partition.role() instanceof Role.Unassigned) {
            TieredReplica replica = replicas.remove(partition);
            if (replica != null) {
                replica.end();
            }
            return;
        }
        Log log = partition.log();
        log.tier().attach(() -> replicaOf(partition));
        TieredReplica replica =
                log.tier().isMarked() || TopicTiering.of(log.config()).enabled()
                        ? replicaOf(partition)
                        : replicas.get(partition);
        if (replica != null) {
            replica.onChange();
        }
    }

    @Override
    public void onConfig(Partition partition) {
        onRole(partition);
    }

    @Override
    public boolean needs(Partition partition) {
        return replicas.containsKey(partition);
    }

    @Override
    public boolean hasBucket() {
        return true;
    }

    private @Nullable TieredReplica replicaOf(Partition partition) {
        TieredReplica replica = replicas.get(partition);
        Uuid topicId = partition.log().topicId();
        if (replica == null && topicId != null && !(partition.role() instanceof Role.Unassigned)) {
            replica = new TieredReplica(partition, bucket.partition(partition.id(), topicId), ports);
            replica.onRetired(() -> replicas.remove(partition));
            replica.assign(duties.apply(replica));
            replica.onLoss(() -> onLoss.run());
            replicas.put(partition, replica);
            schedule();
        }
        return replica;
    }

    private void schedule() {
        if (!scheduled && !replicas.isEmpty()) {
            scheduled = true;
            loop().schedule(ports.config().get().intervalMs(), () -> {
                scheduled = false;
                schedule();
                replicas().forEach(TieredReplica::work);
            });
        }
    }
}
