package io.moldau.controller.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderElectionTest {

    private static List<Integer> ids(String text) {
        return text.equals("-")
                ? List.of()
                : Arrays.stream(text.split(" ", -1)).map(Integer::valueOf).toList();
    }

    @ParameterizedTest(name = "replicas {0} live {1} active {2}: leader {3}, in sync {4}")
    @CsvSource({
        "1 2 3,1 2 3,1 2 3,1,1 2 3",
        "1 2 3,2 3,2 3,2,2 3",
        "3 1,1 2,1 2,1,1",
        "1 2 3,1 2 3,2 3,2,2 3",
        "1 2,1 2 3,3,1,1 2"
    })
    void theFirstLiveReplicaLeadsANewPartition(String replicas, String live, String active, int leader, String isr) {
        assertThat(LeaderElection.initial(ids(replicas), ids(live)::contains, ids(active)::contains, 4))
                .contains(new LeaderAndIsr(leader, 0, ids(isr), LeaderRecoveryState.RECOVERED, 0, 4));
    }

    @ParameterizedTest(name = "leader {0}, in sync {1}, live {2}: leader {3}, in sync {4}")
    @CsvSource({
        "1,1 2 3,2 3,2,2 3",
        "1,1 2 3,1 3,1,1 3",
        "1,3 2 1,2 3,2,3 2",
        "1,1,2 3,-1,1",
        "1,1 2,3,-1,1 2",
        "-1,1 2,2 3,2,2",
        "-1,1,1 2,1,1",
    })
    void leaderAndIsrFollowTheLiveBrokers(int leader, String isr, String live, int newLeader, String newIsr) {
        LeaderAndIsr now = new LeaderAndIsr(leader, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        assertThat(LeaderElection.reelect(partition, ids(live)::contains, ids(live)::contains, 2))
                .contains(new LeaderAndIsr(newLeader, 6, ids(newIsr), LeaderRecoveryState.RECOVERED, 10, 2));
    }

    @ParameterizedTest(name = "leader {0}, in sync {1}, live {2}: stays")
    @CsvSource({"1,1 2 3,1 2 3", "1,1,1 2", "-1,1,2 3", "2,2 3,2 3"})
    void nothingChangesWithoutNeed(int leader, String isr, String live) {
        LeaderAndIsr now = new LeaderAndIsr(leader, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        assertThat(LeaderElection.reelect(partition, ids(live)::contains, ids(live)::contains, 2))
                .isEqualTo(Optional.empty());
    }

    @ParameterizedTest(name = "leader {0}, in sync {1}, active {2} without {3}: leader {4}, in sync {5}")
    @CsvSource({"1,1 2 3,2 3,1,2,2 3", "1,3 1 2,3,1,3,3 2", "2,1 2 3,2 3,1,2,2 3"})
    void aBrokerInControlledShutdownLeavesTheIsr(
            int leader, String isr, String active, int stopping, int newLeader, String newIsr) {
        LeaderAndIsr now = new LeaderAndIsr(leader, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        assertThat(LeaderElection.controlledShutdown(partition, stopping, ids(active)::contains, 2))
                .contains(new LeaderAndIsr(newLeader, 6, ids(newIsr), LeaderRecoveryState.RECOVERED, 10, 2));
    }

    @ParameterizedTest(name = "leader {0}, in sync {1}, active {2}: broker 1 stays")
    @CsvSource({"1,1,2 3", "1,1 2,3", "2,2 3,2 3", "-1,1,2 3"})
    void aLeaderWithoutSuccessorLeadsUntilItStops(int leader, String isr, String active) {
        LeaderAndIsr now = new LeaderAndIsr(leader, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        assertThat(LeaderElection.controlledShutdown(partition, 1, ids(active)::contains, 2))
                .isEqualTo(Optional.empty());
    }

    @ParameterizedTest(name = "leader {0}, in sync {1}, live {2}: without 1, leader {3}, in sync {4}")
    @CsvSource({"1,1 2 3,2 3,2,2 3", "-1,1,2 3,-1,-", "2,2 1,2 3,2,2", "1,1 2,3,-1,2"})
    void aBrokerThatMayHaveLostWritesLeavesTheIsr(int leader, String isr, String live, int newLeader, String newIsr) {
        LeaderAndIsr now = new LeaderAndIsr(leader, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        assertThat(LeaderElection.removeFromIsr(partition, 1, ids(live)::contains, 2))
                .contains(new LeaderAndIsr(
                        newLeader, 6, ids(newIsr), LeaderRecoveryState.RECOVERED, 10, 2, List.of(1), -1, -1));
    }

    /**
     * After a power cut the brokers that are still down seem live until their sessions end: each is elected, and leaves
     * the ISR again.
     */
    @Test
    void theReplicasThatWereInSyncLastAreRememberedUntilALeaderIsAlive() {
        PartitionImage partition = new PartitionImage(
                0,
                Assignment.of(List.of(1, 2, 3)),
                new LeaderAndIsr(-1, 5, List.of(1, 2, 3), LeaderRecoveryState.RECOVERED, 9, 1));
        partition = partition.with(
                LeaderElection.removeFromIsr(partition, 1, id -> true, 2).orElseThrow());
        assertThat(partition.isLedBy(2)).isTrue();
        LeaderAndIsr expanded = Objects.requireNonNull(partition.leadership())
                .withIsr(List.of(2, 3, 1), LeaderRecoveryState.RECOVERED, 2);
        assertThat(expanded.lastInSync()).isEmpty();

        partition = partition.with(LeaderElection.reelect(partition, id -> id != 2, id -> id != 2, 2)
                .orElseThrow());
        partition = partition.with(LeaderElection.reelect(partition, id -> id == 1, id -> id == 1, 2)
                .orElseThrow());
        partition = partition.with(
                LeaderElection.removeFromIsr(partition, 3, id -> true, 2).orElseThrow());
        assertThat(partition.leadership())
                .isEqualTo(new LeaderAndIsr(
                        -1, 9, List.of(), LeaderRecoveryState.RECOVERED, 13, 2, List.of(1, 2, 3), -1, -1));
    }

    /** After a power cut only this state says who was in sync. */
    @Test
    void anEmptyIsrRemembersItsLastMembers() {
        LeaderAndIsr now = new LeaderAndIsr(-1, 5, List.of(2, 3), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage partition = new PartitionImage(0, Assignment.of(List.of(1, 2, 3)), now);
        for (int back : List.of(2, 3)) {
            partition = partition.with(LeaderElection.removeFromIsr(partition, back, id -> id != 3, 2)
                    .orElseThrow());
        }
        LeaderAndIsr offline = Objects.requireNonNull(partition.leadership());
        assertThat(offline.isr()).isEmpty();
        assertThat(offline.lastInSync()).containsExactly(2, 3);
        assertThat(LeaderElection.reelect(partition, id -> true, id -> true, 2)).isEmpty();
    }

    @Test
    void theOnlyReplicaStaysInTheIsr() {
        LeaderAndIsr now = new LeaderAndIsr(-1, 5, List.of(1), LeaderRecoveryState.RECOVERED, 9, 1);
        PartitionImage alone = new PartitionImage(0, Assignment.of(List.of(1)), now);
        assertThat(LeaderElection.removeFromIsr(alone, 1, id -> true, 2)).isEmpty();
    }
}
