package io.moldau.broker.coordinator.txn;

import static io.moldau.broker.coordinator.txn.TransactionScene.ID;
import static io.moldau.broker.coordinator.txn.TransactionScene.ONE;
import static io.moldau.broker.coordinator.txn.TransactionScene.TIMEOUT_MS;
import static io.moldau.broker.coordinator.txn.TransactionScene.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.txn.TransactionScene.Sent;
import io.moldau.protocol.api.ErrorCode;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The end of a transaction raises the epoch of its producer, so that nothing late touches the next (KIP-890). */
class EpochPerTransactionTest {

    private final TransactionScene scene = new TransactionScene();
    private final TransactionalProducer producer = scene.newProducer();

    private static TransactionalProducer epoch(TransactionalProducer producer, int epoch) {
        return new TransactionalProducer(producer.id(), (short) epoch);
    }

    private ErrorCode refusal(TransactionalProducer caller, boolean commit) {
        InitProducerIdResult result = Objects.requireNonNull(scene.endWithNextEpoch(caller, commit));
        assertThat(result.producer().id()).isEqualTo(-1);
        return result.error();
    }

    private TransactionalProducer end(TransactionalProducer caller, boolean commit) {
        InitProducerIdResult result = Objects.requireNonNull(scene.endWithNextEpoch(caller, commit));
        assertThat(result.error()).isEqualTo(ErrorCode.NONE);
        return result.producer();
    }

