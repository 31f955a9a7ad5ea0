package io.moldau.broker.maintenance.recover;

import io.moldau.config.BrokerConfig;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.policy.FactReplay;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.controller.store.ProducerIdBlockNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.WitnessNode;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Corrects a tree of nodes by what the brokers' disks hold. It takes every tree for stale, whatever its source: it keeps
 * what the disks cannot tell, and lets no setting or request in it delete a record. A pure function of its arguments,
 * and applied to its own result it changes nothing.
 *
 * @param config of one broker, for the settings that all brokers share
 * @param inventories one for each broker
 * @param topicIds the operator's choice among logs of one name, by topic
 * @param nowMs wall time
 */
public record TreeCorrection(
        BrokerConfig config, List<BrokerInventory> inventories, Map<String, Uuid> topicIds, long nowMs) {

    /** Producers may hold ids with which they have not written yet. */
    private static final long PRODUCER_ID_GAP = 1_000_000_000;

    /** More generated broker ids than this would take too long to count up to. */
    private static final int MAX_GENERATED_IDS = 1_000_000;

    /**
     * Corrects what a store holds.
     *
     * @param present empty if the store is
     * @throws RecoveryException if the inventories and the store do not belong together
     */
    public Plan recover(NavigableMap<String, StoredNode> present) {
        return plan(present, StoreTree.portable(present));
    }

    /**
     * Corrects a backup that is to replace what a store holds. Topics that only the store has keep their settings.
     *
     * @throws RecoveryException if the inventories, the store and the backup do not belong together
     */
    public Plan restore(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> backup) {
        NavigableMap<String, StoredNode> base = StoreTree.portable(backup);
        for (String topic : Draft.children(present, StorePaths.TOPICS)) {
            if (!backup.containsKey(StorePaths.topic(topic))) {
                base.putAll(Draft.below(present, StorePaths.topic(topic)));
                for (String path : List.of(StorePaths.topic(topic), StorePaths.config(ConfigEntity.topic(topic)))) {
                    Optional.ofNullable(present.get(path)).ifPresent(node -> base.put(path, node));
                }
            }
        }
        return plan(present, base);
    }

    /** The id of the cluster that a tree belongs to; empty if it has none. */
    public static Optional<String> clusterIdOf(Map<String, StoredNode> tree) {
        return Draft.read(tree, StorePaths.CLUSTER_ID, node -> ClusterIdNode.decode(node.data()));
    }

    private Plan plan(NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> base) {
        requireEachBrokerOnce();
        String clusterId = clusterId(present, base);
        Draft.read(present, StorePaths.MIGRATION, node -> MigrationNode.decode(node.data()))
                .flatMap(MigrationNode::problem)
                .ifPresent(problem -> {
                    throw new RecoveryException(problem + ": name the other store, or an empty one");
                });
        boolean isFromDisks = clusterIdOf(base).isEmpty();
        Draft draft = new Draft(base, inventories);
        StorePaths.PERSISTENT.forEach(draft::ensure);
        draft.put(StorePaths.CLUSTER_ID, ClusterIdNode.encode(clusterId));
        dropRequests(draft);
        applyDeaths(draft);
        List<Plan.Topic> topics = topics(draft, present, controllerEpoch(draft, present));
        Map<String, Integer> levels = RecoveredLevels.newerThan(draft, inventories);
        witnesses(draft, present);
        RecoveredLevels.store(draft, levels);
        brokerSequence(draft, present);
        ClosedAcls.close(draft, config.authorizer(), isFromDisks, topics);
        producerIds(draft, present);
        draft.notes.add(
                isFromDisks
                        ? "No disk has ACLs, users, delegation tokens, quotas, rules, or the settings of topics and"
                                + " brokers that were changed at run time: set them again."
                        : "ACLs, users, delegation tokens, quotas, rules and settings are as old as their source:"
                                + " repeat later changes, and above all later revocations.");
        return new Plan(clusterId, draft.nodes, topics, List.copyOf(draft.notes), List.copyOf(draft.missing));
    }

    private void requireEachBrokerOnce() {
        Set<Integer> seen = new HashSet<>();
        for (BrokerInventory inventory : inventories) {
            if (!seen.add(inventory.brokerId())) {
                throw new RecoveryException("two files describe broker " + inventory.brokerId() + ": give one of them");
            }
        }
    }

    private String clusterId(Map<String, StoredNode> present, Map<String, StoredNode> base) {
        SortedMap<String, List<Integer>> owners = new TreeMap<>();
        for (BrokerInventory inventory : inventories) {
            if (inventory.clusterId() != null) {
                owners.computeIfAbsent(inventory.clusterId(), id -> new ArrayList<>())
                        .add(inventory.brokerId());
            }
        }
        if (owners.size() > 1) {
            throw new RecoveryException("the brokers belong to different clusters, " + owners
                    + ": give the files of one cluster, and check log.dirs in them");
        }
        String id = owners.keySet().stream()
                .findFirst()
                .or(() -> clusterIdOf(base))
                .orElseThrow(() -> new RecoveryException(
                        "no log directory names a cluster, so there is nothing to recover: check log.dirs"));
        clusterIdOf(present).filter(other -> !other.equals(id)).ifPresent(other -> {
            throw new RecoveryException("the metadata store holds cluster " + other + ", not " + id
                    + ": correct zookeeper.connect or quorum.voters. If a broker with an empty disk has founded that"
                    + " cluster, give zookeeper.connect a new chroot");
        });
        clusterIdOf(base).filter(other -> !other.equals(id)).ifPresent(other -> {
            throw new RecoveryException("the backup is of cluster " + other + ", but the disks belong to " + id);
        });
        return id;
    }

    /** The stored ISR decides where no inventory has a log. A backup's states may be later than its returns, so those go. */
    private static void applyDeaths(Draft draft) {
        for (BrokerFact fact : Draft.read(
                        draft.nodes, StorePaths.CONTROLLER_EPOCH, node -> ControllerEpochNode.facts(node.data()))
                .orElse(List.of())) {
            if (fact instanceof BrokerFact.Death) {
                new FactReplay(draft.nodes)
                        .transactionsOf(fact).stream()
                                .flatMap(List::stream)
                                .forEach(write -> draft.put(write.path(), ((StoreOp.SetData) write).data()));
            }
        }
    }

    /** Either may have been carried out or cancelled since, and the topic created again. */
    private static void dropRequests(Draft draft) {
        List<String> deleting = Draft.children(draft.nodes, StorePaths.DELETE_TOPICS);
        if (!deleting.isEmpty()) {
            Draft.below(draft.nodes, StorePaths.DELETE_TOPICS).clear();
            draft.notes.add("The requests to delete " + String.join(", ", deleting) + " are dropped.");
        }
        if (draft.nodes.remove(StorePaths.REASSIGNMENT) != null) {
            draft.notes.add("The request in " + StorePaths.REASSIGNMENT + " is dropped.");
        }
    }

    /** No broker remembers this epoch over a restart; it must only not be below that in a partition's state. */
    private static int controllerEpoch(Draft draft, Map<String, StoredNode> present) {
        int epoch = Stream.of(draft.nodes, present)
                .flatMap(tree ->
                        Draft.read(tree, StorePaths.CONTROLLER_EPOCH, node -> ControllerEpochNode.decode(node.data()))
                                .stream())
                .reduce(1, Math::max);
        draft.put(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(epoch));
        return epoch;
    }

    private List<Plan.Topic> topics(Draft draft, NavigableMap<String, StoredNode> present, int controllerEpoch) {
        SortedMap<String, List<Copy>> byTopic = new TreeMap<>();
        Draft.children(draft.nodes, StorePaths.TOPICS).forEach(name -> byTopic.put(name, new ArrayList<>()));
        for (BrokerInventory inventory : inventories) {
            for (InventoryLog log : inventory.logs()) {
                byTopic.computeIfAbsent(log.topic(), name -> new ArrayList<>())
                        .add(new Copy(inventory.brokerId(), log));
            }
        }
        for (String chosen : topicIds.keySet()) {
            if (!byTopic.containsKey(chosen)) {
                throw new RecoveryException("an id is chosen for topic " + chosen + ", but there is no such topic");
            }
        }
        Placement placement = new Placement(inventories);
        config.quorum().voters().keySet().stream().filter(id -> id >= 0).forEach(placement::expect);
        List<Plan.Topic> topics = new ArrayList<>();
        byTopic.forEach((name, copies) -> new TopicRecovery(this, draft, placement, name, copies)
                .run(present, controllerEpoch)
                .ifPresent(topics::add));
        for (int id : placement.absent()) {
            draft.missing.add("Broker " + id + " has replicas or is in quorum.voters, but no file describes it.");
        }
        return topics;
    }

    /** With equal counts the brokers take the store for theirs, and their disks for current. */
    private void witnesses(Draft draft, Map<String, StoredNode> present) {
        for (BrokerInventory inventory : inventories) {
            String path = WitnessNode.path(inventory.brokerId());
            long stored = Stream.of(draft.nodes, present)
                    .flatMap(tree -> Draft.read(tree, path, node -> WitnessNode.decode(node.data())).stream())
                    .reduce(-1L, Math::max);
            if (inventory.witness() >= 0 && stored > inventory.witness() + 1) {
                draft.missing.add("Broker " + inventory.brokerId() + " has run since the state that its file describes:"
                        + " the inventory is old, or its disk was restored.");
            }
            // A count above the disk's stays: the broker then registers with lost writes.
            if (Math.max(stored, inventory.witness()) >= 0) {
                draft.put(path, WitnessNode.encode(Math.max(stored, inventory.witness())));
            }
        }
        for (String path : draft.witnessed) {
            if (path.startsWith(StorePaths.configs(ConfigEntity.Kind.BROKERS)) && !draft.nodes.containsKey(path)) {
                draft.put(path, ConfigNode.encode(Map.of()));
                draft.notes.add("The settings in " + path + " are lost; they may have included retention.");
            }
        }
    }

    private void brokerSequence(Draft draft, Map<String, StoredNode> present) {
        int generated = Stream.of(draft.nodes, present)
                .flatMap(tree -> Draft.read(tree, StorePaths.BROKER_SEQUENCE, StoredNode::version).stream())
                .reduce(0, Math::max);
        if (config.settings().getBoolean("broker.id.generation.enable")) {
            for (BrokerInventory inventory : inventories) {
                int number = inventory.brokerId() - config.settings().getInt("reserved.broker.max.id");
                generated = number > MAX_GENERATED_IDS ? generated : Math.max(generated, number);
            }
        }
        draft.nodes.put(StorePaths.BROKER_SEQUENCE, StoreTree.node(StoreOp.NO_DATA, generated));
    }

    /**
     * A partition takes the records of a new producer with a known id for duplicates. The clock gives a second bound,
     * which also covers ids from an earlier recovery that no log shows: no cluster allocates a block in a millisecond.
     */
    private void producerIds(Draft draft, NavigableMap<String, StoredNode> present) {
        long used = inventories.stream().map(BrokerInventory::highestProducerId).reduce(-1L, Math::max);
        long allocated = Math.max(lastProducerId(draft.nodes), lastProducerId(present));
        Optional.ofNullable(present.get(StorePaths.PRODUCER_ID_BLOCK))
                .ifPresent(node -> draft.nodes.put(StorePaths.PRODUCER_ID_BLOCK, node));
        if (lastProducerId(present) >= Math.max(used, allocated)
                && TreeWrites.between(present, draft.nodes).isEmpty()) {
            return;
        }
        // A client without an authorizer may write with any id, and must not exhaust the ids that way.
        long highest = Math.max(Math.min(used, Long.MAX_VALUE / 2), allocated);
        long first = Math.max(highest + PRODUCER_ID_GAP, nowMs * ProducerIdBlock.SIZE);
        draft.put(
                StorePaths.PRODUCER_ID_BLOCK,
                new ProducerIdBlockNode(-1, first, first + ProducerIdBlock.SIZE - 1).encode());
    }

    private static long lastProducerId(Map<String, StoredNode> tree) {
        return Draft.read(tree, StorePaths.PRODUCER_ID_BLOCK, node -> ProducerIdBlockNode.decode(node.data()))
                .map(ProducerIdBlockNode::lastId)
                .orElse(-1L);
    }
}
