package io.moldau.sim.check;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReplicaState;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a whole cluster after each event and throws a {@link BrokenRuleError} as soon as a {@link Rule} does not hold.
 * Unchanged state costs one comparison.
 */
public final class Invariants {

    /**
     * A running broker.
     *
     * @param process a new object after each restart
     * @param diskFailed whether the broker may have logs in an offline directory
     * @param mayHaveChanged whether an event ran in the broker, or on one of its loops, since the last review
     */
    public record Running(
            int id,
            Object process,
            Partitions partitions,
            Supplier<MetadataImage> image,
            BooleanSupplier diskFailed,
            Predicate<@Nullable Loop> mayHaveChanged) {}

    private record Acknowledged(TopicPartition partition, long offset) {}

    /** A replica at the last review; a replica that was deleted and created again is another {@code partition}. */
    private record Seen(Partition partition, ReplicaState state) {}

    private final MemoryTree tree;
    private final BiPredicate<Integer, TopicPartition> excused;
    private final ControllerEpochs epochs = new ControllerEpochs();
    private final StoreRules store;
    private final Map<TopicPartition, PartitionRules> partitions = new HashMap<>();
    private final Map<Integer, Watched> brokers = new TreeMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<String, Retained> retained = new HashMap<>();

    /** The present id of each topic; an earlier topic of the same name may have left logs behind. */
    private final Map<String, Uuid> topicIds = new HashMap<>();

    private final Map<String, Integer> creations = new HashMap<>();

    /** Topics that are being deleted or are deleted: no rule holds for their logs. */
    private final Set<String> deleted = new HashSet<>();

    /** Partitions of which a fault has removed the last copy that replication relies on. */
    private final Set<TopicPartition> suspended = new HashSet<>();

    private final Set<TopicPartition> mayBeDamaged = new HashSet<>();
    private List<Running> reviewed = List.of();
    private boolean damageExpected;
    private boolean storeIgnored;
    private boolean allSuspended;

    /** @param excused whether a broker has lost writes of a partition and has been in the ISR ever since */
    public Invariants(MemoryTree tree, BiPredicate<Integer, TopicPartition> excused) {
        this.tree = tree;
        this.excused = excused;
        this.store = new StoreRules(tree, epochs, new Topics());
    }

    /** Sets which committed records of a topic must stay; by default the newest ones. */
    public void expect(String topic, Retained kept) {
        retained.put(topic, kept);
    }

    /** Lets replicas have offsets in quarantine: such a replica is checked again after its repair. */
    public void expectDamage() {
        damageExpected = true;
    }

    /**
     * Ends the checks of a partition once a replica has offsets in quarantine: its log cannot be compared then, although
     * it may lead and commit.
     */
    public void suspendIfDamaged(TopicPartition partition) {
        mayBeDamaged.add(partition);
    }

    /**
     * A fault has put other segments under a replica's stored high watermark, perhaps with batches that were never
     * committed. Its whole log is compared again when it leads or joins the ISR.
     */
    public void onRestored(int broker, TopicPartition partition) {
        if (!isSuspended(partition)) {
            rules(partition).onRestored(broker);
        }
    }

    /** Leaves the store unread while another one is in its place; all rules go on from what it last had. */
    public void ignoreStore(boolean ignored) {
        storeIgnored = ignored;
    }

    /** Ends the checks of one partition: replication does not promise what they require any more. */
    public void suspend(TopicPartition partition) {
        suspended.add(partition);
        partitions.remove(partition);
    }

    /** Ends the checks of epochs, leaders and replicas: the cluster goes on from metadata that lacks its history. */
    public void suspend() {
        allSuspended = true;
        partitions.clear();
    }

    /** Checks all changed state; the caller ensures that every loop counts as the current one. */
    public void review(List<Running> running) {
        if (allSuspended) {
            return;
        }
        if (!running.equals(reviewed)) {
            reviewed = running;
            forgetStopped();
        }
        if (!storeIgnored) {
            store.review();
        }
        for (Running broker : running) {
            if (broker.mayHaveChanged().test(null)) {
                brokers.computeIfAbsent(broker.id(), id -> new Watched(broker)).review(broker);
            }
        }
    }

    private void forgetStopped() {
        brokers.values().removeIf(watched -> {
            if (reviewed.stream().anyMatch(broker -> broker.process() == watched.process)) {
                return false;
            }
            partitions.values().forEach(rules -> rules.onStopped(watched.id));
            return true;
        });
    }

    /** Checks the writes that were acknowledged since the last call. */
    public void reviewAcknowledged() {
        for (Acknowledged record : acknowledged) {
            if (!allSuspended && !suspended.contains(record.partition())) {
                rules(record.partition()).onAcknowledged(record.offset());
            }
        }
        acknowledged.clear();
    }

    /** Runs, at the end of a run, the checks that take too long to run after each event. */
    public void reviewEnd() {
        partitions.values().forEach(PartitionRules::onEnd);
    }

    /**
     * A producer received the acknowledgement of an acks=all write. {@link #reviewAcknowledged} checks it, as an
     * exception thrown here would reach the producer.
     */
    public void onAcknowledged(TopicPartition partition, long offset) {
        acknowledged.add(new Acknowledged(partition, offset));
    }

    /** The highest high watermark that a leader of the partition has ever had. */
    public long committedEnd(TopicPartition partition) {
        return rules(partition).committedEnd();
    }

