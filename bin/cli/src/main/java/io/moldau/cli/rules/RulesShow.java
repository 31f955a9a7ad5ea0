package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.message.DescribeRulesResponse;
import io.moldau.protocol.message.DescribeRulesResponse.RuleFile;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code moldau rules show}. */
@Command(description = "Prints a rule file of the cluster, such as invariants.rules.")
public final class RulesShow extends AdminCommand {
    @Parameters(paramLabel = "<name>", description = "The name of the file, as moldau rules list shows it")
    private String name = "";

    /** A command that writes to {@code console}. */
    public RulesShow(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        DescribeRulesResponse rules = Futures.await(admin.rules().describe());
        if (rules.files().isEmpty()) {
            throw new Failure(String.join("; ", rules.gaps()));
        }
        RuleFile file = rules.files().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new Failure("no rule file " + name + " is loaded; the cluster has "
                        + rules.files().stream().map(RuleFile::name).toList()));
        if (file.text() == null) {
            throw new Failure("reading a rule file needs the permission Alter on the cluster");
        }
        console.print(file.text().getBytes(StandardCharsets.UTF_8));
    }
}
