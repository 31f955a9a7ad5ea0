package io.moldau.cli.common;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The base of commands that connect to a cluster: it has the {@link ClusterOptions}, and opens admin clients. */
public abstract class ClusterCommand implements Callable<Integer> {

    /** The streams and the environment of the command. */
    protected final Console console;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private final AdminFactory admins;

    /** A command that writes to {@code console}. */
    protected ClusterCommand(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    /** See {@link ClusterOptions#properties}. */
    protected final Map<String, String> clientProperties() {
        return cluster.properties(console);
    }

    /** A client with the settings that the options choose; the caller closes it. */
    protected final Admin connect() {
        return connect(clientProperties());
    }

    /** A client with these settings; the caller closes it. */
    protected final Admin connect(Map<String, String> properties) {
        return admins.apply(properties);
    }
}
