package io.moldau.broker.coordinator;

import io.moldau.broker.partition.RoleObserver;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The coordinators of one kind on this broker: one for each partition of their topic that the broker leads. Immutable;
 * each coordinator belongs to the loop of its partition.
 *
 * @param <C> an active coordinator
 */
public final class Coordinators<C extends ActiveCoordinator> {

    private final String topic;
    private final Map<Loop, LoopCoordinators<?, ?, C>> byLoop = new LinkedHashMap<>();

    /** @param loops the partition loops */
    public <R, S extends CoordinatorState<R>> Coordinators(
            CoordinatorKind<R, S, C> kind, CoordinatorConfig config, List<? extends Loop> loops, Clock clock) {
        this.topic = kind.topic();
        for (Loop loop : loops) {
            byLoop.put(loop, new LoopCoordinators<>(kind, config, clock, loop));
        }
    }

    /** The topic whose partitions are the coordinators' logs. */
    public String topic() {
        return topic;
    }

    /** Starts and stops coordinators as the partitions of a loop change their roles. */
    public RoleObserver observer(Loop loop) {
        return on(loop);
    }

    private LoopCoordinators<?, ?, C> on(Loop loop) {
        LoopCoordinators<?, ?, C> here = byLoop.get(loop);
        if (here == null) {
            throw new IllegalArgumentException("no partitions live on " + loop.name());
        }
        return here;
    }

    /**
     * The coordinator of a partition; on its loop.
     *
     * @throws ApiException NOT_COORDINATOR if this broker does not lead the partition, COORDINATOR_LOAD_IN_PROGRESS
     *     while it cannot serve yet
     */
    public C require(Loop loop, TopicPartition partition) {
        return on(loop).replica(partition).require();
    }

    /**
     * Runs a client's request on the coordinator of a partition; on its loop. A coordinator that throws is reloaded
     * from its log: a bad request may restart one coordinator, but never the broker.
     *
     * @throws ApiException as for {@link #require}; UNKNOWN_SERVER_ERROR if the coordinator fails
     */
    public void run(Loop loop, TopicPartition partition, Consumer<C> request) {
        on(loop).replica(partition).run(request);
    }

    /**
     * Appends a producer's COMMIT or ABORT marker to a coordinator's log, which applies or drops the producer's pending
     * records; on the partition's loop.
     *
     * @param onReplicated runs on the loop, once, now or later: NONE, or the error of a partition, such as
     *     NOT_LEADER_OR_FOLLOWER
     */
    public void endTransaction(
            Loop loop, TopicPartition partition, TransactionMarker end, Consumer<ErrorCode> onReplicated) {
        on(loop).endTransaction(partition, end, onReplicated);
    }

    /**
     * Queries every active coordinator.
     *
     * @param query runs on each coordinator's loop
     * @param done receives the results, in no order, on {@code replyLoop}
     */
    public <T> void queryAll(Loop replyLoop, Query<C, T> query, Results<T> done) {
        List<Loop> loops = List.copyOf(byLoop.keySet());
        Gather.<Loop, LoopResults<T>>each(
                replyLoop,
                loops,
                (loop, finished) -> loop.run(() -> query(loop, query, finished)),
                perLoop -> done.accept(
                        perLoop.stream()
                                .flatMap(each -> each.results().stream())
                                .toList(),
                        perLoop.stream().anyMatch(LoopResults::loading)));
    }

    private record LoopResults<T>(List<T> results, boolean loading) {}

    private <T> void query(Loop loop, Query<C, T> query, Consumer<LoopResults<T>> finished) {
        List<C> active = new ArrayList<>();
        boolean[] loading = {false};
        on(loop).forEach(replica -> {
            try {
                active.add(replica.require());
            } catch (ApiException e) {
                loading[0] |= e.error() == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
            }
        });
        Gather.<C, T>each(loop, active, query::run, results -> finished.accept(new LoopResults<>(results, loading[0])));
    }

    /** A query to one coordinator, which passes its result on exactly once, now or later. */
    @FunctionalInterface
    public interface Query<C, T> {
        void run(C coordinator, Consumer<T> result);
    }

    /** Receives the results of all coordinators, and whether a coordinator was still loading and has none. */
    @FunctionalInterface
    public interface Results<T> {
        void accept(List<T> results, boolean anyLoading);
    }

    /** Runs an action on every active coordinator, later, on its loop. */
    public void runOnAll(Consumer<C> action) {
        byLoop.forEach((loop, here) -> loop.execute(() -> here.forEach(replica -> replica.runIfActive(action))));
    }

    /**
     * The status of every replica on this broker.
     *
     * @param done receives the statuses, in no order, on {@code replyLoop}
     */
    public void describe(Loop replyLoop, Consumer<List<CoordinatorStatus>> done) {
        Gather.<Loop, List<CoordinatorStatus>>each(
                replyLoop,
                List.copyOf(byLoop.keySet()),
                (loop, answer) -> loop.run(() -> {
                    List<CoordinatorStatus> statuses = new ArrayList<>();
                    on(loop).forEach(replica -> statuses.add(replica.status()));
                    answer.accept(statuses);
                }),
                all -> done.accept(all.stream().flatMap(List::stream).toList()));
    }
}
