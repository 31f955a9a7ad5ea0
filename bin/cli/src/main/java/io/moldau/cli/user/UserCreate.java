package io.moldau.cli.user;

import io.moldau.admin.Futures;
import io.moldau.admin.UserAdmin;
import io.moldau.admin.UserAdmin.Password;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.LineReader;
import io.moldau.config.file.TextFile;
import io.moldau.protocol.security.ScramMechanism;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code moldau user create}. No option takes the password itself, which the process list would show to other users.
 */
@Command(
        description =
                "Creates a SCRAM user. Asks for the password, or reads the first line of standard input or of a file.")
public final class UserCreate extends UserCommand {
    private static final int MAX_PASSWORD_BYTES = 4096;

    @Parameters(paramLabel = "<user>", description = "Name of the user; ACLs know it as User:<user>")
    private String name = "";

    @Option(names = "--password-file", paramLabel = "<file>", description = "Take the password from this file")
    private @Nullable Path file;

    @Option(
            names = "--mechanism",
            paramLabel = "<name>",
            description = "SCRAM-SHA-256 or SCRAM-SHA-512 (default: both)")
    private @Nullable String mechanism;

    @Option(names = "--iterations", paramLabel = "<n>", description = "Hash iterations, up to 16384 (default: 4096)")
    private int iterations = ScramMechanism.MIN_ITERATIONS;

    @Option(names = "--replace", description = "If the user exists, replace all its credentials")
    private boolean replace;

    /** A command that writes to {@code console}. */
    public UserCreate(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void run(UserAdmin users, Console console) {
        List<ScramMechanism> mechanisms = mechanism == null
                ? List.of(ScramMechanism.values())
                : List.of(ScramMechanism.named(mechanism)
                        .orElseThrow(() -> new Failure("--mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512")));
        Set<ScramMechanism> former = mechanismsOf(name, users);
        boolean exists = !former.isEmpty();
        if (exists && !replace) {
            throw new Failure("user " + name + " exists\nGive it another password with: --replace");
        }
        String password = password(console);
        if (password.chars().anyMatch(c -> c > 0x7f)) {
            console.warn("the password has letters outside of ASCII. In a file of properties, for Moldau as for Kafka,"
                    + " write them as escapes: \\u00fc for \u00fc");
        }
        // The former password must not stay valid with another mechanism.
        former.removeAll(mechanisms);
        Futures.await(users.alter(
                name,
                mechanisms.stream()
                        .map(each -> new Password(each, password, iterations))
                        .toList(),
                former));
        console.out().println((exists ? "Replaced the password of user " : "Created user ") + name + ".");
    }

    private String password(Console console) {
        java.io.Console terminal = file == null && console.interactive() ? System.console() : null;
        if (terminal != null) {
            char[] typed = terminal.readPassword("Password: ");
            if (typed == null || !Arrays.equals(typed, terminal.readPassword("Once more: "))) {
                throw new Failure("the two passwords differ");
            }
            return new String(typed);
        }
        if (file != null && Files.isDirectory(file)) {
            throw new Failure("--password-file: " + file + " is a directory, not a file");
        }
        String source = file == null ? "standard input" : file.toString();
        try (InputStream in = file == null ? console.in() : Files.newInputStream(file)) {
            byte[] line = new LineReader(in, MAX_PASSWORD_BYTES, false).next();
            return line == null
                    ? ""
                    : TextFile.decode(source, line).lines().findFirst().orElse("");
        } catch (Failure e) {
            throw new Failure("cannot read a password from " + source + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new Failure("cannot read a password from " + source, e);
        }
    }
}
