package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The commands, the relations and the metrics through the life of a group of the consumer protocol. */
class HeldUpGroupIT {

    private static final int HTTP_PORT = Ports.free();

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(BrokerKind.MOLDAU, broker -> {
        broker.with("moldau.group.version", "1").with("moldau.http.port", Integer.toString(HTTP_PORT));
        HeldUpGroup.BROKER_SETTINGS.forEach(broker::with);
    });

    @Test
    void anOperatorSeesWhomTheGroupWaitsForAndResetsItOnlyWhenItIsEmpty() throws Exception {
        try (HeldUpGroup group = HeldUpGroup.create(BROKER.bootstrap())) {
            assertThat(run(0, "group", "describe", "shop"))
                    .startsWith("Group shop (Reconciling), type consumer, assignor range, epoch ")
                    .containsPattern("The group waits for \\S+ \\(client first at \\S+\\) to release orders-1\\.");
            assertRefusals("Reconciling");
            assertRelations();
            assertMetrics();
            assertThat(run(0, "coordinator", "log", "--group", "shop"))
                    .contains("commit/shop/orders-0", "consumer/shop/member/")
                    .doesNotContain("unknown");

            group.settle();
            group.leave();
            assertThat(run(0, "group", "describe", "shop")).contains("to return, or for its session to end");
            assertRefusals("Reconciling");

            group.removeMembers();
            assertThat(run(0, "group", "reset", "shop", "--to", "earliest", "--execute"))
                    .contains("Committed these offsets for group shop.");
            run(0, "group", "delete", "shop");
            assertThat(run(1, "group", "describe", "shop")).contains("there is no group shop");
        }
    }

    private static void assertRefusals(String state) {
        String refusal = "moldau: group shop has 2 members (" + state + "): stop its consumers first\n";
        assertThat(run(1, "group", "reset", "shop", "--topic", "orders", "--to", "earliest", "--execute"))
                .isEqualTo(refusal);
        assertThat(run(1, "group", "delete", "shop")).isEqualTo(refusal);
    }

    private static void assertRelations() {
        assertThat(query("select type, state, protocol, generation - target_epoch, members from groups"))
                .containsExactly("consumer,Reconciling,range,0,2");
        assertThat(query("select client_id, type, progress, partitions, target_partitions,"
                        + " unreleased_partitions, topic from members join subscriptions using (member_id) order by 1"))
                .containsExactly("first,consumer,revoking,2,1,1,orders", "second,consumer,waiting,0,1,0,orders");
        assertThat(query("select t.partition, o.client_id, n.client_id from targets t join assignments a"
                        + " on a.partition = t.partition join members o on o.member_id = a.member_id"
                        + " join members n on n.member_id = t.member_id order by 1"))
                .containsExactly("0,first,first", "1,first,second");
        await().atMost(Limits.HANG).untilAsserted(() -> run(0, "invariants"));
    }

    private static void assertMetrics() {
        String prefix = "kafka_server_group_coordinator_metrics_";
        await().atMost(Limits.HANG)
                .untilAsserted(() -> assertThat(metrics())
                        .containsPattern(prefix + "group_count\\{protocol=\"consumer\"} 1")
                        .containsPattern(prefix + "group_count\\{protocol=\"classic\"} 0")
                        .containsPattern(prefix + "consumer_group_count\\{state=\"Reconciling\"} 1")
                        .containsPattern(prefix + "consumer_group_rebalance_count [1-9]")
                        .contains("kafka_consumergroup_lag{consumergroup=\"shop\""));
    }

    private static String metrics() throws IOException {
        try (InputStream in =
                URI.create("http://localhost:" + HTTP_PORT + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static List<String> query(String sql) {
        return run(0, "query", sql, "--format", "csv").lines().skip(1).toList();
    }

    private static String run(int status, String... command) {
        return MoldauCommand.run(BROKER.bootstrap(), status, command);
    }
}
