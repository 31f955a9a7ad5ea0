package io.moldau.broker.api.configs;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.NamedSettings;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.config.ConfigEntry;
import io.moldau.config.ConfigSource;
import io.moldau.config.Settings;
import io.moldau.config.UpdateScope;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lists every setting of a topic, a group, a subscription or this broker, with its value in force, its source and its documentation; and the
 * levels of this broker's loggers.
 */
public final class DescribeConfigsHandler implements ApiHandler<DescribeConfigsRequest> {

    private final CurrentBrokerConfig broker;
    private final int brokerId;
    private final TopicConfigs topics;
    private final MetadataCache metadata;
    private final Loggers loggers;
    private final GroupAndClientConfigs named;

    public DescribeConfigsHandler(
            CurrentBrokerConfig broker, int brokerId, TopicConfigs topics, MetadataCache metadata, Loggers loggers) {
        this(broker, brokerId, topics, metadata, loggers, GroupAndClientConfigs.NONE);
    }

    /** Describes groups and subscriptions as well. */
    public DescribeConfigsHandler(
            CurrentBrokerConfig broker,
            int brokerId,
            TopicConfigs topics,
            MetadataCache metadata,
            Loggers loggers,
            GroupAndClientConfigs named) {
        this.named = named;
        this.broker = broker;
        this.brokerId = brokerId;
        this.topics = topics;
        this.metadata = metadata;
        this.loggers = loggers;
    }

    @Override
    public void handle(Request request, DescribeConfigsRequest message) {
        request.respondWith(access -> answer(access, message, request.header().apiVersion()));
    }

    DescribeConfigsResponse answer(Access access, DescribeConfigsRequest message, int version) {
        Map<ConfigResource, Set<String>> wanted = new LinkedHashMap<>();
        for (DescribeConfigsResource requested : message.resources()) {
            ConfigResource resource = new ConfigResource(requested.resourceType(), requested.resourceName());
            List<String> keys = requested.configurationKeys();
            wanted.merge(resource, keys == null ? Set.of() : Set.copyOf(keys), DescribeConfigsHandler::both);
        }
        List<DescribeConfigsResult> results = new ArrayList<>(wanted.size());
        wanted.forEach((resource, keys) -> results.add(describe(access, message, version, resource, keys)));
        return DescribeConfigsResponse.builder().results(results).build();
    }

    /**
     * Merges the keys of a resource that a request names twice. The resource gets one result, because a result is much
     * longer than a resource in the request.
     */
    private static Set<String> both(Set<String> some, Set<String> others) {
        if (some.isEmpty() || others.isEmpty()) {
            return Set.of();
        }
        Set<String> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }

    /** @param keys empty for all keys */
    private DescribeConfigsResult describe(
            Access access, DescribeConfigsRequest message, int version, ConfigResource requested, Set<String> keys) {
        DescribeConfigsResult.Builder result =
                DescribeConfigsResult.builder().resourceType(requested.type()).resourceName(requested.name());
        try {
            requested
                    .denial(
                            access,
                            Permission.DESCRIBE_TOPIC_CONFIGS,
                            Permission.DESCRIBE_GROUP_CONFIGS,
                            Permission.DESCRIBE_CLUSTER_CONFIGS)
                    .ifPresent(denial -> {
                        throw denial;
                    });
            if (requested.type() == ConfigResource.BROKER_LOGGER) {
                return result.configs(loggers.describe(requested).stream()
                                .filter(logger -> keys.isEmpty() || keys.contains(logger.name()))
                                .toList())
                        .build();
            }
            boolean isBroker = requested.type() == ConfigResource.BROKER;
            List<DescribeConfigsResourceResult> configs =
                    entries(requested, name -> keys.isEmpty() || keys.contains(name)).stream()
                            .map(entry -> describe(message, version, entry, isBroker))
                            .toList();
            return result.configs(configs).build();
        } catch (ApiException e) {
            return result.errorCode(e.error().code())
                    .errorMessage(e.getMessage())
                    .build();
        }
    }

    private List<ConfigEntry> entries(ConfigResource resource, Predicate<String> wanted) {
        switch (resource.type()) {
            case ConfigResource.TOPIC -> {
                resource.requireTopic(metadata.image());
                return topics.of(resource.name()).settings().entries(wanted);
            }
            case ConfigResource.BROKER -> {
                Settings settings = broker.get().settings();
                return resource.brokerEntity(brokerId).equals(ConfigEntity.defaultBroker())
                        ? settings.entriesOf(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG).stream()
                                .filter(entry -> wanted.test(entry.key().name()))
                                .toList()
                        : settings.entries(wanted);
            }
            default -> {
                NamedSettings stored = named.ofType(resource.type()).orElseThrow(resource::unsupported);
                return GroupAndClientConfigs.validator(resource, broker.get().settings())
                        .inForce(stored.of(resource.name()))
                        .entries(wanted);
            }
        }
    }

    private static DescribeConfigsResourceResult describe(
            DescribeConfigsRequest message, int version, ConfigEntry entry, boolean isBroker) {
        DescribeConfigsResourceResult.Builder result = DescribeConfigsResourceResult.builder()
                .name(entry.key().name())
                .value(entry.value())
                .readOnly(isBroker && entry.key().scope() == UpdateScope.READ_ONLY)
                // Later versions have the source instead of this field.
                .isDefault(version == 0 && entry.isDefault())
                .configSource(entry.source().code())
                .isSensitive(entry.key().sensitive())
                .configType(entry.key().type().code())
                .documentation(message.includeDocumentation() ? entry.key().doc() : null);
        if (message.includeSynonyms()) {
            result.synonyms(entry.synonyms().stream()
                    .map(synonym -> DescribeConfigsSynonym.builder()
                            .name(synonym.name())
                            .value(synonym.value())
                            .source(synonym.source().code())
                            .build())
                    .toList());
        }
        return result.build();
    }
}
