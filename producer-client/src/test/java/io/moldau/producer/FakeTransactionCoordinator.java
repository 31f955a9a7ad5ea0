package io.moldau.producer;

import io.moldau.producer.Cluster.Assigned;
import io.moldau.producer.Cluster.IdOutcome;
import io.moldau.producer.Cluster.NotAssigned;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.runtime.SimLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A coordinator in memory; a test scripts the errors of the next requests. */
final class FakeTransactionCoordinator implements TransactionCoordinator {

    private static final long LATENCY_MS = 3;

    private final SimLoop loop;
    final List<String> requests = new ArrayList<>();
    final Deque<ErrorCode> errors = new ArrayDeque<>();
    final Set<TopicPartition> partitions = new HashSet<>();
    final Map<TopicPartition, Long> committed = new HashMap<>();
    private final Map<TopicPartition, Long> pending = new HashMap<>();
    private short epoch = -1;

    /** Whether the next transaction has its own epoch, and partitions join it by themselves (KIP-890). */
    boolean hasEpochPerTransaction;

    /** The same of the present one. */
    boolean raisesEpoch;

    FakeTransactionCoordinator(SimLoop loop) {
        this.loop = loop;
    }

    /** Another producer with the same transactional id starts. */
    void fence() {
        epoch++;
    }

    private void answer(String request, @Nullable Assigned id, Consumer<ErrorCode> done, Runnable change) {
        loop.schedule(LATENCY_MS, () -> {
            requests.add(request);
            ErrorCode scripted = errors.isEmpty() ? ErrorCode.NONE : errors.remove();
            ErrorCode error = id != null && id.epoch() != epoch ? ErrorCode.PRODUCER_FENCED : scripted;
            if (error == ErrorCode.NONE) {
                change.run();
            }
            done.accept(error);
        });
    }

    @Override
    public void initProducerId(@Nullable Assigned present, Consumer<IdOutcome> done) {
        answer("init", present, error -> done.accept(idOr(error)), () -> epoch++);
    }

    @Override
    public boolean begin() {
        raisesEpoch = hasEpochPerTransaction;
        return raisesEpoch;
    }

    @Override
    public void addPartitions(Assigned id, Set<TopicPartition> added, Consumer<ErrorCode> done) {
        answer("add " + added, id, done, () -> partitions.addAll(added));
    }

    @Override
    public void addOffsets(Assigned id, String groupId, Consumer<ErrorCode> done) {
        answer("offsets of " + groupId, id, done, () -> {});
    }

    @Override
    public void commitOffsets(
            Assigned id, ConsumerGroupMetadata group, Map<TopicPartition, Long> offsets, Consumer<ErrorCode> done) {
        answer("offsets " + offsets, id, done, () -> pending.putAll(offsets));
    }

    @Override
    public void end(Assigned id, boolean commit, Consumer<IdOutcome> done) {
        answer(commit ? "commit" : "abort", id, error -> done.accept(idOr(error)), () -> {
            if (commit) {
                committed.putAll(pending);
            }
            pending.clear();
            partitions.clear();
            epoch += (short) (raisesEpoch ? 1 : 0);
        });
    }

    private IdOutcome idOr(ErrorCode error) {
        return error == ErrorCode.NONE ? new Assigned(7, epoch) : new NotAssigned(error);
    }
}
