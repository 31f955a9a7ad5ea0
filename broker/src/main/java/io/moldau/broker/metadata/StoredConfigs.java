package io.moldau.broker.metadata;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The settings of topics, brokers and clients as the cluster stores them, valid or not. Any thread may read; {@link
 * #onConfig} is for the store's loop alone.
 */
public final class StoredConfigs implements ConfigFeed.Listener {

    private final Loop loop;
    private final List<ConfigFeed.Listener> listeners = new ArrayList<>();
    private volatile HashPMap<ConfigEntity, Map<String, String>> stored = HashTreePMap.empty();

    /** @param loop the store's loop */
    public StoredConfigs(Loop loop) {
        this.loop = loop;
    }

    /** The stored settings of an entity; empty if it has none. Any thread. */
    public Map<String, String> of(ConfigEntity entity) {
        return stored.getOrDefault(entity, Map.of());
    }

    /**
     * Notifies {@code listener} of all settings now and of each later change, after the listeners registered before it.
     * Called at startup only, on the store's loop.
     */
    public void listen(ConfigFeed.Listener listener) {
        stored.forEach((entity, config) -> listener.onConfig(entity, Optional.of(config)));
        listeners.add(listener);
    }

    /** Replaces the settings of an entity with those now stored. */
    @Override
    public void onConfig(ConfigEntity entity, Optional<Map<String, String>> config) {
        if (config.equals(Optional.ofNullable(stored.get(entity)))) {
            return;
        }
        stored = config.isPresent() ? stored.plus(entity, Map.copyOf(config.get())) : stored.minus(entity);
        // Any ZooKeeper client may write settings: if one listener fails on a setting, the others still get it.
        listeners.forEach(listener -> ContainedLoop.contain(
                () -> listener.onConfig(entity, config),
                failure -> loop.onContained("applying the settings of " + entity.path(), failure)));
    }
}
