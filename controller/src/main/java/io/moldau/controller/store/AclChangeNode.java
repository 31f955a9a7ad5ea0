package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.nio.charset.StandardCharsets;

/**
 * {@code acl_changes_<seq>}: names a resource pattern whose ACLs changed. Literal patterns are plain text below
 * {@code /kafka-acl-changes}, prefixed ones JSON below {@code /kafka-acl-extended-changes} (KIP-290).
 */
public final class AclChangeNode {

    private static final String WHAT = "ACL change";

    private AclChangeNode() {}

    /** The parent of the notifications about such patterns. */
    public static String directory(PatternType patternType) {
        return patternType == PatternType.LITERAL ? "/kafka-acl-changes" : "/kafka-acl-extended-changes";
    }

    /** Notifies every broker that the ACLs of a pattern changed. */
    public static StoreOp notification(ResourcePattern pattern) {
        byte[] data = pattern.patternType() == PatternType.LITERAL
                ? (pattern.type() + ":" + pattern.name()).getBytes(StandardCharsets.UTF_8)
                : Json.bytes(Json.versioned(1)
                        .put("resourceType", pattern.type().name())
                        .put("name", pattern.name())
                        .put("patternType", pattern.patternType().name()));
        return new StoreOp.Create(
                directory(pattern.patternType()) + "/acl_changes_", data, StoreOp.Lifetime.PERSISTENT_SEQUENTIAL);
    }

    /**
     * The pattern that a notification in the directory of {@code patternType} names.
     *
     * @throws MalformedNodeException if it names none
     */
    public static ResourcePattern decode(PatternType patternType, byte[] data) {
        if (patternType == PatternType.LITERAL) {
            String[] parts = new String(data, StandardCharsets.UTF_8).split(":", 2);
            return pattern(parts[0], parts.length == 2 ? parts[1] : "", patternType);
        }
        JsonNode root = Json.parse(WHAT, data);
        return pattern(
                Json.requiredText(WHAT, root, "resourceType"), Json.requiredText(WHAT, root, "name"), patternType);
    }

    private static ResourcePattern pattern(String type, String name, PatternType patternType) {
        ResourcePattern pattern =
                new ResourcePattern(AclNode.constant(WHAT, ResourceType.class, type), name, patternType);
        if (!AclNode.isStorable(pattern)) {
            throw new MalformedNodeException(WHAT + " names no valid resource");
        }
        return pattern;
    }
}
