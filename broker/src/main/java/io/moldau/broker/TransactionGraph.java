package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.cluster.AutoCreation;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.api.txn.AddOffsetsToTxnHandler;
import io.moldau.broker.api.txn.AddPartitionsToTxnHandler;
import io.moldau.broker.api.txn.DescribeTransactionsHandler;
import io.moldau.broker.api.txn.EndTxnHandler;
import io.moldau.broker.api.txn.InitProducerIdHandler;
import io.moldau.broker.api.txn.ListTransactionsHandler;
import io.moldau.broker.api.txn.TransactionCalls;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.txn.FinalizedFeatures;
import io.moldau.broker.coordinator.txn.MinIsrIncrease;
import io.moldau.broker.coordinator.txn.TransactionCoordinator;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorLookup;
import io.moldau.broker.coordinator.txn.TransactionMarkerSender;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.ProducerIds;
import io.moldau.broker.partition.Partitions;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.transport.client.Dialer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The part of a broker's graph that serves transactions: the transaction coordinators, and their requests to other
 * brokers.
 */
final class TransactionGraph {

    private final BrokerPorts ports;
    private final MetadataCache metadata;
    private final ProducerIds producerIds;
    private final TransactionCoordinatorLookup lookup;
    private final TransactionVerifier verifier;
    private final TransactionMarkerSender markers;
    private final Coordinators<TransactionCoordinator> coordinators;

    /** @param producerIdBlocks allocates this broker's producer ids */
    TransactionGraph(
            BrokerConfig config,
            BrokerPorts ports,
            Dialer dialer,
            MetadataCache metadata,
            ProducerIds.Allocator producerIdBlocks) {
        this.ports = ports;
        this.metadata = metadata;
        this.producerIds = new ProducerIds(ports.controllerLoop(), producerIdBlocks);
        this.lookup = new TransactionCoordinatorLookup(ports.store(), metadata::image);
        metadata.listen(lookup::onImage);
        metadata.listen(new MinIsrIncrease(
                ports.store(), config.topicCreation().transactions().minIsr())::onImage);
        String listener = config.network().interBrokerListener();
        this.verifier = new TransactionVerifier(
                lookup::coordinatorOf,
                listener,
                dialer,
                ports.random(),
                config.settings().getBoolean("transaction.partition.verification.enable"));
        this.markers = new TransactionMarkerSender(metadata::image, listener, dialer, ports.random());
        this.coordinators = new Coordinators<>(
                new TransactionCoordinatorKind(config.transactions(), ports.clock(), producerIds::take, markers),
                config.transactions().log(),
                ports.partitionLoops(),
                ports.clock());
    }

    /** Applies the transaction version that the operator allows, now and after each change. At startup. */
    void follow(CurrentBrokerConfig config) {
        Consumer<BrokerConfig> allow =
                now -> lookup.allow(now.settings().getInt(FinalizedFeatures.TRANSACTION_VERSION_KEY));
        allow.accept(config.get());
        config.listen(allow);
    }

    Coordinators<TransactionCoordinator> coordinators() {
        return coordinators;
    }

    /** Knows which broker coordinates a transactional id. */
    TransactionCoordinatorLookup lookup() {
        return lookup;
    }

    /** Verifies transactions with their coordinators, for the partitions on this broker. */
    TransactionVerifier verifier() {
        return verifier;
    }

    /** Sends the outcomes of transactions to the leaders of their partitions. */
    TransactionMarkerSender markers() {
        return markers;
    }

    /** The handlers of the requests that producers and administrators send. */
    List<ApiHandler<?>> handlers(Partitions partitions, AutoCreation creation) {
        TransactionCalls calls = new TransactionCalls(lookup, partitions, coordinators);
        return List.of(
                new InitProducerIdHandler(producerIds, calls),
                new AddPartitionsToTxnHandler(calls, metadata::image),
                new AddOffsetsToTxnHandler(calls, new GroupCoordinatorLookup(metadata::image), creation),
                new EndTxnHandler(calls, lookup::features),
                new DescribeTransactionsHandler(calls),
                new ListTransactionsHandler(coordinators, ports.clock()));
    }
}
