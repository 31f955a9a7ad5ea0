package io.moldau.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.common.ClusterOptions;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.StandardOutput;
import io.moldau.config.ConfigException;
import io.moldau.config.file.JaasFile;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.report.Untrusted;
import io.moldau.server.Preloading;
import io.moldau.server.logging.StderrLogs;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** The program: finds the command that its arguments name, runs it, and turns the outcome into an exit code. */
public final class Moldau {

    static final int OK = 0;
    static final int FAILED = 1;
    static final int USAGE_ERROR = 2;

    /** The descriptions of the commands have lines of up to 95 characters, which must not wrap. */
    private static final int HELP_COLUMNS = 100;

    private final Catalogue catalogue;
    private final Console console;

    Moldau(Catalogue catalogue, Console console) {
        this.catalogue = catalogue;
        this.console = console;
    }

    /** Runs one command. Exits with 0 on success, 1 on failure and 2 for invalid arguments. */
    public static void main(String[] arguments) {
        if (arguments.length > 0 && Commands.RUN_BROKERS.contains(arguments[0])) {
            Preloading.start();
        }
        StderrLogs.use();
        // picocli would search every jar for Groovy, and load JDBC for types that no option has.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java.sql.*");
        Console console = Console.ofProcess();
        try {
            JaasFile.install();
        } catch (ConfigException e) {
            console.warn(String.valueOf(e.getMessage())); // a command that needs the file fails later
        }
        System.exit(run(console, arguments));
    }

    /** Runs one command without exiting the process, and returns its exit code. */
    public static int run(Console console, String... arguments) {
        int code = new Moldau(Commands.all(), console).run(Arrays.asList(arguments));
        console.out().flush();
        if (console.out() instanceof StandardOutput output
                && output.writeError().isPresent()) {
            console.err()
                    .println("moldau: cannot write the output: "
                            + output.writeError().get());
            return code == OK ? FAILED : code;
        }
        return code;
    }

    int run(List<String> arguments) {
        String first = arguments.isEmpty() ? "" : arguments.get(0);
        if (first.isEmpty() || first.equals("--help") || first.equals("-h") || first.equals("help")) {
            catalogue.overview("", console.out());
            return arguments.isEmpty() ? USAGE_ERROR : OK;
        }
        if (arguments.get(arguments.size() - 1).equals("--version") && asksForVersion(arguments)) {
            // Scripts take the first word of what Kafka's tools print.
            console.out()
                    .println(
                            arguments.size() == 1
                                    ? "moldau " + ClientSoftware.VERSION
                                    : ClientSoftware.VERSION + " (Moldau)");
            return OK;
        }
        return catalogue.find(arguments).map(this::run).orElseGet(() -> unknown(arguments));
    }

    private boolean asksForVersion(List<String> arguments) {
        return arguments.size() == 1
                || catalogue
                        .find(arguments)
                        .filter(match -> match.rest().size() == 1)
                        .isPresent();
    }

    private int run(Catalogue.Match match) {
        Callable<Integer> command = match.entry().create().apply(console);
        CommandLine line = new CommandLine(command)
                .setCommandName("moldau " + match.entry().words().replace(Commands.BROKER_PROCESS, "broker start"))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false) // a group may be called @name
                .setUsageHelpWidth(HELP_COLUMNS)
                .setOut(new PrintWriter(console.out(), true, UTF_8))
                .setErr(new PrintWriter(console.err(), true, UTF_8))
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
                .setParameterExceptionHandler(new UsageErrorHandler(console))
                .setExecutionExceptionHandler(new FailureHandler(console));
        line.getCommandSpec()
                .addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help")
                        .build());
        List<String> arguments = match.entry().isKafkaTool()
                ? match.rest()
                : withAttachedValues(ClusterOptions.expanded(match.rest(), line.getCommandSpec()), line);
        int code = line.execute(arguments.toArray(String[]::new));
        return code == USAGE_ERROR && match.entry().isKafkaTool() ? FAILED : code;
    }

    /** Lets {@code --value=-v} and {@code --value=--} mean what they say; picocli would miss a value there. */
    private static List<String> withAttachedValues(List<String> arguments, CommandLine line) {
        if (arguments.stream().noneMatch(argument -> argument.startsWith("--") && argument.contains("=-"))) {
            return arguments;
        }
        String end = "\0"; // which no argument can hold
        line.setAllowOptionsAsOptionParameters(true).setEndOfOptionsDelimiter(end);
        List<String> marked = new ArrayList<>(arguments);
        if (marked.contains("--")) {
            marked.set(marked.indexOf("--"), end);
        }
        return marked;
    }

    private int unknown(List<String> arguments) {
        String noun = arguments.get(0);
        boolean isNoun = catalogue.isNoun(noun);
        boolean hasVerb = isNoun
                && arguments.size() > 1
                && !arguments.get(1).startsWith("-")
                && !arguments.get(1).equals("help");
        List<String> near =
                NearCommands.of(
                                arguments,
                                catalogue.shown().stream()
                                        .map(Catalogue.Entry::words)
                                        .toList())
                        .stream()
                        .filter(command -> !command.equals(noun))
                        .map(command -> "moldau " + command)
                        .toList();
        if (!isNoun || hasVerb) {
            console.err()
                    .println("moldau: there is no command "
                            + Untrusted.visible(hasVerb ? noun + " " + arguments.get(1) : noun)
                            + (!near.isEmpty()
                                    ? "; did you mean " + String.join(" or ", near) + "?"
                                    : isNoun ? "" : "; moldau --help lists them"));
        }
        if (isNoun && near.isEmpty()) {
            catalogue.overview(noun, console.err());
        }
        return USAGE_ERROR;
    }

    // Not lambdas: a class-data archive cannot store lambdas for picocli's Java 5 interfaces.

    private record UsageErrorHandler(Console console) implements IParameterExceptionHandler {

        @Override
        public int handleParseException(ParameterException error, String[] arguments) {
            CommandLine line = error.getCommandLine();
            console.err()
                    .println(line.getCommandName() + ": " + decapitalized(String.valueOf(error.getMessage()))
                            + nearOption(error));
            console.err().println("See " + line.getCommandName() + " --help");
            return USAGE_ERROR;
        }
    }

    private record FailureHandler(Console console) implements IExecutionExceptionHandler {

        @Override
        public int handleExecutionException(Exception failure, CommandLine line, ParseResult parsed) {
            console.out().flush();
            // Escapes control characters, which names in the message may contain, but keeps line ends.
            String explanation =
                    Explanation.of(failure).lines().map(Untrusted::visible).collect(Collectors.joining("\n"));
            console.err().println("moldau: " + explanation);
            return line.getCommandSpec().exitCodeOnExecutionException();
        }
    }

    private static String nearOption(ParameterException error) {
        if (!(error instanceof UnmatchedArgumentException unmatched) || !unmatched.isUnknownOption()) {
            return "";
        }
        String typed = unmatched.getUnmatched().get(0).split("=", -1)[0];
        List<String> options = error.getCommandLine().getCommandSpec().optionsMap().keySet().stream()
                .filter(name -> name.startsWith("--") && !name.equals(typed))
                .toList();
        return NearCommands.nearest(typed, options)
                .or(() -> options.stream()
                        .filter(name -> typed.length() > 4 && name.startsWith(typed))
                        .findFirst())
                .map(near -> "; did you mean " + near + "?")
                .orElse("");
    }

    private static String decapitalized(String sentence) {
        return sentence.substring(0, 1).toLowerCase(Locale.ROOT) + sentence.substring(1);
    }
}
