package io.moldau.broker.coordinator.txn;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises {@code min.insync.replicas} of {@code __transaction_state} as the topic gains replicas. A topic that is created
 * while few brokers are live starts with a value that its replicas can meet, because a Kafka broker would refuse every
 * write otherwise. The value rises only when the new replicas are in sync, so that no transaction waits for their
 * copying. A value that an operator lowers stays, until the topic grows again.
 *
 * <p>Every broker does this, and the first one changes the setting. On the controller loop.
 */
public final class MinIsrIncrease {

    private static final Logger LOG = LoggerFactory.getLogger(MinIsrIncrease.class);
    private static final String KEY = "min.insync.replicas";
    private static final ConfigEntity TOPIC = ConfigEntity.topic(TransactionCoordinatorKind.TOPIC);

    private final MetadataStore store;
    private final int wanted;

    /** The replicas of the smallest partition when the setting was last found right; 0 before the first image. */
    private int settledReplicas;

    /** Whether the topic may have grown before this broker started, while nothing raised the setting. */
    private boolean unchecked = true;

    private boolean busy;

    /** @param wanted the value for a topic that has all its replicas */
    public MinIsrIncrease(MetadataStore store, int wanted) {
        this.store = store;
        this.wanted = wanted;
    }

    /** Raises the setting if every partition has more in-sync replicas than it had replicas. */
    public void onImage(MetadataImage image) {
        TopicMetadata topic = image.topic(TransactionCoordinatorKind.TOPIC);
        if (topic == null || busy || (settledReplicas >= wanted && !unchecked)) {
            return;
        }
        int replicas = wanted;
        int inSync = wanted;
        for (PartitionMetadata partition : topic.partitions().values()) {
            replicas = Math.min(replicas, partition.replicas().size());
            inSync = Math.min(inSync, partition.isr().size());
        }
        if (settledReplicas == 0) {
            settledReplicas = replicas;
        }
        if (inSync > settledReplicas) {
            raise(inSync);
        } else if (unchecked && inSync == replicas) {
            raiseIfAsCreated(inSync);
        }
    }

    /** Settings that were never written again are not an operator's choice. */
    private void raiseIfAsCreated(int value) {
        busy = true;
        store.read(StorePaths.config(TOPIC), read -> {
            if (read.isDone()
                    && read.value().filter(node -> node.version() == 0).isPresent()) {
                raise(value);
            } else {
                busy = false;
                unchecked = !read.isDone();
            }
        });
    }

    private void raise(int value) {
        busy = true;
        store.read(StorePaths.topic(TOPIC.name()), read -> {
            Outcome<Boolean> keeps = read.map(node -> node.isPresent() && keepsReplicas(node.get(), value));
            if (keeps.isDone() && keeps.value()) {
                write(value);
            } else {
                busy = false;
            }
        });
    }

    /** A partition that moves has more replicas for a while than it keeps. */
    private static boolean keepsReplicas(StoredNode topic, int count) {
        return TopicNode.decode(TOPIC.name(), topic.data()).assignments().values().stream()
                .allMatch(assignment ->
                        assignment.replicas().size() - assignment.removing().size() >= count);
    }

    private void write(int value) {
        new ConfigWriter(store).change(TOPIC, before -> raised(before, value), stored -> {
            busy = false;
            if (stored.isDone()) {
                settledReplicas = value;
                unchecked = false;
            }
        });
    }

    private static Map<String, String> raised(Map<String, String> before, int value) {
        String stored = before.get(KEY);
        if (stored == null || !stored.matches("[0-9]{1,5}") || Integer.parseInt(stored) >= value) {
            return before;
        }
        LOG.info("{} has more replicas now: raises {} from {} to {}", TOPIC.name(), KEY, stored, value);
        Map<String, String> after = new TreeMap<>(before);
        after.put(KEY, Integer.toString(value));
        return after;
    }
}
