package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.controller.cluster.ConfigEntity;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code /config/changes/config_change_<seq>}: names an entity whose settings changed. Version 1 is read as well. */
public final class ConfigChangeNode {

    private ConfigChangeNode() {}

    /** Notifies every broker that the settings of {@code entity} changed. */
    public static StoreOp notification(ConfigEntity entity) {
        return new StoreOp.Create(
                StorePaths.configChangePrefix(), encode(entity), StoreOp.Lifetime.PERSISTENT_SEQUENTIAL);
    }

    static byte[] encode(ConfigEntity entity) {
        return Json.bytes(Json.versioned(2).put("entity_path", entity.path()));
    }

    /** The entity, or empty when it is of a kind this broker does not know. */
    public static Optional<ConfigEntity> decode(byte[] data) {
        String what = "config change";
        JsonNode root = Json.parse(what, data);
        String path = root.path("version").asInt() == 1
                ? Json.requiredText(what, root, "entity_type") + "/" + Json.requiredText(what, root, "entity_name")
                : Json.requiredText(what, root, "entity_path");
        if (!Stream.of(path.split("/", -1)).allMatch(StorePaths::isValidName)) {
            throw new MalformedNodeException(what + " names no valid node");
        }
        for (ConfigEntity.Kind kind : ConfigEntity.Kind.values()) {
            String prefix = kind.path() + "/";
            if (path.startsWith(prefix)) {
                return Optional.of(new ConfigEntity(kind, path.substring(prefix.length())));
            }
        }
        return Optional.empty();
    }
}
