package io.moldau.broker.api.configs;

import io.moldau.broker.metadata.NamedSettings;
import io.moldau.config.GroupOverrides;
import io.moldau.config.KeyTable;
import io.moldau.config.MetricsSubscription;
import io.moldau.config.Settings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The config resources that Kafka 3.9 lacks: groups, and subscriptions to the metrics of clients. Any thread. */
public final class GroupAndClientConfigs {

    /** Refuses both kinds, as Kafka 3.9 does. */
    public static final GroupAndClientConfigs NONE = new GroupAndClientConfigs(Map.of(), () -> false);

    private final Map<Byte, NamedSettings> byType;
    private final BooleanSupplier isKnownToAll;

    /** @param isKnownToAll whether every live broker applies these settings */
    public GroupAndClientConfigs(NamedSettings groups, NamedSettings subscriptions, BooleanSupplier isKnownToAll) {
        this(Map.of(ConfigResource.GROUP, groups, ConfigResource.CLIENT_METRICS, subscriptions), isKnownToAll);
    }

    private GroupAndClientConfigs(Map<Byte, NamedSettings> byType, BooleanSupplier isKnownToAll) {
        this.byType = byType;
        this.isKnownToAll = isKnownToAll;
    }

    /** The stored settings of a type of resource; empty for topics, brokers and unknown types. */
    Optional<NamedSettings> ofType(byte type) {
        return Optional.ofNullable(byType.get(type));
    }

    /** Refuses a change while some broker would not apply it. */
    void requireKnownToAll() {
        if (!isKnownToAll.getAsBoolean()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "settings of groups and subscriptions can change only while every broker is Moldau 0.5.0 or later");
        }
    }

    /** The rules for a group or a subscription. */
    static ConfigValidator validator(ConfigResource resource, Settings broker) {
        boolean isGroup = resource.type() == ConfigResource.GROUP;
        if (resource.name().isEmpty()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "the " + (isGroup ? "group" : "subscription") + " has no name");
        }
        return isGroup ? new OfGroup(broker) : new OfSubscription(broker);
    }

    private record OfGroup(Settings broker) implements ConfigValidator {
        @Override
        public KeyTable keys() {
            return KeyTable.group();
        }

        @Override
        public Optional<String> problemOf(String name, String value) {
            return GroupOverrides.problemOf(name, value, broker);
        }

        @Override
        public ApiException refusal(String problem) {
            return new ApiException(ErrorCode.INVALID_CONFIG, problem);
        }

        @Override
        public Settings inForce(Map<String, String> overrides) {
            return GroupOverrides.settings(overrides, broker);
        }

        @Override
        public List<String> contradictions(Map<String, String> overrides) {
            return GroupOverrides.contradictionsIn(overrides, broker);
        }
    }

    private record OfSubscription(Settings broker) implements ConfigValidator {
        @Override
        public KeyTable keys() {
            return KeyTable.subscription();
        }

        /** Kafka has another error for an unknown key, and for an interval that is a number but out of bounds. */
        @Override
        public void check(String name, String value) {
            problemOf(name, value).ifPresent(problem -> {
                boolean isOutOfBounds = name.equals(MetricsSubscription.INTERVAL)
                        && value.strip().matches("-?\\d{1,9}");
                throw keys().find(name) == null || isOutOfBounds
                        ? new ApiException(ErrorCode.INVALID_REQUEST, problem)
                        : refusal(problem);
            });
        }

        @Override
        public Optional<String> problemOf(String name, String value) {
            return MetricsSubscription.problemOf(name, value);
        }

        @Override
        public ApiException refusal(String problem) {
            return new ApiException(ErrorCode.INVALID_CONFIG, problem);
        }

        @Override
        public Settings inForce(Map<String, String> overrides) {
            return MetricsSubscription.settings(overrides, broker);
        }

        @Override
        public List<String> contradictions(Map<String, String> overrides) {
            return List.of();
        }
    }
}
