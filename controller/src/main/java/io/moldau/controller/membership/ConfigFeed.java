package io.moldau.controller.membership;

import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigEntities;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the dynamic settings of all entities: reads all of them at the start of a session, then the settings of
 * each entity that a change notification names. Lives on the store's loop.
 */
public final class ConfigFeed implements Feed {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigFeed.class);

    private final MetadataStore store;
    private final Listener listener;
    private final ChangeNotifications notifications;

    /** The entities that had settings at the last read: each session checks whether they still do. */
    private final Set<ConfigEntity> known = new HashSet<>();

    /** Entities whose settings could not be read; there may be no notification for them. */
    private final Set<ConfigEntity> unread = new HashSet<>();

    /** Counts the reconnections to the store. */
    private int reconnects;

    /** Counts the watches on the topics' settings: only the latest is renewed. */
    private int listings;

    /** Receives settings, on the store's loop. */
    @FunctionalInterface
    public interface Listener {

        /** {@code config} holds the settings of {@code entity} as they are now; empty when their node was deleted. */
        void onConfig(ConfigEntity entity, Optional<Map<String, String>> config);
    }

    public ConfigFeed(MetadataStore store, Listener listener) {
        this.store = store;
        this.listener = listener;
        this.notifications = new ChangeNotifications(
                store, StorePaths.CONFIG_CHANGES, done -> readAll(new LinkedHashSet<>(known), done), this::readChanged);
    }

    @Override
    public void start(Consumer<Outcome<Boolean>> done) {
        notifications.start(done);
        watchTopics(++listings);
    }

    @Override
    public void resume() {
        reconnects++;
        notifications.resume();
        repeatReads();
        watchTopics(++listings);
    }

    /** A tool that deletes the node of a topic's settings sends no notification. */
    private void watchTopics(int listing) {
        if (listing != listings) {
            return;
        }
        store.children(StorePaths.configs(ConfigEntity.Kind.TOPICS), () -> watchTopics(listing), listed -> {
            if (listed.isDone() || listed.failedWith(StoreError.NO_NODE)) {
                Set<String> names = new HashSet<>(listed.isDone() ? listed.value() : List.of());
                known.stream()
                        .filter(entity -> entity.kind() == ConfigEntity.Kind.TOPICS && !names.contains(entity.name()))
                        .sorted(Comparator.comparing(ConfigEntity::name))
                        .toList()
                        .forEach(entity -> refresh(entity, read -> {}));
            }
        });
    }

    /**
     * Notes an entity whose settings this broker has applied from its own write. If the session ends before the
     * notification is read, the next session still finds out whether they were deleted meanwhile.
     */
    public void track(ConfigEntity entity) {
        known.add(entity);
    }

    private void readChanged(byte[] notification, Consumer<Outcome<Boolean>> done) {
        read(ConfigChangeNode.decode(notification).stream().toList(), done);
    }

    private void repeatReads() {
        List<ConfigEntity> again = List.copyOf(unread);
        unread.clear();
        again.forEach(entity -> refresh(entity, read -> {}));
    }

    /**
     * Reads the settings of one entity now, without waiting for a notification. There is none for the settings that a
     * topic is created with.
     *
     * @param done runs when the listener has received them, or they could not be read: then the listener receives them
     *     after the reconnection
     */
    public void refresh(ConfigEntity entity, Consumer<Outcome<Boolean>> done) {
        int reconnectsAtSend = reconnects;
        read(List.of(entity), outcome -> {
            if (!outcome.isDone()) {
                LOG.warn("cannot read the settings of {} yet: {}", entity.path(), outcome);
                unread.add(entity);
                if (reconnectsAtSend != reconnects) {
                    // The connection is back already.
                    repeatReads();
                }
            }
            done.accept(outcome);
        });
    }

    private void readAll(Set<ConfigEntity> entities, Consumer<Outcome<Boolean>> done) {
        ConfigEntities.list(store, List.of(ConfigEntity.Kind.values()), outcome -> {
            if (outcome.isDone()) {
                entities.addAll(outcome.value());
                read(entities, done);
            } else {
                done.accept(outcome.refusal());
            }
        });
    }

    private void read(Collection<ConfigEntity> entities, Consumer<Outcome<Boolean>> done) {
        List<String> paths = entities.stream().map(StorePaths::config).toList();
        BulkRead.nodes(store, paths, outcome -> {
            if (!outcome.isDone()) {
                done.accept(outcome.refusal());
                return;
            }
            for (ConfigEntity entity : entities) {
                notify(entity, Optional.ofNullable(outcome.value().get(StorePaths.config(entity))));
            }
            done.accept(Outcome.done(true));
        });
    }

    private void notify(ConfigEntity entity, Optional<StoredNode> node) {
        boolean isFirst = !known.contains(entity);
        if (node.isPresent()) {
            known.add(entity);
        } else if (entity.kind() == ConfigEntity.Kind.BROKERS && !isFirst) {
            // No tool deletes such a node, and retention may depend on it.
            LOG.warn("keeps the previous settings of {}: their node is missing", entity.path());
            return;
        } else {
            known.remove(entity);
        }
        try {
            listener.onConfig(entity, node.map(n -> ConfigNode.decode(entity.path(), n.data())));
        } catch (MalformedNodeException e) {
            LOG.error("keeps the previous settings: {}", e.getMessage());
            if (isFirst && entity.kind() == ConfigEntity.Kind.TOPICS) {
                listener.onConfig(entity, Optional.of(Map.of(TopicConfig.UNCONFIRMED, "true")));
            }
        }
    }
}
