package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * {@code /moldau/witness/<broker id>}: how many changes of the cluster a broker has counted. Only that broker writes
 * the node, so the count of a restored store stays below the one on the broker's disks. Kafka ignores it.
 */
public final class WitnessNode {

    /** The parent of all brokers' nodes. A migration by any release copies what lies below {@code /moldau}. */
    public static final String PARENT = RulesNode.PARENT + "/witness";

    private WitnessNode() {}

    public static String path(int brokerId) {
        return PARENT + "/" + brokerId;
    }

    public static byte[] encode(long count) {
        return Json.bytes(Json.versioned(1).put("count", count));
    }

    /** The count; 0 for a malformed node, which proves nothing. */
    public static long decode(byte[] data) {
        try {
            JsonNode count = Json.parse("a witness", data).path("count");
            return count.canConvertToLong() ? count.longValue() : 0;
        } catch (MalformedNodeException e) {
            return 0;
        }
    }
}
