package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * {@code /moldau/rules}: the rule files that operators have loaded. They are valid only together.
 *
 * @param files the text of each file, by its name
 */
public record RulesNode(SortedMap<String, String> files) {
    public static final String PARENT = "/moldau";
    public static final String PATH = PARENT + "/rules";

    private static final String WHAT = "the node " + PATH;

    public byte[] encode() {
        ObjectNode root = Json.versioned(1);
        files.forEach(root.putObject("files")::put);
        return Json.bytes(root);
    }

    /** Reads the node; one without data has no files. */
    public static RulesNode decode(byte[] data) {
        SortedMap<String, String> files = new TreeMap<>();
        if (data.length > 0) {
            JsonNode stored = Json.parse(WHAT, data).path("files");
            stored.fieldNames().forEachRemaining(name -> files.put(name, Json.requiredText(WHAT, stored, name)));
        }
        return new RulesNode(files);
    }
}
