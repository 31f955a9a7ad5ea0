package io.moldau.broker.maintenance.scan;

import io.moldau.broker.jobs.Job;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.PlanScanResponse.PlannedRange;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.record.ScanOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the steps of one scan to brokers. Each broker has a few slots, one for each step in flight. A free slot goes to
 * a running attempt first, then to a waiting task, and last to a speculative attempt; so faster brokers take more
 * tasks. On the scans' loop.
 */
final class ScanScheduler {
    /** As many as a broker has job threads. */
    private static final int SLOTS_PER_BROKER = 2;

    /** Only this many tasks are considered at a time, which bounds the steps in flight and the work of the loop. */
    private static final int MAX_ACTIVE_TASKS = 32;

    private final ScanContext context;
    private final ScanRequest request;
    private final ScanReplicas replicas;
    private final ScanResults results;
    private final LongConsumer onStep;
    private final Queue<ScanTask> queued = new ArrayDeque<>();
    private final List<ScanTask> active = new ArrayList<>();
    private final Map<Integer, StepRate> brokers = new TreeMap<>();

    /** The one task that may fetch a large match. */
    private @Nullable ScanTask largeMatchTask;

    /** @param onStep runs after each response, with the nanoseconds that the step took on its job thread */
    ScanScheduler(
            ScanContext context, ScanRequest request, ScanReplicas replicas, ScanResults results, LongConsumer onStep) {
        this.context = context;
        this.request = request;
        this.replicas = replicas;
        this.results = results;
        this.onStep = onStep;
    }

    /** Makes a task of each range. The partitions take turns, so that few results wait for earlier ones. */
    void addTasks(Job job, SortedMap<Integer, PlanScanResponse> plans) {
        int rounds = plans.values().stream()
                .mapToInt(plan -> plan.ranges().size())
                .max()
                .orElse(0);
        IntStream.range(0, rounds)
                .forEach(round -> plans.forEach((partition, plan) -> {
                    List<PlannedRange> ranges = plan.ranges();
                    if (round < ranges.size()) {
                        PlannedRange range = ranges.get(round);
                        String name = replicas.name(partition) + ", offsets " + range.startOffset() + " to "
                                + (range.endOffset() - 1);
                        queued.add(new ScanTask(
                                job.addTask(name, range.sizeInBytes()), partition, range, plan.compacted()));
                        if (round == 0) {
                            results.expect(
                                    partition,
                                    range.startOffset(),
                                    ranges.get(ranges.size() - 1).endOffset());
                        }
                    }
                }));
    }

    boolean isDone() {
        return queued.isEmpty() && active.isEmpty();
    }

    /**
     * Fills the free slots.
     *
     * @throws ApiException if a task cannot be completed
     */
    void schedule() {
        while (active.size() < MAX_ACTIVE_TASKS && !queued.isEmpty()) {
            active.add(queued.remove());
        }
        long nowMs = context.nowMs();
        Map<ScanTask, List<Integer>> runnable = new LinkedHashMap<>();
        for (ScanTask task : active) {
            List<Integer> eligible = task.review(replicas.of(task.partition()), nowMs);
            if (task.isUnreadable()) {
                throw replicas.unavailable(task.partition(), task.lastError());
            }
            if (reserveRoom(task)) {
                runnable.put(task, eligible);
                continueAttempts(task);
            }
        }
        runnable.forEach((task, eligible) -> {
            if (task.attempts().isEmpty()) {
                eligible.stream()
                        .filter(this::hasFreeSlot)
                        .min(Comparator.comparingInt(broker -> rateOf(broker).inFlight()))
                        .ifPresent(broker -> send(task, task.start(broker)));
            }
        });
        if (!ScanOption.NO_SPECULATION.isIn(request.options())) {
            List<Integer> free = runnable.values().stream()
                    .flatMap(List::stream)
                    .distinct()
                    .filter(this::hasFreeSlot)
                    .toList();
            free.forEach(broker -> speculate(broker, runnable, nowMs));
        }
    }

