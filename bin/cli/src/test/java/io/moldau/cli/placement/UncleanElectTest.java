package io.moldau.cli.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ElectionPlan;
import io.moldau.admin.ElectionPlan.Candidate;
import io.moldau.admin.ElectionPlan.Status;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.FakeConsole;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import java.util.List;
import org.junit.jupiter.api.Test;

class UncleanElectTest {

    private final FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();

    UncleanElectTest() {
        PartitionDescription offline = new PartitionDescription(0, -1, 4, List.of(1, 2, 3), List.of(3));
        admin.topics.put("t", new TopicDescription("t", new Uuid(0, 1), false, List.of(offline)));
    }

    private int elect(String... arguments) {
        return console.run(c -> new PartitionElect(c, properties -> admin), arguments);
    }

    @Test
    void aDryRunShowsTheLogsAndTheLoss() {
        admin.partitions.plans.put(
                new TopicPartition("t", 0),
                new ElectionPlan(
                        2,
                        null,
                        List.of(
                                new Candidate(1, Status.HAS_LOG, false, 2, 2_300, 900),
                                new Candidate(2, Status.HAS_LOG, true, 3, 2_000, 2_000),
                                new Candidate(3, Status.AWAY, true, -1, -1, -1))));

        assertThat(elect("--unclean", "--all", "--dry-run")).isZero();

        assertThat(console.err().lines())
                .containsExactly(
                        "t-0: broker 2 would lead",
                        "  broker 1: log ends at offset 2300 in leader epoch 2",
                        "  broker 2: log ends at offset 2000 in leader epoch 3; was in sync",
                        "  broker 3: is away; was in sync",
                        "  lost: at least 300 offsets of an older leader epoch on broker 1; what broker 3 may have from offset 2000 on");
        assertThat(console.out().lines())
                .containsExactly(
                        "TOPIC  PARTITION  LEADER  PREFERRED  RESULT    CANDIDATE  LOG-END  AWAY",
                        "t      0          -       1          to elect  2          2000     3");
        assertThat(admin.partitions.calls).isEmpty();
    }

    @Test
    void aControllerThatComparesNoLogsElectsAfterAWarning() {
        assertThat(elect("--unclean", "t")).isZero();

        assertThat(console.err()).contains("compares no logs");
        assertThat(admin.partitions.calls).containsExactly("elect t-0 unclean");
    }
}
