package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.store.DigestNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.plant.OverstatesDigests;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The controller changes, or a broker returns. The topic "all" has replicas on all three brokers; "others" has none on
 * the first controller, whose death therefore leaves it as it is.
 */
@ExtendWith(QuietLog.class)
class TakeOverStoriesTest {

    private static final TopicPartition ALL = new TopicPartition("all", 0);
    private static final TopicPartition OTHERS = new TopicPartition("others", 0);
    private static final long LIMIT_MS = 30_000;

    private final World world = new World(Long.getLong("sim.seed", 1));
    private final MemoryTree tree = world.zooKeeper().tree();

    /** The topics in the controller's requests over the network. */
    private final Set<String> sent = new TreeSet<>();

    /** The topics with a partition whose state was read from ZooKeeper. */
    private final Set<String> read = new TreeSet<>();

    private int first;
    private int second;
    private int third;

    private void start(Map<String, String> settings) {
        world.addBrokers(3, settings);
        world.operator().createTopic(ALL.topic(), 1, 3, Map.of());
        world.operator().createTopic(OTHERS.topic(), 1, 2, Map.of());
        world.runUntil(world.operator()::isDone, LIMIT_MS, "the topics");
        first = digest().controllerId();
        second = first % 3 + 1;
        third = second % 3 + 1;
        move(List.of(second, third));
        world.network().onEachRequest((from, to, frame) -> {
            ApiKey api = ApiKey.byId(frame.getShort(frame.readerIndex()));
            if (api == ApiKey.UPDATE_METADATA || api == ApiKey.LEADER_AND_ISR) {
                String bytes = frame.toString(StandardCharsets.ISO_8859_1);
                Stream.of(ALL.topic(), OTHERS.topic()).filter(bytes::contains).forEach(sent::add);
            }
        });
        world.timeline()
                .traceAll(event -> Stream.of(ALL.topic(), OTHERS.topic())
                        .filter(topic -> event.contains("list " + StorePaths.partitions(topic)))
                        .forEach(read::add));
    }

    private void move(List<Integer> replicas) {
        world.operator().reassign(OTHERS, replicas);
        world.runUntil(
                () -> world.operator().isDone() && world.store().unsettled().isEmpty(), LIMIT_MS, "the move");
        world.runFor(10_000); // past the first election of preferred leaders
    }

    private DigestNode digest() {
        return DigestNode.decode(tree.read(DigestNode.PATH, null).orElseThrow().data())
                .orElseThrow();
    }

    private void write(StoreOp op) {
        assertThat(tree.commit(List.of(op), 0).isDone()).isTrue();
    }

    private void killController() {
        world.broker(first).kill();
        world.network().heal();
        world.runUntil(() -> !world.store().inSync(ALL).contains(first), LIMIT_MS, "a failover");
        world.runFor(1_000);
        world.awaitStoredMetadata(1_000);
    }

    /** The controller stores a new order of the replicas, and reaches no other broker with it. */
    private void changeUnheard() {
        DigestNode before = digest();
        world.network().cut("b" + first, "b" + second);
        world.network().cut("b" + first, "b" + third);
        String order = "{\"version\":1,\"partitions\":[{\"topic\":\"others\",\"partition\":0,\"replicas\":[%d,%d]}]}";
        write(StoreOp.create(
                "/admin/reassign_partitions", order.formatted(third, second).getBytes(StandardCharsets.UTF_8)));
        world.runUntil(() -> !digest().equals(before), LIMIT_MS, "the new order");
        world.runFor(100);
        world.network().reset("b" + first, "b" + second);
        world.network().reset("b" + first, "b" + third);
    }

    /** Changes the state as a tool does, which knows nothing of the digest. */
    private void rewriteState(TopicPartition id) {
        String path = StorePaths.partitionState(id.topic(), 0);
        write(StoreOp.set(path, tree.read(path, null).orElseThrow().data(), StoreOp.ANY_VERSION));
    }

    @Test
    void aNewControllerReadsNoPartitionAndSendsOnlyTheChangedOnes() {
        start(Map.of());

        killController();

        assertThat(read).isEmpty();
        assertThat(sent).containsExactly("all");
    }

    @Test
    void aNewControllerOnAQuorumSendsOnlyTheChangedPartitions() {
        start(SimQuorum.settings(3));

        killController();

        assertThat(sent).containsExactly("all");
    }

    @Test
    void aChangeThatNoBrokerHasHeardOfIsReadAndSent() {
        start(Map.of());
        changeUnheard();

        killController();

        assertThat(read).containsExactly("others");
        assertThat(sent).contains("others");
    }

    @Test
    void aStaleBrokerThatCountsAsCurrentIsFound() {
        start(Map.of());
        changeUnheard();
        new OverstatesDigests(digest().topics()).sow(world);

        assertThatThrownBy(this::killController)
                .isInstanceOf(BrokenRuleError.class)
                .hasMessageContaining("others-0");
    }

    /** The planted bug: a decision leaves the stored digest as it was. */
    @Test
    void aStaleStandbyThatCountsAsCurrentIsFound() {
        start(Map.of());
        rewriteState(OTHERS);

        assertThatThrownBy(this::killController)
                .isInstanceOf(BrokenRuleError.class)
                .hasMessageContaining("others-0");
    }

    @Test
    void aRewrittenStateIsReadWhenItHasToChange() {
        start(Map.of());
        rewriteState(ALL);

        killController();

        assertThat(read).contains("all");
    }

    @Test
    void deletingTheControllersNodeHasEverythingRead() {
        start(Map.of());
        rewriteState(OTHERS);

        write(new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));

