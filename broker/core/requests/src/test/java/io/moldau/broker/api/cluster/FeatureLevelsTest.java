package io.moldau.broker.api.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.config.Endpoint;
import io.moldau.config.Feature;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.FeatureNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import io.moldau.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A level is in force where the operator allows it and every live broker knows it; UpdateFeatures stores it. */
class FeatureLevelsTest {

    private static final String NAME = "transaction.version";
    private static final int UPGRADE = 1;
    private static final int DOWNGRADE = 2;

    private final OneBroker broker = new OneBroker();
    private final FeatureLevels levels = broker.followFeatures();
    private final ServedHandlers served =
            new ServedHandlers(broker.scheduler, new UpdateFeaturesHandler(broker.changes, levels));

    private UpdatableFeatureResult ask(String feature, int level, int type, boolean validateOnly) {
        UpdateFeaturesRequest request = UpdateFeaturesRequest.builder()
                .featureUpdates(List.of(FeatureUpdateKey.builder()
                        .feature(feature)
                        .maxVersionLevel((short) level)
                        .upgradeType((byte) type)
                        .build()))
                .validateOnly(validateOnly)
                .build();
        UpdateFeaturesResponse response =
                served.ask(request, UpdateFeaturesResponse.class).response();
        broker.scheduler.runReady();
        assertThat(response.errorCode()).isZero();
        assertThat(response.results())
                .extracting(UpdatableFeatureResult::feature)
                .containsExactly(feature);
        return response.results().get(0);
    }

    private ErrorCode update(int level, int type) {
        return ErrorCode.of(ask(NAME, level, type, false).errorCode());
    }

    private int stored() {
        return broker.currentConfig.get().settings().getInt("moldau.transaction.version");
    }

    private int inForce() {
        return levels.inForce().level(Feature.TRANSACTIONS);
    }

