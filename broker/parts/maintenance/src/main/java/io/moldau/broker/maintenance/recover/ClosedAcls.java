package io.moldau.broker.maintenance.recover;

import io.moldau.config.AuthorizerConfig;
import io.moldau.controller.store.AclNode;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps resources closed whose ACLs are lost. With {@code allow.everyone.if.no.acl.found} they would be open to all, so
 * they get an entry that allows nothing.
 */
final class ClosedAcls {

    private static final String PRINCIPAL = "User:moldau-recover";
    private static final byte[] PLACEHOLDER =
            AclNode.encode(List.of(new AclEntry(PRINCIPAL, AclEntry.ANY_HOST, AclOperation.ALL, PermissionType.DENY)));

    private ClosedAcls() {}

    /** @param isFromDisks whether the tree had no cluster id: it was empty, or a recovery was interrupted */
    static void close(Draft draft, AuthorizerConfig authorizer, boolean isFromDisks, List<Plan.Topic> topics) {
        if (!authorizer.enabled()) {
            return;
        }
        boolean areLost = isFromDisks && !hasAcls(draft);
        if (areLost && authorizer.plugin() != null) {
            draft.notes.add("If " + authorizer.plugin() + " keeps its ACLs in ZooKeeper, they are lost.");
        } else if (areLost && authorizer.superUsers().isEmpty()) {
            throw new RecoveryException("the ACLs are lost, and without them neither a broker nor an administrator may"
                    + " do anything: first name their principals in super.users of every broker");
        } else if (areLost) {
            draft.notes.add(
                    "Only super.users have access until you add the ACLs again; the brokers must be among them.");
        }
        List<ResourcePattern> closed = areLost
                ? AclNode.TYPES.stream()
                        .map(type -> type == ResourceType.CLUSTER
                                ? ResourcePattern.CLUSTER
                                : new ResourcePattern(type, ResourcePattern.WILDCARD, PatternType.LITERAL))
                        .toList()
                : topics.stream()
                        .filter(topic -> topic.change() == Plan.Change.ADDED)
                        .map(topic -> new ResourcePattern(ResourceType.TOPIC, topic.name(), PatternType.LITERAL))
                        .filter(pattern -> !draft.nodes.containsKey(AclNode.path(pattern)))
                        .toList();
        if (authorizer.allowsIfNoAcl() && !closed.isEmpty()) {
            closed.forEach(pattern -> draft.put(AclNode.path(pattern), PLACEHOLDER));
            draft.notes.add(
                    "%s would open %s to all, so each gets an ACL for %s. Remove these with moldau acl remove when"
                                    .formatted(
                                            AuthorizerConfig.ALLOW_IF_NO_ACL,
                                            areLost ? "every resource" : "the added topics",
                                            PRINCIPAL)
                            + " the real ones are back.");
        }
    }

    private static boolean hasAcls(Draft draft) {
        return AclNode.TYPES.stream()
                .flatMap(type -> Stream.of(PatternType.LITERAL, PatternType.PREFIXED)
                        .map(patternType -> AclNode.directory(type, patternType)))
                .flatMap(directory -> Draft.below(draft.nodes, directory).values().stream())
                .anyMatch(node -> !Arrays.equals(node.data(), PLACEHOLDER));
    }
}
