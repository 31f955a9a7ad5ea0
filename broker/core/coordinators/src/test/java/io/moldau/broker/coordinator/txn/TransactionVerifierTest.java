package io.moldau.broker.coordinator.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.control.Peers;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TransactionVerifierTest {
    private static final int TIMEOUT_MS = 1_000;
    private static final TopicPartition ZERO = new TopicPartition("topic", 0);
    private static final TopicPartition ONE = new TopicPartition("topic", 1);

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final FakeBroker coordinator = new FakeBroker(transport);
    private final List<String> answers = new ArrayList<>();
    private @Nullable BrokerRegistration known = new BrokerRegistration(
            2,
            -1,
            List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "localhost", coordinator.port())),
            null);
    private final TransactionVerifier verifier = new TransactionVerifier(
            id -> known,
            new Peers(
                    new Dialer(
                            transport,
                            scheduler.clock(),
                            scheduler.loop("home"),
                            new RpcOptions("1", TIMEOUT_MS, TIMEOUT_MS, 5, ConnectionOptions.defaults())),
                    id -> id == 2 ? new HostPort("localhost", coordinator.port()) : null,
                    new SplittableRandom(1)),
            () -> true);

    private void verify(String transactionalId, int epoch, TopicPartition partition) {
        verify(transactionalId, epoch, false, partition);
    }

    private void verify(String transactionalId, int epoch, boolean adds, TopicPartition partition) {
        verifier.check(transactionalId, adds, adds, partition)
                .verify(
                        7,
                        (short) epoch,
                        error -> answers.add(transactionalId + epoch + " " + partition + " " + error));
    }

    /** Says the same of every partition. */
    private static AddPartitionsToTxnResponse answer(AddPartitionsToTxnRequest request, ErrorCode error) {
        return AddPartitionsToTxnResponse.builder()
                .resultsByTransaction(request.transactions().stream()
                        .map(each -> new AddPartitionsToTxnResult(
                                each.transactionalId(),
                                each.topics().stream()
                                        .map(topic -> new AddPartitionsToTxnTopicResult(
                                                topic.name(),
                                                topic.partitions().stream()
                                                        .map(partition -> new AddPartitionsToTxnPartitionResult(
                                                                partition, error.code()))
                                                        .toList()))
                                        .toList()))
                        .toList())
                .build();
    }

    private void coordinatorSays(ErrorCode error) {
        coordinator.on(
                ApiKey.ADD_PARTITIONS_TO_TXN, (request, header) -> answer((AddPartitionsToTxnRequest) request, error));
    }

    @Test
    void verificationsAreBatchedInOrderWhileOneIsInFlight() {
        coordinatorSays(ErrorCode.NONE);
        verify("a", 0, ZERO);
        verify("a", 0, ONE);
        verify("b", 0, ZERO);
        verify("a", 1, ZERO);
        scheduler.runReady();
        assertThat(answers).containsExactly("a0 topic-0 NONE", "a0 topic-1 NONE", "b0 topic-0 NONE", "a1 topic-0 NONE");
        List<List<AddPartitionsToTxnTransaction>> requests = coordinator.received(ApiKey.ADD_PARTITIONS_TO_TXN).stream()
                .map(received -> ((AddPartitionsToTxnRequest) received.request()).transactions())
                .toList();
        assertThat(requests).hasSize(3);
        assertThat(requests.get(1)).hasSize(2).allMatch(AddPartitionsToTxnTransaction::verifyOnly);
        assertThat(requests.get(2).get(0).producerEpoch()).isEqualTo((short) 1);
    }

    @Test
    void errorsAreTranslatedForProducers() {
        for (ErrorCode error : List.of(
                ErrorCode.TRANSACTION_ABORTABLE,
                ErrorCode.PRODUCER_FENCED,
                ErrorCode.CONCURRENT_TRANSACTIONS,
                ErrorCode.NOT_COORDINATOR)) {
            coordinatorSays(error);
            verify("a", 0, ZERO);
            scheduler.runReady();
        }
        assertThat(answers)
                .containsExactly(
                        "a0 topic-0 INVALID_TXN_STATE",
                        "a0 topic-0 INVALID_PRODUCER_EPOCH",
                        "a0 topic-0 NOT_ENOUGH_REPLICAS",
                        "a0 topic-0 NOT_ENOUGH_REPLICAS");
    }

    @Test
    void withoutACoordinatorTheErrorIsRetriable() {
        known = null;
        verify("a", 0, ZERO);
        scheduler.runReady();
        assertThat(answers).containsExactly("a0 topic-0 NOT_ENOUGH_REPLICAS");
    }

    @Test
    void aCoordinatorThatDisconnectsConfirmsNothing() {
        coordinator.on(ApiKey.ADD_PARTITIONS_TO_TXN, (request, header) -> null);
        verify("a", 0, ZERO);
        scheduler.runReady();
        transport.unplug(coordinator.port());
        scheduler.runReady();
        assertThat(answers).containsExactly("a0 topic-0 NOT_ENOUGH_REPLICAS");
    }

    @Test
    void aCoordinatorWithoutTheVersionConfirmsNothing() {
        coordinator.on(ApiKey.ADD_PARTITIONS_TO_TXN, 0, 3, (request, header) -> null);
        verify("a", 0, ZERO);
        verify("b", 0, true, ZERO);
        scheduler.runReady();
        assertThat(answers).containsExactly("a0 topic-0 NONE", "b0 topic-0 TRANSACTION_ABORTABLE");
    }

    /** The producer begins its next transaction while the markers of the last are written. */
    @Test
    void aPartitionIsAddedWhenTheLastTransactionIsComplete() {
        coordinatorSays(ErrorCode.CONCURRENT_TRANSACTIONS);
        verify("a", 1, true, ZERO);
        scheduler.advance(20);
        assertThat(answers).isEmpty();
        coordinatorSays(ErrorCode.NONE);
        scheduler.advance(20);
        assertThat(answers).containsExactly("a1 topic-0 NONE");
        assertThat(coordinator.received(ApiKey.ADD_PARTITIONS_TO_TXN))
                .allMatch(received -> !((AddPartitionsToTxnRequest) received.request())
                        .transactions()
                        .get(0)
                        .verifyOnly());
        coordinatorSays(ErrorCode.CONCURRENT_TRANSACTIONS);
        verify("a", 2, true, ZERO);
        scheduler.advance(2_000);
        assertThat(answers).last().isEqualTo("a2 topic-0 NOT_ENOUGH_REPLICAS");
    }
}
