package io.moldau.broker.security.acl;

import io.moldau.protocol.security.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/**
 * Whether an operation is allowed, and which rule says so.
 *
 * @param acl the ACL that decided; null for any other reason
 */
public record AclDecision(
        boolean isAllowed, Reason reason, @Nullable AclBinding acl) {

    /** The rules, in the order in which they are tried. */
    public enum Reason {
        /** The principal is in {@code super.users}. */
        SUPER_USER,
        /** The resource has no ACL at all: {@code allow.everyone.if.no.acl.found} decides. */
        NO_ACL,
        /** An ACL denies the operation, or none denies and one allows it. */
        ACL,
        /** The resource has ACLs, but none for this principal, host and operation. */
        NO_MATCH
    }
}
