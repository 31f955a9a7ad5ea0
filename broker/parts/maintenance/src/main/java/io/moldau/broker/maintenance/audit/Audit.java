package io.moldau.broker.maintenance.audit;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.Task;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One job that audits replicas of this broker, one after the other, each as a task. Owned by the auditor's loop. */
final class Audit {
    /**
     * What an audit covers, and how.
     *
     * @param offsets of a log to audit, or null to leave it out; called on the partition's loop
     * @param acceptsLoss whether repairs leave out the offsets that no replica has
     */
    record Plan(
            String description,
            Function<Log, @Nullable OffsetRange> offsets,
            CleanerThrottle throttle,
            boolean acceptsLoss) {}

    private record Target(Log log, OffsetRange offsets, long bytes) {}

    private final Auditor auditor;
    private final AuditPorts ports;
    private final Loop loop;
    private final Plan plan;
    private final Runnable onEnd;
    private final Job job;
    private final AuditReport report = new AuditReport();

    /** In the order of the work. */
    private final Map<Target, Task> waiting = new LinkedHashMap<>();

    private final Set<TopicPartition> covered = new HashSet<>();
    private volatile boolean cancelled;

    /** @param onEnd runs on the loop when no step of the audit runs any more */
    Audit(Auditor auditor, AuditPorts ports, Plan plan, Runnable onEnd) {
        this.auditor = auditor;
        this.ports = ports;
        this.loop = ports.peers().loop();
        this.plan = plan;
        this.onEnd = onEnd;
        this.job = ports.jobs().start(JobKind.AUDIT, plan.description(), loop, Cancellation.by(() -> cancelled = true));
    }

    Job job() {
        return job;
    }

    DescribeAuditResponse describe() {
        return report.describe(job.status());
    }

    /** Notes what another audit has repaired before this one could find it. */
    void onRepair(Finding finding) {
        if (job.isRunning() && covered.contains(finding.partition())) {
            report.add(finding);
        }
    }

    void start() {
        Gather.<PartitionShard, List<Target>>each(
                loop,
                ports.partitions().shards(),
                (shard, found) -> shard.loop().run(() -> found.accept(targetsIn(shard))),
                found -> {
                    List<Target> targets =
                            new ArrayList<>(found.stream().flatMap(List::stream).toList());
                    // A broker that restarts before each audit ends must not always read the same replicas.
                    Collections.rotate(targets, ports.peers().random().nextInt());
                    for (Target target : targets) {
                        covered.add(target.log().partition());
                        waiting.put(target, job.addTask(target.log().partition().toString(), target.bytes()));
                    }
                    auditNext(new SegmentRecovery());
                });
    }

    private List<Target> targetsIn(PartitionShard shard) {
        List<Target> targets = new ArrayList<>();
        for (Partition partition : shard.partitions()) {
            Log log = partition.log();
            OffsetRange offsets = plan.offsets().apply(log);
            if (partition.isResting()) {
                // It has no known damage, and wakes in its turn.
                if (offsets != null && log.segmentCount() > 1) {
                    List<Integer> sizes = log.describeSegments(Segment::sizeInBytes);
                    targets.add(new Target(log, offsets, log.sizeInBytes() - sizes.get(sizes.size() - 1)));
                }
            } else if (offsets != null
                    && (log.segmentCount() > 1
                            || ReplicaAudit.usesBucket(log)
                            || log.integrity().quarantine().toAudit() != null)) {
                targets.add(new Target(
                        log,
                        offsets,
                        log.integrity()
                                .sealed(offsets)
                                .mapToLong(Sealed::sizeInBytes)
                                .sum()));
            }
        }
        return targets;
    }

    /** @param rules their buffers serve one replica after the other */
    private void auditNext(SegmentRecovery rules) {
        if (waiting.isEmpty() || !job.isRunning()) {
            end();
            return;
        }
        Target target = waiting.keySet().iterator().next();
        var run = new Run(target, Objects.requireNonNull(waiting.remove(target)));
        run.owner.execute(() -> run.start(rules));
    }

    private Loop ownerOf(Target target) {
        return ports.partitions().shardOf(target.log().partition()).loop();
    }

    private void end() {
        // After a cancellation, damaged replicas must stay in the queue.
        waiting.keySet().forEach(target -> ownerOf(target).execute(() -> auditor.review(target.log())));
        waiting.clear();
        covered.clear();
        if (report.unresolved() == 0) {
            job.succeed(report.summary());
        } else {
            job.fail(report.summary());
        }
        onEnd.run();
    }

    /** The audit of one replica: passes its results from the partition's loop to the auditor's. */
    private final class Run implements ReplicaAudit.Listener {
        private final Target target;
        private final Task task;
        private final Attempt attempt;
        private final Loop owner;

        Run(Target target, Task task) {
            this.target = target;
            this.task = task;
            this.attempt = task.start(ports.brokerId());
            this.owner = ownerOf(target);
        }

        void start(SegmentRecovery rules) {
            Runnable unpin = target.log().pin();
            var steps = new AuditSteps(
                    target.log(), List.of(), auditor.peersOn(owner), ports.threads(), plan.throttle(), () -> cancelled);
            var unused = new ReplicaAudit(steps, auditor.repairThrottle(), rules, plan.acceptsLoss(), this)
                    .run(target.offsets())
                    .whenComplete((audited, error) -> {
                        unpin.run();
                        auditor.review(target.log());
                        loop.execute(() -> {
                            if (error != null) {
                                job.fail(error.toString());
                                loop.onContained(
                                        "the audit of " + target.log().partition(), new IllegalStateException(error));
                            }
                            attempt.succeed();
                            auditNext(rules);
                        });
                    });
        }

        @Override
        public void onRead(long bytes) {
            auditor.metrics().add(AuditMetric.BYTES, bytes);
            loop.execute(() -> {
                attempt.advanceBy(bytes);
                report.addBytes(bytes);
            });
        }

        @Override
        public void onHealthy(boolean compared) {
            loop.execute(() -> report.addHealthy(compared));
        }

        @Override
        public void onFinding(Finding finding) {
            loop.execute(() -> {
                report.add(finding);
                if (!finding.result().isResolved()) {
                    task.fail(finding.toString());
                }
                auditor.onFinding(finding);
            });
        }
    }
}
