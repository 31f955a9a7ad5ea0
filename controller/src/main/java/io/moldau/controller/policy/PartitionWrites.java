package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The writes that store a partition's leader and ISR. */
final class PartitionWrites {

    private PartitionWrites() {}

    /**
     * Elects the first leader of each of these partitions that has a live replica, and creates their nodes.
     *
     * @param existing partitions that have a node already, although without a leader: an earlier controller died in
     *     between
     */
    static void create(
            Decision.Builder builder,
            ClusterImage image,
            String topic,
            Collection<PartitionImage> partitions,
            Set<Integer> existing) {
        create(builder, image, topic, partitions, existing, 0);
    }

    /** The same, with the epoch of the first leaders. */
    static void create(
            Decision.Builder builder,
            ClusterImage image,
            String topic,
            Collection<PartitionImage> partitions,
            Set<Integer> existing,
            int leaderEpoch) {
        List<PartitionImage> led = new ArrayList<>(partitions.size());
        for (PartitionImage partition : partitions) {
            Optional<LeaderAndIsr> first = LeaderElection.initial(
                            partition.replicas(), image::isLive, image::isActive, image.controllerEpoch())
                    .map(state -> leaderEpoch > 0 ? state.asRestored(leaderEpoch) : state);
            if (first.isPresent()) {
                if (!existing.contains(partition.partition())) {
                    builder.write(StoreOp.create(StorePaths.partition(topic, partition.partition()), StoreOp.NO_DATA));
                }
                builder.write(StoreOp.create(
                        StorePaths.partitionState(topic, partition.partition()),
                        PartitionStateNode.encode(first.get())));
                led.add(partition.with(first.get()));
            }
        }
        if (!led.isEmpty()) {
            builder.change(new PartitionsSet(topic, led, true));
        }
    }

    /** Replaces the leader and ISR, provided that {@code next} has the partition epoch after the stored one. */
    static StoreOp update(String topic, int partition, LeaderAndIsr next) {
        return new Encoded(next).update(topic, partition);
    }

    /** A state with the content of its node, for any number of partitions. */
    static final class Encoded {
        final LeaderAndIsr state;
        private final byte[] data;

        Encoded(LeaderAndIsr state) {
            this.state = state;
            this.data = PartitionStateNode.encode(state);
        }

        StoreOp update(String topic, int partition) {
            return StoreOp.set(StorePaths.partitionState(topic, partition), data, state.partitionEpoch() - 1);
        }
    }
}
