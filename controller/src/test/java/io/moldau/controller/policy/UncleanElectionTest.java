package io.moldau.controller.policy;

import static io.moldau.controller.policy.UncleanRecoveryTest.KEY;
import static io.moldau.controller.policy.UncleanRecoveryTest.image;
import static io.moldau.controller.policy.UncleanRecoveryTest.logs;
import static io.moldau.controller.policy.UncleanRecoveryTest.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition with replicas 1, 2 and 3 that has no leader, in leader epoch 5. */
class UncleanElectionTest {

    private static Result<Integer> elect(ClusterImage image, String logs) {
        return Objects.requireNonNull(UncleanElection.request(image, List.of(KEY), logs(image, logs, 2))
                .answer()
                .get(KEY));
    }

    @ParameterizedTest(name = "ISR {0}, in sync last {1}, live {2}, logs {3}: leader {4}")
    @CsvSource({
        "3,1 2,1 2,1=4/1000 2=4/2000,2",
        "3,1,1 2,1=4/1000 2=4/2000,2",
        "3,'',1 2,1=3/2000 2=4/1000,2",
        "3,'',1 2,1=4/1000 2=4/1000,1",
        "3,'',1 2,1=4/5000/other 2=0/10,2",
        "3,'',1 2,1=none 2=-1/0,2",
        "3,'',1 2,1=failed 2=4/10,2",
        "3,'',1 2,1=none 2=4/5000/other,",
        // Broker 2 has not answered.
        "3,'',1 2,1=4/1000,",
    })
    void theLongestLogOfThisTopicLeads(
            String isr, String lastInSync, String live, String logs, @Nullable Integer leader) {
        assertThat(elect(image(isr, lastInSync, live), logs).value()).isEqualTo(leader);
    }

    @ParameterizedTest(name = "in sync last {0}, log {1}: leader {2}")
    @CsvSource({"1 2,2=4/10,2", "'',2=4/10,2", "1,2=4/10,1", "2,2=-1/0,1", "2,2=none,1"})
    void aKafkaBrokerLeadsOnlyIfItIsLikelyToHaveMore(String lastInSync, String log, int leader) {
        ClusterChange kafka = new BrokerAppeared(new BrokerRegistration(1, 1, List.of(), null));
        ClusterImage image = image("3", lastInSync, "2", kafka);
        assertThat(UncleanElection.logsToCompare(image, List.of(KEY))).containsOnlyKeys(2);
        assertThat(elect(image, log).value()).isEqualTo(leader);
    }

    @Test
    void theLeaderEpochIsAboveThoseOfAllLogs() {
        ClusterImage image = image("3", "", "1 2");
        assertThat(state(UncleanElection.request(image, List.of(KEY), logs(image, "1=7/10/9 2=8/20", 1))))
                .isEqualTo(new LeaderAndIsr(2, 1010, List.of(2), LeaderRecoveryState.RECOVERING, 10, 0));
    }

    @Test
    void aPlanNamesEveryReplica() {
        ClusterImage image = image("3", "1", "1 2");
        UncleanElection.Plan plan =
                Objects.requireNonNull(UncleanElection.plan(image, List.of(KEY), logs(image, "1=4/10 2=4/20/other", 1))
                        .get(KEY));
        assertThat(plan.leader().value()).isEqualTo(1);
        assertThat(plan.candidates())
                .map(each -> each.status() + " " + each.wasInSync() + " "
                        + each.log().endOffset())
                .containsExactly("HAS_LOG true 10", "NO_LOG false -1", "AWAY true -1");
    }
}
