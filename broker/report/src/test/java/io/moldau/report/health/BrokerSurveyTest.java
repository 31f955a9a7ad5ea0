package io.moldau.report.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.ProbeAdmin;
import io.moldau.protocol.runtime.Alarm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 3 has replicas, but is not in the metadata. */
class BrokerSurveyTest implements ProbeAdmin {

    private static final List<Alarm> ALARMS = List.of(new Alarm("not-registered", Alarm.Level.UNREADY, "gone", "Act."));

    private final DescribedCluster cluster = new DescribedCluster();
    private final Map<String, Probe> hosts = new HashMap<>();
    private final List<BrokerDescription> bootstrap = new ArrayList<>();

    BrokerSurveyTest() {
        cluster.stop(3);
        answer("b1", 1, "c", List.of(), List.of());
        answer("b2", 2, "c", List.of(), List.of());
    }

    @Override
    public CompletableFuture<Probe> probe(BrokerDescription broker) {
        return CompletableFuture.completedFuture(
                hosts.getOrDefault(broker.host(), new Probe.Failed(Probe.Reason.REFUSED, "")));
    }

    @Override
    public List<BrokerDescription> bootstrapServers() {
        return bootstrap;
    }

    private void answer(String host, int id, String clusterId, List<Alarm> alarms, List<BrokerDescription> former) {
        hosts.put(host, new Answered(id, clusterId, 1, Map.of(), 0L, 1, alarms, former));
    }

    private static BrokerDescription at(int id, String host) {
        return new BrokerDescription(id, host, 9092, null);
    }

    private Map<Integer, Probe> survey() {
        return BrokerSurvey.of(this, cluster.facts().cluster());
    }

    @Test
    void itIsFoundAmongTheBootstrapServers() {
        answer("b3", 3, "c", ALARMS, List.of());
        bootstrap.addAll(List.of(at(-1, "b3"), at(-1, "dead")));

        assertThat(survey()).containsOnlyKeys(1, 2, 3).containsEntry(3, hosts.get("b3"));
    }

    @Test
    void itIsFoundWhereAnotherBrokerHasSeenItLast() {
        answer("b3", 3, "c", ALARMS, List.of());
        answer("b2", 2, "c", List.of(), List.of(at(3, "b3")));

        assertThat(survey()).containsEntry(3, hosts.get("b3"));
    }

    @ParameterizedTest
    @CsvSource({"TIMEOUT, it hangs", "REFUSED, it is down"})
    void itIsDownOnlyIfItsLastAddressRefusesConnections(Probe.Reason reason, String state) {
        hosts.put("b3", new Probe.Failed(reason, ""));
        answer("b2", 2, "c", List.of(), List.of(at(3, "b3")));
        cluster.probes.putAll(survey());

        assertThat(Check.examine(cluster.facts(), HealthReport.CHECKS))
                .singleElement()
                .satisfies(finding -> assertThat(finding.problem()).contains("broker 3 is not in the ISR, " + state));
    }

    @Test
    void aBrokerOfAnotherClusterAtItsLastAddressDoesNotCount() {
        answer("b3", 3, "other", ALARMS, List.of());
        answer("b2", 2, "c", List.of(), List.of(at(3, "b3")));

        assertThat(survey()).containsOnlyKeys(1, 2);
    }

    @Test
    void theAlarmsOfASecondProcessWithALiveIdCount() {
        answer("clone", 1, "c", ALARMS, List.of());
        bootstrap.add(at(-1, "clone"));

        assertThat(survey().get(1))
                .isInstanceOfSatisfying(
                        Answered.class, answer -> assertThat(answer.alarms()).isEqualTo(ALARMS));
    }
}
