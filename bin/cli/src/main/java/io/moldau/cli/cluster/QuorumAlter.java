package io.moldau.cli.cluster;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code moldau quorum add} and {@code moldau quorum remove}. */
@Command(
        description =
                "Changes the voters of the quorum by one broker. A new voter must run; a removed one becomes an observer.")
public final class QuorumAlter extends AdminCommand {
    @Parameters(paramLabel = "<broker>", description = "The broker's id")
    private int broker;

    private final boolean adds;

    private QuorumAlter(Console console, AdminFactory admins, boolean adds) {
        super(console, admins);
        this.adds = adds;
    }

    /** The command that adds a voter. */
    public static QuorumAlter add(Console console, AdminFactory admins) {
        return new QuorumAlter(console, admins, true);
    }

    /** The command that removes a voter. */
    public static QuorumAlter remove(Console console, AdminFactory admins) {
        return new QuorumAlter(console, admins, false);
    }

    @Override
    protected void run(Admin admin, Console console) {
        Futures.await(admin.metadataStore().setVoter(broker, adds));
        console.out()
                .println("Broker " + broker + (adds ? " is a voter" : " is no voter")
                        + " now. Update quorum.voters in the brokers' files; they need no restart.");
    }
}
