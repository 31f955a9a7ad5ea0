package io.moldau.cli.acl;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.security.acl.PatternType;
import io.moldau.report.AclReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau acl list}. */
@Command(description = "Lists all ACLs, or those that apply to some users or resources, wildcards and prefixes too.")
public final class AclList extends AdminCommand {

    @Option(names = "--user", paramLabel = "<name>", description = "Only the ACLs that apply to this user")
    private List<String> users = List.of();

    @Mixin
    private ResourceOptions resources = new ResourceOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public AclList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {

        List<String> principals = users.stream().map(AclText::principal).toList();
        AclReport.list(resources.list(admin.acls(), PatternType.MATCH), principals)
                .print(format.format(), console.out());
    }
}
