package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Background;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What groups of the consumer protocol need of their broker. Any thread.
 *
 * @param topicsCreated grows after {@code image} has got a new topic
 * @param settings the current ones of a group, by its id
 * @param disconnectTimeoutMs how long a dynamic member may be silent once its connection is closed; 0 for its session
 * @param background matches patterns against the names of topics
 */
public record ConsumerPorts(
        Supplier<MetadataImage> image,
        LongSupplier topicsCreated,
        Supplier<FinalizedFeatures> features,
        Function<String, ConsumerProtocolConfig> settings,
        int disconnectTimeoutMs,
        Background background) {

    /** Whether the feature {@code group.version} is in force. */
    public boolean isOn() {
        return features.get().level(Feature.GROUPS) > 0;
    }

    /** Whether it is known not to be; a broker that has just started knows neither. */
    boolean isOff() {
        FinalizedFeatures now = features.get();
        return now.epoch() >= 0 && now.level(Feature.GROUPS) == 0;
    }

    /**
     * Requires that the feature is in force.
     *
     * @throws ApiException UNSUPPORTED_VERSION if it is off, which ends a consumer; else an error that it retries
     */
    public void requireOn() {
        if (isOff()) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "group.protocol=consumer needs the feature group.version, which is in force only while every"
                            + " broker is Moldau: see moldau feature list");
        } else if (!isOn()) {
            throw new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        }
    }

    /** The image, if a topic that it lacks does not exist. */
    MetadataImage completeImage() {
        MetadataImage known = image.get();
        if (!known.isComplete()) {
            throw new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the broker does not know all topics yet");
        }
        return known;
    }
}
