package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.api.txn.AddOffsetsToTxnHandler;
import io.moldau.broker.api.txn.AddPartitionsToTxnHandler;
import io.moldau.broker.api.txn.DescribeTransactionsHandler;
import io.moldau.broker.api.txn.EndTxnHandler;
import io.moldau.broker.api.txn.InitProducerIdHandler;
import io.moldau.broker.api.txn.ListTransactionsHandler;
import io.moldau.broker.api.txn.TransactionCalls;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.txn.MinIsrIncrease;
import io.moldau.broker.coordinator.txn.TransactionCoordinator;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorLookup;
import io.moldau.broker.coordinator.txn.TransactionMarkerSender;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.ProducerIds;
import io.moldau.broker.metrics.CoordinatorMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.snapshot.CoordinatorRelations;
import io.moldau.broker.snapshot.Source;
import io.moldau.config.BrokerConfig;
import java.util.List;

/**
 * The part of a broker's graph that serves transactions: the transaction coordinators, and their requests to other
 * brokers.
 */
final class TransactionGraph implements Part {

    private final BrokerContext broker;
    private final TransactionCoordinatorLookup lookup;
    private final TransactionVerifier verifier;
    private final TransactionMarkerSender markers;
    private final Coordinators<TransactionCoordinator> coordinators;
    private final List<ApiHandler<?>> handlers;

    TransactionGraph(BrokerContext broker, Partitions partitions, ControlPlane control, FeatureLevels features) {
        BrokerConfig config = broker.config();
        BrokerPorts ports = broker.ports();
        this.broker = broker;
        this.lookup = new TransactionCoordinatorLookup(broker::image, features::coordinatesTransactions);
        if (config.topicCreation().growsInternal()) {
            broker.metadata()
                    .listen(new MinIsrIncrease(
                            ports.store(), config.topicCreation().transactions().minIsr())::onImage);
        }
        this.verifier = new TransactionVerifier(
                lookup::coordinatorOf,
                broker.peers(),
                () -> verifies(broker.configs().broker().get(), features));
        this.markers = new TransactionMarkerSender(broker::image, broker.peers());
        ProducerIds producerIds = new ProducerIds(broker.loop(), control.producerIdBlocks());
        this.coordinators = new Coordinators<>(
                new TransactionCoordinatorKind(config.transactions(), ports.clock(), producerIds::take, markers),
                config.transactions().log(),
                ports.threads().partitionLoops(),
                ports.clock());
        TransactionCalls calls = new TransactionCalls(lookup, partitions, coordinators);
        this.handlers = List.of(
                new InitProducerIdHandler(producerIds, calls, features::inForce),
                new AddPartitionsToTxnHandler(calls, broker::image),
                new AddOffsetsToTxnHandler(calls, new GroupCoordinatorLookup(broker::image), control.creation()),
                new EndTxnHandler(calls, features::inForce),
                new DescribeTransactionsHandler(calls),
                new ListTransactionsHandler(
                        coordinators, ports.clock(), ports.threads().jobThreads()));
    }

    /** A producer that leaves transaction version 2 has partitions that only a verification adds to its transaction. */
    private static boolean verifies(BrokerConfig config, FeatureLevels features) {
        return config.settings().getBoolean("transaction.partition.verification.enable")
                || features.mayHaveProducersOfVersion2();
    }

    /** Knows which broker coordinates a transactional id. */
    TransactionCoordinatorLookup lookup() {
        return lookup;
    }

    /** Verifies transactions with their coordinators, for the partitions on this broker. */
    TransactionVerifier verifier() {
        return verifier;
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return handlers;
    }

    @Override
    public void addMetrics(MetricTable table) {
        new CoordinatorMetrics(table)
                .ofTransactions(
                        markers, verifier, broker.config().transactions().maxTimeoutMs());
    }

    @Override
    public List<Source<?>> relations() {
        return new CoordinatorRelations(
                        broker.id(), broker.loop(), broker.ports().machine().heapBytes())
                .ofTransactions(coordinators);
    }

    @Override
    public List<Coordinators<?>> coordinators() {
        return List.of(coordinators);
    }
}
