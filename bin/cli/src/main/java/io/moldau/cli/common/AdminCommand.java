package io.moldau.cli.common;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterOptions.AdminFactory;

/** The base of commands that send requests to a cluster: a client that lives as long as the command runs. */
public abstract class AdminCommand extends ClusterCommand {

    /** A command that writes to {@code console}. */
    protected AdminCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public final Integer call() {
        try (Admin admin = connect()) {
            run(admin, console);
        }
        return 0;
    }

    /** Does the work; the command fails by throwing, and else exits with 0. The client is closed afterwards. */
    protected abstract void run(Admin admin, Console console);
}
