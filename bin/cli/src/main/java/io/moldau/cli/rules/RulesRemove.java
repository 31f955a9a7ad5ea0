package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code moldau rules remove}. */
@Command(description = "Removes a rule file from the cluster, unless another file reads its relations.")
public final class RulesRemove extends AdminCommand {
    @Parameters(paramLabel = "<name>", description = "The name of the file, as moldau rules list shows it")
    private String name = "";

    /** A command that writes to {@code console}. */
    public RulesRemove(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        Futures.await(admin.rules().alter(name, null, false));
        console.out().println("Removed " + name + ".");
    }
}
