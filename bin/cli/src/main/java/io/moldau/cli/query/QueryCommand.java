package io.moldau.cli.query;

import io.moldau.admin.Admin;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Pause;
import io.moldau.report.Quantity;
import io.moldau.report.QueryReport;
import io.moldau.report.Untrusted;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau query}. */
@Command(
        description = {
            "Answers an SQL query about the whole cluster; moldau schema lists the relations.",
            "Exits with 1 after a partial answer: a broker is missing, or the result is cut."
        })
public final class QueryCommand extends AdminCommand {
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

    /** Text is the name that the other commands have for a table. */
    private enum Output {
        TABLE,
        TEXT,
        JSON,
        CSV,
        CSV_RAW;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Parameters(paramLabel = "<sql>", description = "One SELECT statement")
    private String sql = "";

    @Option(
            names = "--watch",
            paramLabel = "<interval>",
            description = "Repeat the query, with pauses such as 2s or 1m")
    private @Nullable String watch;

    @Option(
            names = "--format",
            paramLabel = "<format>",
            description = "table (the default), json, csv for spreadsheets, or csv-raw with the exact text")
    private Output format = Output.TABLE;

    private final InstantSource clock;
    private final Pause pause;

    /** A command that writes to {@code console}. */
    public QueryCommand(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    @Override
    protected void run(Admin admin, Console console) {
        Duration interval = watch == null ? null : interval(watch);
        QueryReport report = ask(admin);
        print(report, true, console);
        if (interval != null) {
            repeat(admin, interval, console);
        } else if (!report.isComplete()) {
            throw new Failure("the answer is partial");
        }
    }

    private static Duration interval(String text) {
        return Quantity.parseDuration(text)
                .filter(duration -> !duration.isZero())
                .orElseThrow(() -> new Failure("--watch " + text + ": expected an interval such as 500ms, 2s or 1m"));
    }

    private QueryReport ask(Admin admin) {
        return QueryReport.of(admin, sql, Integer.MAX_VALUE);
    }

    /** Ends when nobody reads the output. It outlasts failures, because an operator watches while brokers restart. */
    private void repeat(Admin admin, Duration interval, Console console) {
        while (!console.out().checkError()) {
            pause.sleep(interval);
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            try {
                print(ask(admin), false, console);
            } catch (ApiException | UnreachableException e) {
                warn(String.valueOf(e.getMessage()), console);
            }
        }
    }

    private void print(QueryReport report, boolean isFirst, Console console) {
        Listing listing = report.listing();
        switch (format) {
            case TABLE, TEXT -> printTable(listing, console);
            case JSON -> listing.print(Format.JSON, console.out());
            case CSV, CSV_RAW ->
                (format == Output.CSV ? listing.spreadsheetCsv() : listing.csv())
                        .skip(isFirst ? 0 : 1)
                        .forEach(line -> console.print((line + "\n").getBytes(StandardCharsets.UTF_8)));
        }
        console.out().flush();
        report.warnings().forEach(warning -> warn(warning, console));
    }

    private void printTable(Listing listing, Console console) {
        if (watch != null) {
            if (console.isTerminal()) {
                console.out().writeBytes(CLEAR_SCREEN.getBytes(StandardCharsets.US_ASCII));
            }
            console.out().println(clock.instant().truncatedTo(ChronoUnit.SECONDS));
        }
        List<String> lines = listing.lines();
        lines.forEach(console.out()::println);
        if (lines.isEmpty()) {
            console.out().flush();
            console.err().println("No rows.");
        }
    }

    private static void warn(String warning, Console console) {
        console.err().println("moldau: " + Untrusted.visible(warning));
    }
}
