package io.moldau.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.report.FakeAdmin;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicGrepTest {
    private final FakeAdmin admin = new FakeAdmin().topic("orders", 3);
    private final FakeConsole console = new FakeConsole();

    private int grep(String... arguments) {
        return console.run(c -> new TopicGrep(c, settings -> admin), arguments);
    }

    private void respond(int partition, long nextOffset, long matches, boolean complete) {
        admin.jobs.responses.add(ScanResponse.builder()
                .complete(complete)
                .results(List.of(new ScanResult(partition, nextOffset, 10, 0, 0, matches, new byte[0])))
                .build());
    }

    private void fail(ErrorCode error) {
        admin.jobs.responses.add(Scans.failure(new ApiException(error)));
    }

    @Test
    void resumesAfterTheLastResultOfEachPartition() {
        respond(0, 10, 1, false);
        respond(1, 4, 2, false);
        fail(ErrorCode.NETWORK_EXCEPTION);
        respond(1, 10, 4, true);
        assertThat(grep("orders", "x", "-c")).isZero();
        assertThat(console.out()).isEqualTo("7\n");
        assertThat(admin.jobs.requests.get(4).partitions())
                .containsExactly(new ScanPartition(1, 4, 10), new ScanPartition(2, 0, -1));
    }

    @Test
    void stopsTheJobWhenItHasEnough() {
        respond(0, 5, 5, false);
        assertThat(grep("orders", "x", "-c", "-m", "3")).isZero();
        assertThat(console.out()).isEqualTo("3\n");
        assertThat(admin.jobs.requests.get(2).stop()).isTrue();
    }

    @Test
    void refusesARangeThatCannotBeMeant() {
        assertThat(grep("orders", "x", "--since", "1h", "--until", "2h")).isEqualTo(2);
        assertThat(grep("orders", "x", "--from-offset", "-5")).isEqualTo(2);
        assertThat(console.err()).contains("--since 1h is later than --until 2h", "must not be negative");
    }

    @Test
    void exitsLikeGrep() {
        respond(0, 10, 0, true);
        assertThat(grep("orders", "x")).isOne();
        fail(ErrorCode.POLICY_VIOLATION);
        assertThat(grep("orders", "x")).isEqualTo(2);
        assertThat(grep("orders", "x", "--since", "yesterday")).isEqualTo(2);
        assertThat(console.err()).contains("'yesterday' is neither").doesNotContain("defect");
    }
}
