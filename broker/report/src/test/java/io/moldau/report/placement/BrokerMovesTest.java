package io.moldau.report.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.placement.Plan.Move;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BrokerMovesTest {

    private final List<BrokerDescription> brokers = new ArrayList<>();
    private final List<PartitionDescription> partitions = new ArrayList<>();
    private final Map<TopicPartition, ReplicaLog> sizes = new TreeMap<>();
    private final Map<TopicPartition, Reassignment> moving = new TreeMap<>();

    @Test
    void replicasGoToTheBrokersThatHaveLeast() {
        brokers(null, 1, 2, 3, 4);
        for (int i = 0; i < 12; i++) {
            partition(100, 1 + i % 2, 2 - i % 2); // all on brokers 1 and 2
        }
        Layout layout = layout();

        assertThat(BrokerMoves.takeReplicas(layout, 1)).isEmpty();

        assertThat(layout.plan().moves()).hasSize(12).allSatisfy(move -> {
            assertThat(move.to()).hasSize(2).contains(2).doesNotContain(1);
        });
        assertThat(replicasOn(3, layout)).isEqualTo(6);
        assertThat(replicasOn(4, layout)).isEqualTo(6);
        assertThat(layout.plan().bytes()).isEqualTo(1200);
    }

    @Test
    void leadershipIsSpreadOverTheRemainingBrokers() {
        brokers(null, 1, 2, 3);
        for (int i = 0; i < 9; i++) {
            partition(0, 2, 1); // broker 2 leads all
        }
        Layout layout = layout();

        BrokerMoves.takeReplicas(layout, 1);

        assertThat(layout.preferred(2)).isBetween(4L, 5L);
        assertThat(layout.preferred(3)).isBetween(4L, 5L);
    }

    @Test
    void replicasStayInDifferentRacks() {
        brokers("a", 1, 2);
        brokers("b", 3, 4);
        partition(5, 1, 3);
        partition(0, 4);
        partition(0, 4);
        Layout layout = layout();

        BrokerMoves.takeReplicas(layout, 1);

        assertThat(layout.target(id(0))).containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void aPartitionWithAReplicaEverywhereIsStuck() {
        brokers(null, 1, 2);
        partition(0, 1, 2);
        partition(0, 1);
        Layout layout = layout();

        assertThat(BrokerMoves.takeReplicas(layout, 1)).containsExactly(id(0));
    }

    @Test
    void replicasThatAreMovingAwayAreNotPlannedAgain() {
        brokers(null, 1, 2, 3);
        partition(0, 1, 2);
        moving.put(id(0), new Reassignment(List.of(3, 2, 1), List.of(3), List.of(1)));
        Layout layout = layout();

        BrokerMoves.takeReplicas(layout, 1);

        assertThat(layout.plan().isEmpty()).isTrue();
    }

    @Test
    void leadershipAloneMovesToReplicasInSync() {
        brokers(null, 1, 2, 3);
        partition(9, 1, 2, 3);
        partition(9, 1, 2, 3);
        partition(9, 2, 1, 3);
        partitions.add(new PartitionDescription(3, 1, 0, List.of(1, 2), List.of(1)));
        Layout layout = layout();

        assertThat(BrokerMoves.takeLeadership(layout, 1)).containsExactly(id(3));

        assertThat(layout.plan().moves()).extracting(Move::to).containsExactly(List.of(3, 2, 1), List.of(2, 3, 1));
        assertThat(layout.plan().bytes()).isZero();
    }

    @Test
    void aNewBrokerGetsItsShare() {
        brokers(null, 1, 2, 3);
        for (int i = 0; i < 30; i++) {
            partition(10, 1 + i % 2, 2 - i % 2);
        }
        Layout layout = layout();

        BrokerMoves.giveShare(layout, 3);

        assertThat(replicasOn(3, layout)).isEqualTo(20);
        assertThat(layout.preferred(3)).isBetween(9L, 11L);
        assertThat(replicasOn(1, layout)).isBetween(19L, 21L);
    }

    @Test
    void aBrokerThatHasItsShareGetsNothing() {
        brokers(null, 1, 2);
        partition(10, 1, 2);
        partition(10, 2, 1);
        Layout layout = layout();

        BrokerMoves.giveShare(layout, 2);

        assertThat(layout.plan().isEmpty()).isTrue();
    }

    @Test
    void anEmptyClusterIsNoDivisionByZero() {
        brokers(null, 1, 2);
        partition(0, 1);
        partition(0, 1);
        Layout layout = layout();

        BrokerMoves.giveShare(layout, 2);

        assertThat(replicasOn(2, layout)).isEqualTo(1);
    }

    @Test
    void theLeadershipOfATopicStaysSpread() {
        brokers(null, 1, 2, 3);
        for (int i = 0; i < 30; i++) {
            partition(0, 1 + i % 2, 2 - i % 2, 3); // broker 3 leads nothing
        }
        List<PartitionDescription> busy = List.of(
                new PartitionDescription(0, 1, 0, List.of(1, 2, 3), List.of(1, 2, 3)),
                new PartitionDescription(1, 2, 0, List.of(2, 3, 1), List.of(1, 2, 3)),
                new PartitionDescription(2, 1, 0, List.of(1, 3, 2), List.of(1, 2, 3)));
        Layout layout = new Layout(
                new ClusterDescription(
                        "c",
                        1,
                        brokers,
                        List.of(
                                new TopicDescription("busy", new Uuid(0, 2), false, busy),
                                new TopicDescription("t", new Uuid(0, 1), false, partitions))),
                List.of(),
                moving);

        BrokerMoves.giveShare(layout, 3);

        assertThat(List.of(0, 1, 2))
                .extracting(number ->
                        layout.target(new TopicPartition("busy", number)).get(0))
                .containsExactlyInAnyOrder(1, 2, 3);
        assertThat(layout.preferred(3)).isBetween(9L, 12L);
    }

    private void brokers(@Nullable String rack, int... ids) {
        for (int id : ids) {
            brokers.add(new BrokerDescription(id, "h", id, rack));
        }
    }

    private void partition(long bytes, Integer... replicas) {
        int number = partitions.size();
        partitions.add(new PartitionDescription(number, replicas[0], 0, List.of(replicas), List.of(replicas)));
        sizes.put(id(number), new ReplicaLog(bytes, 0, false));
    }

    private static TopicPartition id(int number) {
        return new TopicPartition("t", number);
    }

    private Layout layout() {
        return new Layout(
                new ClusterDescription(
                        "c", 1, brokers, List.of(new TopicDescription("t", new Uuid(0, 1), false, partitions))),
                List.of(new LogDirDescription(1, "d", true, -1, -1, sizes)),
                moving);
    }

    private static long replicasOn(int broker, Layout layout) {
        return layout.partitions().stream()
                .filter(partition -> layout.target(partition.id()).contains(broker))
                .count();
    }
}
