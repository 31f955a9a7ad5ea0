package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of all groups, or of all subscriptions, by name. They are not below {@code /config}, because Kafka 3.9
 * rejects change notifications for them. One node needs no notifications, and takes any text as a name.
 */
public enum NamedSettingsNode {
    GROUPS("group_configs"),
    SUBSCRIPTIONS("client_metrics");

    /** The parent of both nodes. */
    public static final String PARENT = "/moldau";

    private static final int VERSION = 1;

    private final String path;

    NamedSettingsNode(String name) {
        this.path = PARENT + "/" + name;
    }

    /** The path of the node. */
    public String path() {
        return path;
    }

    /** The data of the node. */
    public byte[] encode(Map<String, Map<String, String>> byName) {
        ObjectNode root = Json.versioned(VERSION);
        ObjectNode configs = root.putObject("configs");
        new TreeMap<>(byName)
                .forEach((name, settings) -> new TreeMap<>(settings).forEach(configs.putObject(name)::put));
        return Json.bytes(root);
    }

    /**
     * Reads the node into a new map; one without data has no settings.
     *
     * @throws MalformedNodeException if the data is no JSON object, or of another version
     */
    public Map<String, Map<String, String>> decode(byte[] data) {
        Map<String, Map<String, String>> byName = new TreeMap<>();
        if (data.length == 0) {
            return byName;
        }
        JsonNode root = Json.parse(path, data);
        if (Json.requiredInt(path, root, "version") != VERSION) {
            throw new MalformedNodeException(path + " has a version that this release does not know");
        }
        for (Map.Entry<String, JsonNode> named : root.path("configs").properties()) {
            Map<String, String> settings = new TreeMap<>();
            named.getValue()
                    .properties()
                    .forEach(setting ->
                            settings.put(setting.getKey(), setting.getValue().asText()));
            byName.put(named.getKey(), settings);
        }
        return byName;
    }
}
