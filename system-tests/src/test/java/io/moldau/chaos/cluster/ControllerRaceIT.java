package io.moldau.chaos.cluster;

import static io.moldau.protocol.api.ErrorCode.NONE;
import static io.moldau.protocol.api.ErrorCode.STALE_CONTROLLER_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.ControllerView;
import io.moldau.process.LoggedController;
import io.moldau.process.ZooKeeperView;
import io.moldau.protocol.runtime.TestSeed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Exactly one broker replaces a controller that is killed or paused, and it completes the controller's work. */
@Tag("chaos")
@ParameterizedClass
@MethodSource(Cluster.STORES)
class ControllerRaceIT {

    private static final long SEED = TestSeed.get();
    private static final int TOPICS = Integer.getInteger("moldau.topics", 300);
    private static final int BATCH = 25;
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    private final Cluster cluster;
    private final ClusterView view;
    private final ControllerView stored;

    ControllerRaceIT(StoreKind store) {
        cluster = Cluster.start(store, "ControllerRace", ControllerRaceIT::settings, 1, 2, 3);
        view = new ClusterView("ControllerRaceIT", cluster);
        stored = store == StoreKind.ZOOKEEPER ? new ZooKeeperView(cluster.zooKeeper()) : new LoggedController(cluster);
    }

    @AfterEach
    void stop() throws Exception {
        view.close();
        cluster.close();
    }

    private static void settings(BrokerProcess broker) {
        broker.with("zookeeper.session.timeout.ms", "6000");
    }

    @Test
    void theSuccessorOfAKilledControllerCompletesTopicCreations() throws Exception {
        int first = stored.controller();
        int epoch = stored.controllerEpoch();
        List<KafkaFuture<Void>> created = new ArrayList<>(create(0, TOPICS / 2));
        ClusterView.await("a topic", () -> created.stream().anyMatch(KafkaFuture::isDone));
        cluster.broker(first).kill9();
        created.addAll(create(TOPICS / 2, TOPICS));
        Set<Integer> rest = new HashSet<>(ALL);
        rest.remove(first);
        ClusterView.await("a successor", () -> rest.contains(stored.controller()));
        int acknowledged = 0;
        for (int i = 0; i < created.size(); i++) {
            acknowledged += isAcknowledged(created.get(i)) ? 1 : 0;
        }
        assertThat(stored.controllerEpoch()).as("controller epoch").isEqualTo(epoch + 1);
        Set<String> names = new TreeSet<>(stored.topics());
        assertThat(names).hasSizeGreaterThanOrEqualTo(acknowledged);
        for (String name : names) {
            awaitComplete(name);
        }
        System.out.printf(
                "ControllerRaceIT: controller %d killed, %d succeeds with epoch %d;"
                        + " %d of %d creations acknowledged, %d topics, all complete%n",
                first, stored.controller(), epoch + 1, acknowledged, created.size(), names.size());
        cluster.broker(first).start();
        for (String name : names) {
            view.awaitInSync(name, 2);
        }
    }

    /** Sends requests for topics, several topics each, and does not wait for the responses. */
    private List<KafkaFuture<Void>> create(int from, int to) {
        List<KafkaFuture<Void>> created = new ArrayList<>();
        for (int i = from; i < to; i += BATCH) {
            List<NewTopic> batch = IntStream.range(i, Math.min(i + BATCH, to))
                    .mapToObj(n -> new NewTopic("raced-" + n, 2, (short) 2))
                    .toList();
            created.addAll(view.admin().createTopics(batch).values().values());
        }
        return created;
    }

    private static boolean isAcknowledged(KafkaFuture<Void> creation) throws InterruptedException {
        try {
            creation.get();
            return true;
        } catch (ExecutionException e) {
            return false;
        }
    }

    /** Waits until every partition of a topic has a leader with a log on disk. */
    private void awaitComplete(String name) {
        ClusterView.await(name + " complete", () -> {
            TopicDescription topic = view.describe(name);
            for (TopicPartitionInfo partition : topic.partitions()) {
                if (partition.leader() == null
                        || !cluster.broker(partition.leader().id())
                                .data()
                                .resolve(name + "-" + partition.partition())
                                .toFile()
                                .isDirectory()) {
                    return false;
                }
            }
            return topic.partitions().size() == 2;
        });
    }

