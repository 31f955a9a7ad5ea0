package io.moldau.controller.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.ReplicasReported;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition with replicas 1, 2 and 3 that has no leader. */
class UncleanRecoveryTest {

    static final TopicPartition KEY = new TopicPartition("t", 0);
    private static final Assignment REPLICAS = Assignment.of(List.of(1, 2, 3));

    static List<Integer> ids(String text) {
        return text.isBlank()
                ? List.of()
                : Stream.of(text.split(" ", -1)).map(Integer::valueOf).toList();
    }

    static ClusterImage image(String isr, String lastInSync, String live, ClusterChange... more) {
        LeaderAndIsr offline =
                new LeaderAndIsr(-1, 5, ids(isr), LeaderRecoveryState.RECOVERED, 9, 1, ids(lastInSync), -1, -1);
        List<ClusterChange> changes = new ArrayList<>();
        for (int id : ids(live)) {
            changes.add(new BrokerAppeared(new BrokerRegistration(id, 1, List.of(), null, false, true)));
        }
        changes.add(new TopicSet(TopicImage.assigned("t", new Uuid(1, 1), 0, Map.of(0, REPLICAS))));
        changes.add(new PartitionsSet("t", List.of(new PartitionImage(0, REPLICAS, offline)), false));
        changes.addAll(List.of(more));
        ClusterImage empty = ClusterImage.empty("cluster");
        return ClusterDelta.on(empty, changes).apply(empty);
    }

    /**
     * @param logs of each broker, as in {@code 1=4/100}: the last leader epoch and the end offset, then {@code /other}
     *     for another topic id or the highest epoch; {@code 1=none} and {@code 1=failed} without a log
     */
    static LogEnds logs(ClusterImage image, String logs, int minInSync) {
        LogEnds known = new LogEnds(image);
        for (String log : logs.split(" ", -1)) {
            String[] parts = log.split("[=/]", -1);
            var end = DescribeLogEndsResponse.LogEndPartitionResult.builder().minInSyncReplicas(minInSync);
            if (parts.length == 2) {
                end.errorCode(
                        (parts[1].equals("none") ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.KAFKA_STORAGE_ERROR)
                                .code());
            } else {
                end.lastLeaderEpoch(Integer.parseInt(parts[1])).endOffset(Long.parseLong(parts[2]));
                end.topicId(new Uuid(1, log.endsWith("other") ? 2 : 1));
                if (parts.length > 3 && !log.endsWith("other")) {
                    end.highestLeaderEpoch(Integer.parseInt(parts[3]));
                }
            }
            var topic = new DescribeLogEndsResponse.LogEndTopicResult("t", List.of(end.build()), Uuid.ZERO);
            known.add(
                    Integer.parseInt(parts[0]),
                    DescribeLogEndsResponse.builder().topics(List.of(topic)).build());
        }
        return known;
    }

    static LeaderAndIsr state(Decision<?> decision) {
        return Objects.requireNonNull(
                ((PartitionsSet) decision.changes().get(0)).partitions().get(0).leadership());
    }

    @ParameterizedTest(name = "ISR {0}, in sync last {1}, live {2}: compares {3}")
    @CsvSource({
        "'',1 2 3,1 2 3,1 2 3",
        "'',1 2 3,1 2,''",
        // A replica that was not in sync counts as well, but is not waited for.
        "'',1 2,1 2 3,1 2 3",
        "'',1 2,1 2,1 2",
        "'',2,1 3,''",
        // An in-sync replica has all records: the partition waits for it.
        "3,1 2,1 2,''",
        "'','',1 2 3,''",
        // A broker that is no replica any more.
        "'',1 4,1 2,1 2",
    })
    void everyReplicaThatWasInSyncLastHasToBeBack(String isr, String lastInSync, String live, String compared) {
        assertThat(UncleanRecovery.logsToCompare(image(isr, lastInSync, live)).keySet())
                .containsExactlyElementsOf(ids(compared));
    }

    @ParameterizedTest(name = "in sync last {0}, broker 2 is offline and says {1}: leader {2}")
    @CsvSource({
        "1 2,failed,''",
        "1 3,failed,3",
        // Its disk is new.
        "1 2,none,3",
        // Or not mounted, and no other replica was in sync.
        "2,none,''",
    })
    void aReplicaOnAFailedLogDirectoryIsNotBack(String lastInSync, String answer, String leader) {
        ClusterImage image = image("", lastInSync, "1 2 3", new ReplicasReported(2, List.of(KEY), false));
        LogEnds logs = logs(image, "1=4/80 3=4/90 2=" + answer, 1);
        assertThat(UncleanRecovery.decide(image, List.of(KEY), logs, key -> true)
                        .answer()
                        .values())
                .containsExactlyElementsOf(ids(leader));
    }

    /** Broker 2 may have been in sync until its directory failed, and the others may have lost their last records. */
    @ParameterizedTest(name = "broker 2 says {0}, has waited {1}: leader {2}")
    @CsvSource({"failed,false,''", "failed,true,3", "none,false,3"})
    void aFailedLogDirectoryIsWaitedForLikeAMissingBroker(String answer, boolean hasWaited, String leader) {
        ClusterImage image = image("", "1 3", "1 2 3", new ReplicasReported(2, List.of(KEY), false));
        LogEnds logs = logs(image, "1=4/80 3=4/90 2=" + answer, 1);

        assertThat(UncleanRecovery.decide(image, List.of(KEY), logs, key -> hasWaited)
                        .answer()
                        .values())
                .containsExactlyElementsOf(ids(leader));
    }

