package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.controller.cluster.StoredNames;
import io.moldau.protocol.security.DelegationToken;
import io.moldau.protocol.security.Principal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * {@code /delegation_token/tokens/<id>}: one delegation token, without its HMAC; and the notification of its change.
 */
public final class TokenNode {
    /** The version that adds the requester. */
    private static final int VERSION = 3;

    private static final Pattern ID = Pattern.compile("[\\w-]+");

    private TokenNode() {}

    /** In version 1, the only one that Kafka before 3.3 reads, unless the requester is not the owner. */
    public static byte[] encode(DelegationToken token) {
        ObjectNode root = Json.versioned(token.requester().equals(token.owner()) ? 1 : VERSION)
                .put("tokenId", token.id())
                .put("owner", StoredNames.encode(token.owner().toString()))
                .put("tokenRequester", StoredNames.encode(token.requester().toString()))
                .put("issueTimestamp", token.issuedMs())
                .put("expiryTimestamp", token.expiryMs())
                .put("maxTimestamp", token.maxMs());
        ArrayNode renewers = root.putArray("renewers");
        token.renewers().forEach(renewer -> renewers.add(StoredNames.encode(renewer.toString())));
        return Json.bytes(root);
    }

    /**
     * Reads versions 1 to 3 of the node with this name, and throws {@link MalformedNodeException} for anything else.
     */
    public static DelegationToken decode(String id, byte[] data) {
        String what = "delegation token " + id;
        JsonNode root = Json.parse(what, data);
        int version = Json.requiredInt(what, root, "version");
        if (version < 1
                || version > VERSION
                || !Json.requiredText(what, root, "tokenId").equals(id)) {
            throw new MalformedNodeException(what + " has an unknown version, or the id of another token");
        }
        Principal owner = principal(what, root.path("owner"));
        List<Principal> renewers = new ArrayList<>();
        root.path("renewers").forEach(renewer -> renewers.add(principal(what, renewer)));
        // Without its times a token counts as expired.
        return new DelegationToken(
                id,
                owner,
                version < VERSION ? owner : principal(what, root.path("tokenRequester")),
                List.copyOf(renewers),
                root.path("issueTimestamp").asLong(),
                root.path("expiryTimestamp").asLong(),
                root.path("maxTimestamp").asLong());
    }

    /** The version of a node's format; throws {@link MalformedNodeException} if it has none. */
    public static int version(byte[] data) {
        String what = "delegation token";
        return Json.requiredInt(what, Json.parse(what, data), "version");
    }

    private static Principal principal(String what, JsonNode stored) {
        String text = StoredNames.decode(stored.asText());
        if (text == null || !text.contains(":")) {
            throw new MalformedNodeException(what + " has a principal without a type");
        }
        return Principal.parse(text);
    }

    /** Notifies all brokers that a token was created, changed or deleted. */
    public static StoreOp notification(String id) {
        return new StoreOp.Create(
                StorePaths.TOKEN_CHANGES + "/token_change_",
                id.getBytes(StandardCharsets.UTF_8),
                StoreOp.Lifetime.PERSISTENT_SEQUENTIAL);
    }

    /** The id in a notification; throws {@link MalformedNodeException} if it has none. */
    public static String notifiedId(byte[] data) {
        String id = new String(data, StandardCharsets.UTF_8);
        if (!ID.matcher(id).matches()) {
            throw new MalformedNodeException("the change of a delegation token has no token id");
        }
        return id;
    }
}
