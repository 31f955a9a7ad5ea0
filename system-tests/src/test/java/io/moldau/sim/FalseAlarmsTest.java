package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.inspect.rules.datalog.Derived;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.Traced;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The shipped invariants stay silent under the simulation's faults, with ten times the usual number of samples.
 * {@code -Drules.seeds=1000} runs more seeds, from {@code -Dsim.from} on.
 */
@ExtendWith(QuietLog.class)
class FalseAlarmsTest {
    /** A coordinator repeats a removal, and a report shows it, within this time. */
    private static final long RETRY_MS = 2_000;

    /** The reports of the current run. */
    private final Set<List<Derived>> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<String> alarms = new TreeSet<>();
    /** The true violations at the last report. A restart may end one between a sample and its report. */
    private Set<String> lastStrays = Set.of();

    /** Until when a member may be overdue because its coordinator's log has refused the removal. */
    private long refusingUntilMs;

    private int samples;

    /** The samples in which a plain comparison of high watermarks and log ends would have raised an alarm. */
    private int misleadingSamples;

    @Test
    void oneSeedRaisesNone() {
        run(3, 1);
    }

    @Test
    @Tag("chaos")
    void manySeedsRaiseNone() {
        run(Long.getLong("sim.from", 1), Integer.getInteger("rules.seeds", 300));
        assertThat(misleadingSamples).isPositive();
    }

    private void run(long from, int seeds) {
        LongStream.range(from, from + seeds).forEach(seed -> {
            Simulation simulation = new Simulation(seed).with("moldau.rules.interval.ms", "200");
            seen.clear();
            lastStrays = Set.of();
            refusingUntilMs = 0;
            watch(simulation.world());
            simulation.run();
        });
        System.out.printf(
                "FalseAlarmsTest: %d seeds, %d samples, %d of them misleading, %d alarms%n",
                seeds, samples, misleadingSamples, alarms.size());
        assertThat(alarms).isEmpty();
        assertThat(samples).isGreaterThan(seeds);
    }

    /**
     * The true violations that faults leave: a second copy of a log, the copy of a move whose disk has failed, one that its broker has set aside, or one whose
     * topic was reassigned and deleted while its broker was down.
     */
    private static Set<String> strayDirectories(World world) {
        Set<String> violations = new HashSet<>();
        List<String> partitions = world.store().inSync().keySet().stream()
                .map(TopicPartition::toString)
                .toList();
        for (SimNode broker : world.brokers()) {
            for (SimDisk disk : broker.disks()) {
                for (String path : disk.paths()) {
                    String name = path.split("/", -1)[0];
                    if (name.endsWith("-stray")
                            || (name.endsWith("-future") && broker.hasFailedDisk())
                            || (name.matches(".+-\\d+") && !partitions.contains(name))
                            || broker.disks().stream()
                                            .filter(each -> each.isDirectory(name))
                                            .count()
                                    > 1) {
                        violations.add("no_file_without_partition broker=%d log_dir=%s name=%s"
                                .formatted(broker.id(), disk.name(), name));
                        // A sample may show a log under the name that it had until it was set aside.
                        violations.add("no_file_without_partition broker=%d log_dir=%s name=%s"
                                .formatted(broker.id(), disk.name(), name.replaceFirst("\\.[0-9a-f]{32}-stray$", "")));
                    }
                }
            }
        }
        return violations;
    }

    /** Looks more often than samples can follow each other. */
    private void watch(World world) {
        long nowMs = world.timeline().nowMs();
        world.store().inSync().forEach((id, isr) -> {
            if (id.topic().equals(GroupCoordinatorKind.TOPIC) && isr.size() < Integer.parseInt(SimNode.MIN_ISR)) {
                refusingUntilMs = nowMs + RETRY_MS;
            }
        });
        RuledCluster.reports(world)
                .filter(report -> !report.relations().isEmpty() && seen.add(report.relations()))
                .forEach(report -> {
                    samples++;
                    misleadingSamples += report.find("high_watermark_ahead")
                                    .orElseThrow()
                                    .rows()
                                    .isEmpty()
                            ? 0
                            : 1;
                    // These clients commit a counter, whatever the log holds: their violations are real.
                    List<String> violations = RuledCluster.violations(world).stream()
                            .filter(violation -> !violation.startsWith("commit_within_log group_id=clerks"))
                            .filter(violation ->
                                    nowMs >= refusingUntilMs || !violation.startsWith("reconciliation_within_timeout"))
                            .toList();
                    Set<String> strays = violations.isEmpty() ? Set.of() : strayDirectories(world);
                    violations.stream()
                            .filter(violation -> !strays.contains(violation) && !lastStrays.contains(violation))
                            .forEach(violation -> alarms.add("seed " + world.seed() + ": " + violation));
                    lastStrays = strays;
                });
        world.timeline()
                .after(TimeUnit.MILLISECONDS.toNanos(40), Traced.of("the test reads the reports", () -> watch(world)));
    }
}
