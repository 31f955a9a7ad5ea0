package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.common.ClusterOptions;
import io.moldau.protocol.api.GeneratedPage;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the page of commands from what picocli knows of them. */
class CommandReferenceTest {

    private static final String BEGINNING = """
            # Commands

            CommandReferenceTest [generates](../CONTRIBUTING.md#build-and-test) this page. `bin/moldau COMMAND --help` prints the same for one command.
            A command exits with 0 on success, 1 on failure and 2 for invalid arguments, unless its section says otherwise.
            [Kafka's tools](#kafkas-tools) follow at the end.

            """;

    private static final String TOOLS = """

            ## Kafka's tools

            These scripts in `bin` stand in for Apache Kafka's tools of the same names, with the options below, and exit with 1 for every failure.
            `kafka-server-start.sh` and `kafka-server-stop.sh` start and stop a broker.
            """;

    private final Catalogue catalogue = Commands.all();
    private final StringBuilder page = new StringBuilder(BEGINNING);

    @Test
    void thePageInTheRepositoryIsUpToDate() throws IOException {
        page.append(GeneratedPage.header("command", "what it does"));
        for (Catalogue.Entry entry : catalogue.shown()) {
            page.append(GeneratedPage.row(
                    "[`%s`](#moldau-%s)".formatted(entry.words(), entry.words().replace(' ', '-')), entry.summary()));
        }
        page.append("\n## Connection options\n\nThe commands that ask a running cluster share these.\n");
        table(CommandSpec.forAnnotatedObject(new ClusterOptions()).args());
        page.append("\n## Moldau's commands\n");
        catalogue.shown().forEach(entry -> section("moldau " + entry.words(), entry));
        page.append(TOOLS);
        List<Catalogue.Entry> tools = kafkaTools();
        assertThat(tools).isNotEmpty();
        tools.forEach(entry -> section(entry.words() + ".sh", entry));
        GeneratedPage.check(Path.of("../../docs/reference/commands.md"), page.toString());
    }

    /** The overview hides these commands; each has a script. */
    private List<Catalogue.Entry> kafkaTools() throws IOException {
        try (Stream<Path> scripts = Files.list(Path.of(".."))) {
            return scripts.map(script -> script.getFileName().toString().replace(".sh", ""))
                    .sorted()
                    .flatMap(name -> catalogue.find(List.of(name)).stream())
                    .map(Catalogue.Match::entry)
                    .filter(Catalogue.Entry::isKafkaTool)
                    .toList();
        }
    }

    private void section(String name, Catalogue.Entry entry) {
        CommandSpec spec = new CommandLine(entry.create().apply(new FakeConsole().console())).getCommandSpec();
        page.append("\n### ").append(name).append("\n\n");
        paragraphs(spec.usageMessage().description());
        paragraphs(spec.usageMessage().footer());
        if (spec.args().stream().anyMatch(CommandReferenceTest::isConnection)) {
            page.append("\nIt takes the [connection options](#connection-options).\n");
        }
        table(Stream.<ArgSpec>concat(spec.positionalParameters().stream(), spec.options().stream())
                .filter(argument -> !argument.hidden() && !isConnection(argument))
                .toList());
    }

    private static boolean isConnection(ArgSpec argument) {
        return argument.userObject() instanceof Field field && field.getDeclaringClass() == ClusterOptions.class;
    }

    /** Indented lines, which are examples or lists, keep their layout. */
    private void paragraphs(String... lines) {
        boolean wasIndented = false;
        for (String line : String.join("\n", lines)
                .replace("%n", "\n")
                .replace("%%", "%")
                .lines()
                .toList()) {
            boolean isIndented = line.startsWith(" ");
            page.append(isIndented == wasIndented ? "" : "\n")
                    .append(isIndented ? "    " + line : escaped(line))
                    .append('\n');
            wasIndented = isIndented;
        }
    }

    private void table(List<ArgSpec> arguments) {
        if (!arguments.isEmpty()) {
            page.append('\n').append(GeneratedPage.header("argument", "meaning"));
        }
        for (ArgSpec argument : arguments) {
            String meaning =
                    String.join(" ", argument.description()).replace("%n", " ").replace("%%", "%");
            boolean isRequired = argument.isOption() && argument.required() && argument.group() == null;
            page.append(GeneratedPage.row(
                    "`" + syntax(argument) + "`", escaped(meaning) + (isRequired ? " (required)" : "")));
        }
    }

    private static String syntax(ArgSpec argument) {
        String value = argument.paramLabel()
                + (argument.arity().max() > 1 || (argument.isPositional() && argument.isMultiValue()) ? "..." : "");
        value = argument.arity().min() == 0 ? "[" + value + "]" : value;
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + value);
        }
        return value;
    }

    /** Markdown would read these characters as HTML or as emphasis. */
    private static String escaped(String text) {
        return text.replaceAll("[<*$]|\\b_", "\\\\$0");
    }
}
