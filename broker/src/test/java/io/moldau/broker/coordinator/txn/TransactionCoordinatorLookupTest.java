package io.moldau.broker.coordinator.txn;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.cluster.OneBroker;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.FeatureNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Producers get an epoch with each transaction (KIP-890) where that is allowed and every live broker is Moldau. */
class TransactionCoordinatorLookupTest {

    private final OneBroker broker = new OneBroker();
    private final TransactionCoordinatorLookup lookup =
            new TransactionCoordinatorLookup(broker.store, broker.metadata::image);

    @BeforeEach
    void followBrokers() {
        broker.loop.call(() -> {
            broker.metadata.listen(lookup::onImage);
            lookup.allow(2);
            lookup.onImage(broker.metadata.image());
        });
        broker.scheduler.runReady();
    }

    private void commit(StoreOp op) {
        broker.loop.call(() -> broker.store.commit(
                List.of(op), outcome -> assertThat(outcome.isDone()).isTrue()));
        broker.scheduler.runReady();
    }

    private void join(int id, boolean isKafka) {
        Endpoint endpoint = new Endpoint(OneBroker.LISTENER, SecurityProtocol.PLAINTEXT, "h" + id, 9092);
        String registration = new String(new BrokerNode(List.of(endpoint), null, -1, 0).encode(), UTF_8);
        String field = ",\"moldau_transaction_version\":2";
        assertThat(registration).contains(field);
        commit(StoreOp.create(
                StorePaths.broker(id), (isKafka ? registration.replace(field, "") : registration).getBytes(UTF_8)));
    }

    private void leave(int id) {
        commit(new StoreOp.Delete(StorePaths.broker(id), StoreOp.ANY_VERSION));
    }

    @Test
    void aKafkaBrokerTakesTheFeatureAwayAsLongAsItLives() {
        FinalizedFeatures alone = lookup.features();
        assertThat(alone.transactionVersion()).isEqualTo(2);
        join(2, false);
        FinalizedFeatures two = lookup.features();
        assertThat(two.transactionVersion()).isEqualTo(2);
        join(3, true);
        FinalizedFeatures mixed = lookup.features();
        assertThat(mixed.transactionVersion()).isZero();
        leave(3);
        FinalizedFeatures again = lookup.features();
        assertThat(again.transactionVersion()).isEqualTo(2);
        join(3, true);
        FinalizedFeatures last = lookup.features();
        assertThat(last.transactionVersion()).isZero();
        assertThat(List.of(mixed, last))
                .as("clients believe the highest epoch")
                .allMatch(off -> off.epoch() > Math.max(two.epoch(), again.epoch()));
    }

    @Test
    void producersGetVersionTwoOnlyIfTheOperatorAllowsIt() {
        assertThat(broker.config.settings().getInt(FinalizedFeatures.TRANSACTION_VERSION_KEY))
                .isZero();
        var unasked = new TransactionCoordinatorLookup(broker.store, broker.metadata::image);
        broker.loop.call(() -> unasked.onImage(broker.metadata.image()));
        broker.scheduler.runReady();

        assertThat(unasked.features().transactionVersion()).isZero();
        assertThat(unasked.features().epoch()).as("overrules any broker epoch").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theFeaturesOfAKafkaBrokerOverruleVersionTwo() {
        int[] kafkaEpoch = {-1};
        broker.loop.call(() -> broker.store.read(
                FeatureNode.PATH,
                read -> kafkaEpoch[0] = read.value().orElseThrow().version()));
        broker.scheduler.runReady();

        assertThat(lookup.features().transactionVersion()).isEqualTo(2);
        assertThat(lookup.features().epoch()).isNotNegative().isLessThan(kafkaEpoch[0]);
    }

    /** The controller may not notice that the broker was away. */
    @Test
    void aBrokerMayComeBackAsAnotherKind() {
        join(2, true);
        broker.loop.call(() -> {
            broker.store.commit(List.of(new StoreOp.Delete(StorePaths.broker(2), StoreOp.ANY_VERSION)), outcome -> {});
            Endpoint endpoint = new Endpoint(OneBroker.LISTENER, SecurityProtocol.PLAINTEXT, "h2", 9092);
            broker.store.commit(
                    List.of(StoreOp.create(
                            StorePaths.broker(2), new BrokerNode(List.of(endpoint), null, -1, 0).encode())),
                    outcome -> {});
        });
        broker.scheduler.runReady();
        assertThat(lookup.features().transactionVersion()).isEqualTo(2);
    }
}
