package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.TopicPartition;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partition and the coordinator of a transactional id. The coordinator is the leader of that partition; early
 * versions of Moldau lead it without coordinating. Any thread.
 */
public final class TransactionCoordinatorLookup {

    private final Supplier<MetadataImage> image;
    private final IntPredicate coordinates;

    /**
     * @param image the cluster as it is known now
     * @param coordinates whether the broker with an id coordinates transactions
     */
    public TransactionCoordinatorLookup(Supplier<MetadataImage> image, IntPredicate coordinates) {
        this.image = image;
        this.coordinates = coordinates;
    }

    /** The partition that a transactional id is kept in; null as long as its topic does not exist. */
    public @Nullable TopicPartition partitionOf(String transactionalId) {
        TopicMetadata topic = image.get().topic(TransactionCoordinatorKind.TOPIC);
        return topic == null || topic.partitions().isEmpty()
                ? null
                : new TopicPartition(
                        topic.name(),
                        GroupIds.partitionOf(transactionalId, topic.partitions().size()));
    }

    /**
     * The coordinator of a transactional id; null if its partition has no leader, or the leader cannot coordinate
     * transactions.
     */
    public @Nullable BrokerRegistration coordinatorOf(String transactionalId) {
        TopicPartition partition = partitionOf(transactionalId);
        MetadataImage now = image.get();
        PartitionMetadata known = partition == null ? null : now.partition(partition.topic(), partition.partition());
        if (known == null) {
            return null;
        }
        return coordinates.test(known.leader()) ? now.brokers().get(known.leader()) : null;
    }
}
