package io.moldau.admin;

import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The ACLs of a cluster. Any thread; each result fails with SECURITY_DISABLED if the cluster has no authorizer. */
public interface AclAdmin {

    /** The ACLs that a filter selects, in no particular order. */
    CompletableFuture<List<AclBinding>> list(AclFilter filter);

    /** Adds ACLs; adding an existing ACL succeeds. After a failure some may have been added. */
    CompletableFuture<Void> add(List<AclBinding> acls);

    /** Removes the ACLs that any of the filters selects, and returns them. */
    CompletableFuture<List<AclBinding>> remove(List<AclFilter> filters);
}
