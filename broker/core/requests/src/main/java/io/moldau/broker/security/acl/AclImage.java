package io.moldau.broker.security.acl;

import io.moldau.broker.security.acl.AclDecision.Reason;
import io.moldau.config.AuthorizerConfig;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * All ACLs at one moment, and the decisions that follow from them. Immutable and without side effects. A decision
 * visits only the patterns that match its resource, and in them only the entries of its principal.
 */
public final class AclImage {

    private final AuthorizerConfig config;
    private final PSortedMap<ResourcePattern, Entries> literal;
    private final PSortedMap<ResourcePattern, Entries> prefixed;

    /** The ACLs of one pattern; at least one. */
    private record Entries(Map<String, List<AclBinding>> byPrincipal) {

        @Nullable
        AclBinding find(PermissionType permission, String principal, String host, AclOperation operation) {
            for (String name : List.of(principal, AclEntry.ANY_PRINCIPAL)) {
                for (AclBinding acl : byPrincipal.getOrDefault(name, List.of())) {
                    if (acl.entry().permission() == permission && acl.entry().appliesTo(operation, host)) {
                        return acl;
                    }
                }
            }
            return null;
        }
    }

    /** An image without ACLs. */
    public AclImage(AuthorizerConfig config) {
        this(config, TreePMap.empty(), TreePMap.empty());
    }

    private AclImage(
            AuthorizerConfig config,
            PSortedMap<ResourcePattern, Entries> literal,
            PSortedMap<ResourcePattern, Entries> prefixed) {
        this.config = config;
        this.literal = literal;
        this.prefixed = prefixed;
    }

    /** This image with other entries for one pattern; without entries the pattern is removed. */
    public AclImage with(ResourcePattern pattern, Collection<AclEntry> entries) {
        Entries indexed = new Entries(entries.stream()
                .map(entry -> new AclBinding(pattern, entry))
                .collect(Collectors.groupingBy(acl -> acl.entry().principal())));
        PSortedMap<ResourcePattern, Entries> before = of(pattern.patternType());
        PSortedMap<ResourcePattern, Entries> after =
                entries.isEmpty() ? before.minus(pattern) : before.plus(pattern, indexed);
        return pattern.patternType() == PatternType.LITERAL
                ? new AclImage(config, after, prefixed)
                : new AclImage(config, literal, after);
    }

    private PSortedMap<ResourcePattern, Entries> of(PatternType patternType) {
        return patternType == PatternType.LITERAL ? literal : prefixed;
    }

    private Stream<Map.Entry<ResourcePattern, Entries>> all() {
        return Stream.concat(literal.entrySet().stream(), prefixed.entrySet().stream());
    }

    /** The patterns that have ACLs. */
    public Stream<ResourcePattern> patterns() {
        return all().map(Map.Entry::getKey);
    }

    /** Whether a decision for a principal may depend on its host. Visits all patterns. */
    public boolean dependsOnHost(String principal) {
        return !config.superUsers().contains(principal)
                && all().flatMap(each -> Stream.of(principal, AclEntry.ANY_PRINCIPAL)
                                .flatMap(name -> each.getValue().byPrincipal().getOrDefault(name, List.of()).stream()))
                        .anyMatch(acl -> !acl.entry().host().equals(AclEntry.ANY_HOST));
    }

    /** Whether a decision for any principal may depend on its host. Visits all ACLs. */
    public boolean namesHosts() {
        return all().flatMap(each -> each.getValue().byPrincipal().values().stream())
                .flatMap(List::stream)
                .anyMatch(acl -> !acl.entry().host().equals(AclEntry.ANY_HOST));
    }

    /** The ACLs that a filter selects. */
    public List<AclBinding> list(AclFilter filter) {
        return all().filter(each -> filter.matches(each.getKey()))
                .flatMap(each -> each.getValue().byPrincipal().values().stream())
                .flatMap(List::stream)
                .filter(filter::matches)
                .toList();
    }

    /**
     * Decides whether a client may perform an operation on one resource.
     *
     * @param principal such as {@code User:alice}
     * @param host the client's IP address as Java prints it
     */
    public AclDecision decide(String principal, String host, AclOperation operation, ResourceType type, String name) {
        if (config.superUsers().contains(principal)) {
            return new AclDecision(true, Reason.SUPER_USER, null);
        }
        List<Entries> matching = prefixesOf(type, name);
        for (String literalName : List.of(name, ResourcePattern.WILDCARD)) {
            Entries entries = literal.get(new ResourcePattern(type, literalName, PatternType.LITERAL));
            if (entries != null) {
                matching.add(entries);
            }
        }
        if (matching.isEmpty()) {
            return new AclDecision(config.allowsIfNoAcl(), Reason.NO_ACL, null);
        }
        for (PermissionType permission : List.of(PermissionType.DENY, PermissionType.ALLOW)) {
            for (Entries entries : matching) {
                AclBinding acl = entries.find(permission, principal, host, operation);
                if (acl != null) {
                    return new AclDecision(permission == PermissionType.ALLOW, Reason.ACL, acl);
                }
            }
        }
        return new AclDecision(false, Reason.NO_MATCH, null);
    }

    /**
     * The prefixed patterns that match a name. Prefixes sort before the name, and a pattern between them that does not
     * match shows how long the next prefix can be at most.
     */
    private List<Entries> prefixesOf(ResourceType type, String name) {
        List<Entries> found = new ArrayList<>();
        int length = name.length();
        while (length > 0) {
            Map.Entry<ResourcePattern, Entries> floor =
                    prefixed.floorEntry(new ResourcePattern(type, name.substring(0, length), PatternType.PREFIXED));
            if (floor == null || floor.getKey().type() != type) {
                break;
            }
            String candidate = floor.getKey().name();
            if (name.startsWith(candidate)) {
                found.add(floor.getValue());
                length = candidate.length() - 1;
            } else {
                length = Arrays.mismatch(name.toCharArray(), candidate.toCharArray());
            }
        }
        return found;
    }

    /**
     * Whether a client may perform an operation on at least one resource of a type, which need not exist (KIP-679).
     * May visit all patterns.
     */
    public boolean allowsAny(String principal, String host, AclOperation operation, ResourceType type) {
        if (config.superUsers().contains(principal)) {
            return true;
        }
        Predicate<Entries> denies = entries -> entries.find(PermissionType.DENY, principal, host, operation) != null;
        ResourcePattern wildcard = new ResourcePattern(type, ResourcePattern.WILDCARD, PatternType.LITERAL);
        Entries ofAll = literal.get(wildcard);
        if (ofAll != null && denies.test(ofAll)) {
            return false;
        }
        return config.allowsIfNoAcl()
                || all().filter(each -> each.getKey().type() == type)
                        .filter(each -> each.getValue().find(PermissionType.ALLOW, principal, host, operation) != null)
                        .filter(each -> !denies.test(each.getValue()))
                        .map(Map.Entry::getKey)
                        .anyMatch(pattern -> pattern.equals(wildcard)
                                || prefixesOf(type, pattern.name()).stream().noneMatch(denies));
    }
}