    @Test
    void theLevelRisesAndFalls() {
        assertThat(ask(NAME, 2, UPGRADE, true).errorCode()).isZero();
        assertThat(stored()).isZero();
        assertThat(levels.mayHaveProducersOfVersion2()).isFalse();
        assertThat(update(2, UPGRADE)).isEqualTo(ErrorCode.NONE);
        assertThat(List.of(stored(), inForce())).containsOnly(2);
        assertThat(update(1, UPGRADE)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(update(0, DOWNGRADE)).isEqualTo(ErrorCode.NONE);
        assertThat(List.of(stored(), inForce())).containsOnly(0);
        assertThat(levels.mayHaveProducersOfVersion2()).isTrue();
    }

    @Test
    void otherFeaturesAndLevelsAreRefused() {
        assertThat(ErrorCode.of(ask("metadata.version", 1, UPGRADE, false).errorCode()))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(update(2, 0)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(List.of(update(3, UPGRADE), update(-1, DOWNGRADE), update(2, DOWNGRADE)))
                .containsOnly(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(stored()).isZero();
    }

    @Test
    void besideKafkaTheLevelFallsAndDoesNotRise() {
        update(2, UPGRADE);
        join(3, true);
        assertThat(update(0, DOWNGRADE)).isEqualTo(ErrorCode.NONE);
        assertThat(ask(NAME, 2, UPGRADE, false).errorMessage()).startsWith("brokers [3] do not know level 2");
        leave(3);
        assertThat(List.of(stored(), inForce())).containsOnly(0);
    }

    @Test
    void loweringOverrulesTheSettingOfOneBroker() {
        broker.loop.call(() -> broker.changes.write(
                ConfigEntity.broker(1), none -> Map.of(Feature.TRANSACTIONS.key(), "2"), error -> {}));
        broker.scheduler.runReady();
        assertThat(inForce()).isEqualTo(2);
        assertThat(update(0, DOWNGRADE)).isEqualTo(ErrorCode.NONE);
        assertThat(inForce()).isZero();
    }

    private void commit(StoreOp op) {
        broker.loop.call(() -> broker.store.commit(
                List.of(op), outcome -> assertThat(outcome.isDone()).isTrue()));
        broker.scheduler.runReady();
    }

    private void join(int id, boolean isKafka) {
        Endpoint endpoint = new Endpoint(OneBroker.LISTENER, SecurityProtocol.PLAINTEXT, "h" + id, 9092);
        String registration = new String(new BrokerNode(List.of(endpoint), null, -1, 0).encode(), UTF_8);
        String field =
                ",\"moldau_group_version\":1,\"moldau_share_version\":1,\"moldau_partition_version\":2,\"moldau_transaction_version\":2";
        assertThat(registration).contains(field);
        commit(StoreOp.create(
                StorePaths.broker(id), (isKafka ? registration.replace(field, "") : registration).getBytes(UTF_8)));
    }

    private void leave(int id) {
        commit(new StoreOp.Delete(StorePaths.broker(id), StoreOp.ANY_VERSION));
    }

    @Test
    void aKafkaBrokerTakesTheFeatureAwayAsLongAsItLives() {
        update(2, UPGRADE);
        FinalizedFeatures alone = levels.inForce();
        assertThat(alone.level(Feature.TRANSACTIONS)).isEqualTo(2);
        join(2, false);
        FinalizedFeatures two = levels.inForce();
        assertThat(two.level(Feature.TRANSACTIONS)).isEqualTo(2);
        join(3, true);
        FinalizedFeatures mixed = levels.inForce();
        assertThat(mixed.level(Feature.TRANSACTIONS)).isZero();
        leave(3);
        FinalizedFeatures again = levels.inForce();
        assertThat(again.level(Feature.TRANSACTIONS)).isEqualTo(2);
        join(3, true);
        FinalizedFeatures last = levels.inForce();
        assertThat(last.level(Feature.TRANSACTIONS)).isZero();
        assertThat(List.of(mixed, last))
                .as("clients believe the highest epoch")
                .allMatch(off -> off.epoch() > Math.max(two.epoch(), again.epoch()));
    }

    @Test
    void theEpochFollowsTheTransactionVersionAlone() {
        ask(Feature.GROUPS.name(), 1, UPGRADE, false);
        assertThat(levels.inForce().level(Feature.GROUPS)).isOne();
        assertThat(levels.inForce().epoch()).isEqualTo(Long.MAX_VALUE);
        update(2, UPGRADE);
        assertThat(levels.inForce().epoch()).isZero();
        ask(Feature.GROUPS.name(), 0, DOWNGRADE, false);
        assertThat(levels.inForce().level(Feature.GROUPS)).isZero();
        assertThat(levels.inForce().epoch()).isZero();
    }

    @Test
    void theVersionsOfKafka4AreOfferedWhileNoOlderBrokerLives() {
        assertThat(levels.inForce().offersKafka4()).isTrue();
        join(2, true);
        assertThat(levels.inForce().offersKafka4()).isFalse();
        leave(2);
        assertThat(levels.inForce().offersKafka4()).isTrue();
    }

    @Test
    void theOfferIsDecidedBeforeAControllerHasNamedTheBrokers() {
        assertThat(atStart().inForce().offersKafka4()).isTrue();
        join(2, true);
        assertThat(atStart().inForce().offersKafka4()).isFalse();
    }

    private FeatureLevels atStart() {
        List<FeatureLevels> started = new ArrayList<>();
        broker.loop.call(() -> started.add(
                FeatureLevels.follow(broker.store, new MetadataCache(broker.loop), broker.currentConfig, false)));
        broker.scheduler.runReady();
        assertThat(started.get(0).firstReading()).isCompleted();
        return started.get(0);
    }

    @Test
    void version2StoresAllUpdatesOrNone() {
        assertThat(raiseBoth(9).errorMessage()).isEqualTo("group.version: the levels are 0 to 1");
        assertThat(stored()).isZero();
        assertThat(raiseBoth(1).errorCode()).isZero();
        assertThat(List.of(inForce(), levels.inForce().level(Feature.GROUPS))).containsExactly(2, 1);
    }

    private UpdateFeaturesResponse raiseBoth(int groupVersion) {
        List<FeatureUpdateKey> updates = List.of(
                new FeatureUpdateKey(NAME, (short) 2, false, (byte) UPGRADE),
                new FeatureUpdateKey(Feature.GROUPS.name(), (short) groupVersion, false, (byte) UPGRADE));
        return served.ask(new UpdateFeaturesRequest(1_000, updates, false), 2, UpdateFeaturesResponse.class)
                .response();
    }

    @Test
    void producersGetVersionTwoOnlyIfTheOperatorAllowsIt() {
        assertThat(List.of(stored(), inForce())).containsOnly(0);
        assertThat(levels.inForce().epoch()).as("overrules any broker epoch").isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void theFeaturesOfAKafkaBrokerOverruleVersionTwo() {
        update(2, UPGRADE);
        int[] kafkaEpoch = {-1};
        broker.loop.call(() -> broker.store.read(
                FeatureNode.PATH,
                read -> kafkaEpoch[0] = read.value().orElseThrow().version()));
        broker.scheduler.runReady();

        assertThat(levels.inForce().level(Feature.TRANSACTIONS)).isEqualTo(2);
        assertThat(levels.inForce().epoch()).isNotNegative().isLessThan(kafkaEpoch[0]);
    }

    /** The controller may not notice that the broker was away. */
    @Test
    void aBrokerMayComeBackAsAnotherKind() {
        update(2, UPGRADE);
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
        assertThat(levels.inForce().level(Feature.TRANSACTIONS)).isEqualTo(2);
    }
}
