package io.moldau.broker.coordinator;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role.Unassigned;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The replicas of one kind of coordinator whose partitions one loop owns. */
final class LoopCoordinators<R, S extends CoordinatorState<R>, C extends ActiveCoordinator> implements RoleObserver {

    private final CoordinatorKind<R, S, C> kind;
    private final CoordinatorConfig config;
    private final Clock clock;
    private final Loop loop;
    private final CheckpointQueue checkpoints = new CheckpointQueue();
    private final WarmUps warmUps = new WarmUps();
    private final Map<TopicPartition, CoordinatorReplica<R, S, C>> replicas = new HashMap<>();

    LoopCoordinators(CoordinatorKind<R, S, C> kind, CoordinatorConfig config, Clock clock, Loop loop) {
        this.kind = kind;
        this.config = config;
        this.clock = clock;
        this.loop = loop;
    }

    @Override
    public void onRole(Partition partition) {
        loop.assertOnLoop();
        if (!partition.id().topic().equals(kind.topic())) {
            return;
        }
        CoordinatorReplica<R, S, C> replica = replicas.get(partition.id());
        if (partition.role() instanceof Unassigned) {
            replicas.remove(partition.id());
            if (replica != null) {
                replica.remove();
            }
        } else if (replica != null) {
            replica.onRole();
        } else {
            CoordinatorReplica<R, S, C> first =
                    new CoordinatorReplica<>(kind, partition, config, clock, loop, checkpoints, warmUps);
            replicas.put(partition.id(), first);
            first.open();
        }
    }

    CoordinatorReplica<R, S, C> replica(TopicPartition partition) {
        loop.assertOnLoop();
        CoordinatorReplica<R, S, C> replica = replicas.get(partition);
        if (replica == null) {
            throw new ApiException(ErrorCode.NOT_COORDINATOR);
        }
        return replica;
    }

    void endTransaction(TopicPartition partition, TransactionMarker end, Consumer<ErrorCode> onReplicated) {
        loop.assertOnLoop();
        CoordinatorReplica<R, S, C> replica = replicas.get(partition);
        if (replica == null) {
            onReplicated.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else {
            replica.endTransaction(end, onReplicated);
        }
    }

    void forEach(Consumer<CoordinatorReplica<R, S, C>> work) {
        loop.assertOnLoop();
        replicas.values().forEach(work);
    }
}
