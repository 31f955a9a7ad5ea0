package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.FeatureNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the partition and the coordinator of a transactional id, and the cluster's transaction version. The coordinator
 * is the leader of that partition; early versions of Moldau lead it without coordinating. A broker lists its features
 * in its registration. Controllers do not forward them, so each broker watches all registrations. Written on the
 * controller loop; any thread may ask.
 */
public final class TransactionCoordinatorLookup {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCoordinatorLookup.class);

    private final MetadataStore store;
    private final Supplier<MetadataImage> image;

    /** The brokers whose registrations are watched; the watches end with the ZooKeeper session. Controller loop. */
    private final Set<Integer> watched = new HashSet<>();

    private long watchEpoch;

    /** The registrations read so far. Replaced, never changed. */
    private volatile Map<Integer, BrokerFeatures> brokerFeatures = Map.of();

    private volatile FinalizedFeatures features = FinalizedFeatures.UNKNOWN;

    /** The highest transaction version that the operator allows. Controller loop. */
    private int allowedVersion;

    private boolean raisedFeatureEpoch;

    /** What a broker supports, according to its registration. */
    private record BrokerFeatures(boolean coordinates, int transactionVersion) {}

    /** @param image the cluster as it is known now; any thread */
    public TransactionCoordinatorLookup(MetadataStore store, Supplier<MetadataImage> image) {
        this.store = store;
        this.image = image;
    }

    /** Watches the registrations of the live brokers; on the controller loop. */
    public void onImage(MetadataImage next) {
        if (store.watchEpoch() != watchEpoch) {
            watchEpoch = store.watchEpoch();
            watched.clear();
            raisedFeatureEpoch = false;
        }
        Set<Integer> ids = new HashSet<>(next.brokers().keySet());
        ids.addAll(brokerFeatures.keySet());
        ids.stream().filter(watched::add).toList().forEach(this::watchRegistration);
        updateFeatures();
    }

    /**
     * Reads a registration now and after each of its changes, also when the broker leaves and returns with other
     * features.
     */
    private void watchRegistration(int brokerId) {
        store.read(StorePaths.broker(brokerId), () -> watchRegistration(brokerId), outcome -> {
            if (!outcome.isDone()) {
                watched.remove(brokerId); // and is read again with the next image
                return;
            }
            Map<Integer, BrokerFeatures> next = new HashMap<>(brokerFeatures);
            outcome.value().ifPresentOrElse(node -> next.put(brokerId, featuresOf(node)), () -> next.remove(brokerId));
            brokerFeatures = Map.copyOf(next);
            updateFeatures();
        });
    }

    private static BrokerFeatures featuresOf(StoredNode registration) {
        try {
            return new BrokerFeatures(
                    BrokerNode.coordinatesTransactions(registration), BrokerNode.transactionVersion(registration));
        } catch (MalformedNodeException e) {
            LOG.error("a broker's registration is ignored: {}", e.getMessage());
            return new BrokerFeatures(false, 0);
        }
    }

    /** Sets the highest transaction version that producers may use; on the controller loop, or before it runs this. */
    public void allow(int transactionVersion) {
        allowedVersion = transactionVersion;
        updateFeatures();
    }

    /** Finalizes the lowest of the version that the operator allows and those that the registered brokers support. */
    private void updateFeatures() {
        Map<Integer, BrokerFeatures> known = brokerFeatures;
        int version = allowedVersion;
        for (BrokerFeatures broker : known.values()) {
            version = Math.min(version, broker.transactionVersion());
        }
        if (version == FinalizedFeatures.EPOCH_PER_TRANSACTION) {
            if (known.isEmpty()
                    || !known.keySet().containsAll(image.get().brokers().keySet())) {
                return;
            } else if (!raisedFeatureEpoch) {
                raisedFeatureEpoch = true;
                FeatureNode.raiseEpochAboveZero(store, raised -> raisedFeatureEpoch = raised);
            }
        }
        if (version != features.transactionVersion()) {
            LOG.info("the cluster has transaction version {}", version);
        }
        features = FinalizedFeatures.of(version);
    }

    /** The features that every broker supports. */
    public FinalizedFeatures features() {
        return features;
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
        BrokerFeatures leader = brokerFeatures.get(known.leader());
        return leader != null && leader.coordinates() ? now.brokers().get(known.leader()) : null;
    }
}
