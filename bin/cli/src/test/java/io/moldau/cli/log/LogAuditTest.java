package io.moldau.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.protocol.message.DescribeAuditResponse;
import io.moldau.protocol.message.DescribeAuditResponse.AuditFinding;
import io.moldau.report.FakeAdmin;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogAuditTest {
    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 1);

    @Test
    void waitsForTheEndAndListsTheFindings() {
        endsAs("succeeded", "repaired");
        assertThat(run("orders")).isZero();
        assertThat(console.out()).containsPattern("1 +orders-0 +10 +12 +13 +repaired +why");
        assertThat(console.err())
                .startsWith("broker 1: read 2 KiB; summary\nOnly sealed segments are audited. The active segment")
                .hasLineCount(2);
    }

    @Test
    void failsIfDamageRemains() {
        endsAs("failed", "no healthy copy");
        assertThat(run()).isOne();
        assertThat(console.out()).contains("no healthy copy");
    }

    @Test
    void namesBrokersThatWereNotAudited() {
        assertThat(run()).isOne();
        admin.brokers.clear();
        assertThat(run()).isOne();
        assertThat(console.err())
                .contains("broker 1: not audited: Kafka's brokers", "broker 1: not audited: it is not live");
    }

    @Test
    void acceptsALossOnlyForNamedPartitions() {
        assertThat(run("--accept-loss")).isOne();
        assertThat(console.err()).contains("name the topics or partitions");
    }

    private void endsAs(String state, String result) {
        admin.audits.descriptions.put(
                1,
                List.of(
                                DescribeAuditResponse.builder().state("running").build(),
                                DescribeAuditResponse.builder()
                                        .state(state)
                                        .message("summary")
                                        .bytes(2048)
                                        .findings(List.of(new AuditFinding("orders", 0, 10, 12, 14, result, "why")))
                                        .build())
                        .iterator());
    }

    private int run(String... arguments) {
        return console.run(c -> new LogAudit(c, servers -> admin, duration -> {}), arguments);
    }
}
