package io.moldau.report;

import io.moldau.admin.ConfigAdmin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.config.ConfigEntry.Synonym;
import io.moldau.config.ConfigSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Dynamic settings in memory; each topic has the default of segment.ms as well. */
public final class FakeConfigs implements ConfigAdmin {

    private final Map<ConfigResource, Map<String, String>> settings = new LinkedHashMap<>();

    /** The dynamic settings of a resource, which exists from then on. */
    public Map<String, String> of(ConfigResource resource) {
        return settings.computeIfAbsent(resource, any -> new TreeMap<>());
    }

    @Override
    public CompletableFuture<Map<ConfigResource, List<ConfigValue>>> describe(
            Collection<ConfigResource> resources, Set<String> keys) {
        Map<ConfigResource, List<ConfigValue>> found = new LinkedHashMap<>();
        for (ConfigResource resource : resources) {
            if (settings.containsKey(resource) || resource.type() == ConfigResource.Type.BROKER) {
                List<ConfigValue> values = new ArrayList<>();
                of(resource).forEach((key, value) -> values.add(value(key, value, source(resource))));
                if (resource.type() == ConfigResource.Type.TOPIC) {
                    values.add(value("segment.ms", "604800000", ConfigSource.DEFAULT_CONFIG));
                }
                values.removeIf(value -> !keys.isEmpty() && !keys.contains(value.name()));
                found.put(resource, values);
            }
        }
        return CompletableFuture.completedFuture(found);
    }

    private static ConfigSource source(ConfigResource resource) {
        if (resource.type() == ConfigResource.Type.BROKER_LOGGER) {
            return ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
        }
        return resource.type() == ConfigResource.Type.TOPIC
                ? ConfigSource.DYNAMIC_TOPIC_CONFIG
                : resource.name().isEmpty()
                        ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                        : ConfigSource.DYNAMIC_BROKER_CONFIG;
    }

    private static ConfigValue value(String key, String value, ConfigSource source) {
        return new ConfigValue(key, value, source, false, false, List.of(new Synonym(key, value, source)));
    }

    @Override
    public CompletableFuture<Void> alter(ConfigResource resource, Map<String, String> set, Set<String> unset) {
        of(resource).putAll(set);
        of(resource).keySet().removeAll(unset);
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }

    @Override
    public CompletableFuture<Void> validate(ConfigResource resource, Map<String, String> set, Set<String> unset) {
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }
}
