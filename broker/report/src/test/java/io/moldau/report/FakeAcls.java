package io.moldau.report;

import io.moldau.admin.AclAdmin;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** ACLs in memory. */
public final class FakeAcls implements AclAdmin {

    public final Set<AclBinding> all = new LinkedHashSet<>();

    @Override
    public CompletableFuture<List<AclBinding>> list(AclFilter filter) {
        return CompletableFuture.completedFuture(
                all.stream().filter(filter::matches).toList());
    }

    @Override
    public CompletableFuture<Void> add(List<AclBinding> acls) {
        all.addAll(acls);
        return CompletableFuture.allOf();
    }

    @Override
    public CompletableFuture<List<AclBinding>> remove(List<AclFilter> filters) {
        List<AclBinding> removed = all.stream()
                .filter(acl -> filters.stream().anyMatch(filter -> filter.matches(acl)))
                .toList();
        removed.forEach(all::remove);
        return CompletableFuture.completedFuture(removed);
    }
}
