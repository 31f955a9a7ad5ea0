package io.moldau.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.cli.common.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Opens the {@link Catalogue} to the tests of releases. */
public final class AllCommands {

    private static final Path SCRIPTS = Path.of("../bin");

    private AllCommands() {}

    /** The commands of the overview by their words, and Kafka's tools by the names of their scripts. */
    public static SortedMap<String, CommandSpec> specs() throws IOException {
        Catalogue catalogue = Commands.all();
        SortedMap<String, CommandSpec> specs = new TreeMap<>();
        catalogue.shown().forEach(entry -> specs.put(entry.words(), spec(entry)));
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("kafka-.*\\.sh"))
                    .forEach(name -> specs.put(
                            name,
                            catalogue
                                    .find(List.of(name.replace(".sh", "")))
                                    .map(match -> spec(match.entry()))
                                    .orElseGet(CommandSpec::create)));
        }
        return specs;
    }

    private static CommandSpec spec(Catalogue.Entry entry) {
        return new CommandLine(entry.create().apply(console(System.out, System.err))).getCommandSpec();
    }

    /** What a command has printed, for programs and for people. */
    public record Output(int status, String out, String err) {}

    /** Runs a command in this JVM. */
    public static Output run(String words, List<String> arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> line = new ArrayList<>(List.of(words.split(" ", -1)));
        line.addAll(arguments);
        Console console = console(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
        int status = new Moldau(Commands.all(), console).run(line);
        return new Output(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static Console console(PrintStream out, PrintStream err) {
        return new Console(InputStream.nullInputStream(), out, err, Map.of(), false, false);
    }
}
