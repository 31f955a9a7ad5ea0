package io.moldau.cli.common;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The base of commands that send requests to a cluster: a client that lives as long as the command runs. */
public abstract class AdminCommand implements Callable<Integer> {

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private final Console console;
    private final AdminFactory admins;

    protected AdminCommand(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    public final Integer call() {
        try (Admin admin = admins.apply(cluster.properties(console))) {
            run(admin, console);
        }
        return 0;
    }

    protected abstract void run(Admin admin, Console console);
}