    @ParameterizedTest(name = "logs {0}: leader epoch {1}")
    @CsvSource({
        "1=4/90 2=5/80 3=4/70,6",
        "1=8/90 2=4/80 3=4/70,1009",
        // The loser has led without a record.
        "1=8/90 2=4/80/20 3=4/70,1021",
        "1=4/90 2=4/80 3=50/70/other,6",
        "1=4/90 2=4/80/2147483647 3=4/70,6",
    })
    void theLeaderEpochIsAboveThoseOfAllLogs(String logs, int epoch) {
        ClusterImage image = image("", "1 2 3", "1 2 3");
        assertThat(state(UncleanRecovery.decide(image, List.of(KEY), logs(image, logs, 1), key -> true))
                        .leaderEpoch())
                .isEqualTo(epoch);
    }

    @Test
    void theAnswerOfABrokerThatRegisteredAgainDoesNotCount() {
        LogEnds logs = logs(image("", "1 2", "1 2"), "1=4/90 2=4/80", 1);
        ClusterImage now =
                image("", "1 2", "1 2", new BrokerAppeared(new BrokerRegistration(1, 2, List.of(), null, true, true)));
        assertThat(UncleanRecovery.decide(now, List.of(KEY), logs, key -> true).answer())
                .isEmpty();
    }

    @Test
    void aKafkaBrokerIsNotAsked() {
        ClusterChange kafka = new BrokerAppeared(new BrokerRegistration(3, 1, List.of(), null));
        assertThat(UncleanRecovery.logsToCompare(image("", "1 2", "1 2", kafka)))
                .containsOnlyKeys(1, 2);
        assertThat(UncleanRecovery.logsToCompare(image("", "1 3", "1 2", kafka)))
                .isEmpty();
    }

    @ParameterizedTest(name = "in sync last {0}, live {1}, logs {2}, min.insync.replicas {3}: leader {4}")
    @CsvSource({
        "1 2 3,1 2 3,1=4/100 2=4/120 3=4/110,2,2",
        "1 2 3,1 2 3,1=4/100 2=4/120 3=5/90,2,3",
        "3 2 1,1 2 3,1=4/100 2=4/120 3=4/120,2,2",
        "1 2 3,1 2 3,1=-1/0 2=-1/0 3=-1/0,1,1",
        // A replica that was not in sync has what the others have lost.
        "1 2,1 2 3,1=4/100 2=4/90 3=4/105,2,3",
        // Retention has deleted all records of an empty log.
        "1 2 3,1 2 3,1=-1/100 2=4/90 3=4/95,2,1",
        "1 2 3,1 2 3,1=-1/100 2=4/90 3=4/100,2,3",
        // The log of an earlier topic, or none.
        "1 2,1 2 3,1=0/100 2=0/90 3=4/5000/other,2,1",
        "1 2 3,1 2 3,1=4/5000/other 2=none 3=-1/0,2,3",
        "1 2,1 2 3,1=4/5000/other 2=none 3=none,2,''",
        // A log is not known yet.
        "1 2,1 2 3,1=4/100 2=4/90,2,''",
        // Committed records may be on a replica that left the ISR before the last one.
        "1,1 2,1=4/100 2=4/90,2,''",
        "1,1 2,1=4/100 2=4/90,1,1",
        "1,1 2 3,1=4/100 2=4/90 3=4/101,2,3",
    })
    void theLongestLogLeads(String lastInSync, String live, String logs, int minInSync, String leader) {
        ClusterImage image = image("", lastInSync, live);
        Decision<Map<TopicPartition, Integer>> decision =
                UncleanRecovery.decide(image, List.of(KEY), logs(image, logs, minInSync), key -> true);
        if (ids(leader).isEmpty()) {
            assertThat(decision).isEqualTo(Decision.none(Map.of()));
            return;
        }
        int elected = ids(leader).get(0);
        assertThat(decision.answer()).isEqualTo(Map.of(KEY, elected));
        assertThat(decision.ops()).hasSize(1);
        LeaderAndIsr next = new LeaderAndIsr(elected, 6, List.of(elected), LeaderRecoveryState.RECOVERING, 10, 0);
        assertThat(decision.changes())
                .containsExactly(new PartitionsSet("t", List.of(new PartitionImage(0, REPLICAS, next)), false));
    }

    /** Broker 1 may have been in sync until the power cut: its session was the first to end. */
    @ParameterizedTest(name = "live {0}, has waited {1}: leader {2}")
    @CsvSource({"2 3,false,''", "2 3,true,3", "1 2 3,false,1"})
    void aReplicaThatIsMissingIsWaitedForButNotForEver(String live, boolean hasWaited, String leader) {
        ClusterImage image = image("", "2 3", live);
        Decision<Map<TopicPartition, Integer>> decision =
                UncleanRecovery.decide(image, List.of(KEY), logs(image, "1=4/100 2=4/80 3=4/90", 2), key -> hasWaited);
        assertThat(decision.answer().values()).containsExactlyElementsOf(ids(leader));
    }
}
