package io.moldau.broker.maintenance.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.Jobs;
import io.moldau.protocol.message.PlanScanResponse.PlannedRange;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScanTaskTest {
    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("controller");
    private final Job job =
            new Jobs(1, loop, scheduler.clock()).start(JobKind.SCAN, "", loop, Cancellation.by(() -> {}));
    private final ScanTask task = new ScanTask(job.addTask("", 100), 0, new PlannedRange(0, 30, 100), false);

    private boolean accept(ScanTask.Running attempt, long from, long to) {
        return task.accept(
                attempt, from, ScanStepResponse.builder().nextOffset(to).build());
    }

    @Test
    void ofTwoAnswersForOnePositionOnlyTheFirstCounts() {
        ScanTask.Running original = task.start(1);
        ScanTask.Running speculative = task.start(2);
        assertThat(accept(original, 0, 10)).isTrue();
        assertThat(accept(speculative, 0, 15)).isFalse();
        assertThat(accept(speculative, 10, 30)).isTrue();
        assertThat(accept(original, 10, 20)).isFalse();
        assertThat(task.isDone()).isTrue();
    }

    @Test
    void waitsForAReplicaButNotForever() {
        task.fail(task.start(1), "refused", true, 0);
        assertThat(task.review(List.of(1, 2), 0)).containsExactly(2);
        assertThat(task.review(List.of(1, 2), ScanReplicas.RETRY_MS)).containsExactly(1, 2);
        task.review(List.of(), ScanReplicas.UNAVAILABLE_MS - 1);
        assertThat(task.isUnreadable()).isFalse();
        task.review(List.of(), ScanReplicas.UNAVAILABLE_MS);
        assertThat(task.isUnreadable()).isTrue();
    }
}
