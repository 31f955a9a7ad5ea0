package io.moldau.broker.maintenance.audit;

import io.moldau.broker.jobs.JobStatus;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import java.util.LinkedHashMap;
import java.util.Map;

/** What one audit has found so far. Owned by the auditor's loop. */
final class AuditReport {
    /** Bounds the memory of a report and the size of a response. */
    private static final int MAX_FINDINGS = 1_000;

    private record Place(TopicPartition partition, long baseOffset) {}

    /** The last finding about each segment. */
    private final Map<Place, Finding> findings = new LinkedHashMap<>();

    private int omitted;
    private int omittedUnresolved;
    private long bytes;
    private int healthy;
    private int compared;

    void addBytes(long read) {
        bytes += read;
    }

    void addHealthy(boolean wasCompared) {
        healthy++;
        compared += wasCompared ? 1 : 0;
    }

    void add(Finding finding) {
        var place = new Place(finding.partition(), finding.baseOffset());
        if (findings.size() < MAX_FINDINGS || findings.containsKey(place)) {
            findings.put(place, finding);
        } else {
            omitted++;
            omittedUnresolved += finding.result().isResolved() ? 0 : 1;
        }
    }

    int unresolved() {
        return omittedUnresolved
                + (int) findings.values().stream()
                        .filter(finding -> !finding.result().isResolved())
                        .count();
    }

    String summary() {
        return "%d healthy segments, %d of them confirmed by another replica; %d resolved, %d unresolved"
                .formatted(healthy, compared, findings.size() + omitted - unresolved(), unresolved());
    }

    DescribeAuditResponse describe(JobStatus job) {
        return DescribeAuditResponse.builder()
                .state(job.progress().state().label())
                .message(job.message())
                .bytes(bytes)
                .findings(findings.values().stream()
                        .map(finding -> new DescribeAuditResponse.AuditFinding(
                                finding.partition().topic(),
                                finding.partition().partition(),
                                finding.baseOffset(),
                                finding.offsets().start(),
                                finding.offsets().end(),
                                finding.result().label(),
                                finding.detail()))
                        .toList())
                .build();
    }
}
