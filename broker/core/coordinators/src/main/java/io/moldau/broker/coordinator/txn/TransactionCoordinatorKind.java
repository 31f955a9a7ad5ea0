package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.CoordinatorKind;
import io.moldau.broker.coordinator.Journal;
import io.moldau.broker.coordinator.RecordFormat;
import io.moldau.config.TransactionConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Coordinators of transactions, whose log is {@code __transaction_state}. Immutable; any thread. */
public final class TransactionCoordinatorKind
        implements CoordinatorKind<TransactionRecord, TransactionalIds, TransactionCoordinator> {

    public static final String TOPIC = "__transaction_state";

    private final RecordFormat<TransactionRecord> format = new TransactionRecordFormat();
    private final TransactionConfig config;
    private final Clock clock;
    private final Consumer<Consumer<OptionalLong>> producerIds;
    private final TransactionMarkerChannel markers;

    /**
     * Holds what all transaction coordinators of a broker share.
     *
     * @param producerIds passes a new producer id to its callback, on any thread; empty when none is available
     */
    public TransactionCoordinatorKind(
            TransactionConfig config,
            Clock clock,
            Consumer<Consumer<OptionalLong>> producerIds,
            TransactionMarkerChannel markers) {
        this.config = config;
        this.clock = clock;
        this.producerIds = producerIds;
        this.markers = markers;
    }

    @Override
    public String topic() {
        return TOPIC;
    }

    @Override
    public RecordFormat<TransactionRecord> format() {
        return format;
    }

    @Override
    public TransactionalIds emptyState() {
        return new TransactionalIds();
    }

    @Override
    public TransactionCoordinator begin(
            TopicPartition partition, TransactionalIds ids, Journal<TransactionRecord> journal, Loop loop) {
        loop.assertOnLoop();
        TransactionCoordinator coordinator =
                new TransactionCoordinator(ids, journal, markers, producerIds, config, loop, clock);
        coordinator.begin();
        return coordinator;
    }
}