    /**
     * The controller is paused during the creation of topics, and resumes after another broker has become controller.
     */
    @Test
    void brokersRejectTheRequestsOfAPausedControllerAfterItsReplacement() throws Exception {
        int first = stored.controller();
        int epoch = stored.controllerEpoch();
        TopicPartition partition = view.create("paused", List.of(1, 2, 3), Map.of());
        Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), 500, SEED);
        traffic.awaitProgress();
        Set<Integer> rest = new HashSet<>(ALL);
        rest.remove(first);

        List<KafkaFuture<Void>> created = create(0, TOPICS);
        ClusterView.await("a topic", () -> created.stream().anyMatch(KafkaFuture::isDone));
        cluster.broker(first).pause();
        ClusterView.await("a successor", () -> rest.contains(stored.controller()));
        view.awaitState(partition, rest, rest);
        int second = stored.controller();
        assertThat(FormerController.sendLeaderAndIsr(cluster.broker(second), first, epoch))
                .isEqualTo(STALE_CONTROLLER_EPOCH);
        assertThat(FormerController.sendLeaderAndIsr(cluster.broker(second), second, epoch + 1))
                .as("the same request with the present controller's id and epoch")
                .isEqualTo(NONE);
        cluster.broker(first).resume();
        // Until it hears of its successor, it also describes the partition as it was before the pause.
        ClusterView.await(
                "the former controller rejects its epoch",
                () -> FormerController.sendLeaderAndIsr(cluster.broker(first), first, epoch) == STALE_CONTROLLER_EPOCH);
        view.awaitState(partition, rest, ALL);
        for (String name : stored.topics()) {
            if (name.startsWith("raced-")) {
                awaitComplete(name);
            }
        }

        view.create("afterwards", List.of(first, second), Map.of());
        traffic.awaitProgress();
        assertThat(stored.controller()).as("controller").isEqualTo(second);
        assertThat(stored.controllerEpoch()).as("controller epoch").isEqualTo(epoch + 1);
        if (stored instanceof ZooKeeperView nodes) {
            assertThat(nodes.state(partition).get("controller_epoch").asInt())
                    .as("controller epoch of the stored partition state")
                    .isEqualTo(epoch + 1);
        }
        System.out.println("ControllerRaceIT: " + traffic.finish(cluster.bootstrap()));
        String controllerLog = controllerLogOf(first);
        if (BrokerKind.underTest() == BrokerKind.MOLDAU) {
            assertThat(controllerLog).contains("resigns as controller of epoch " + epoch);
        }
        System.out.printf(
                "ControllerRaceIT: controller %d paused past its session while creating topics, %d succeeds with epoch %d,"
                        + " %d topics, all complete; broker %d and the former controller reject its old epoch;"
                        + " its log:%n%s%n",
                first, second, epoch + 1, stored.topics().size() - 2, second, controllerLog);
    }

    private String controllerLogOf(int broker) {
        return cluster.broker(broker)
                .output()
                .lines()
                .filter(line -> line.contains("was not stored") || line.contains("resigns"))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void aControllerAndALeaderDieAtTheSameTime() throws Exception {
        cluster.prepareForTwoDeaths();
        int controller = stored.controller();
        int leader = controller % 3 + 1;
        int survivor = leader % 3 + 1;
        int epoch = stored.controllerEpoch();
        TopicPartition partition = view.create("both", List.of(leader, controller, survivor), Map.of());
        Traffic traffic = Traffic.on(partition.topic(), 1, cluster.bootstrap(), 500, SEED);
        traffic.awaitProgress();

        cluster.broker(leader).pause(); // or it may become the controller between the two kills
        cluster.broker(controller).kill9();
        cluster.broker(leader).kill9();
        view.awaitState(partition, survivor, Set.of(survivor));
        traffic.awaitProgress();
        assertThat(stored.controllerEpoch()).as("controller epoch").isEqualTo(epoch + 1);

        cluster.broker(controller).start();
        cluster.broker(leader).start();
        view.awaitState(partition, survivor, ALL);
        System.out.println("ControllerRaceIT: " + traffic.finish(cluster.bootstrap()));
    }
}
