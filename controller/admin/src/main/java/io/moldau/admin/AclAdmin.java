package io.moldau.admin;

import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The ACLs of a cluster. Any thread; listings and changes fail with SECURITY_DISABLED if the cluster has no authorizer. */
public interface AclAdmin {

    /** The ACLs that a filter selects, in no particular order. */
    CompletableFuture<List<AclBinding>> list(AclFilter filter);

    /** Adds ACLs; adding an existing ACL succeeds. After a failure some may have been added. */
    CompletableFuture<Void> add(List<AclBinding> acls);

    /** Removes the ACLs that any of the filters selects, and returns them. */
    CompletableFuture<List<AclBinding>> remove(List<AclFilter> filters);

    /**
     * What an authorizer that is a plug-in would allow a principal on this client's listener. Empty if the broker has no
     * such plug-in, or cannot ask it, as Kafka cannot.
     *
     * @param principal such as {@code User:alice}
     * @param host an IP address; null for that of this client
     * @param questions at most 1,000
     */
    default CompletableFuture<Optional<AuthorizerAnswers>> askPlugin(
            String principal, @Nullable String host, List<AuthorizerAnswers.Asked> questions) {
        return CompletableFuture.completedFuture(Optional.empty());
    }
}
