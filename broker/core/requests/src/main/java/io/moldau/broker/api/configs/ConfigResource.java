package io.moldau.broker.api.configs;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.policy.TopicNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.security.acl.ResourcePattern;
import java.util.Comparator;
import java.util.Optional;

/** The resource whose settings a request names, by type and name. */
public record ConfigResource(byte type, String name) implements Comparable<ConfigResource> {

    private static final Comparator<ConfigResource> ORDER =
            Comparator.comparing(ConfigResource::name).thenComparingInt(ConfigResource::type);

    public static final byte TOPIC = 2;
    public static final byte BROKER = 4;
    static final byte BROKER_LOGGER = 8;
    static final byte CLIENT_METRICS = 16;
    static final byte GROUP = 32;

    @Override
    public int compareTo(ConfigResource other) {
        return ORDER.compare(this, other);
    }

    /** The error for a client that lacks its permission; every resource but a topic or a group belongs to the cluster. */
    Optional<ApiException> denial(Access access, Permission onTopic, Permission onGroup, Permission onCluster) {
        Permission needed = type == TOPIC ? onTopic : type == GROUP ? onGroup : onCluster;
        return access.allows(needed, needed == onCluster ? ResourcePattern.CLUSTER_NAME : name)
                ? Optional.empty()
                : Optional.of(new ApiException(needed.type().denial()));
    }

    /** Refuses an invalid topic name and a topic that does not exist. */
    void requireTopic(MetadataImage image) {
        TopicNames.problemOf(name).ifPresent(problem -> {
            throw new ApiException(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
        });
        if (image.topic(name) == null) {
            throw new ApiException(
                    image.unknownTopicError(),
                    image.isComplete()
                            ? "there is no topic of this name"
                            : "this broker has not received cluster metadata yet");
        }
    }

    /**
     * This broker, or all brokers for an empty name. Refuses any other broker: each one knows only its own settings.
     */
    ConfigEntity brokerEntity(int brokerId) {
        if (name.isEmpty()) {
            return ConfigEntity.defaultBroker();
        } else if (!name.equals(Integer.toString(brokerId))) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "this is broker " + brokerId + ", which knows no settings of other brokers");
        }
        return ConfigEntity.broker(brokerId);
    }

    /** Refuses any broker but this one: only a broker itself knows the log levels of its process. */
    void requireBroker(int brokerId) {
        if (!name.equals(Integer.toString(brokerId))) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "this is broker " + brokerId + ", not '" + name + "'");
        }
    }

    ApiException unsupported() {
        return new ApiException(
                ErrorCode.INVALID_REQUEST,
                type == BROKER_LOGGER
                        ? "log levels are changed one by one, by IncrementalAlterConfigs"
                        : "resources of type " + type + " have no settings here");
    }
}
