package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.controller.cluster.Assignment;
import io.moldau.protocol.wire.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * {@code /brokers/topics/<t>}: the replicas of a topic's partitions. Written in version 3, read from 1 on.
 *
 * @param id null when an old broker created the topic without one, or an old tool has rewritten the node
 */
public record TopicNode(@Nullable Uuid id, Map<Integer, Assignment> assignments) {

    public byte[] encode() {
        ObjectNode root = Json.versioned(3);
        if (id != null) {
            root.put("topic_id", id.toString());
        }
        ObjectNode partitions = root.putObject("partitions");
        ObjectNode adding = root.putObject("adding_replicas");
        ObjectNode removing = root.putObject("removing_replicas");
        new TreeMap<>(assignments).forEach((partition, assignment) -> {
            String key = Integer.toString(partition);
            partitions.set(key, Json.ints(assignment.replicas()));
            if (!assignment.adding().isEmpty()) {
                adding.set(key, Json.ints(assignment.adding()));
            }
            if (!assignment.removing().isEmpty()) {
                removing.set(key, Json.ints(assignment.removing()));
            }
        });
        return Json.bytes(root);
    }

    public static TopicNode decode(String name, byte[] data) {
        String what = "topic " + name;
        JsonNode root = Json.parse(what, data);
        JsonNode adding = root.path("adding_replicas");
        JsonNode removing = root.path("removing_replicas");
        Map<Integer, Assignment> assignments = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : root.path("partitions").properties()) {
            String key = entry.getKey();
            List<Integer> replicas = Json.intList(what, entry.getValue());
            if (replicas.isEmpty() || new HashSet<>(replicas).size() < replicas.size()) {
                throw new MalformedNodeException(
                        what + " has a partition without replicas, or with the same one twice");
            }
            assignments.put(
                    partitionNumber(what, key),
                    new Assignment(
                            replicas, optionalInts(what, adding.path(key)), optionalInts(what, removing.path(key))));
        }
        JsonNode id = root.path("topic_id");
        Uuid topicId = id.isTextual() ? uuid(what, id.textValue()) : null;
        return new TopicNode(Uuid.ZERO.equals(topicId) ? null : topicId, assignments);
    }

    private static List<Integer> optionalInts(String what, JsonNode node) {
        return node.isMissingNode() || node.isNull() ? List.of() : Json.intList(what, node);
    }

    /**
     * Accepts only what {@link StorePaths#numbers} accepts: the controller would keep recreating any other partition.
     */
    private static int partitionNumber(String what, String key) {
        if (!StorePaths.isNumber(key)) {
            throw new MalformedNodeException(what + " has a partition that is no number");
        }
        return Integer.parseInt(key);
    }

    private static Uuid uuid(String what, String text) {
        try {
            return Uuid.parse(text);
        } catch (IllegalArgumentException e) {
            throw new MalformedNodeException(what + " has a malformed id", e);
        }
    }
}
