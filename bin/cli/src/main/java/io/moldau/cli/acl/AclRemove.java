package io.moldau.cli.acl;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclFilter;
import io.moldau.protocol.security.acl.AclOperation;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau acl remove}. */
@Command(
        description = {
            "Removes the ACLs that acl add has added with the same options.",
            "Without operations or --host it removes those of all operations or hosts."
        })
public final class AclRemove extends AdminCommand {

    @Option(names = "--user", paramLabel = "<name>", required = true, description = "A user; '*' for every client")
    private List<String> users = List.of();

    @Mixin
    private OperationOptions operations = new OperationOptions();

    @Mixin
    private ResourceOptions resources = new ResourceOptions();

    @Option(names = "--prefix", description = "The names of the resources are prefixes")
    private boolean prefix;

    @Option(names = "--host", paramLabel = "<address>", description = "Only the ACLs for this IP address")
    private List<String> hosts = List.of();

    @Option(names = "--deny", description = "Remove ACLs that deny, and not those that allow")
    private boolean deny;

    @Option(names = "--if-exists", description = "Succeed if there is no such ACL")
    private boolean ifExists;

    /** A command that writes to {@code console}. */
    public AclRemove(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {

        List<AclFilter> filters = new ArrayList<>();
        for (ResourcePattern pattern : resources.required(prefix ? PatternType.PREFIXED : PatternType.LITERAL)) {
            for (AclOperation operation :
                    operations.isGiven() ? operations.requiredOn(pattern.type()) : Set.of(AclOperation.ANY)) {
                for (String user : users) {
                    if (hosts.isEmpty()) {
                        filters.add(filter(pattern, user, null, operation));
                    }
                    hosts.forEach(host -> filters.add(filter(pattern, user, AclText.host(host), operation)));
                }
            }
        }
        List<AclBinding> removed = Futures.await(admin.acls().remove(filters));
        if (removed.isEmpty() && !ifExists) {
            throw new Failure("there is no such ACL\nList the ACLs with: moldau acl list");
        }
        removed.forEach(acl -> console.out().println("Removed: " + AclText.of(acl)));
    }

    private AclFilter filter(ResourcePattern pattern, String user, @Nullable String host, AclOperation operation) {
        return new AclFilter(
                pattern.type(),
                pattern.name(),
                pattern.patternType(),
                AclText.principal(user),
                host,
                operation,
                deny ? PermissionType.DENY : PermissionType.ALLOW);
    }
}