    /** Whether there is memory for the result of the task's next step. */
    private boolean reserveRoom(ScanTask task) {
        if (largeMatchTask == null && task.isAtLargeMatch() && results.isNext(task.partition(), task.position())) {
            largeMatchTask = task;
        }
        return results.hasRoomFor(task.partition(), task.position())
                && (!task.isAtLargeMatch() || task == largeMatchTask);
    }

    private void continueAttempts(ScanTask task) {
        for (ScanTask.Running running : task.attempts()) {
            if (running.rate().inFlight() == 0 && hasFreeSlot(running.broker())) {
                send(task, running);
            }
        }
    }

    private void speculate(int broker, Map<ScanTask, List<Integer>> runnable, long nowMs) {
        List<LateRule.Candidate<ScanTask>> candidates = new ArrayList<>();
        runnable.forEach((task, eligible) -> {
            if (task.attempts().size() == 1 && task.attempts().get(0).broker() != broker && eligible.contains(broker)) {
                ScanTask.Running only = task.attempts().get(0);
                // An attempt that waits for a slot is as slow as the steps that hold its broker's slots.
                StepRate rate = only.rate().inFlight() > 0 ? only.rate() : rateOf(only.broker());
                candidates.add(new LateRule.Candidate<>(
                        task, task.bytesLeft(), rate.bytesPerMs(nowMs), rate.runtimeMs(nowMs)));
            }
        });
        int speculating = (int) runnable.keySet().stream()
                .filter(task -> task.attempts().size() > 1)
                .count();
        List<Double> rates =
                brokers.values().stream().map(rate -> rate.bytesPerMs(nowMs)).toList();
        LateRule.choose(rateOf(broker).bytesPerMs(nowMs), rates, SLOTS_PER_BROKER, speculating, candidates)
                .ifPresent(task -> send(task, task.start(broker)));
    }

    private void send(ScanTask task, ScanTask.Running running) {
        int broker = running.broker();
        ScanStepRequest step = ScanStepRequest.builder()
                .topic(request.topic())
                .topicId(request.topicId())
                .partition(task.partition())
                .startOffset(task.position())
                .endOffset(task.endOffset())
                .skipDeleted(replicas.of(task.partition()).indexOf(broker) == 0)
                .allowLargeMatch(task.isAtLargeMatch())
                .pattern(request.pattern())
                .options(request.options())
                .sinceMs(request.sinceMs())
                .untilMs(request.untilMs())
                .build();
        List<StepRate> rates = List.of(running.rate(), rateOf(broker));
        rates.forEach(rate -> rate.onSent(context.nowMs()));
        replicas.step(broker, step, response -> {
            rates.forEach(rate -> rate.onResponse(response.scannedBytes(), context.nowMs()));
            if (running.attempt().isRunning()) {
                apply(task, running, step.startOffset(), response);
            }
            onStep.accept(response.workNs());
        });
    }

    private void apply(ScanTask task, ScanTask.Running running, long startOffset, ScanStepResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        String message = String.valueOf(response.errorMessage());
        if (error == ErrorCode.INVALID_REQUEST) {
            throw new ApiException(error, message);
        } else if (error != ErrorCode.NONE) {
            task.fail(running, message, error.isRetriable() && error != ErrorCode.CORRUPT_MESSAGE, context.nowMs());
        } else if (task.accept(running, startOffset, response)) {
            results.add(task.partition(), startOffset, response);
            if (task == largeMatchTask) {
                largeMatchTask = null;
            }
            if (task.isDone()) {
                active.remove(task);
            }
        }
    }

    private boolean hasFreeSlot(int broker) {
        return rateOf(broker).inFlight() < SLOTS_PER_BROKER;
    }

    private StepRate rateOf(int broker) {
        return brokers.computeIfAbsent(broker, id -> new StepRate());
    }
}
