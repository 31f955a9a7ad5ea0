package io.moldau.cli.user;

import io.moldau.admin.Futures;
import io.moldau.admin.UserAdmin;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Listing;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau user list}. */
@Command(description = "Lists the SCRAM users, with a line for each credential.")
public final class UserList extends UserCommand {
    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public UserList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void run(UserAdmin users, Console console) {
        Listing listing = new Listing("user", "mechanism", "iterations");
        Futures.await(users.describe())
                .forEach((user, credentials) -> credentials.forEach(
                        (mechanism, iterations) -> listing.row(user, mechanism.mechanismName(), iterations)));
        listing.print(format.format(), console.out());
    }
}
