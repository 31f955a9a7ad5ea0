package io.moldau.protocol.security.acl;

import java.util.Optional;

/**
 * An ACL without its resource pattern: it allows or denies one operation to a principal at a host.
 *
 * @param principal such as {@code User:alice}, or {@link #ANY_PRINCIPAL}
 * @param host an IP address as Java prints it, or {@link #ANY_HOST}; compared as text, as in Kafka
 */
public record AclEntry(String principal, String host, AclOperation operation, PermissionType permission) {

    /** Matches every principal, of any type. */
    public static final String ANY_PRINCIPAL = "User:*";

    /** Matches every host. */
    public static final String ANY_HOST = "*";

    /**
     * The entry in a request or response.
     *
     * @throws io.moldau.protocol.api.ApiException INVALID_REQUEST for an unknown code
     */
    public static AclEntry of(String principal, String host, byte operation, byte permission) {
        return new AclEntry(
                principal,
                host,
                AclConstant.of(AclOperation.class, operation),
                AclConstant.of(PermissionType.class, permission));
    }

    /** Whether this entry applies when its principal requests an operation from a host. */
    public boolean appliesTo(AclOperation requested, String from) {
        return (operation == requested
                        || operation == AclOperation.ALL
                        || (permission == PermissionType.ALLOW && operation.implies(requested)))
                && (host.equals(ANY_HOST) || host.equals(from));
    }

    /** Why no ACL can have this entry; empty if one can. */
    public Optional<String> problem() {
        if (operation == AclOperation.ANY || permission == PermissionType.ANY) {
            return Optional.of("only a filter can have the operation or permission type ANY");
        }
        return principal.contains(":")
                ? Optional.empty()
                : Optional.of("a principal has the form Type:name, such as User:alice");
    }
}
