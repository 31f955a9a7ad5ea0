package io.moldau.broker.maintenance.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.ProducerIdBlockNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.controller.store.WitnessNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TreeCorrectionTest {

    private static final String CLUSTER = "ours";
    private static final Uuid ID = new Uuid(1, 1);
    private static final Uuid OTHER_ID = new Uuid(2, 2);
    private static final int VOTER = 77;
    private static final String OFFSETS = "__consumer_offsets";

    private final Map<String, String> settings = new HashMap<>(Map.of("zookeeper.connect", "zk:2181"));
    private final Map<Integer, List<InventoryLog>> disks = new TreeMap<>();
    private final Map<String, Uuid> chosen = new HashMap<>();
    private final NavigableMap<String, StoredNode> store = new TreeMap<>();
    private long highestProducerId = 7;
    private long nowMs = 0;

    private void log(int broker, String topic, int partition, int epoch, long end) {
        add(broker, new InventoryLog(topic, partition, ID, false, false, 10, end, epoch, epoch, end, null));
    }

    private void add(int broker, InventoryLog log) {
        disks.computeIfAbsent(broker, id -> new ArrayList<>()).add(log);
    }

    private TreeCorrection reconciliation() {
        List<BrokerInventory> inventories = new ArrayList<>();
        disks.forEach((id, logs) -> inventories.add(new BrokerInventory(
                id,
                logs.isEmpty() ? null : CLUSTER,
                0,
                logs.isEmpty() ? -1 : 5,
                List.of(),
                highestProducerId,
                logs,
                null,
                List.of(),
                List.of(),
                id == VOTER)));
        return new TreeCorrection(BrokerConfig.of(settings), inventories, chosen, nowMs);
    }

    private Plan recover() {
        return reconciliation().recover(store);
    }

    private static void put(Map<String, StoredNode> tree, String path, byte[] data) {
        tree.put(path, StoreTree.node(data, 0));
        for (String parent = StoreTree.parentOf(path); !parent.isEmpty(); parent = StoreTree.parentOf(parent)) {
            tree.putIfAbsent(parent, StoreTree.node(StoreOp.NO_DATA, 0));
        }
    }

    private static void topic(Map<String, StoredNode> tree, String name, Uuid id, int epoch, Integer... replicas) {
        put(tree, StorePaths.CLUSTER_ID, ClusterIdNode.encode(CLUSTER));
        put(tree, StorePaths.topic(name), new TopicNode(id, Map.of(0, Assignment.of(List.of(replicas)))).encode());
        put(tree, "/config/topics/" + name, ConfigNode.encode(Map.of("retention.ms", "1")));
        put(
                tree,
                StorePaths.partitionState(name, 0),
                PartitionStateNode.encode(
                        new LeaderAndIsr(replicas[0], epoch, List.of(replicas), LeaderRecoveryState.RECOVERED, 0, 1)));
    }

    private static StoredNode node(Plan plan, String path) {
        return Objects.requireNonNull(plan.nodes().get(path), path);
    }

    private static TopicNode topicOf(Plan plan, String name) {
        return TopicNode.decode(name, node(plan, StorePaths.topic(name)).data());
    }

    private static List<Integer> replicas(Plan plan, String name, int partition) {
        return Objects.requireNonNull(topicOf(plan, name).assignments().get(partition))
                .replicas();
    }

    private static LeaderAndIsr state(Plan plan, String name, int partition) {
        return PartitionStateNode.decode(
                new TopicPartition(name, partition), node(plan, StorePaths.partitionState(name, partition)));
    }

    private static Map<String, String> settingsOf(Plan plan, String name) {
        return ConfigNode.decode(name, node(plan, "/config/topics/" + name).data());
    }

    private static long nextProducerId(Plan plan) {
        return ProducerIdBlockNode.decode(
                                node(plan, StorePaths.PRODUCER_ID_BLOCK).data())
                        .lastId()
                + 1;
    }

    /** Applies operations with a store's checks. */
    private void apply(List<StoreOp> ops) {
        for (StoreOp op : ops) {
            if (op instanceof StoreOp.Create create) {
                String parent = StoreTree.parentOf(op.path());
                assertThat(parent.isEmpty() || store.containsKey(parent))
                        .as("parent of " + op.path())
                        .isTrue();
                assertThat(store.put(op.path(), StoreTree.node(create.data(), 0)))
                        .isNull();
            } else if (op instanceof StoreOp.SetData set) {
                assertThat(store.put(op.path(), StoreTree.node(set.data(), set.expectedVersion() + 1)))
                        .returns(set.expectedVersion(), StoredNode::version);
            } else {
                assertThat(Draft.below(store, op.path())).isEmpty();
                assertThat(store.remove(op.path())).isNotNull();
            }
        }
    }

    private List<StoreOp> writes(Plan plan) {
        return TreeWrites.between(store, plan.nodes()).stream()
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void aVoterThatIsNoBrokerGetsNoReplicaAndExplainsNoMissingLog() {
        log(1, "orders", 0, 1, 10);
        log(2, "orders", 0, 1, 10);
        log(1, "orders", 1, 1, 10);
        disks.put(VOTER, List.of());

        Plan plan = recover();

        assertThat(replicas(plan, "orders", 1)).containsExactly(1);
        assertThat(plan.missing()).singleElement().asString().contains("1 of 2 expected logs");
    }

    @Test
    void anAbsentReplicaWhoseDeathIsOnlyAFactIsOutOfSync() {
        log(1, "other", 0, 1, 10);
        topic(store, "orders", OTHER_ID, 4, 2, 3);
        put(
                store,
                StorePaths.CONTROLLER_EPOCH,
                ControllerEpochNode.encode(1, List.of(new BrokerFact.Death(1, List.of(2), List.of()))));

        Plan plan = recover();

        assertThat(state(plan, "orders", 0).isr()).containsExactly(3);
        assertThat(node(plan, StorePaths.CONTROLLER_EPOCH).data()).asString().isEqualTo("1");
    }

    @Test
    void theLongestLogLeadsAboveAllEpochs() {
        log(1, "orders", 0, 3, 120); // diverged under an earlier leader
        log(2, "orders", 0, 4, 90);
        add(3, new InventoryLog("orders", 0, ID, false, false, 10, 100, 4, 6, 100, null));
        log(4, "orders", 0, 4, 100);

        Plan plan = recover();

        assertThat(TreeCorrection.clusterIdOf(plan.nodes())).contains(CLUSTER);
        assertThat(topicOf(plan, "orders").id()).isEqualTo(ID);
        assertThat(replicas(plan, "orders", 0)).containsExactly(3, 1, 2, 4);
        assertThat(state(plan, "orders", 0).leader()).isEqualTo(3);
        assertThat(state(plan, "orders", 0).isr()).containsExactly(3, 4);
        assertThat(state(plan, "orders", 0).leaderEpoch()).isGreaterThan(6);
        assertThat(settingsOf(plan, "orders")).containsEntry(TopicConfig.UNCONFIRMED, "true");
        assertThat(WitnessNode.decode(node(plan, WitnessNode.path(2)).data())).isEqualTo(5);
        assertThat(plan.missing()).isEmpty();
    }

    @Test
    void aTopicDoesNotInheritTheSettingsOfAnEarlierOneOfItsName() {
        topic(store, "orders", OTHER_ID, 0, 1);
        log(1, "orders", 0, 0, 33);

        assertThat(settingsOf(recover(), "orders")).containsOnlyKeys(TopicConfig.UNCONFIRMED);
    }

    @Test
    void aShorterLogCannotLeadByAnUncleanElection() {
        settings.put("unclean.leader.election.enable", "true");
        log(1, "orders", 0, 0, 1);

        assertThat(settingsOf(recover(), "orders")).containsEntry("unclean.leader.election.enable", "false");
    }

    @Test
    void preferredLeadersAreSpreadAndBlankBrokersGetReplicas() {
        settings.put("default.replication.factor", "3");
        disks.put(3, List.of());
        for (int partition = 0; partition < 2; partition++) {
            log(1, "orders", partition, 0, 5);
            log(2, "orders", partition, 0, 5);
        }

        Plan plan = recover();

        assertThat(replicas(plan, "orders", 0)).containsExactly(1, 2, 3);
        assertThat(replicas(plan, "orders", 1)).containsExactly(2, 1, 3);
        assertThat(state(plan, "orders", 1).isr()).containsExactly(2, 1);
        assertThat(plan.notes()).anyMatch(note -> note.contains("2 of 3 expected logs"));
    }

    @Test
    void aPartitionThatNoDiskHasIsNamed() {
        log(1, "orders", 0, 0, 5);
        log(1, "orders", 2, 0, 5);

        Plan plan = recover();

        assertThat(plan.missing()).containsExactly("orders: no given disk has the partitions [1].");
        assertThat(replicas(plan, "orders", 1)).containsExactly(1);
    }

    @Test
    void tooFewLogsShowThatABrokerIsLeftOut() {
        log(1, OFFSETS, 0, 0, 5);
        assertThat(recover().missing()).as("a cluster of one").isEmpty();

        log(3, OFFSETS, 0, 0, 5);
        assertThat(recover().missing()).singleElement().asString().contains("2 of 3 expected logs");

        log(2, OFFSETS, 0, 0, 5);
        log(1, "orders", 0, 0, 5);
        log(2, "orders", 0, 0, 5);
        log(3, "orders", 1, 0, 5);
        assertThat(recover().missing()).singleElement().asString().contains("orders: a partition has 1 of 2");
    }

    @Test
    void aDirectoryThatOnlyLooksLikeAPartitionIsRefused() {
        log(1, "backup", 20240101, -1, 0);

        assertThatThrownBy(this::recover).hasMessageContaining("partition 20240101 of backup");
    }

    @Test
    void aPartitionOfAnAbsentBrokerWaitsForIt() {
        topic(store, "orders", ID, 0, 1, 2);
        log(1, "other", 0, 0, 5);

        Plan plan = recover();

        assertThat(plan.missing()).singleElement().asString().contains("Broker 2");
        assertThat(state(plan, "orders", 0).isr()).containsExactly(2);
    }

    @Test
    void theTopicThatWasCreatedLastWinsUnlessTheOperatorChooses() {
        log(1, "orders", 0, 9, 1_000);
        add(2, new InventoryLog("orders", 0, OTHER_ID, false, false, 20, 3, 0, 0, 3, null));

        assertThat(topicOf(recover(), "orders").id()).isEqualTo(OTHER_ID);
        assertThat(replicas(recover(), "orders", 0)).containsExactly(2);
        assertThat(recover().notes()).anyMatch(note -> note.contains("--topic-id orders=" + ID));

        chosen.put("orders", ID);
        assertThat(replicas(recover(), "orders", 0)).containsExactly(1);

        chosen.put("orders", new Uuid(9, 9));
        assertThatThrownBy(this::recover).hasMessageContaining("no log of orders");
    }

    @Test
    void logsThatAreSetAsideAreNamedAndNotUsed() {
        log(1, "orders", 0, 0, 0);
        add(2, new InventoryLog("orders", 0, ID, true, false, 10, 50, 2_000, 2_000, 50, null));
        add(2, new InventoryLog("gone", 0, ID, true, false, 10, 50, 0, 0, 50, null));

        Plan plan = recover();

        assertThat(replicas(plan, "orders", 0)).containsExactly(1);
        assertThat(state(plan, "orders", 0).leaderEpoch()).isGreaterThan(2_000);
        assertThat(plan.topics()).extracting(Plan.Topic::name).containsExactly("orders");
        assertThat(plan.notes()).filteredOn(note -> note.contains("log adopt")).hasSize(2);
    }

    @Test
    void anInternalTopicGetsThePartitionsThatExplainItsRecords() {
        // Created with 7 partitions, of which the last two are lost; the configuration says 50 by now.
        for (int i = 0; i < 7; i++) {
            String group = "group-" + i;
            int partition = GroupIds.partitionOf(group, 7);
            if (partition < 5) {
                add(1, new InventoryLog(OFFSETS, partition, ID, false, true, 10, 1, 0, 0, 1, group));
            }
        }

        Plan plan = recover();

        assertThat(topicOf(plan, OFFSETS).assignments()).hasSize(7);
        assertThat(settingsOf(plan, OFFSETS))
                .containsEntry("cleanup.policy", "compact")
                .doesNotContainKey(TopicConfig.UNCONFIRMED);
    }

    @Test
    void producerIdsContinueAboveTheLogsTheStoreAndTheClock() {
        log(1, "orders", 0, 0, 5);
        highestProducerId = 1L << 50;
        assertThat(nextProducerId(recover())).isGreaterThan((1L << 50) + 1_000_000);

        put(store, StorePaths.PRODUCER_ID_BLOCK, new ProducerIdBlockNode(1, 0, 1L << 51).encode());
        assertThat(nextProducerId(recover())).isGreaterThan((1L << 51) + 1_000_000);

        nowMs = 1L << 45;
        assertThat(nextProducerId(recover())).isGreaterThan(nowMs * 1_000);
    }

    @Test
    void generatedBrokerIdsAreNotGivenOutAgain() {
        log(1003, "orders", 0, 0, 5);

        apply(writes(recover()));

        assertThat(store.get(StorePaths.BROKER_SEQUENCE)).returns(3, StoredNode::version);
    }

    @Test
    void aStaleStoreFollowsTheLogsAndLosesItsRequests() {
        topic(store, "moved", ID, 1, 1, 2);
        topic(store, "again", OTHER_ID, 1, 1);
        put(store, StorePaths.deletion("again"), StoreOp.NO_DATA);
        put(store, StorePaths.REASSIGNMENT, StoreOp.NO_DATA);
        log(1, "again", 0, 0, 5);
        log(2, "moved", 0, 3, 40);
        log(3, "moved", 0, 3, 50);
        log(3, "newer", 0, 0, 5);

        Plan plan = recover();

        assertThat(plan.topics())
                .extracting(Plan.Topic::change)
                .containsExactly(Plan.Change.REPLACED, Plan.Change.REASSIGNED, Plan.Change.ADDED);
        assertThat(replicas(plan, "moved", 0)).containsExactly(2, 3);
        assertThat(state(plan, "moved", 0).isr()).containsExactly(3);
        assertThat(settingsOf(plan, "moved")).isEqualTo(Map.of("retention.ms", "1", TopicConfig.UNCONFIRMED, "true"));
        assertThat(plan.nodes()).doesNotContainKeys(StorePaths.deletion("again"), StorePaths.REASSIGNMENT);
    }

    @Test
    void aBackupReplacesTheStoreButNoNewerTopicOrEpoch() {
        NavigableMap<String, StoredNode> backup = new TreeMap<>();
        topic(backup, "orders", ID, 1, 1);
        put(backup, "/config/users/alice", StoreOp.NO_DATA);
        topic(store, "orders", ID, 5_000, 2);
        topic(store, "newer", ID, 0, 1);
        put(store, "/config/users/mallory", StoreOp.NO_DATA);
        log(1, "newer", 0, 0, 5);
        log(2, "orders", 0, 2, 5);

        Plan plan = reconciliation().restore(store, backup);
        apply(writes(plan));

        assertThat(store).containsKey("/config/users/alice").doesNotContainKey("/config/users/mallory");
        assertThat(settingsOf(plan, "newer")).containsEntry("retention.ms", "1");
        assertThat(replicas(plan, "orders", 0)).containsExactly(2);
        assertThat(state(plan, "orders", 0).leaderEpoch()).isGreaterThanOrEqualTo(5_000);
    }

    @Test
    void whatBelongsToAnotherClusterIsRefused() {
        log(1, "orders", 0, 0, 5);
        NavigableMap<String, StoredNode> foreign = new TreeMap<>();
        put(foreign, StorePaths.CLUSTER_ID, ClusterIdNode.encode("theirs"));
        BrokerInventory ours = reconciliation().inventories().get(0);
        BrokerInventory theirs =
                new BrokerInventory(2, "theirs", 0, -1, List.of(), -1, List.of(), null, List.of(), List.of(), false);
        BrokerConfig config = BrokerConfig.of(settings);

        assertThatThrownBy(() -> reconciliation().recover(foreign)).hasMessageContaining("holds cluster theirs");
        assertThatThrownBy(() -> reconciliation().restore(store, foreign))
                .hasMessageContaining("backup is of cluster theirs");
        assertThatThrownBy(() -> new TreeCorrection(config, List.of(ours, theirs), chosen, 0).recover(store))
                .hasMessageContaining("different clusters");
        assertThatThrownBy(() -> new TreeCorrection(config, List.of(ours, ours), chosen, 0).recover(store))
                .hasMessageContaining("two files describe broker 1");
    }

    @Test
    void settingsThatTheBrokersRememberAreNamedAsLost() {
        log(1, "orders", 0, 0, 5);
        log(1, "plain", 0, 0, 5);
        List<String> seen = List.of("/config/topics/orders", "/config/topics/gone", "/config/brokers/<default>");
        var inventory = new BrokerInventory(
                1, CLUSTER, 0, 5, seen, -1, Objects.requireNonNull(disks.get(1)), null, List.of(), List.of(), false);

        Plan plan = new TreeCorrection(BrokerConfig.of(settings), List.of(inventory), chosen, 0).recover(store);

        assertThat(plan.notes())
                .filteredOn(note -> note.contains("are lost"))
                .satisfiesExactly(
                        note -> assertThat(note).startsWith("orders: it had settings"),
                        note -> assertThat(note).contains("/config/brokers/<default>"));
    }

    @Test
    void anInventoryThatIsOlderThanTheStoreIsNamed() {
        log(1, "orders", 0, 0, 5);
        put(store, WitnessNode.path(1), WitnessNode.encode(9));

        assertThat(recover().missing()).singleElement().asString().contains("Broker 1 has run since");
    }

    @Test
    void aClusterWithAnAuthorizerDoesNotComeBackOpen() {
        log(1, "orders", 0, 0, 5);
        settings.put("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer");
        settings.put("allow.everyone.if.no.acl.found", "true");
        assertThatThrownBy(this::recover).hasMessageContaining("super.users");

        settings.put("super.users", "User:broker");
        assertThat(recover().nodes())
                .containsKeys("/kafka-acl/Topic/*", "/kafka-acl/Group/*", "/kafka-acl/Cluster/kafka-cluster");

        topic(store, "known", ID, 0, 1);
        assertThat(recover().nodes())
                .containsKey("/kafka-acl/Topic/orders")
                .doesNotContainKeys("/kafka-acl/Topic/*", "/kafka-acl/Topic/known");
    }

    @Test
    void aPluginNeedsNoSuperUsersAndMayReadTheStoredAcls() {
        log(1, "orders", 0, 0, 5);
        settings.put("authorizer.class.name", "com.example.Authorizer");
        assertThat(recover().nodes()).doesNotContainKey("/kafka-acl/Topic/*");

        settings.put("allow.everyone.if.no.acl.found", "true");
        assertThat(recover().nodes()).containsKey("/kafka-acl/Topic/*");
    }

    @Test
    void anInterruptedRecoveryLeavesNoClusterAndCanBeRepeated() {
        topic(store, "moved", ID, 1, 1, 2);
        put(store, StorePaths.deletion("moved"), StoreOp.NO_DATA);
        log(1, "newer", 0, 0, 5);
        log(2, "moved", 0, 3, 40);
        log(3, "moved", 0, 3, 50);
        Map<String, StoredNode> stale = Map.copyOf(store);
        List<StoreOp> all = writes(recover());

        for (int done = 1; done < all.size(); done++) {
            store.clear();
            store.putAll(stale);
            apply(all.subList(0, done));
            assertThat(store).doesNotContainKey(StorePaths.CLUSTER_ID);

            apply(writes(recover()));

            Plan third = recover();
            assertThat(writes(third)).isEmpty();
            assertThat(state(third, "moved", 0).isr()).containsExactly(3);
            assertThat(settingsOf(third, "moved")).containsKeys("retention.ms", TopicConfig.UNCONFIRMED);
        }
    }
}
