package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.file.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code moldau rules load} and {@code moldau rules check}. */
@Command(
        description = {
            "Checks a rule file against the relations of the cluster and the other rule files.",
            "moldau rules load then puts it in force, in place of a file of the same name. A file with a mistake changes nothing."
        })
public final class RulesLoad extends AdminCommand {
    /** The longest string of the protocol. */
    private static final int MAX_BYTES = Short.MAX_VALUE;

    @Parameters(
            paramLabel = "<file>",
            description = "The rule file; the cluster knows it by its name without the directory")
    private Path file = Path.of("");

    private final boolean validateOnly;

    /** A command that writes to {@code console}, and that changes nothing if {@code validateOnly}. */
    public RulesLoad(Console console, AdminFactory admins, boolean validateOnly) {
        super(console, admins);
        this.validateOnly = validateOnly;
    }

    @Override
    protected void run(Admin admin, Console console) {
        String name = String.valueOf(file.getFileName());
        Futures.await(admin.rules().alter(name, read(), validateOnly));
        console.out().println(validateOnly ? name + " is valid." : "Loaded " + name + ".");
    }

    private String read() {
        // UTF-16 has two bytes where the cluster stores one.
        String text = TextFile.read(file, 4 * MAX_BYTES).replaceAll("\r\n?", "\n");
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
            throw new Failure(file + " has more than " + MAX_BYTES + " bytes; split it into several rule files");
        }
        return text;
    }
}
