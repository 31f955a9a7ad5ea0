package io.moldau.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.Moldau;
import io.moldau.cli.common.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The commands of {@code bin/moldau}. They run in this JVM, as the start of another takes longer than most commands.
 */
public final class MoldauCommand {

    private MoldauCommand() {}

    /**
     * Runs a command against a cluster and fails if it ends with another status.
     *
     * @return its output, with errors
     */
    public static String run(String bootstrap, int status, String... command) {
        List<String> connected = new ArrayList<>(List.of(command));
        connected.addAll(List.of("--bootstrap", bootstrap));
        return run(status, connected);
    }

    /** Runs a command that needs no cluster. */
    public static String run(int status, List<String> command) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, UTF_8);
        Console console = new Console(InputStream.nullInputStream(), stream, stream, Map.of(), false, false);
        int ended = Moldau.run(console, command.toArray(String[]::new));
        String printed = output.toString(UTF_8);
        assertThat(ended)
                .as("moldau " + String.join(" ", command) + "\n" + printed)
                .isEqualTo(status);
        return printed;
    }
}
