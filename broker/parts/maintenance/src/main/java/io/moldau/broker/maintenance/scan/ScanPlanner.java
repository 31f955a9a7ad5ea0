package io.moldau.broker.maintenance.scan;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.PlanScanRequest;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader of each partition for the ranges of its tasks, a few partitions at a time. On the scans' loop; used
 * once.
 */
final class ScanPlanner {
    /** Larger topics get larger tasks; each partition gets at least one. */
    private static final int MAX_TASKS = 4_096;

    private static final int MAX_IN_FLIGHT = 16;

    private final ScanContext context;
    private final ScanRequest request;
    private final ScanReplicas replicas;
    private final Consumer<SortedMap<Integer, PlanScanResponse>> done;
    private final Iterator<ScanPartition> waiting;
    private final SortedMap<Integer, PlanScanResponse> plans = new TreeMap<>();

    /**
     * @param request names at least one partition, and none twice
     * @param done receives the plans by partition
     */
    ScanPlanner(
            ScanContext context,
            ScanRequest request,
            ScanReplicas replicas,
            Consumer<SortedMap<Integer, PlanScanResponse>> done) {
        this.context = context;
        this.request = request;
        this.replicas = replicas;
        this.done = done;
        this.waiting = request.partitions().iterator();
    }

    void start() {
        for (int i = 0; i < MAX_IN_FLIGHT; i++) {
            askNext();
        }
    }

    private void askNext() {
        if (waiting.hasNext()) {
            ask(waiting.next(), context.nowMs() + ScanReplicas.UNAVAILABLE_MS);
        }
    }

    private void ask(ScanPartition wanted, long deadlineMs) {
        int partition = wanted.partition();
        List<Integer> brokers = replicas.of(partition);
        if (brokers.isEmpty()) {
            retry(wanted, deadlineMs, null);
            return;
        }
        PlanScanRequest plan = new PlanScanRequest(
                request.topic(),
                request.topicId(),
                partition,
                wanted.startOffset(),
                wanted.endOffset(),
                request.sinceMs(),
                MAX_TASKS / request.partitions().size(),
                replicas.needsFollower(partition));
        replicas.plan(brokers.get(0), plan, response -> {
            if (response.errorCode() != ErrorCode.NONE.code()) {
                retry(wanted, deadlineMs, "broker " + brokers.get(0) + ": " + response.errorMessage());
                return;
            }
            plans.put(partition, response);
            askNext();
            if (plans.size() == request.partitions().size()) {
                done.accept(plans);
            }
        });
    }

    private void retry(ScanPartition wanted, long deadlineMs, @Nullable String error) {
        if (context.nowMs() >= deadlineMs) {
            throw replicas.unavailable(wanted.partition(), error);
        }
        replicas.retryLater(() -> ask(wanted, deadlineMs));
    }
}
