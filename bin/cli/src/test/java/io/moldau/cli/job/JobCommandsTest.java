package io.moldau.cli.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.report.FakeAdmin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobCommandsTest {
    private final FakeAdmin admin = new FakeAdmin();
    private final FakeConsole console = new FakeConsole();

    @Test
    void listsTheRunningJobs() {
        admin.jobs.relations.put(
                "jobs",
                List.of(
                        new HashMap<>(Map.of(
                                "job_id", "scan-2-7", "state", "running", "percent_done", 40L, "left_ms", 90_000L)),
                        new HashMap<>(Map.of("job_id", "recovery-2-1", "state", "succeeded"))));
        assertThat(console.run(c -> new JobList(c, settings -> admin))).isZero();
        assertThat(console.out()).contains("scan-2-7", "40%", "1 min 30 s").doesNotContain("recovery");
    }

    @Test
    void cancelsAtTheBrokerThatTheIdNames() {
        assertThat(console.run(c -> new JobCancel(c, settings -> admin), "scan-2-7"))
                .isZero();
        assertThat(admin.jobs.cancelled).containsExactly("scan-2-7 at 2");
    }

    @Test
    void explainsAWrongId() {
        assertThat(console.run(c -> new JobShow(c, settings -> admin), "7")).isOne();
        assertThat(console.run(c -> new JobShow(c, settings -> admin), "scan-2-7"))
                .isOne();
        assertThat(console.err()).contains("is not the id of a job", "there is no job scan-2-7");
    }
}
