package io.moldau.protocol.security.acl;

import org.jspecify.annotations.Nullable;

/** Selects ACLs to list or delete. Null and {@code ANY} match every value; a wildcard matches only itself. */
public record AclFilter(
        ResourceType type,
        @Nullable String name,
        PatternType patternType,
        @Nullable String principal,
        @Nullable String host,
        AclOperation operation,
        PermissionType permission) {

    /** Selects every ACL. */
    public static final AclFilter ALL = of(ResourceType.ANY, null, PatternType.ANY);

    /** Selects all entries of some patterns. */
    public static AclFilter of(ResourceType type, @Nullable String name, PatternType patternType) {
        return new AclFilter(type, name, patternType, null, null, AclOperation.ANY, PermissionType.ANY);
    }

    /** Selects all entries of a pattern, whose type may be one for filters. */
    public static AclFilter of(ResourcePattern pattern) {
        return of(pattern.type(), pattern.name(), pattern.patternType());
    }

    /** Selects one ACL. */
    public static AclFilter of(AclBinding acl) {
        ResourcePattern pattern = acl.pattern();
        AclEntry entry = acl.entry();
        return new AclFilter(
                pattern.type(),
                pattern.name(),
                pattern.patternType(),
                entry.principal(),
                entry.host(),
                entry.operation(),
                entry.permission());
    }

    /** Whether ACLs with this pattern can be selected. */
    public boolean matches(ResourcePattern pattern) {
        return (type == ResourceType.ANY || type == pattern.type())
                && (!patternType.isSpecific() || patternType == pattern.patternType())
                && (name == null
                        || (patternType == PatternType.MATCH ? pattern.matches(name) : name.equals(pattern.name())));
    }

    /** Whether the ACL is selected. One with an unknown operation never is: clients refuse a response with it. */
    public boolean matches(AclBinding acl) {
        AclEntry entry = acl.entry();
        return matches(acl.pattern())
                && entry.operation() != AclOperation.UNKNOWN
                && (principal == null || principal.equals(entry.principal()))
                && (host == null || host.equals(entry.host()))
                && (operation == AclOperation.ANY || operation == entry.operation())
                && (permission == PermissionType.ANY || permission == entry.permission());
    }
}
