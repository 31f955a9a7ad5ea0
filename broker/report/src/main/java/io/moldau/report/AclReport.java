package io.moldau.report;

import io.moldau.admin.AclAdmin;
import io.moldau.admin.Futures;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.AclFilter;
import java.util.Comparator;
import java.util.List;

/** The ACLs of a cluster. */
public final class AclReport {

    private AclReport() {}

    /** Asks for the ACLs that match any of the filters, or for all without a filter; sorted by resource. */
    public static List<AclBinding> find(AclAdmin acls, List<AclFilter> filters) {
        return (filters.isEmpty() ? List.of(AclFilter.ALL) : filters)
                .stream()
                        .flatMap(filter -> Futures.await(acls.list(filter)).stream())
                        .distinct()
                        .sorted(Comparator.comparing(AclBinding::pattern)
                                .thenComparing(acl -> acl.entry().toString()))
                        .toList();
    }

    /**
     * One row for each ACL.
     *
     * @param principals only the ACLs that apply to these; all if empty
     */
    public static Listing list(List<AclBinding> acls, List<String> principals) {
        Listing listing = new Listing("resource", "name", "pattern", "principal", "host", "operation", "permission");
        for (AclBinding acl : acls) {
            AclEntry entry = acl.entry();
            if (principals.isEmpty()
                    || principals.contains(entry.principal())
                    || entry.principal().equals(AclEntry.ANY_PRINCIPAL)) {
                listing.row(
                        acl.pattern().type().title(),
                        acl.pattern().name(),
                        acl.pattern().patternType().title(),
                        entry.principal(),
                        entry.host(),
                        entry.operation().title(),
                        entry.permission().title());
            }
        }
        return listing;
    }
}
