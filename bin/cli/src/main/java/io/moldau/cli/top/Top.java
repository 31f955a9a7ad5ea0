package io.moldau.cli.top;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.cli.common.UnitConverters;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau top}. */
@Command(
        description = {
            "Shows how many records brokers and topics receive, and how far groups are behind.",
            "Keys: r sorts by rate and lag, n by name, q quits. Without a terminal it prints one page."
        })
public final class Top extends AdminCommand {

    private static final String KEYS = "r: by rate and lag   n: by name   q: quit";
    private static final int CTRL_C = 3;

    @Option(
            names = {"-i", "--interval"},
            paramLabel = "<duration>",
            converter = UnitConverters.Seconds.class,
            description =
                    "Time between two pages, over which rates are measured; a number counts seconds (default: 2s)")
    private Duration interval = Duration.ofSeconds(2);

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;
    private final Supplier<Optional<Screen>> screens;

    /**
     * A command that writes to {@code console} when there is no screen.
     *
     * @param screens opens the terminal, if there is one
     */
    public Top(
            Console console,
            AdminFactory admins,
            InstantSource clock,
            Pause pause,
            Supplier<Optional<Screen>> screens) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
        this.screens = screens;
    }

    @Override
    protected void run(Admin admin, Console console) {
        if (interval.toSeconds() < 1) {
            throw new Failure("--interval must be at least 1s");
        }
        Sample first = Sample.take(admin, clock);
        Optional<Screen> terminal = format.format() == Format.JSON ? Optional.empty() : screens.get();
        if (terminal.isPresent()) {
            try (Screen screen = terminal.get()) {
                follow(admin, first, screen);
            }
            return;
        }
        pause.sleep(interval);
        Page page = new Page(first, Sample.take(admin, clock));
        if (format.format() == Format.JSON) {
            Json.print(page.document(false), console.out());
        } else {
            page.lines(false, Integer.MAX_VALUE).forEach(console.out()::println);
        }
    }

    /** Shows a page for each interval, and again at once when a key changes the order. */
    private void follow(Admin admin, Sample first, Screen screen) {
        Page page = new Page(first, first);
        boolean byName = false;
        while (true) {
            List<String> lines = new ArrayList<>(page.lines(byName, screen.height() - 1));
            lines.add(0, KEYS);
            screen.show(lines);
            switch (screen.key(interval)) {
                case 'q', CTRL_C, -1 -> {
                    return;
                }
                case 'n' -> byName = true;
                case 'r' -> byName = false;
                case Screen.NO_KEY -> page = new Page(page.now(), Sample.take(admin, clock));
                default -> {
                    // Other keys do nothing.
                }
            }
        }
    }
}
