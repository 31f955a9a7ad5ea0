package io.moldau.cli.acl;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.security.acl.AclEntry;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.protocol.security.acl.PermissionType;
import io.moldau.protocol.security.acl.ResourcePattern;
import io.moldau.protocol.security.acl.ResourceType;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau acl add}. */
@Command(
        description = {
            "Allows or denies operations. An ACL that denies wins over all that allow.",
            "Example: moldau acl add --user alice --consumer --topic orders --group billing"
        })
public final class AclAdd extends AdminCommand {

    @Option(names = "--user", paramLabel = "<name>", required = true, description = "A user; '*' for every client")
    private List<String> users = List.of();

    @Mixin
    private OperationOptions operations = new OperationOptions();

    @Mixin
    private ResourceOptions resources = new ResourceOptions();

    @Option(names = "--prefix", description = "The names of the resources are prefixes")
    private boolean prefix;

    @Option(names = "--host", paramLabel = "<address>", description = "Only from this IP address (default: any)")
    private List<String> hosts = List.of(AclEntry.ANY_HOST);

    @Option(names = "--deny", description = "Deny the operations")
    private boolean deny;

    /** A command that writes to {@code console}. */
    public AclAdd(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {

        if (!operations.isGiven()) {
            throw new Failure("name the operations: --operation, --producer or --consumer");
        }
        List<AclBinding> acls = new ArrayList<>();
        for (ResourcePattern pattern : resources.required(prefix ? PatternType.PREFIXED : PatternType.LITERAL)) {
            if (pattern.type() == ResourceType.TOPIC
                    && pattern.name().contains("*")
                    && (prefix || pattern.name().length() > 1)) {
                throw new Failure(
                        "no topic can match " + pattern.name() + ": use '*' alone, or --prefix without a '*'");
            }
            acls.addAll(AclBinding.combinations(
                    pattern,
                    users.stream().map(AclText::principal).toList(),
                    hosts.stream().map(AclText::host).toList(),
                    operations.requiredOn(pattern.type()),
                    deny ? PermissionType.DENY : PermissionType.ALLOW));
        }
        Futures.await(admin.acls().add(acls));
        acls.forEach(acl -> console.out().println("Added: " + AclText.of(acl)));
    }
}
