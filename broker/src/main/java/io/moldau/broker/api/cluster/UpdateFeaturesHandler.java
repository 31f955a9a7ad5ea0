package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import io.moldau.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;

/**
 * Refuses every update of a versioned feature, as Kafka with ZooKeeper does. If the broker did not offer the API,
 * clients would report it as too old.
 */
public final class UpdateFeaturesHandler implements ApiHandler<UpdateFeaturesRequest> {

    @Override
    public ApiKey api() {
        return ApiKey.UPDATE_FEATURES;
    }

    @Override
    public void handle(Request request, UpdateFeaturesRequest message) {
        request.respond(UpdateFeaturesResponse.builder()
                .errorMessage(null)
                .results(message.featureUpdates().stream()
                        .map(update -> new UpdatableFeatureResult(
                                update.feature(), ErrorCode.INVALID_REQUEST.code(), "this cluster has no such feature"))
                        .toList())
                .build());
    }

    @Override
    public ApiMessage failure(UpdateFeaturesRequest message, ApiException error) {
        return UpdateFeaturesResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
