package io.moldau.broker.maintenance.audit;

import io.moldau.broker.jobs.Job;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.config.AuditConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Loop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the audits of one broker: on request, at intervals, and for replicas that are damaged or suspected. Owned by
 * the loop of its ports' dialer; the methods run there unless they say otherwise.
 */
public final class Auditor {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    private static final int MAX_RUNNING_REQUESTS = 4;
    private static final int MAX_REPORTS = 20;
    private static final int VERIFY_BUFFER_BYTES = 256 << 10;

    /** The first periodic audit begins at most this long after a start, so that frequent restarts do not prevent it. */
    private static final long FIRST_AUDIT_MS = 3_600_000;

    private final AuditConfig config;
    private final AuditPorts ports;
    private final Loop loop;
    private final CleanerThrottle repairThrottle;
    private final RepairQueue repairs;
    private final Counters<AuditMetric> metrics = new Counters<>(AuditMetric.class);
    private final Map<Loop, ReplicaPeers> peers = new ConcurrentHashMap<>();

    /** The audits that operators requested, by job id, oldest first. */
    private final Map<String, Audit> requested = new LinkedHashMap<>();

    /** Any thread may call. */
    public Auditor(AuditConfig config, AuditPorts ports) {
        this.config = config;
        this.ports = ports;
        this.loop = ports.peers().loop();
        this.repairThrottle = new CleanerThrottle(
                (double) config.repairBytesPerSecond(),
                ports.peers().dialer().clock().nanos());
        this.repairs = new RepairQueue(loop, this::auditSuspected);
        if (config.intervalMs() > 0) {
            loop.schedule(Math.min(config.intervalMs(), FIRST_AUDIT_MS), this::auditPeriodically);
        }
    }

    /** The loop that owns the auditor. Any thread may call. */
    public Loop loop() {
        return loop;
    }

    /** Any thread may call. */
    public Counters<AuditMetric> metrics() {
        return metrics;
    }

    /** How many replicas are damaged or suspected. Any thread may call. */
    public int damagedReplicas() {
        return repairs.size();
    }

    /** An observer for the partitions of one loop, through which their logs request audits. Any thread may call. */
    public RoleObserver observer() {
        var checksum = new BatchChecksum(VERIFY_BUFFER_BYTES);
        return partition -> {
            Log log = partition.log();
            log.integrity().quarantine().onAuditNeeded(() -> review(log));
            if (config.verifiesReads()) {
                log.integrity().verifyReadsWith(checksum);
            }
        };
    }

    /**
     * Starts an audit for an operator.
     *
     * @param partitions empty for all; those without a replica here are left out
     * @param acceptsLoss whether repairs leave out the offsets that no replica has
     * @return the id of its job
     * @throws ApiException POLICY_VIOLATION if too many audits run, or a loss is accepted for all partitions
     */
    public String start(Set<TopicPartition> partitions, boolean acceptsLoss) {
        if (acceptsLoss && partitions.isEmpty()) {
            throw new ApiException(ErrorCode.POLICY_VIOLATION, "an audit that accepts a loss must name its partitions");
        }
        List<Job> ended = requested.values().stream()
                .map(Audit::job)
                .filter(job -> !job.isRunning())
                .toList();
        if (requested.size() - ended.size() >= MAX_RUNNING_REQUESTS) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION,
                    MAX_RUNNING_REQUESTS + " requested audits run already; moldau job list shows them");
        }
        if (requested.size() >= MAX_REPORTS) {
            requested.remove(ended.get(0).id());
        }
        Set<TopicPartition> known =
                partitions.stream().filter(ports.image().get()::mayHave).collect(Collectors.toSet());
        boolean all = partitions.isEmpty();
        Audit audit = start(
                new Audit.Plan(
                        all ? "all partitions" : describe(known),
                        log -> all || known.contains(log.partition()) ? OffsetRange.ALL : null,
                        repairThrottle,
                        acceptsLoss),
                () -> {});
        requested.put(audit.job().id(), audit);
        return audit.job().id();
    }

    private Audit start(Audit.Plan plan, Runnable onEnd) {
        var audit = new Audit(this, ports, plan, onEnd);
        audit.start();
        return audit;
    }

    /**
     * The state and the findings of a requested audit.
     *
     * @throws ApiException RESOURCE_NOT_FOUND if it is not among the last ones
     */
    public DescribeAuditResponse describe(String jobId) {
        Audit audit = requested.get(jobId);
        if (audit == null) {
            throw new ApiException(
                    ErrorCode.RESOURCE_NOT_FOUND, "the broker does not know this audit; it may have restarted");
        }
        return audit.describe();
    }

    private static String describe(Set<TopicPartition> partitions) {
        return partitions.size() == 1 ? partitions.iterator().next().toString() : partitions.size() + " partitions";
    }

    private void auditPeriodically() {
        var throttle = new CleanerThrottle(
                (double) config.bytesPerSecond(), ports.peers().dialer().clock().nanos());
        start(
                new Audit.Plan("all partitions, periodic", log -> OffsetRange.ALL, throttle, false),
                () -> loop.schedule(config.intervalMs(), this::auditPeriodically));
    }

    private void auditSuspected(Set<TopicPartition> partitions, Runnable onEnd) {
        start(
                new Audit.Plan(
                        "damage in " + describe(partitions),
                        log -> partitions.contains(log.partition())
                                ? log.integrity().quarantine().toAudit()
                                : null,
                        repairThrottle,
                        false),
                onEnd);
    }

    /** Queues a replica if it needs an audit, and dequeues it otherwise. On the partition's loop. */
    void review(Log log) {
        boolean needsAudit = log.resting() == null
                && log.integrity().quarantine().toAudit() != null
                && log.dir().isOnline();
        loop.execute(() -> repairs.update(log.partition(), needsAudit));
    }

    void onFinding(Finding finding) {
        if (finding.result().isResolved()) {
            LOG.warn("{}", finding);
            metrics.increment(AuditMetric.REPAIRS);
            requested.values().forEach(audit -> audit.onRepair(finding));
        } else {
            LOG.error("{}", finding);
            metrics.increment(AuditMetric.UNRESOLVED);
        }
    }

    /** Any thread may call. */
    CleanerThrottle repairThrottle() {
        return repairThrottle;
    }

    /** The connections of a partition's loop; on that loop. */
    ReplicaPeers peersOn(Loop owner) {
        return peers.computeIfAbsent(owner, key -> new RemotePeers(ports, owner));
    }
}
