package io.moldau.broker.api.cluster;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.Duplicates;
import io.moldau.broker.api.configs.ConfigChanges;
import io.moldau.broker.api.configs.ConfigResource;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.network.Request;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.message.UpdateFeaturesResponse;
import io.moldau.protocol.message.UpdateFeaturesResponse.UpdatableFeatureResult;
import io.moldau.protocol.runtime.Gather;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Raises or lowers the levels of {@link Feature features} (KIP-584). A level is a setting for all brokers, so any broker
 * can store it. Lowering it loses nothing: brokers understand every level that they know, whichever is in force.
 */
public final class UpdateFeaturesHandler implements ApiHandler<UpdateFeaturesRequest> {

    private static final int UPGRADE = 1;
    private static final int UNSAFE_DOWNGRADE = 3;

    /** From this version on, a request has one result: all of its updates are stored, or none. */
    private static final int ATOMIC_SINCE = 2;

    private final ConfigChanges changes;
    private final FeatureLevels levels;

    public UpdateFeaturesHandler(ConfigChanges changes, FeatureLevels levels) {
        this.changes = changes;
        this.levels = levels;
    }

    @Override
    public void handle(Request request, UpdateFeaturesRequest message) {
        if (!Duplicates.in(message.featureUpdates().stream()
                        .map(FeatureUpdateKey::feature)
                        .toList())
                .isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names a feature twice");
        }
        if (request.header().apiVersion() >= ATOMIC_SINCE) {
            update(
                    request,
                    message.featureUpdates(),
                    message.validateOnly(),
                    error -> request.respond(error.map(refusal -> failure(message, refusal))
                            .orElseGet(() -> UpdateFeaturesResponse.builder()
                                    .errorMessage(null)
                                    .build())));
            return;
        }
        Gather.<FeatureUpdateKey, UpdatableFeatureResult>each(
                request.loop(),
                message.featureUpdates(),
                (update, done) -> update(
                        request,
                        List.of(update),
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
            Request request,
            List<FeatureUpdateKey> updates,
            boolean validateOnly,
            Consumer<Optional<ApiException>> done) {
        Map<String, String> settings = new TreeMap<>();
        for (FeatureUpdateKey update : updates) {
            try {
                settings.put(checked(update).key(), Integer.toString(update.maxVersionLevel()));
            } catch (ApiException e) {
                done.accept(Optional.of(
                        request.header().apiVersion() < ATOMIC_SINCE
                                ? e
                                : refusal((updates.size() > 1 ? update.feature() + ": " : "") + e.getMessage())));
                return;
            }
        }
        changes.change(
                new ConfigResource(ConfigResource.BROKER, ""),
                (validator, before) -> {
                    request.requireAwaited();
                    Map<String, String> after = new TreeMap<>(before);
                    after.putAll(settings);
                    return after;
                },
                validateOnly,
                done);
    }

    /** The feature of an update that may be stored. */
    private Feature checked(FeatureUpdateKey update) {
        Feature feature = Feature.named(update.feature())
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INVALID_REQUEST,
                        "this cluster has no such feature, only "
                                + Feature.all().stream().map(Feature::name).collect(Collectors.joining(", "))));
        if (update.upgradeType() < UPGRADE || update.upgradeType() > UNSAFE_DOWNGRADE) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "no update has the type " + update.upgradeType());
        }
        int level = update.maxVersionLevel();
        int stored = levels.allowed(feature);
        boolean lowers = update.allowDowngrade() || update.upgradeType() != UPGRADE;
        List<Integer> lacking = levels.lacking(feature, level);
        Optional<String> obstacle =
                feature.equals(Feature.REMOTE) && level > 0 ? levels.obstacleToTiering() : Optional.empty();
        if (level < 0 || level > feature.highest()) {
            throw refusal("the levels are 0 to " + feature.highest());
        } else if (lowers ? level > stored : level < stored) {
            throw refusal("the level is " + stored + "; only " + (lowers ? "an upgrade raises" : "a downgrade lowers")
                    + " it");
        } else if (!lowers && obstacle.isPresent()) {
            throw refusal(obstacle.get());
        } else if (!lowers && !lacking.isEmpty()) {
            throw refusal("brokers " + lacking + " do not know level " + level
                    + "; replace them with this release of Moldau first");
        }
        return feature;
    }

    private static ApiException refusal(String reason) {
        return new ApiException(ErrorCode.INVALID_UPDATE_VERSION, reason);
    }

    @Override
    public ApiMessage failure(UpdateFeaturesRequest message, ApiException error) {
        return UpdateFeaturesResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
