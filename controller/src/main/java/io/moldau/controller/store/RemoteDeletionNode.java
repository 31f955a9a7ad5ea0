package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.protocol.wire.Uuid;

/**
 * {@code /moldau/remote_deletions/<topic id>}: proves that a topic was deleted, until its directory in the bucket is
 * gone. The controller creates it before it deletes the topic's first node. Kafka ignores it.
 */
public final class RemoteDeletionNode {

    /** The parent of these nodes. Backups and migrations copy what lies below {@code /moldau}. */
    public static final String PARENT = RulesNode.PARENT + "/remote_deletions";

    private static final int VERSION = 1;

    private RemoteDeletionNode() {}

    public static String path(Uuid topicId) {
        return PARENT + "/" + topicId;
    }

    public static byte[] encode(String topic) {
        return Json.bytes(Json.versioned(VERSION).put("topic", topic));
    }

    /** The topic's name; throws {@link MalformedNodeException} also for a version that this release does not know. */
    public static String decode(byte[] data) {
        String what = "a node in " + PARENT;
        JsonNode root = Json.parse(what, data);
        int version = Json.requiredInt(what, root, "version");
        String topic = Json.requiredText(what, root, "topic");
        if (version != VERSION) {
            throw new MalformedNodeException(what + " has version " + version + ", and this release knows " + VERSION);
        } else if (!StorePaths.isValidName(topic)) {
            throw new MalformedNodeException(what + " names no topic");
        }
        return topic;
    }
}