        world.awaitStoredMetadata(LIMIT_MS);
        assertThat(read).containsExactly("all", "others");
        assertThat(sent).containsExactly("others");
    }

    /** Kafka's controller, or that of an earlier release, has had the epoch in between. */
    @Test
    void theDigestOfAnEarlierEpochConfirmsNothing() {
        start(Map.of());
        rewriteState(OTHERS);
        DigestNode earlier =
                new DigestNode(first, digest().controllerEpoch() - 1, digest().brokerEpoch(), digest().topics());
        write(StoreOp.set(DigestNode.PATH, earlier.encode(), StoreOp.ANY_VERSION));

        killController();

        assertThat(read).containsExactly("all", "others");
    }

    /** A recovery may have run while no broker was registered. */
    @Test
    void aBrokerThatHasLostItsSessionReadsEverything() {
        start(Map.of());
        world.brokers().forEach(SimNode::pause);
        world.broker(first).kill();
        world.runUntil(
                () -> Stream.of(first, second, third).noneMatch(world.store()::isRegistered),
                2 * LIMIT_MS,
                "no session");

        world.brokers().forEach(SimNode::resume);
        world.runUntil(() -> !world.store().inSync(ALL).contains(first), LIMIT_MS, "a failover");

        assertThat(read).containsExactly("all", "others");
    }

    @Test
    void aTopicThatAToolReplacesDuringTheFailoverKeepsItsNewId() {
        start(Map.of());
        String path = StorePaths.topic(OTHERS.topic());
        int version = tree.read(path, null).orElseThrow().version();
        TopicNode other = new TopicNode(new Uuid(7, 7), Map.of(0, Assignment.of(List.of(third))));
        world.invariants().suspend();
        world.broker(first).pause();
        deleteBelow(path);
        write(StoreOp.create(path, other.encode()));
        IntStream.rangeClosed(0, version).forEach(each -> write(StoreOp.set(path, other.encode(), each)));

        killController();

        assertThat(world.store().topicId(OTHERS.topic())).isEqualTo(other.id());
    }

    @Test
    void topicsThatComeBackAfterATakeOverWithoutTopicsReachTheBrokers() {
        start(Map.of());
        world.invariants().suspend();
        List<StoreOp> restore = deleteBelow(StorePaths.TOPICS + "/");
        write(new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));
        world.runUntil(
                () -> world.brokers().stream()
                        .allMatch(node -> Objects.requireNonNull(node.broker())
                                .image()
                                .topics()
                                .isEmpty()),
                LIMIT_MS,
                "no topics");

        restore.forEach(this::write);

        world.awaitStoredMetadata(LIMIT_MS);
        assertThat(sent).containsExactly("all", "others");
    }

    /** Returns the writes that bring the nodes back with their versions. */
    private List<StoreOp> deleteBelow(String prefix) {
        List<String> paths = tree.paths().stream()
                .filter(path -> path.startsWith(prefix))
                .sorted()
                .toList();
        List<StoreOp> restore = new ArrayList<>();
        for (String path : paths) {
            StoredNode node = tree.read(path, null).orElseThrow();
            restore.add(StoreOp.create(path, node.data()));
            restore.addAll(Collections.nCopies(node.version(), StoreOp.set(path, node.data(), StoreOp.ANY_VERSION)));
        }
        paths.stream()
                .sorted(Comparator.reverseOrder())
                .forEach(path -> write(new StoreOp.Delete(path, StoreOp.ANY_VERSION)));
        return restore;
    }

    @Test
    void aDigestThatCannotBeReplacedIsLeftAlone() {
        start(Map.of());
        DigestNode before = digest();
        write(StoreOp.create(DigestNode.PATH + "/child", StoreOp.NO_DATA));

        killController();

        assertThat(digest()).isEqualTo(before);
    }

    @Test
    void aNewControllerCorrectsTheMarksOfOfflineReplicas() {
        start(Map.of());
        world.broker(third).kill();
        world.runUntil(() -> !world.store().inSync(OTHERS).contains(third), LIMIT_MS, "a smaller ISR");
        world.broker(second).kill();
        world.runUntil(() -> offlineReplicas().size() == 2, LIMIT_MS, "no leader");
        world.broker(third).ensureRunning();
        world.runUntil(() -> world.store().inSync(ALL).contains(third), LIMIT_MS, "its return");
        world.runUntil(() -> !world.store().isRegistered(second), LIMIT_MS, "the end of the other's session");

        write(new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));
        world.runFor(LIMIT_MS);

        assertThat(offlineReplicas()).containsExactly(second);
    }

    private List<Integer> offlineReplicas() {
        MetadataImage image =
                Objects.requireNonNull(world.broker(first).broker()).image();
        return Objects.requireNonNull(image.partition(OTHERS.topic(), 0)).offlineReplicas();
    }

    @Test
    void aDeletedDigestComesBack() {
        start(Map.of());
        write(new StoreOp.Delete(DigestNode.PATH, StoreOp.ANY_VERSION));

        move(List.of(third, second));
        read.clear();
        killController();

        assertThat(read).isEmpty();
    }

    @Test
    void aBrokerThatHasHungGetsOnlyWhatItHasMissed() {
        start(Map.of());
        move(List.of(first, second));
        sent.clear();

        world.broker(third).pause();
        world.runUntil(() -> !world.store().inSync(ALL).contains(third), LIMIT_MS, "a failover");
        world.broker(third).resume();
        world.runUntil(() -> world.store().unsettled().isEmpty(), LIMIT_MS, "its return");

        world.awaitStoredMetadata(LIMIT_MS);
        assertThat(sent).containsExactly("all");
    }
}
