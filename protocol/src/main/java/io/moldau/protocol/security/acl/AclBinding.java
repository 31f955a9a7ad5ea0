package io.moldau.protocol.security.acl;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One ACL: an entry, and the resources to which it applies. */
public record AclBinding(ResourcePattern pattern, AclEntry entry) {

    /** One ACL for each combination of a principal, a host and an operation. */
    public static List<AclBinding> combinations(
            ResourcePattern pattern,
            List<String> principals,
            List<String> hosts,
            Set<AclOperation> operations,
            PermissionType permission) {
        Set<AclBinding> acls = new LinkedHashSet<>();
        for (String principal : principals) {
            for (String host : hosts) {
                operations.forEach(operation ->
                        acls.add(new AclBinding(pattern, new AclEntry(principal, host, operation, permission))));
            }
        }
        return List.copyOf(acls);
    }
}
