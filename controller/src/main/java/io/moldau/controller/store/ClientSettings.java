package io.moldau.controller.store;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.ConfigEntity.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the settings of clients: quotas of users, client ids and addresses, and credentials of users. Requests that
 * describe them read the store, so that they see a change which another broker has just confirmed.
 */
public final class ClientSettings {

    private ClientSettings() {}

    /**
     * Reads all settings of clients that the cluster stores; entities without any are left out. On the store's loop.
     */
    public static void read(MetadataStore store, Consumer<Outcome<Map<ConfigEntity, Map<String, String>>>> done) {
        ConfigEntities.list(store, List.of(Kind.USERS, Kind.CLIENTS, Kind.IPS), listed -> {
            if (listed.isDone()) {
                settings(store, listed.value(), done);
            } else {
                done.accept(listed.refusal());
            }
        });
    }

    private static void settings(
            MetadataStore store,
            List<ConfigEntity> entities,
            Consumer<Outcome<Map<ConfigEntity, Map<String, String>>>> done) {
        List<String> paths = entities.stream().map(StorePaths::config).toList();
        BulkRead.nodes(
                store,
                paths,
                read -> done.accept(read.map(nodes -> {
                    Map<ConfigEntity, Map<String, String>> found = new HashMap<>();
                    for (ConfigEntity entity : entities) {
                        StoredNode node = nodes.get(StorePaths.config(entity));
                        Map<String, String> settings =
                                node == null ? Map.of() : ConfigNode.decode(entity.path(), node.data());
                        if (!settings.isEmpty()) {
                            found.put(entity, settings);
                        }
                    }
                    return found;
                })));
    }
}
