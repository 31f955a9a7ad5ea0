package io.moldau.controller.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The node with the wall times, in milliseconds, at which the most recently deleted topics were deleted. */
public final class DeletedTopicsNode {

    public static final String PARENT = "/moldau";
    public static final String PATH = PARENT + "/deleted_topics";

    /** About the largest size of the node, which each deletion writes and each broker then reads. */
    private static final int MAX_BYTES = 64 * 1024;

    private static final int BYTES_BESIDE_NAME = 17;

    private DeletedTopicsNode() {}

    /** Leaves out the oldest deletions if there are too many. */
    public static byte[] encode(Map<String, Long> deletedAtMs) {
        ObjectNode root = Json.versioned(1);
        ObjectNode topics = root.putObject("topics");
        List<Map.Entry<String, Long>> newestFirst = new ArrayList<>(new TreeMap<>(deletedAtMs).entrySet());
        newestFirst.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
        int bytes = 0;
        for (Map.Entry<String, Long> deletion : newestFirst) {
            bytes += deletion.getKey().length() + BYTES_BESIDE_NAME;
            if (bytes > MAX_BYTES) {
                break;
            }
            topics.put(deletion.getKey(), deletion.getValue());
        }
        return Json.bytes(root);
    }

    /** The times by topic; throws {@link MalformedNodeException} if the data is no JSON object. */
    public static Map<String, Long> decode(byte[] data) {
        Map<String, Long> deletedAtMs = new TreeMap<>();
        Json.parse(PATH, data)
                .path("topics")
                .properties()
                .forEach(topic ->
                        deletedAtMs.put(topic.getKey(), topic.getValue().asLong()));
        return deletedAtMs;
    }
}
