package io.moldau.cli.records;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.record.MatchedRecords;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.records.ConsumerReader;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau topic grep}. */
@Command(
        exitCodeOnExecutionException = 2,
        description = {
            "Searches the committed records of a topic on the brokers, and prints those that match,",
            "each partition in the order of its offsets.",
            "Exits like grep: with 0 after a match, with 1 without any, and with 2 after an error."
        })
public final class TopicGrep extends ScanCommand {
    private enum Field {
        KEY(ScanOption.IN_KEY),
        VALUE(ScanOption.IN_VALUE),
        HEADERS(ScanOption.IN_HEADERS);

        private final ScanOption option;

        Field(ScanOption option) {
            this.option = option;
        }
    }

    @Parameters(index = "1", paramLabel = "<pattern>", description = "A regular expression in RE2's syntax")
    private String pattern = "";

    @Option(
            names = "--in",
            paramLabel = "<field>",
            split = ",",
            description = "Where to search: key, value, headers (default: value)")
    private List<Field> fields = List.of(Field.VALUE);

    @Option(
            names = {"-F", "--fixed-strings"},
            description = "The pattern is plain text")
    private boolean fixed;

    @Option(
            names = {"-i", "--ignore-case"},
            description = "Upper and lower case match each other")
    private boolean ignoreCase;

    @Option(
            names = {"-v", "--invert-match"},
            description = "Select the records that do not match")
    private boolean invert;

    @Option(
            names = {"-c", "--count"},
            description = "Print only the number of matches")
    private boolean count;

    @Option(
            names = {"-q", "--quiet"},
            description = "Print nothing, and stop at the first match")
    private boolean quiet;

    @Option(
            names = {"-m", "--max", "--max-count"},
            paramLabel = "<n>",
            description = "Stop after this many matches")
    private long max = Long.MAX_VALUE;

    @Option(
            names = {"-n", "--verbose"},
            description = "Print partition, offset, time, headers and key before each value")
    private boolean verbose;

    private long matches;

    /** A command that writes to {@code console}. */
    public TopicGrep(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public Integer call() {
        if (max < 1) {
            throw new Failure("--max must be at least 1");
        }
        scan(pattern, options(), this::print);
        if (count && !quiet) {
            printCount(matches);
        }
        return matches > 0 ? 0 : 1;
    }

    private Set<ScanOption> options() {
        Set<ScanOption> options = EnumSet.noneOf(ScanOption.class);
        fields.forEach(field -> options.add(field.option));
        Map.of(
                        ScanOption.FIXED_STRING,
                        fixed,
                        ScanOption.IGNORE_CASE,
                        ignoreCase,
                        ScanOption.INVERT,
                        invert,
                        ScanOption.COUNT_ONLY,
                        count || quiet)
                .forEach((option, chosen) -> {
                    if (chosen) {
                        options.add(option);
                    }
                });
        return options;
    }

    /** Returns whether the user wants more. */
    private boolean print(ScanResult result) {
        long wanted = (quiet ? 1 : max) - matches;
        RecordPrinter printer = new RecordPrinter(format(), verbose, console);
        MatchedRecords.read(result.matches()).stream()
                .limit(wanted)
                .forEach(record -> printer.print(ConsumerReader.incoming(topic(), result.partition(), record)));
        matches += Math.min(wanted, result.matchCount());
        return !console.out().checkError() && result.matchCount() < wanted;
    }
}