    @Test
    void eachTransactionHasItsEpoch() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        assertThat(second).isEqualTo(epoch(producer, 1));
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0]");
        assertThat(scene.markers.get(0).marker().producerEpoch())
                .as("partitions refuse what is late")
                .isEqualTo((short) 1);
        assertThat(scene.markers.get(0).marker().hasNextEpoch()).isTrue();
        assertThat(scene.add(second, ONE)).as("waits for the markers").isNull();
        scene.writeMarkers();
        assertThat(scene.add(producer, ONE)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.add(second, ONE)).isEqualTo(ErrorCode.NONE);
        assertThat(end(second, false)).isEqualTo(epoch(producer, 2));
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-1]");
    }

    /** KAFKA-17754. */
    @Test
    void aLateEndLeavesTheNextTransactionAlone() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        scene.writeMarkers();
        scene.add(second, ZERO);
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(refusal(producer, false)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.state()).isEqualTo(TransactionState.ONGOING);
    }

    @Test
    void aRepeatedAbortSucceedsAndDoesNotBecomeACommit() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, false);
        scene.writeMarkers();

        assertThat(end(producer, false)).isEqualTo(second);
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(refusal(second, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    }

    @Test
    void anEndThatIsRepeatedHasTheSameAnswer() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.failOver();
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.writeMarkers();
        assertThat(end(producer, true)).isEqualTo(second);
        scene.failOver();
        assertThat(end(producer, true)).isEqualTo(second);
        assertThat(refusal(producer, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(scene.metadata().producer()).isEqualTo(second);
    }

    /** What it has sent may still be on its way. */
    @Test
    void aProducerWithoutPartitionsAbortsAsWell() {
        TransactionalProducer second = end(producer, false);
        assertThat(second).isEqualTo(epoch(producer, 1));
        scene.writeMarkers();
        assertThat(scene.state()).isEqualTo(TransactionState.COMPLETE_ABORT);
        assertThat(refusal(second, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(end(second, false)).isEqualTo(epoch(producer, 2));
    }

    @Test
    void aProducerThatWasReplacedGetsNoEpoch() {
        scene.add(producer, ZERO);
        assertThat(scene.initProducerId(null).error()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(refusal(producer, false)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        scene.writeMarkers();
        assertThat(refusal(producer, false)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        TransactionalProducer next = scene.newProducer();
        scene.add(next, ZERO);
        scene.end(next, false);
        scene.writeMarkers();
        assertThat(refusal(epoch(producer, next.epoch() - 1), false)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void aTransactionThatTimedOutIsNotCommitted() {
        scene.add(producer, ZERO);
        scene.scheduler.advance(TIMEOUT_MS + 1L + scene.config.abortIntervalMs());
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-0]");
        scene.writeMarkers();
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    /** A producer that has used all epochs continues under another id, whichever coordinator gives it. */
    @Test
    void theLastEpochIsFollowedByANewProducerId() {
        TransactionalProducer last = epoch(producer, TransactionMetadata.LAST_EPOCH);
        scene.loop.call(() -> scene.ids.replay(new TransactionRecord(
                ID, new TransactionMetadata(last, null, TIMEOUT_MS, TransactionState.EMPTY, Set.of(), -1, 0, false))));
        scene.add(last, ZERO);
        assertThat(refusal(last, true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scene.markers.get(0).marker().producerId()).isEqualTo(last.id());
        scene.failOver();
        scene.writeMarkers();
        scene.failOver();
        scene.hasProducerIds = false;
        assertThat(refusal(last, true)).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        scene.hasProducerIds = true;
        TransactionalProducer next = end(last, true);
        assertThat(next.id()).isNotEqualTo(last.id());
        assertThat(next.epoch()).isZero();
        scene.failOver();
        assertThat(end(last, true)).isEqualTo(next);
        assertThat(scene.add(next, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(refusal(last, true)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }

    /** A producer goes from one version of the protocol to the other between two transactions. */
    @Test
    void bothVersionsOfTheProtocolFollowEachOther() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        scene.writeMarkers();
        scene.add(second, ZERO);
        assertThat(scene.end(second, true)).isEqualTo(ErrorCode.NONE);
        scene.writeMarkers();
        // A Kafka broker may have coordinated meanwhile, whose answer got lost.
        assertThat(end(second, true)).isEqualTo(second);
        scene.add(second, ZERO);
        assertThat(end(second, true)).isEqualTo(epoch(producer, 2));
    }

    /** Flink commits again what its checkpoint names, with a producer that has heard of no features. */
    @Test
    void anEndMayBeRepeatedInTheOlderProtocol() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.writeMarkers();
        scene.failOver();
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(scene.metadata().producer()).isEqualTo(second);

        scene.add(second, ZERO);
        end(second, false);
        scene.writeMarkers();
        assertThat(scene.end(second, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(scene.end(second, false)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.markers).isEmpty();
    }

    /** A Java producer that has heard of a lower level sends the last batches of its transaction in the older protocol. */
    @Test
    void aVerificationAddsPartitionsToATransactionWithItsOwnEpoch() {
        scene.add(producer, ZERO);
        TransactionalProducer second = end(producer, true);
        scene.writeMarkers();
        scene.failOver();
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.verify(second, ZERO)).isEqualTo(ErrorCode.NONE);
        scene.failOver();
        assertThat(scene.verify(second, ONE)).isEqualTo(ErrorCode.NONE);
        end(second, true);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0, orders-1]");
    }

    @Test
    void theFirstTransactionHasItsOwnEpochWhileVersionTwoIsOffered() {
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
        scene.offersVersion2 = true;
        TransactionalProducer next = scene.newProducer();
        scene.failOver();
        assertThat(scene.verify(next, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.metadata().partitions()).containsExactly(ZERO);
    }

    /** The epoch is shared from then on, so a batch may be a late one of the transaction that has ended. */
    @Test
    void afterAnEndInTheOlderProtocolAVerificationAddsNothing() {
        scene.offersVersion2 = true;
        for (boolean hasPartition : new boolean[] {true, false}) {
            TransactionalProducer next = scene.newProducer();
            if (hasPartition) {
                scene.add(next, ZERO);
            }
            assertThat(scene.end(next, false)).isEqualTo(ErrorCode.NONE);
            scene.writeMarkers();
            assertThat(scene.verify(next, ONE)).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
            scene.add(next, ZERO);
            assertThat(scene.verify(next, ONE)).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
            scene.end(next, true);
            scene.writeMarkers();
        }
    }

    @Test
    void partitionsOfSeveralLeadersAreAddedAtOnce() {
        scene.journal.hold();
        assertThat(scene.add(producer, ZERO)).isNull();
        assertThat(scene.add(producer, ONE)).isNull();
        assertThat(refusal(producer, true)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.loop.call(scene.journal::confirm);
        end(producer, true);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0, orders-1]");
    }
}
