package io.moldau.broker.metadata;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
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

    /** The entities that have settings here, but no node. */
    private final Set<ConfigEntity> substituted = new HashSet<>();

    private Substitute onMissing = (entity, before) -> Optional.empty();

    /** Decides what is in force when the node of an entity has gone. */
    @FunctionalInterface
    public interface Substitute {

        /** The settings that replace {@code before}; empty if the entity has none now. */
        Optional<Map<String, String>> of(ConfigEntity entity, Map<String, String> before);
    }

    /** @param loop the store's loop */
    public StoredConfigs(Loop loop) {
        this.loop = loop;
    }

    /** The stored settings of an entity; empty if it has none. Any thread. */
    public Map<String, String> of(ConfigEntity entity) {
        return stored.getOrDefault(entity, Map.of());
    }

    /** The names of the topics whose stored settings pass a test, sorted. Any thread. */
    public List<String> topics(Predicate<Map<String, String>> test) {
        return stored.entrySet().stream()
                .filter(each -> each.getKey().kind() == ConfigEntity.Kind.TOPICS && test.test(each.getValue()))
                .map(each -> each.getKey().name())
                .sorted()
                .toList();
    }

    /** Sets the substitute for missing nodes. Called at startup only. */
    public void onMissing(Substitute substitute) {
        onMissing = substitute;
    }

    /** Puts settings in force for an entity without a node. */
    public void substitute(ConfigEntity entity, Map<String, String> settings) {
        apply(entity, Optional.of(settings), true);
    }

    /** Whether the settings of an entity stand in for a missing node. On the store's loop. */
    public boolean isSubstituted(ConfigEntity entity) {
        return substituted.contains(entity);
    }

    /** Drops the substitute for the settings of an entity, unless stored ones have replaced it. */
    public void forget(ConfigEntity entity, Map<String, String> substitute) {
        if (substitute.equals(stored.get(entity))) {
            apply(entity, Optional.empty(), false);
        }
    }

    /** Whether the store has a node for an entity, with or without settings. Any thread. */
    public boolean has(ConfigEntity entity) {
        return stored.containsKey(entity);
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
        Optional<Map<String, String>> inForce =
                config.or(() -> has(entity) ? onMissing.of(entity, of(entity)) : Optional.empty());
        apply(entity, inForce, config.isEmpty() && inForce.isPresent());
    }

    private void apply(ConfigEntity entity, Optional<Map<String, String>> config, boolean isSubstitute) {
        boolean changesKind = isSubstitute ? substituted.add(entity) : substituted.remove(entity);
        if (!changesKind && config.equals(Optional.ofNullable(stored.get(entity)))) {
            return;
        }
        stored = config.isPresent() ? stored.plus(entity, Map.copyOf(config.get())) : stored.minus(entity);
        // Any ZooKeeper client may write settings: if one listener fails on a setting, the others still get it.
        listeners.forEach(listener -> ContainedLoop.contain(
                () -> listener.onConfig(entity, config),
                failure -> loop.onContained("applying the settings of " + entity.path(), failure)));
    }
}