    /**
     * An offset from {@code offset} on that is inside a committed batch, not at its start; or {@code offset} if there
     * is none.
     */
    public long insideBatch(TopicPartition partition, long offset) {
        return rules(partition).insideBatch(offset);
    }

    /** The committed batches from the one that holds {@code from} to the one before {@code to}. */
    public List<BatchMark> committed(TopicPartition partition, long from, long to) {
        return rules(partition).committed(from, to);
    }

    /** The highest last stable offset that a leader of the partition has ever had. */
    public long highestStable(TopicPartition partition) {
        return rules(partition).highestStable();
    }

    /** Whether the checks of a partition have ended. */
    public boolean isSuspended(TopicPartition partition) {
        return allSuspended || suspended.contains(partition);
    }

    /** Whether a topic is being deleted: until its replicas are gone, brokers may serve what is left of its logs. */
    public boolean isDeleted(String topic) {
        return deleted.contains(topic);
    }

    /** The highest log start offset that any replica of the partition has ever had. */
    public long highestStart(TopicPartition partition) {
        return rules(partition).highestStart();
    }

    /** How often a topic of this name has been created. */
    public int creations(String topic) {
        return creations.getOrDefault(topic, 0);
    }

    private PartitionRules rules(TopicPartition partition) {
        PartitionRules present = partitions.get(partition);
        return present != null
                ? present
                : partitions.computeIfAbsent(
                        partition,
                        id -> new PartitionRules(
                                id,
                                retained.getOrDefault(id.topic(), Retained.NEWEST),
                                broker -> excused.test(broker, id)));
    }

    /** Follows the topics in the metadata store. */
    private final class Topics implements StoreRules.Listener {

        @Override
        public void onState(TopicPartition partition, boolean isNew, LeaderAndIsr state) {
            String topic = partition.topic();
            if (isNew) {
                partitions.remove(partition);
                deleted.remove(topic);
                tree.read(StorePaths.topic(topic), null).ifPresent(stored -> noteId(topic, stored));
            }
            if (!deleted.contains(topic) && !suspended.contains(partition)) {
                rules(partition).onStored(state);
            }
        }

        private void noteId(String topic, StoredNode stored) {
            Uuid id = TopicNode.decode(topic, stored.data()).id();
            if (id != null && !id.equals(topicIds.put(topic, id))) {
                creations.merge(topic, 1, Integer::sum);
            }
        }

        @Override
        public void onDeletion(String topic) {
            deleted.add(topic);
            partitions.keySet().removeIf(partition -> partition.topic().equals(topic));
        }
    }

    /** One broker process, and its replicas at the last review. */
    private final class Watched {
        private final int id;
        private final Object process;
        private final ImageRules image;
        private final Map<TopicPartition, Seen> replicas = new HashMap<>();

        Watched(Running broker) {
            this.id = broker.id();
            this.process = broker.process();
            this.image = new ImageRules(broker.id(), epochs);
        }

        void review(Running broker) {
            image.review(broker.image().get());
            boolean first = replicas.isEmpty();
            for (PartitionShard shard : broker.partitions().shards()) {
                if (first || broker.mayHaveChanged().test(shard.loop())) {
                    shard.partitions().forEach(this::review);
                }
            }
            if (first && !broker.diskFailed().getAsBoolean()) {
                partitions.forEach((partition, rules) -> {
                    if (broker.partitions().shardOf(partition).find(partition) == null) {
                        rules.onMissing(id);
                    }
                });
            }
        }

        @SuppressWarnings("ReferenceEquality") // a replica that was created again is another object
        private void review(Partition partition) {
            if (suspended.contains(partition.id())) {
                return;
            }
            List<OffsetRange> damaged = partition.isResting()
                    ? List.of()
                    : partition.log().integrity().quarantine().damaged();
            if (!damaged.isEmpty()) {
                if (mayBeDamaged.contains(partition.id())) {
                    suspend(partition.id());
                    return;
                } else if (damageExpected) {
                    return;
                }
                throw Rule.NO_FALSE_DAMAGE.broken(
                        partition.id(), "broker " + id + " has " + damaged + " in quarantine");
            }
            ReplicaState now = partition.state();
            Seen before = replicas.get(now.partition());
            if (before != null && before.partition() == partition && isUnchanged(before.state(), now)) {
                return;
            }
            replicas.put(now.partition(), new Seen(partition, now));
            Uuid topic = partition.log().topicId();
            String name = now.partition().topic();
            if (deleted.contains(name) || (topic != null && !topic.equals(topicIds.getOrDefault(name, topic)))) {
                return;
            }
            PartitionRules rules = rules(now.partition());
            if (before != null && before.partition() != partition) {
                rules.onReplaced(id);
            }
            rules.onReplica(id, process, now, new DiskLog(partition.log()));
        }

        /** Compares what changes most first, as this runs after every event of a broker. */
        @SuppressWarnings("ReferenceEquality") // an unchanged role is the same object
        private static boolean isUnchanged(ReplicaState before, ReplicaState now) {
            return before.endOffset() == now.endOffset()
                    && before.highWatermark() == now.highWatermark()
                    && before.logStartOffset() == now.logStartOffset()
                    && before.highWatermarkSure() == now.highWatermarkSure()
                    && before.role() == now.role()
                    && before.maximalIsr().equals(now.maximalIsr());
        }
    }
}
