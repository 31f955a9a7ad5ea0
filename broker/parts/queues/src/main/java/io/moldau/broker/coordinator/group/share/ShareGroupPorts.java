package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.Feature;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What share groups need of their broker. Any thread.
 *
 * @param settings the current ones of a group, by its id
 * @param disconnectTimeoutMs how long a member may be silent once its connection is closed; 0 for its session
 */
public record ShareGroupPorts(
        Supplier<MetadataImage> image,
        Supplier<FinalizedFeatures> features,
        Function<String, ShareSettings> settings,
        int disconnectTimeoutMs) {

    /** Whether the feature {@code share.version} is in force. */
    public boolean isOn() {
        return features.get().level(Feature.SHARE) > 0;
    }

    /** Whether it is known not to be; a broker that has just started knows neither. */
    public boolean isOff() {
        FinalizedFeatures now = features.get();
        return now.epoch() >= 0 && now.level(Feature.SHARE) == 0;
    }

    /**
     * The image, if a topic that it lacks does not exist.
     *
     * @throws ApiException COORDINATOR_LOAD_IN_PROGRESS until then
     */
    public MetadataImage completeImage() {
        MetadataImage known = image.get();
        if (!known.isComplete()) {
            throw new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the broker does not know all topics yet");
        }
        return known;
    }

    /** Like {@link #requireOn(FinalizedFeatures)}, with the levels of this moment. */
    public void requireOn() {
        requireOn(features.get());
    }

    /**
     * Requires that the feature is in force.
     *
     * @throws ApiException UNSUPPORTED_VERSION if it is off, which ends a consumer; else an error that it retries
     */
    public static void requireOn(FinalizedFeatures levels) {
        if (levels.level(Feature.SHARE) > 0) {
            return;
        }
        throw levels.epoch() < 0
                ? new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
                : new ApiException(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "share groups need the feature share.version, which is in force only while every broker is"
                                + " Moldau: see moldau feature list");
    }
}
