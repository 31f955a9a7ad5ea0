package io.moldau.report.health;

import static io.moldau.report.health.DescribedCluster.GB;
import static io.moldau.report.health.DescribedCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.Probe;
import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarm.Level;
import io.moldau.report.health.Facts.LaggingReplica;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A remedy says to wait only where waiting helps, and never to delete records. */
class AdviceTest {

    private static final Alarm NO_STORE =
            new Alarm("no-store-session", Level.UNREADY, "the store does not answer", "Start ZooKeeper.");

    private final DescribedCluster cluster = new DescribedCluster();

    private Finding found(Check check) {
        List<Finding> findings = Check.examine(cluster.facts(), List.of(check));
        assertThat(findings).hasSize(1);
        return findings.get(0);
    }

    private void lag(long before, long after) {
        cluster.topic("orders", List.of(1, 2, 3), List.of(1, 2));
        cluster.laggingReplicas.add(new LaggingReplica(ORDERS, 3, after, before, null));
    }

    @ParameterizedTest
    @CsvSource({"500, 400", "500, 0"})
    void aReplicaThatGainsIsWaitedFor(long before, long after) {
        lag(before, after);

        assertThat(found(HealthCheck.REPLICA_BEHIND).remedy()).startsWith("wait");
    }

    @ParameterizedTest
    @CsvSource({"400, 400, does not catch up", "0, 0, does not join", "-1, -1, shows no log"})
    void noOtherReplicaIs(long before, long after, String words) {
        lag(before, after);

        Finding finding = found(HealthCheck.REPLICA_BEHIND);

        assertThat(finding.problem()).contains(words);
        assertThat(finding.remedy()).doesNotContain("wait").contains("server.log of broker 3");
    }

    @Test
    void withoutAStoreNoReplicaJoinsHoweverFastItIs() {
        lag(500, 0);
        cluster.raise(1, NO_STORE);

        assertThat(found(HealthCheck.REPLICA_BEHIND).remedy()).doesNotContain("wait");
    }

    @Test
    void aReplicaThatHasJoinedBetweenTheSamplesIsNotReported() {
        cluster.laggingReplicas.add(new LaggingReplica(ORDERS, 3, 0, 0, null));

        assertThat(Check.examine(cluster.facts(), Check.all())).isEmpty();
    }

    @Test
    void nobodyIsToldToBringBackABrokerThatRuns() {
        cluster.partition("orders", -1, List.of(1, 2, 3), List.of(2));

        assertThat(found(HealthCheck.OFFLINE_PARTITION).remedy()).startsWith("broker 2 is in the ISR and runs");

        cluster.stop(2);

        assertThat(found(HealthCheck.OFFLINE_PARTITION).remedy())
                .startsWith("bring back broker 2")
                .contains("No wait helps if they are lost for good: moldau partition elect --unclean");
    }

    @Test
    void nobodyIsToldToStartABrokerThatRunsWithoutARegistration() {
        cluster.stop(3);
        cluster.raise(3, NO_STORE);

        Finding finding = found(HealthCheck.MISSING_BROKER);

        assertThat(finding.problem()).contains("it runs but is no member");
        assertThat(finding.remedy()).startsWith("look at the alarms");
    }

    @Test
    void aWarningDoesNotSayThatClientsOfPartitionsWithoutALeaderAreServed() {
        cluster.raise(2, new Alarm("log-missing", Alarm.Level.WARNING, "orders-0: not served", "Mount it."));
        cluster.partition("orders", -1, List.of(2), List.of(2));

        assertThat(found(HealthCheck.ALARM).effect()).contains("have no leader", "are not served");
    }

    @Test
    void brokersWithTheSameAlarmShareAFinding() {
        cluster.raise(1, NO_STORE);
        cluster.raise(3, NO_STORE);

        Finding finding = found(HealthCheck.ALARM);

        assertThat(finding.severity()).isEqualTo(Severity.BROKEN);
        assertThat(finding.problem()).isEqualTo("brokers 1, 3: the store does not answer");
        assertThat(finding.effect()).endsWith("(alarm no-store-session)");
        assertThat(finding.remedy()).isEqualTo("start ZooKeeper");
    }

    @Test
    void aFullDiskIsNoReasonToShortenTheRetentionOfSomeTopic() {
        cluster.directories.set(0, new LogDirDescription(1, "/data/1", true, 1_000 * GB, GB, cluster.logs));

        assertThat(found(DiskCheck.DISK_ALMOST_FULL).remedy())
                .contains("topic orders")
                .doesNotContain("retention");
    }

    @Test
    void groupsDoNotWaitForMoreBrokersOfMoldau() {
        cluster.topics.remove("__consumer_offsets");
        for (int id : cluster.brokerSettings.keySet()) {
            cluster.set(id, "offsets.topic.replication.factor", "5", ConfigSource.STATIC_BROKER_CONFIG);
            cluster.probes.put(
                    id,
                    new Probe.Answered(
                            id, "c", 1, Map.of((int) ApiKey.DESCRIBE_BROKER.id(), new Probe.Versions(0, 0)), 0L, 1));
        }

        assertThat(found(SetupCheck.INTERNAL_TOPIC_IMPOSSIBLE).problem()).endsWith("will get only 3 replicas");
    }
}
