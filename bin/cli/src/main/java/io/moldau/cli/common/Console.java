package io.moldau.cli.common;

import io.moldau.report.Untrusted;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The streams and the environment of a command's process.
 *
 * @param out for data that scripts read. Buffered; the process flushes it at its end
 * @param err for people: progress, warnings and errors
 * @param environment the environment variables
 * @param interactive whether a person types the input and reads the output at a terminal
 * @param isTerminal whether a terminal shows the output
 */
public record Console(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        boolean interactive,
        boolean isTerminal) {

    /**
     * Prints bytes that any client may have written. A file or a pipe gets them unchanged. For a terminal, escapes all
     * control characters except line ends and tabs.
     */
    public void print(byte[] bytes) {
        if (isTerminal) {
            out.print(Untrusted.visibleText(new String(bytes, StandardCharsets.UTF_8)));
        } else {
            out.writeBytes(bytes);
        }
    }

    /** Tells people of something that does not stop the command. The text may quote their input. */
    public void warn(String text) {
        err.println("moldau: warning: " + Untrusted.visible(text));
    }

    /**
     * Text in a colour, if a person reads the output at a terminal and has not set {@code NO_COLOR}.
     *
     * @param color the ANSI number from 31 to 36, such as 31 for red
     */
    public String colored(String text, int color) {
        boolean plain =
                !interactive || !environment.getOrDefault("NO_COLOR", "").isEmpty();
        return plain ? text : "\u001b[" + color + "m" + text + "\u001b[0m";
    }

    /** The process's own streams, in UTF-8 whatever the locale. */
    public static Console ofProcess() {
        boolean isTerminal = Boolean.getBoolean("moldau.terminal");
        return new Console(
                new FileInputStream(FileDescriptor.in),
                new StandardOutput(new FileOutputStream(FileDescriptor.out), isTerminal),
                new EscapingStream(new FileOutputStream(FileDescriptor.err), true, true),
                System.getenv(),
                Boolean.getBoolean("moldau.interactive"), // the launcher sets both
                isTerminal);
    }
}
