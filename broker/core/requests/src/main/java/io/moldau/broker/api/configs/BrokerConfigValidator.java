package io.moldau.broker.api.configs;

import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.KeyTable;
import io.moldau.config.LogMoveConfig;
import io.moldau.config.RemoteConfig;
import io.moldau.config.Settings;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The dynamic settings of one broker, or of all brokers (KIP-226).
 *
 * @param defaults the settings of all brokers
 * @param broker the configuration in force on this broker
 */
record BrokerConfigValidator(ConfigEntity entity, Map<String, String> defaults, BrokerConfig broker)
        implements ConfigValidator {

    private boolean isForAll() {
        return entity.equals(ConfigEntity.defaultBroker());
    }

    @Override
    public KeyTable keys() {
        return KeyTable.broker();
    }

    @Override
    public Optional<String> problemOf(String name, String value) {
        return BrokerOverrides.problemOf(name, value, isForAll())
                .or(() -> name.equals(LogMoveConfig.CORDONED)
                        ? LogMoveConfig.problemOfCordon(value, broker.settings())
                        : Optional.empty());
    }

    @Override
    public ApiException refusal(String problem) {
        return new ApiException(ErrorCode.INVALID_REQUEST, problem);
    }

    @Override
    public Settings inForce(Map<String, String> overrides) {
        return withOverrides(overrides, ignored -> {}).settings();
    }

    @Override
    public List<String> contradictions(Map<String, String> overrides) {
        List<String> found = new ArrayList<>();
        BrokerConfig config = withOverrides(overrides, found::add);
        config.contradiction().ifPresent(found::add);
        RemoteConfig remote = RemoteConfig.of(config.settings());
        if (remote.enabled()) {
            found.addAll(remote.contradictions());
        }
        return found;
    }

    /** @param own this broker's stored settings, which stay above a change for all */
    BrokerConfig proposed(Map<String, String> overrides, Map<String, String> own) {
        return broker.withOverrides(
                isForAll() ? new BrokerOverrides(own, overrides) : new BrokerOverrides(overrides, defaults),
                ignored -> {});
    }

    BrokerConfig withOverrides(Map<String, String> overrides, Consumer<String> ignored) {
        BrokerOverrides set =
                isForAll() ? new BrokerOverrides(Map.of(), overrides) : new BrokerOverrides(overrides, defaults);
        return broker.withOverrides(set, ignored);
    }
}
