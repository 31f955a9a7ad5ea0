package io.moldau.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An operator raises and lowers the transaction version with Kafka's tool for features. */
class UpdateFeaturesTest {

    private static final int UPGRADE = 1;
    private static final int DOWNGRADE = 2;

    private final OneBroker broker = new OneBroker();
    private final ServedHandlers served =
            new ServedHandlers(broker.scheduler, new UpdateFeaturesHandler(broker.changes));

    private ErrorCode update(String feature, int level, int type, boolean validateOnly) {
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
        assertThat(response.errorCode()).isZero();
        assertThat(response.results())
                .singleElement()
                .satisfies(result -> assertThat(result.feature()).isEqualTo(feature));
        return ErrorCode.of(response.results().get(0).errorCode());
    }

    private int level() {
        return broker.currentConfig.get().settings().getInt("moldau.transaction.version");
    }

    @Test
    void theLevelRisesAndFalls() {
        assertThat(update("transaction.version", 2, UPGRADE, true)).isEqualTo(ErrorCode.NONE);
        assertThat(level()).isZero();
        assertThat(update("transaction.version", 2, UPGRADE, false)).isEqualTo(ErrorCode.NONE);
        assertThat(level()).isEqualTo(2);
        assertThat(update("transaction.version", 1, UPGRADE, false)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(update("transaction.version", 0, DOWNGRADE, false)).isEqualTo(ErrorCode.NONE);
        assertThat(level()).isZero();
    }

    @Test
    void otherFeaturesAndLevelsAreRefused() {
        assertThat(update("metadata.version", 1, UPGRADE, false)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(update("transaction.version", 3, UPGRADE, false)).isEqualTo(ErrorCode.INVALID_UPDATE_VERSION);
        assertThat(level()).isZero();
    }
}
