package io.moldau.plugins;

import io.moldau.broker.api.configs.AlterConfigPolicyPort;
import io.moldau.broker.api.topics.CreateTopicPolicyPort;
import io.moldau.config.BrokerConfig;
import io.moldau.config.PluginConfig;
import io.moldau.controller.policy.NewTopic;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.HashMap;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.jspecify.annotations.Nullable;

/** Runs a {@link CreateTopicPolicy} and an {@link AlterConfigPolicy}. */
final class PolicyAdapter implements Adapter {

    private static final String CREATE = "create.topic.policy.class.name";
    private static final String ALTER = "alter.config.policy.class.name";

    /** The text goes into a string of the protocol, which holds 32,767 bytes. */
    private static final int MAX_MESSAGE_CHARS = 8_000;

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        PluginConfig plugins = PluginConfig.of(config.settings());
        plugins.single(CREATE)
                .ifPresent(named -> host.offer(
                        CREATE, named.className(), portOf(host.configured(named, CreateTopicPolicy.class, config))));
        plugins.single(ALTER)
                .ifPresent(named -> host.offer(
                        ALTER, named.className(), portOf(host.configured(named, AlterConfigPolicy.class, config))));
    }

    static CreateTopicPolicyPort portOf(CreateTopicPolicy policy) {
        return topic -> refusalOf(() -> policy.validate(describe(topic)));
    }

    static AlterConfigPolicyPort portOf(AlterConfigPolicy policy) {
        return (type, name, settings) -> {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.forId(type), name);
            try {
                return refusalOf(() -> policy.validate(new AlterConfigPolicy.RequestMetadata(resource, settings)));
            } catch (IllegalArgumentException e) {
                return refusal(ErrorCode.INVALID_CONFIG, e.getMessage());
            }
        };
    }

    private static CreateTopicPolicy.RequestMetadata describe(NewTopic topic) {
        boolean isAssigned = !topic.assignments().isEmpty();
        return new CreateTopicPolicy.RequestMetadata(
                topic.name(),
                isAssigned ? null : topic.partitions(),
                isAssigned ? null : (short) topic.replicationFactor(),
                isAssigned ? new HashMap<>(topic.assignments()) : null,
                new HashMap<>(topic.configs()));
    }

    /** An exception that has an error of the protocol is a decision; any other is a failure, and is thrown on. */
    private static Optional<ApiException> refusalOf(Runnable validation) {
        try {
            validation.run();
            return Optional.empty();
        } catch (ConfigException e) {
            return refusal(ErrorCode.INVALID_CONFIG, e.getMessage());
        } catch (RuntimeException e) {
            ErrorCode error = ErrorCode.of(Errors.forException(e).code());
            if (error == ErrorCode.UNKNOWN_SERVER_ERROR) {
                throw e;
            }
            return refusal(error, Errors.maybeUnwrapException(e).getMessage());
        }
    }

    private static Optional<ApiException> refusal(ErrorCode error, @Nullable String message) {
        String text = Objects.requireNonNullElse(message, error.message());
        return Optional.of(new ApiException(error, text.substring(0, Math.min(text.length(), MAX_MESSAGE_CHARS))));
    }
}
