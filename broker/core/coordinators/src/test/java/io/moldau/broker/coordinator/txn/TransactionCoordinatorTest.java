package io.moldau.broker.coordinator.txn;

import static io.moldau.broker.coordinator.txn.TransactionScene.ID;
import static io.moldau.broker.coordinator.txn.TransactionScene.ONE;
import static io.moldau.broker.coordinator.txn.TransactionScene.TIMEOUT_MS;
import static io.moldau.broker.coordinator.txn.TransactionScene.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.txn.TransactionScene.Sent;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TransactionCoordinatorTest {

    private final TransactionScene scene = new TransactionScene();
    private final TransactionalProducer producer = scene.newProducer();

    private static TransactionalProducer epoch(TransactionalProducer producer, int epoch) {
        return new TransactionalProducer(producer.id(), (short) epoch);
    }

    @Test
    void aTransactionIsCommittedInEveryPartition() {
        assertThat(scene.add(producer, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.add(producer, ONE)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0, orders-1]");
        assertThat(scene.markers.get(0).marker().marker().coordinatorEpoch()).isEqualTo(scene.journal.leaderEpoch());

        scene.writeMarkers();

        assertThat(scene.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        assertThat(scene.metadata().partitions()).isEmpty();
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    }

    @Test
    void theNextTransactionWaitsUntilEveryPartitionHasTheMarker() {
        scene.add(producer, ZERO);
        scene.end(producer, false);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-0]");
        List<ErrorCode> replies = new ArrayList<>();
        scene.loop.call(
                () -> scene.coordinator.addPartitions(TransactionScene.ID, producer, Set.of(ONE), replies::add));
        scene.scheduler.advance(TransactionCompletion.MAX_WAIT_MS);
        assertThat(replies).containsExactly(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scene.initProducerId(null).error()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.writeMarkers();
        assertThat(scene.add(producer, ONE)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.metadata().partitions()).containsExactly(ONE);
    }

    /** A client that is refused would wait much longer than the markers take. */
    @Test
    void theNextTransactionBeginsAsSoonAsEveryPartitionHasTheMarker() {
        scene.add(producer, ZERO);
        scene.end(producer, true);
        List<ErrorCode> replies = new ArrayList<>();
        scene.loop.call(
                () -> scene.coordinator.addPartitions(TransactionScene.ID, producer, Set.of(ONE), replies::add));
        assertThat(replies).isEmpty();
        scene.writeMarkers();
        assertThat(replies).containsExactly(ErrorCode.NONE);
        assertThat(scene.metadata().partitions()).containsExactly(ONE);
    }

    @Test
    void noMarkerLeavesBeforeTheDecisionIsReplicated() {
        scene.add(producer, ZERO);
        scene.journal.hold();
        assertThat(scene.end(producer, true)).isNull();
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scene.markers).isEmpty();
        scene.loop.call(scene.journal::confirm);
        assertThat(scene.markers).hasSize(1);
    }

    @Test
    void aDecisionThatTakesTooLongIsNotTakenBack() {
        scene.add(producer, ZERO);
        scene.journal.hold();
        scene.end(producer, true);
        scene.loop.call(() -> scene.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE));
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.scheduler.advance(1_000);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0]");
    }

    @Test
    void aDecisionThatIsRefusedMayBeMadeAgain() {
        scene.add(producer, ZERO);
        scene.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scene.journal.refuse(null);
        assertThat(scene.end(producer, false)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-0]");
    }

    @Test
    void aCompletionThatIsRefusedIsTriedAgain() {
        scene.add(producer, ZERO);
        scene.end(producer, true);
        scene.journal.refuse(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scene.writeMarkers();
        assertThat(scene.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
        scene.journal.refuse(null);
        scene.scheduler.advance(1_000);
        scene.writeMarkers();
        assertThat(scene.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    }

    /**
     * The completion is in the log and only its replicas are late: the producer has decided its next transaction since.
     */
    @Test
    void aCompletionThatReplicatesLateIsNotRepeated() {
        scene.add(producer, ZERO);
        scene.end(producer, true);
        scene.journal.hold();
        scene.writeMarkers();
        scene.journal.fail(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(scene.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);

        assertThat(scene.add(producer, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
        scene.scheduler.advance(1_000);

        assertThat(scene.markers).hasSize(1);
    }

    @Test
    void anotherCoordinatorFinishesWhatIsDecided() {
        scene.add(producer, ZERO, ONE);
        scene.end(producer, true);
        Sent before = scene.markers.remove(0);
        assertThat(before.isObsolete().getAsBoolean()).isFalse();

        scene.failOver();

        assertThat(before.isObsolete().getAsBoolean()).isTrue();
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0, orders-1]");
        int records = scene.journal.log().size();
        before.written().run();
        scene.scheduler.runReady();
        assertThat(scene.journal.log()).hasSize(records);
        scene.writeMarkers();
        assertThat(scene.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void anotherCoordinatorContinuesAnOpenTransaction() {
        scene.add(producer, ZERO);
        scene.failOver();
        assertThat(scene.markers).isEmpty();
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.add(producer, ONE)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("COMMIT [orders-0, orders-1]");
    }

    /** The producer may have begun its next transaction at a successor that this coordinator does not know of. */
    @Test
    void aReplacedCoordinatorAcknowledgesNoCommit() {
        scene.add(producer, ZERO);
        scene.end(producer, true);
        scene.writeMarkers();
        scene.journal.hold();

        List<ErrorCode> replies = new ArrayList<>();
        scene.loop.call(() -> {
            scene.coordinator.endTransaction(ID, producer, true, replies::add);
            scene.coordinator.endWithNextEpoch(ID, producer, true, result -> replies.add(result.error()));
            scene.journal.fail(ErrorCode.NOT_COORDINATOR);
        });

        assertThat(replies).containsExactly(ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void aReplacedCoordinatorRefusesNoProducer() {
        scene.journal.hold();

        for (TransactionalProducer caller :
                List.of(producer, epoch(producer, 1), new TransactionalProducer(1, (short) 0))) {
            assertThat(scene.end(caller, true)).isNull();
            assertThat(scene.endWithNextEpoch(caller, true)).isNull();
            assertThat(scene.verify(caller, ZERO)).isNull();
        }
        assertThat(scene.add(epoch(producer, 1), ZERO)).isNull();
        scene.journal.refuse(ErrorCode.NOT_COORDINATOR);
        assertThat(scene.initProducerId(epoch(producer, 1)).error()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void aReplacedCoordinatorAddsNoPartitionToAnEarlierTransaction() {
        scene.add(producer, ZERO);
        scene.journal.hold();

        assertThat(scene.add(producer, ZERO)).isNull();
    }

    @Test
    void aNewProducerFencesTheOneBefore() {
        TransactionalProducer next = scene.newProducer();
        assertThat(next).isEqualTo(epoch(producer, 1));
        assertThat(scene.add(producer, ZERO)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.add(new TransactionalProducer(1, (short) 1), ZERO))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(scene.add(next, ZERO)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aNewProducerAbortsTheOpenTransactionFirst() {
        scene.add(producer, ZERO);
        assertThat(scene.initProducerId(null).error()).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-0]");
        assertThat(scene.markers.get(0).marker().producerEpoch()).isEqualTo((short) 1);
        scene.writeMarkers();
        assertThat(scene.newProducer()).isEqualTo(epoch(producer, 2));
    }

    /** KIP-360. */
    @Test
    void aProducerThatContinuesAfterAnErrorGetsTheNextEpochOnce() {
        assertThat(scene.initProducerId(producer).producer()).isEqualTo(epoch(producer, 1));
        assertThat(scene.initProducerId(producer).producer()).isEqualTo(epoch(producer, 1));
        assertThat(scene.initProducerId(epoch(producer, 1)).producer()).isEqualTo(epoch(producer, 2));
        assertThat(scene.initProducerId(producer).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
        scene.newProducer();
        assertThat(scene.initProducerId(epoch(producer, 2)).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void aReplacedProducerEndsNoTransactionOfTheNext() {
        TransactionalProducer next = scene.initProducerId(producer).producer();
        scene.add(next, ZERO);
        assertThat(scene.initProducerId(producer).error()).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.state()).isEqualTo(TransactionState.ONGOING);
    }

    @Test
    void aProducerWithoutEpochsLeftGetsANewId() {
        TransactionalProducer last = epoch(producer, Short.MAX_VALUE - 1);
        scene.loop.call(() -> scene.ids.replay(new TransactionRecord(
                ID, new TransactionMetadata(last, null, TIMEOUT_MS, TransactionState.EMPTY, Set.of(), -1, 0, false))));
        TransactionalProducer next = scene.initProducerId(last).producer();
        assertThat(next.id()).isNotEqualTo(last.id());
        assertThat(next.epoch()).isZero();
        assertThat(scene.initProducerId(last).producer()).isEqualTo(next);
    }

    @Test
    void withoutProducerIdsTheClientTriesAgain() {
        scene.failOver();
        scene.loop.call(() -> scene.ids.replay(new TransactionRecord(ID, null)));
        scene.hasProducerIds = false;
        assertThat(scene.initProducerId(null).error()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        scene.hasProducerIds = true;
        assertThat(scene.initProducerId(null).error()).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void timeoutsOutOfBoundsAreRefused() {
        for (int timeoutMs : List.of(-1, 0, scene.config.maxTimeoutMs() + 1)) {
            assertThat(scene.<InitProducerIdResult>call(
                            reply -> scene.coordinator.initProducerId(ID, timeoutMs, null, false, reply)))
                    .extracting(InitProducerIdResult::error)
                    .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        }
    }

    @Test
    void theLongestTimeoutIsAccepted() {
        assertThat(scene.<InitProducerIdResult>call(
                        reply -> scene.coordinator.initProducerId(ID, scene.config.maxTimeoutMs(), null, false, reply)))
                .extracting(InitProducerIdResult::error)
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void oneRequestWaitsForAProducerIdAndFailsWithItsCoordinator() {
        List<Runnable> delayed = new ArrayList<>();
        scene.producerIdReplies = delayed::add;
        List<ErrorCode> replies = new ArrayList<>();
        Runnable request = () ->
                scene.coordinator.initProducerId("new", TIMEOUT_MS, null, false, result -> replies.add(result.error()));

        scene.loop.call(request);
        scene.loop.call(request);
        scene.failOver();
        delayed.forEach(scene.loop::call);

        assertThat(replies).containsExactly(ErrorCode.CONCURRENT_TRANSACTIONS, ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void eachPartitionIsVerifiedOnItsOwn() {
        scene.add(producer, ZERO);

        assertThat(scene.<Map<TopicPartition, ErrorCode>>call(
                        reply -> scene.coordinator.verifyPartitions(ID, producer, Set.of(ZERO, ONE), reply)))
                .isEqualTo(Map.of(ZERO, ErrorCode.NONE, ONE, ErrorCode.TRANSACTION_ABORTABLE));
        scene.journal.refuse(ErrorCode.NOT_COORDINATOR);
        assertThat(scene.verify(producer, ONE)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    /** Otherwise its records would follow the marker, in a transaction that never ends. */
    @Test
    void aPartitionOfTheEndingTransactionIsNotInTheNext() {
        scene.add(producer, ZERO);
        scene.end(producer, true);

        assertThat(scene.add(producer, ZERO)).isNull();
        scene.writeMarkers();

        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void aTransactionThatOutlivesItsTimeoutIsAborted() {
        scene.add(producer, ZERO);
        scene.scheduler.advance(TIMEOUT_MS);
        assertThat(scene.state()).isEqualTo(TransactionState.ONGOING);
        scene.scheduler.advance(scene.config.abortIntervalMs());
        assertThat(scene.markers).extracting(Sent::kind).containsExactly("ABORT [orders-0]");
        scene.writeMarkers();
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scene.newProducer()).isEqualTo(epoch(producer, 2));
    }

    @Test
    void anUnusedTransactionalIdExpires() {
        scene.add(producer, ZERO);
        scene.scheduler.advance(TIMEOUT_MS + scene.config.abortIntervalMs());
        // Its marker cannot be written.
        scene.scheduler.advance(2L * scene.config.idExpirationMs());
        assertThat(scene.state()).isEqualTo(TransactionState.PREPARE_ABORT);
        scene.writeMarkers();
        scene.scheduler.advance(scene.config.idExpirationMs() - 1L);
        assertThat(scene.ids.find(ID)).isNotNull();
        scene.scheduler.advance(scene.config.idExpirationIntervalMs() + 1L);
        assertThat(scene.ids.find(ID)).isNull();
        assertThat(scene.end(producer, true)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }

    /** KIP-890. */
    @Test
    void leadersLearnWhichPartitionsAreInTheTransaction() {
        scene.add(producer, ZERO);
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.NONE);
        assertThat(scene.verify(producer, ONE)).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
        scene.journal.hold();
        scene.add(producer, ONE);
        // A coordinator that takes over now would not know of the partition.
        assertThat(scene.verify(producer, ONE)).isNull();
        scene.loop.call(scene.journal::confirm);
        scene.end(producer, true);
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scene.writeMarkers();
        assertThat(scene.verify(producer, ZERO)).isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
    }

    @Test
    void anEndedTermDoesNothingMore() {
        scene.add(producer, ZERO);
        int records = scene.journal.log().size();
        scene.loop.call(scene.coordinator::end);
        scene.scheduler.advance(2L * scene.config.idExpirationIntervalMs());
        assertThat(scene.journal.log()).hasSize(records);
        assertThat(scene.scheduler.pending()).isZero();
    }
}
