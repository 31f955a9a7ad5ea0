package io.moldau.broker.api.configs;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.BrokerConfig;
import io.moldau.config.KeyTable;
import io.moldau.config.Settings;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The settings of a topic. */
record TopicConfigValidator(String topic, BrokerConfig broker, MetadataImage cluster, TieringRules tiering)
        implements ConfigValidator {

    @Override
    public KeyTable keys() {
        return KeyTable.topic();
    }

    @Override
    public Optional<String> problemOf(String name, String value) {
        return TopicConfig.problemOf(name, value);
    }

    @Override
    public ApiException refusal(String problem) {
        return new ApiException(ErrorCode.INVALID_CONFIG, problem);
    }

    @Override
    public Settings inForce(Map<String, String> overrides) {
        return TopicConfig.ofStored(overrides, broker, ignored -> {}).settings();
    }

    @Override
    public List<String> contradictions(Map<String, String> overrides) {
        return TopicConfig.contradictionsIn(overrides, broker);
    }

    @Override
    public Optional<String> problemOfChange(Map<String, String> before, Map<String, String> after) {
        return tiering.problemOf(topic, before, after, cluster);
    }
}
