package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.txn.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import io.moldau.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.transport.client.ClusterFeatures;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Raises or lowers the one feature of a cluster, {@code transaction.version} (KIP-584). Its level is a setting for all
 * brokers, so any broker can store it. Lowering it loses nothing: brokers understand every version at every level.
 */
public final class UpdateFeaturesHandler implements ApiHandler<UpdateFeaturesRequest> {

    /** The type of an update that may not lower the level. */
    private static final int UPGRADE = 1;

    private final ConfigChanges changes;

    public UpdateFeaturesHandler(ConfigChanges changes) {
        this.changes = changes;
    }

    @Override
    public ApiKey api() {
        return ApiKey.UPDATE_FEATURES;
    }

    @Override
    public void handle(Request request, UpdateFeaturesRequest message) {
        if (!Duplicates.in(message.featureUpdates().stream()
                        .map(FeatureUpdateKey::feature)
                        .toList())
                .isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names a feature twice");
        }
        Gather.<FeatureUpdateKey, UpdatableFeatureResult>each(
                request.loop(),
                message.featureUpdates(),
                (update, done) -> update(
                        request,
                        update,
                        message.validateOnly(),
                        error -> done.accept(new UpdatableFeatureResult(
                                update.feature(),
                                error.map(ApiException::error)
                                        .orElse(ErrorCode.NONE)
                                        .code(),
                                error.map(ApiException::getMessage).orElse(null)))),
                results -> request.respond(UpdateFeaturesResponse.builder()
                        .errorMessage(null)
                        .results(results)
                        .build()));
    }

    private void update(
            Request request, FeatureUpdateKey update, boolean validateOnly, Consumer<Optional<ApiException>> done) {
        int level = Math.max(0, update.maxVersionLevel());
        if (!update.feature().equals(ClusterFeatures.TRANSACTION_VERSION)) {
            done.accept(Optional.of(new ApiException(ErrorCode.INVALID_REQUEST, "this cluster has no such feature")));
            return;
        } else if (level > FinalizedFeatures.EPOCH_PER_TRANSACTION) {
            done.accept(Optional.of(new ApiException(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "the highest level is " + FinalizedFeatures.EPOCH_PER_TRANSACTION)));
            return;
        }
        int current = changes.brokerConfig().settings().getInt(FinalizedFeatures.TRANSACTION_VERSION_KEY);
        if (level < current && !update.allowDowngrade() && update.upgradeType() == UPGRADE) {
            done.accept(Optional.of(new ApiException(
                    ErrorCode.INVALID_UPDATE_VERSION, "the level is " + current + "; only a downgrade lowers it")));
            return;
        }
        changes.change(
                new ConfigResource(ConfigResource.BROKER, ""),
                (validator, before) -> {
                    request.requireAwaited();
                    Map<String, String> after = new TreeMap<>(before);
                    after.put(FinalizedFeatures.TRANSACTION_VERSION_KEY, Integer.toString(level));
                    return after;
                },
                validateOnly,
                done);
    }

    @Override
    public ApiMessage failure(UpdateFeaturesRequest message, ApiException error) {
        return UpdateFeaturesResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
