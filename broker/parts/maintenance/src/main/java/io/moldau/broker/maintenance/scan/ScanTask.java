package io.moldau.broker.maintenance.scan;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Task;
import io.moldau.protocol.message.PlanScanResponse.PlannedRange;
import io.moldau.protocol.message.ScanStepResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scan of one range of a partition. On the scans' loop.
 *
 * <p>All attempts share one position, and a response counts only if its step began there. So the first answer counts,
 * and each offset is reported exactly once, however attempts race or fail.
 */
final class ScanTask {
    /** An attempt that has not ended. It has at most one step in flight. */
    record Running(Attempt attempt, StepRate rate) {
        int broker() {
            return attempt.brokerId();
        }
    }

    private static final long NEVER = Long.MAX_VALUE;

    private final Task task;
    private final int partition;
    private final PlannedRange range;
    private final boolean compacted;
    private final List<Running> attempts = new ArrayList<>();

    /** When each broker that has failed at the position may try again. */
    private final Map<Integer, Long> retryAtMs = new HashMap<>();

    private long position;
    private long scannedBytes;
    private boolean atLargeMatch;
    private boolean unreadable;
    private long failingSinceMs = NEVER;
    private @Nullable String lastError;

    ScanTask(Task task, int partition, PlannedRange range, boolean compacted) {
        this.task = task;
        this.partition = partition;
        this.range = range;
        this.compacted = compacted;
        this.position = range.startOffset();
    }

    int partition() {
        return partition;
    }

    long position() {
        return position;
    }

    long endOffset() {
        return range.endOffset();
    }

    long bytesLeft() {
        return range.sizeInBytes() - scannedBytes;
    }

    boolean isDone() {
        return position >= range.endOffset();
    }

    /** Whether the next match is too large for a usual step. */
    boolean isAtLargeMatch() {
        return atLargeMatch;
    }

    List<Running> attempts() {
        return attempts;
    }

    /**
     * The replicas that may start an attempt now. Ends the attempts on those that the task can no longer use.
     *
     * @param inSync from {@link ScanReplicas#of}
     */
    List<Integer> review(List<Integer> inSync, long nowMs) {
        // A follower may still have a value whose tombstone the leader has already removed.
        List<Integer> usable = compacted && !inSync.isEmpty() ? inSync.subList(0, 1) : inSync;
        for (Running running : List.copyOf(attempts)) {
            if (!usable.contains(running.broker())) {
                fail(running, "the replica has left the ISR, or the leader has changed", true, nowMs);
            }
        }
        if (usable.isEmpty()) {
            failingSinceMs = Math.min(failingSinceMs, nowMs);
        }
        unreadable = attempts.isEmpty()
                && (usable.isEmpty()
                        ? hasWaitedTooLong(nowMs)
                        : usable.stream().allMatch(broker -> retryAtMs.getOrDefault(broker, nowMs) == NEVER));
        return usable.stream()
                .filter(broker -> retryAtMs.getOrDefault(broker, nowMs) <= nowMs)
                .filter(broker -> attempts.stream().noneMatch(running -> running.broker() == broker))
                .toList();
    }

    private boolean hasWaitedTooLong(long nowMs) {
        return failingSinceMs <= nowMs - ScanReplicas.UNAVAILABLE_MS;
    }

    /** Whether the last {@link #review} found that no replica will complete the task. */
    boolean isUnreadable() {
        return unreadable;
    }

    @Nullable
    String lastError() {
        return lastError;
    }

    Running start(int broker) {
        Running running = new Running(task.start(broker, scannedBytes), new StepRate());
        attempts.add(running);
        return running;
    }

    void fail(Running running, String reason, boolean retriable, long nowMs) {
        running.attempt().fail(reason);
        attempts.remove(running);
        lastError = "broker " + running.broker() + ": " + reason;
        failingSinceMs = Math.min(failingSinceMs, nowMs);
        retryAtMs.put(running.broker(), retriable && !hasWaitedTooLong(nowMs) ? nowMs + ScanReplicas.RETRY_MS : NEVER);
    }

    /** Applies the response to a step that began at {@code startOffset}; returns whether it counts. */
    boolean accept(Running running, long startOffset, ScanStepResponse response) {
        if (startOffset != position) {
            return false;
        }
        position = response.nextOffset();
        atLargeMatch = response.atLargeMatch();
        scannedBytes += response.scannedBytes();
        failingSinceMs = NEVER;
        retryAtMs.clear();
        running.attempt().advanceTo(scannedBytes);
        if (isDone()) {
            running.attempt().succeed();
        }
        return position > startOffset;
    }
}
