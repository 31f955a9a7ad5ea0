package io.moldau.cli.top;

import io.moldau.cli.common.ExitHook;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.TerminalBuilder.SystemOutput;
import org.jline.utils.AttributedString;
import org.jline.utils.Curses;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/**
 * The {@link Screen} of this process's terminal. Sends only what has changed. Signals restore the terminal on threads of
 * their own, which is why writes take turns.
 */
public final class TerminalScreen implements Screen {

    private final Terminal terminal;
    private final Attributes before;
    private final Display display;

    private final ExitHook hook;

    /** Shows the cursor and the shell's screen again. */
    private final String restoreSequence;

    private boolean isClosed;

    private TerminalScreen(Terminal terminal) {
        this.terminal = terminal;
        this.before = terminal.getAttributes();
        this.display = new Display(terminal, true);
        this.restoreSequence = sequence(Capability.cursor_visible) + sequence(Capability.exit_ca_mode);
        this.hook = new ExitHook("terminal", this::release);
        terminal.handle(Signal.TSTP, signal -> suspend());
        enter();
    }

    private synchronized void enter() {
        if (!isClosed) {
            terminal.enterRawMode();
            terminal.puts(Capability.enter_ca_mode);
            terminal.puts(Capability.cursor_invisible);
            display.clear();
        }
    }

    private String sequence(Capability capability) {
        String pattern = terminal.getStringCapability(capability);
        return pattern == null ? "" : Curses.tputs(pattern);
    }

    /** Writes past JLine: at the end of the process, its own hook closes the terminal and restores its modes. */
    private void leave() {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        out.print(restoreSequence);
    }

    private synchronized void release() {
        if (!isClosed) {
            isClosed = true;
            leave();
        }
    }

    /** Ctrl-Z gives the terminal back until {@code fg}. Java has no call that stops its own process. */
    private synchronized void suspend() {
        leave();
        terminal.setAttributes(before);
        try {
            new ProcessBuilder(
                            "sh", "-c", "kill -STOP " + ProcessHandle.current().pid())
                    .start()
                    .waitFor();
        } catch (IOException e) {
            // Without a shell, the command goes on.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        enter();
    }

    /** Takes over the terminal; empty when input or output is redirected. */
    public static Optional<Screen> open() {
        try {
            return Optional.of(new TerminalScreen(TerminalBuilder.builder()
                    .system(true)
                    .nativeSignals(false) // JLine would let Ctrl-C kill the process without its hooks
                    .systemOutput(SystemOutput.SysOut)
                    .dumb(false)
                    .build()));
        } catch (IOException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized int height() {
        return isClosed ? 1 : Math.max(1, terminal.getHeight());
    }

    @Override
    public synchronized void show(List<String> lines) {
        if (isClosed) {
            return;
        }
        Size size = terminal.getSize();
        display.resize(size.getRows(), size.getColumns());
        display.update(
                lines.stream()
                        .limit(size.getRows())
                        .map(line -> new AttributedString(line).columnSubSequence(0, size.getColumns()))
                        .collect(Collectors.toCollection(ArrayList::new)), // JLine changes the list
                0);
    }

    @Override
    public int key(Duration timeout) {
        try {
            return terminal.reader().read(timeout.toMillis());
        } catch (IOException | IllegalStateException e) { // closed, as the process ends
            return -1;
        }
    }

    @Override
    public void close() {
        release();
        hook.close();
        try {
            terminal.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
