package io.moldau.cli.user;

import io.moldau.admin.Futures;
import io.moldau.admin.UserAdmin;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.security.ScramMechanism;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau user delete}. */
@Command(
        description =
                "Deletes the SCRAM credentials of a user. Its ACLs, quotas, delegation tokens and open connections stay.")
public final class UserDelete extends UserCommand {
    @Parameters(paramLabel = "<user>", description = "Name of the user")
    private String name = "";

    @Option(names = "--if-exists", description = "Succeed if the user does not exist")
    private boolean ifExists;

    /** A command that writes to {@code console}. */
    public UserDelete(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void run(UserAdmin users, Console console) {
        Set<ScramMechanism> mechanisms = mechanismsOf(name, users);
        if (!mechanisms.isEmpty()) {
            Futures.await(users.alter(name, List.of(), mechanisms));
            console.out().println("Deleted user " + name + ".");
        } else if (!ifExists) {
            throw new Failure("there is no user " + name + "\nList the users with: moldau user list");
        }
    }
}
