package io.moldau.controller.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.moldau.protocol.security.acl.AclConstant;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * {@code /kafka-acl/<type>/<name>} and {@code /kafka-acl-extended/prefixed/<type>/<name>}: the ACL entries of one
 * literal or prefixed resource pattern.
 */
public final class AclNode {

    private static final String LITERAL = "/kafka-acl";
    private static final String EXTENDED = "/kafka-acl-extended";
    private static final String PREFIXED = EXTENDED + "/prefixed";
    private static final int VERSION = 1;

    /** The resource types that have a directory. */
    public static final List<ResourceType> TYPES = Stream.of(ResourceType.values())
            .filter(type -> type != ResourceType.ANY)
            .toList();

    private AclNode() {}

    /** The parents of all ACL nodes and of their notifications, parents first. */
    public static List<String> layout() {
        List<String> paths = new ArrayList<>(List.of(LITERAL, EXTENDED, PREFIXED));
        for (PatternType patternType : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
            paths.add(AclChangeNode.directory(patternType));
            TYPES.forEach(type -> paths.add(directory(type, patternType)));
        }
        return paths;
    }

    /** The parent of the nodes of such patterns. */
    public static String directory(ResourceType type, PatternType patternType) {
        return (patternType == PatternType.LITERAL ? LITERAL : PREFIXED) + "/" + type.title();
    }

    /** The node of a pattern for which {@link #isStorable} holds. */
    public static String path(ResourcePattern pattern) {
        return directory(pattern.type(), pattern.patternType()) + "/" + pattern.name();
    }

    /** Whether a pattern can have a node. Kafka does not encode names, so ZooKeeper's rules for paths apply. */
    public static boolean isStorable(ResourcePattern pattern) {
        return pattern.type() != ResourceType.ANY
                && pattern.patternType().isSpecific()
                && StorePaths.isValidName(pattern.name());
    }

    /** The data of a node with these entries. */
    public static byte[] encode(Collection<AclEntry> entries) {
        ObjectNode root = Json.versioned(VERSION);
        ArrayNode acls = root.putArray("acls");
        for (AclEntry entry : entries) {
            acls.addObject()
                    .put("principal", entry.principal())
                    .put("permissionType", entry.permission().title())
                    .put("operation", entry.operation().title())
                    .put("host", entry.host());
        }
        return Json.bytes(root);
    }

    /**
     * The entries in their stored order; a node without data has none.
     *
     * @throws MalformedNodeException if any entry is malformed: it may have been meant to deny
     */
    public static Set<AclEntry> decode(ResourcePattern pattern, byte[] data) {
        Set<AclEntry> entries = new LinkedHashSet<>();
        if (data.length == 0) {
            return entries;
        }
        String what = path(pattern);
        JsonNode root = Json.parse(what, data);
        if (Json.requiredInt(what, root, "version") != VERSION
                || !root.path("acls").isArray()) {
            throw new MalformedNodeException(what + " is no list of ACLs of version " + VERSION);
        }
        for (JsonNode acl : root.path("acls")) {
            AclEntry entry = new AclEntry(
                    Json.requiredText(what, acl, "principal"),
                    Json.requiredText(what, acl, "host"),
                    constant(what, AclOperation.class, Json.requiredText(what, acl, "operation")),
                    constant(what, PermissionType.class, Json.requiredText(what, acl, "permissionType")));
            entry.problem().ifPresent(problem -> {
                throw new MalformedNodeException(what + ": " + problem);
            });
            entries.add(entry);
        }
        return entries;
    }

    static <T extends AclConstant> T constant(String what, Class<T> type, String name) {
        return AclConstant.named(type, name)
                .orElseThrow(() -> new MalformedNodeException(what + " has an unknown " + type.getSimpleName()));
    }
}
