package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** {@code /admin/reassign_partitions}: a reassignment as tools wrote it before there was a request for it. */
public final class ReassignmentNode {

    private ReassignmentNode() {}

    /** The data for these target replicas. */
    public static byte[] encode(Map<TopicPartition, List<Integer>> targets) {
        ObjectNode root = Json.versioned(1);
        ArrayNode partitions = root.putArray("partitions");
        targets.forEach((partition, replicas) -> partitions
                .addObject()
                .put("topic", partition.topic())
                .put("partition", partition.partition())
                .set("replicas", Json.ints(replicas)));
        return Json.bytes(root);
    }

    /** The target replicas of each partition, the preferred leader first. */
    public static Map<TopicPartition, List<Integer>> decode(byte[] data) {
        String what = "reassignment";
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
        for (JsonNode partition : Json.parse(what, data).path("partitions")) {
            targets.put(
                    new TopicPartition(
                            Json.requiredText(what, partition, "topic"),
                            Json.requiredInt(what, partition, "partition")),
                    Json.intList(what, partition.path("replicas")));
        }
        return targets;
    }
}
