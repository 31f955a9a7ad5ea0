package io.moldau.cli.top;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.TerminalBuilder.SystemOutput;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/** The {@link Screen} of this process's terminal. Sends only what has changed. */
public final class TerminalScreen implements Screen {

    private final Terminal terminal;
    private final Attributes before;
    private final Display display;

    private TerminalScreen(Terminal terminal) {
        this.terminal = terminal;
        this.before = terminal.enterRawMode();
        this.display = new Display(terminal, true);
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.cursor_invisible);
    }

    /** Takes over the terminal; empty when input or output is redirected. */
    public static Optional<Screen> open() {
        try {
            return Optional.of(new TerminalScreen(TerminalBuilder.builder()
                    .system(true)
                    .systemOutput(SystemOutput.SysOut)
                    .dumb(false)
                    .build()));
        } catch (IOException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    @Override
    public int height() {
        return Math.max(1, terminal.getHeight());
    }

    @Override
    public void show(List<String> lines) {
        Size size = terminal.getSize();
        display.resize(size.getRows(), size.getColumns());
        display.update(
                lines.stream()
                        .limit(size.getRows())
                        .map(line -> new AttributedString(line).columnSubSequence(0, size.getColumns()))
                        .toList(),
                0);
    }

    @Override
    public int key(Duration timeout) {
        try {
            return terminal.reader().read(timeout.toMillis());
        } catch (IOException e) {
            return -1;
        }
    }

    @Override
    public void close() {
        terminal.puts(Capability.cursor_visible);
        terminal.puts(Capability.exit_ca_mode);
        terminal.setAttributes(before);
        terminal.flush();
        try {
            terminal.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
