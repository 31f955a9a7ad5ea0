package io.moldau.cli.rules;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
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
        try (InputStream in = new FileInputStream(file.toFile())) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new Failure(file + " has more than " + MAX_BYTES + " bytes; split it into several rule files");
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new Failure(file + " is not text in UTF-8", e);
        } catch (IOException e) {
            throw new Failure("cannot read " + e.getMessage(), e);
        }
    }
}
