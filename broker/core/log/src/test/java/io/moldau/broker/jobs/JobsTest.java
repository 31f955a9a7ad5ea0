package io.moldau.broker.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobsTest {
    private final Timeline scheduler = new Timeline();
    private final Jobs jobs = new Jobs(1, scheduler.loop("controller"), scheduler.clock());
    private final SimLoop owner = scheduler.loop("owner");
    private int stops;

    private Job start(JobKind kind) {
        return jobs.start(kind, "orders", owner, Cancellation.by(() -> stops++));
    }

    private String cancel(String id) {
        List<String> answers = new ArrayList<>();
        jobs.cancel(id, "by alice", refusal -> answers.add(refusal.orElse("cancelled")));
        scheduler.runReady();
        return String.join(",", answers);
    }

    @Test
    void theFurthestAttemptCountsAndTheFirstSuccessEndsTheOthers() {
        Job job = start(JobKind.SCAN);
        Task task = job.addTask("first", 100);
        job.addTask("second", 100);
        Attempt slow = task.start(1);
        Attempt fast = task.start(2);
        scheduler.advance(1_000);
        slow.advanceTo(10);
        fast.advanceTo(50);
        assertThat(job.status().progress()).isEqualTo(new Progress(JobState.RUNNING, 50, 200, 1_000, 3_000));
        assertThat(job.status().tasks())
                .extracting(each -> each.progress().leftMs())
                .containsExactly(1_000L, Progress.UNKNOWN);

        fast.succeed();
        slow.succeed();
        assertThat(job.status().tasks().get(0).attempts())
                .extracting(each -> each.progress().state())
                .containsExactly(JobState.CANCELLED, JobState.SUCCEEDED);
    }

    @Test
    void aJobStopsOnceOrSaysWhyNot() {
        Job scan = start(JobKind.SCAN);
        Job recovery = jobs.start(JobKind.RECOVERY, "logs", owner, Cancellation.refused("unsafe"));
        assertThat(Stream.of(scan.id(), scan.id(), recovery.id(), "scan-1-9").map(this::cancel))
                .containsExactly("cancelled", Jobs.ALREADY_ENDED, "unsafe", "broker 1 has no such job");
        scan.succeed("too late");
        assertThat(stops).isOne();
        assertThat(scan.status().message()).isEqualTo("by alice");
        assertThat(recovery.isRunning()).isTrue();
    }

    @Test
    void theHistoryIsBoundedAndKeepsWhatIsRare() {
        Job audit = start(JobKind.AUDIT);
        for (int i = 0; i < 2 * JobStatus.MAX_TASKS; i++) {
            audit.startTask("fine", 1).succeed();
        }
        audit.startTask("damaged", 1).fail("checksum");
        audit.fail("damage");
        for (int i = 0; i < 2 * Jobs.HISTORY_PER_KIND; i++) {
            start(JobKind.COMPACTION).succeed("");
        }
        List<JobStatus> listed = new ArrayList<>();
        jobs.describe(listed::addAll);
        scheduler.runReady();
        assertThat(listed).hasSize(Jobs.HISTORY_PER_KIND + 1).contains(audit.status());
        assertThat(audit.status().tasks())
                .hasSize(JobStatus.MAX_TASKS)
                .anyMatch(task -> task.description().equals("damaged"));
    }
}
