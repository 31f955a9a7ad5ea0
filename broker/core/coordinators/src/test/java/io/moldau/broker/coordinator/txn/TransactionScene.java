package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.FakeJournal;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.config.BrokerConfig;
import io.moldau.config.TransactionConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One transaction coordinator over a log in memory, in virtual time. Markers are written when the test writes them. */
final class TransactionScene {

    static final String ID = "payments";
    static final int TIMEOUT_MS = 60_000;
    static final TopicPartition ZERO = new TopicPartition("orders", 0);
    static final TopicPartition ONE = new TopicPartition("orders", 1);

    /** A marker that the coordinator wants written. */
    record Sent(
            TransactionMarker marker, Set<TopicPartition> partitions, BooleanSupplier isObsolete, Runnable written) {

        String kind() {
            return marker.marker().type() + " " + partitions;
        }
    }

    final Timeline scheduler = new Timeline();
    final SimLoop loop = scheduler.loop("transactions");
    final List<Sent> markers = new ArrayList<>();
    final TransactionConfig config = BrokerConfig.of(Map.of()).transactions();
    private final TransactionCoordinatorKind kind = new TransactionCoordinatorKind(
            config,
            scheduler.clock(),
            this::takeProducerId,
            (marker, partitions, isObsolete, written) ->
                    markers.add(new Sent(marker, partitions, isObsolete, written)));

    TransactionalIds ids = new TransactionalIds();
    FakeJournal<TransactionRecord> journal = new FakeJournal<>(kind.format(), ids);
    TransactionCoordinator coordinator = begin();
    private long nextProducerId = 1_000;

    /** Whether new producers may use transaction version 2. */
    boolean offersVersion2;

    /** Whether producer ids can be had. */
    boolean hasProducerIds = true;

    /** Runs the reply with a producer id; a test may keep it for later. */
    Executor producerIdReplies = Runnable::run;

    private void takeProducerId(Consumer<OptionalLong> taken) {
        producerIdReplies.execute(
                () -> taken.accept(hasProducerIds ? OptionalLong.of(nextProducerId++) : OptionalLong.empty()));
    }

    private TransactionCoordinator begin() {
        List<TransactionCoordinator> begun = new ArrayList<>();
        loop.call(() -> begun.add(kind.begin(new TopicPartition(kind.topic(), 0), ids, journal, loop)));
        return begun.get(0);
    }

    /** The coordinator's term ends, and another coordinator takes over what is in the log. */
    void failOver() {
        loop.call(coordinator::end);
        List<TransactionRecord> log = journal.log();
        ids = new TransactionalIds();
        journal = new FakeJournal<>(kind.format(), ids, log);
        coordinator = begin();
    }

    /** What a call replies at once; null if the reply is to come. */
    <T> @Nullable T call(Consumer<Consumer<T>> call) {
        List<T> replies = new ArrayList<>(1);
        loop.call(() -> call.accept(replies::add));
        return replies.isEmpty() ? null : replies.get(0);
    }

    InitProducerIdResult initProducerId(@Nullable TransactionalProducer expected) {
        return Objects.requireNonNull(this.<InitProducerIdResult>call(
                reply -> coordinator.initProducerId(ID, TIMEOUT_MS, expected, offersVersion2, reply)));
    }

    /** A new producer takes the id. */
    TransactionalProducer newProducer() {
        InitProducerIdResult result = initProducerId(null);
        if (result.error() != ErrorCode.NONE) {
            throw new AssertionError(result);
        }
        return result.producer();
    }

    @Nullable
    ErrorCode add(TransactionalProducer producer, TopicPartition... partitions) {
        return this.<ErrorCode>call(reply -> coordinator.addPartitions(ID, producer, Set.of(partitions), reply));
    }

    @Nullable
    ErrorCode end(TransactionalProducer producer, boolean commit) {
        return this.<ErrorCode>call(reply -> coordinator.endTransaction(ID, producer, commit, reply));
    }

    /** Ends a transaction in the version of the protocol in which each has its epoch. */
    @Nullable
    InitProducerIdResult endWithNextEpoch(TransactionalProducer producer, boolean commit) {
        return this.<InitProducerIdResult>call(reply -> coordinator.endWithNextEpoch(ID, producer, commit, reply));
    }

    /** What the coordinator answers a leader that asks about a partition. */
    @Nullable
    ErrorCode verify(TransactionalProducer producer, TopicPartition partition) {
        Map<TopicPartition, ErrorCode> errors = this.<Map<TopicPartition, ErrorCode>>call(
                reply -> coordinator.verifyPartitions(ID, producer, Set.of(partition), reply));
        return errors == null ? null : errors.get(partition);
    }

    /** Every partition gets the markers that are on their way. */
    void writeMarkers() {
        List<Sent> due = List.copyOf(markers);
        markers.clear();
        due.forEach(sent -> sent.written().run());
        scheduler.runReady();
    }

    TransactionMetadata metadata() {
        return Objects.requireNonNull(ids.find(ID));
    }

    TransactionState state() {
        return metadata().state();
    }
}
