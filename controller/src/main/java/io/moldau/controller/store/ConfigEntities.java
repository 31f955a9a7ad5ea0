package io.moldau.controller.store;

import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.ConfigEntity.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Lists the entities that have a node. A client id of one user is below the user: {@code users/alice/clients/app}. */
public final class ConfigEntities {

    private ConfigEntities() {}

    /** Lists all entities of these kinds. On the store's loop. */
    public static void list(MetadataStore store, List<Kind> kinds, Consumer<Outcome<List<ConfigEntity>>> done) {
        BulkRead.children(store, kinds.stream().map(StorePaths::configs).toList(), listed -> {
            if (!listed.isDone()) {
                done.accept(listed.refusal());
                return;
            }
            List<ConfigEntity> entities = new ArrayList<>();
            for (Kind kind : kinds) {
                listed.value()
                        .getOrDefault(StorePaths.configs(kind), List.of())
                        .forEach(name -> entities.add(new ConfigEntity(kind, name)));
            }
            addClientsOfUsers(store, entities, done);
        });
    }

    private static void addClientsOfUsers(
            MetadataStore store, List<ConfigEntity> entities, Consumer<Outcome<List<ConfigEntity>>> done) {
        List<ConfigEntity> parents = entities.stream()
                .filter(entity -> entity.kind() == Kind.USERS)
                .map(user -> new ConfigEntity(Kind.USERS, user.name() + "/clients"))
                .toList();
        BulkRead.children(
                store,
                parents.stream().map(StorePaths::config).toList(),
                listed -> done.accept(listed.map(below -> {
                    for (ConfigEntity parent : parents) {
                        below.getOrDefault(StorePaths.config(parent), List.of())
                                .forEach(
                                        name -> entities.add(new ConfigEntity(Kind.USERS, parent.name() + "/" + name)));
                    }
                    return entities;
                })));
    }
}
