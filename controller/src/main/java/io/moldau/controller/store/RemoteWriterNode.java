package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code /moldau/remote_writer}: the tokens that this cluster's brokers have last offered to the bucket. A copy of the
 * cluster shares only those from before it was made. Kafka ignores the node. Immutable.
 *
 * @param era rises when an operator settles which cluster writes the bucket
 * @param sequence the number of the last token
 * @param tokens the latest ones, oldest first
 */
public record RemoteWriterNode(int era, long sequence, List<String> tokens) {
    public static final String PATH = RulesNode.PARENT + "/remote_writer";

    private static final int VERSION = 1;
    private static final int MAX_TOKENS = 64;

    /** With a further token. */
    public RemoteWriterNode with(String token) {
        List<String> all = new ArrayList<>(tokens.subList(tokens.size() < MAX_TOKENS ? 0 : 1, tokens.size()));
        all.add(token);
        return new RemoteWriterNode(era, sequence + 1, List.copyOf(all));
    }

    /** Whether a token is this cluster's, or so old that the node has dropped it: a bucket from a backup has such a one. */
    public boolean accepts(long number, String token) {
        return tokens.contains(token) || number <= sequence - MAX_TOKENS;
    }

    public byte[] encode() {
        ObjectNode root = Json.versioned(VERSION).put("era", era).put("sequence", sequence);
        tokens.forEach(root.putArray("tokens")::add);
        return Json.bytes(root);
    }

    /** Throws {@link MalformedNodeException} also for a version that this release does not know. */
    public static RemoteWriterNode decode(byte[] data) {
        JsonNode root = Json.parse(PATH, data);
        int version = Json.requiredInt(PATH, root, "version");
        if (version != VERSION) {
            throw new MalformedNodeException(PATH + " has version " + version + ", and this release knows " + VERSION);
        } else if (!root.path("sequence").isIntegralNumber()
                || !root.path("tokens").isArray()) {
            throw new MalformedNodeException(PATH + " lacks its tokens");
        }
        List<String> tokens = new ArrayList<>();
        root.path("tokens").forEach(token -> tokens.add(token.asText()));
        return new RemoteWriterNode(
                Json.requiredInt(PATH, root, "era"), root.path("sequence").asLong(), List.copyOf(tokens));
    }
}
