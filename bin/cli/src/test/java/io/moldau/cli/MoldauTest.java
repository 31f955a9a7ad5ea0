package io.moldau.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.StandardOutput;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

class MoldauTest {

    private final FakeConsole console = new FakeConsole();

    /** A command that runs code of the test. */
    @Command(description = "Obeys.")
    private static final class Scripted implements Callable<Integer> {

        @Option(names = "--number", description = "A number")
        private int number;

        private final Runnable order;

        Scripted(Runnable order) {
            this.order = order;
        }

        @Override
        public Integer call() {
            order.run();
            return number == 0 ? 0 : 1;
        }
    }

    private final Catalogue catalogue = new Catalogue()
            .add("topic list", "List them", c -> new Scripted(() -> c.out().println("listed")))
            .add("topic create", "Create one", c -> new Scripted(() -> {}))
            .add("dev", "Run", c -> new Scripted(() -> c.out().println("running")))
            .add("hidden", "", c -> new Scripted(() -> c.out().println("seen")));

    @Test
    void runsTheNamedCommand() {
        assertThat(run("topic", "list")).isZero();
        assertThat(run("dev")).isZero();
        assertThat(run("hidden")).isZero();

        assertThat(console.out().lines()).containsExactly("listed", "running", "seen");
        assertThat(console.err()).isEmpty();
    }

    @Test
    void failureAndMisuseHaveTheirOwnExitCodes() {
        assertThat(run("dev", "--number", "1")).isEqualTo(1);
        assertThat(run("dev", "--number", "one")).isEqualTo(2);
        assertThat(run("dev", "--colour")).isEqualTo(2);
        assertThat(run("devil")).isEqualTo(2);
        assertThat(run("topic")).isEqualTo(2);
        assertThat(run()).isEqualTo(2);
        assertThat(run("--help")).isZero();
        assertThat(run("dev", "--help")).isZero();
    }

    @Test
    void misuseRefersToHelp() {
        run("dev", "--colour");

        assertThat(console.err().lines())
                .containsExactly("moldau dev: unknown option: '--colour'", "See moldau dev --help");
    }

    @Test
    void anUnknownCommandIsNamed() {
        run("devil");

        assertThat(console.err()).isEqualTo("moldau: there is no command devil; moldau --help lists them\n");
    }

    @ParameterizedTest
    @CsvSource({
        "topics list, moldau topic list",
        "topic ls, moldau topic list",
        "topic lsit, moldau topic list",
        "list topics, moldau topic list",
        "Topic List, moldau topic list",
        "topics, moldau topic",
        "health, moldau cluster health",
        "status, moldau cluster health",
        "consumer orders, moldau consume",
        "consumer-groups describe billing, moldau group describe",
        "topic remove orders, moldau topic delete",
        "topic list --bootstrp h:1, --bootstrap",
        "topic create orders --partition=3, --partitions",
        "topic create orders --replication 3, --replication-factor"
    })
    void aNearMissGetsASuggestion(String typed, String meant) {
        assertThat(console.run(Commands.all(), List.of(typed.split(" ", -1)))).isEqualTo(2);
        assertThat(console.err()).contains("; did you mean " + meant + "?\n");
    }

    @Test
    void anUnknownVerbIsNamedAboveTheOthers() {
        run("topic", "explode");
        assertThat(console.err()).startsWith("moldau: there is no command topic explode\nUsage: moldau topic <verb>");
    }

    @ParameterizedTest
    @CsvSource({
        "-98, Address already in use, which process has a port",
        "-13, Permission denied, below 1024",
        "-99, Cannot assign requested address, advertised.listeners"
    })
    void aPortThatCannotBeOpenedGetsTheAdviceForItsReason(int number, String reason, String advice) {
        IOException system = new IOException("bind(..) failed with error(" + number + "): " + reason);
        assertThat(Explanation.of(new UncheckedIOException(
                        new IOException("cannot listen on h:1: " + system.getMessage(), system))))
                .startsWith("cannot listen on h:1: " + reason + "\n")
                .contains(advice);
    }

    @Test
    void theOverviewOmitsHiddenCommands() {
        run("--help");

        assertThat(console.out())
                .contains("topic list     List them", "dev            Run")
                .doesNotContain("hidden");
    }

    @Test
    void aNounAloneShowsItsVerbs() {
        run("topic");

        assertThat(console.err())
                .contains("moldau topic <verb>", "topic create")
                .doesNotContain("dev");
    }

    @Test
    void aFailureIsExplainedWithoutAStackTrace() {
        assertThat(explained(new Failure("it is broken; mend it"))).isEqualTo("moldau: it is broken; mend it\n");
        assertThat(explained(new CompletionException(new ApiException(ErrorCode.TOPIC_ALREADY_EXISTS, "t is there"))))
                .isEqualTo("moldau: t is there\n");
        assertThat(explained(new UnreachableException("h:1", "Connection refused", null)))
                .startsWith("moldau: no broker answers at h:1: Connection refused\nStart one with: moldau dev\n");
    }

    @Test
    void anExplanationHasNoControlCharactersOfNames() {
        assertThat(explained(new Failure("no group '\u001b[2J'\nmoldau group list shows all")))
                .isEqualTo("moldau: no group '\\x1b[2J'\nmoldau group list shows all\n");
    }

    /** Else a client could give options to a command with a name. */
    @Test
    void aNameThatBeginsWithAnAtSignIsNoFileOfArguments(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("planted"), "--help");

        assertThat(run("dev", "@" + file)).isEqualTo(2);
        assertThat(console.err()).contains("unmatched argument", "@" + file);
    }

    @Test
    void aPortInUseIsExplained() {
        assertThat(explained(
                        new UncheckedIOException("x", new BindException("localhost:9092: Address already in use"))))
                .contains("cannot listen: localhost:9092: Address already in use", "moldau broker stop");
    }

    @Test
    void everyProblemOfAConfigurationIsShown() {
        FakeConsole shown = new FakeConsole();

        int code =
                shown.run(c -> new Scripted(() -> BrokerConfig.of(Map.of("broker.id", "one", "num.partitions", "0"))));

        assertThat(code).isEqualTo(1);
        assertThat(shown.err())
                .contains("2 problems", "broker.id=one: not a number", "num.partitions=0: must be at least 1");
    }

    @Test
    void aDefectHasItsLocation() {
        assertThat(explained(new IllegalStateException("impossible")))
                .contains("unexpected IllegalStateException: impossible", "This is a defect", "MoldauTest");
    }

    private static String explained(RuntimeException failure) {
        FakeConsole shown = new FakeConsole();
        shown.run(c -> new Scripted(() -> {
            throw failure;
        }));
        return shown.err();
    }

    @Test
    void everyLinkToTheLauncherNamesACommand() throws IOException {
        try (Stream<Path> files = Files.list(Path.of(".."))) {
            List<Path> links = files.filter(Files::isSymbolicLink).toList();

            assertThat(links).isNotEmpty().allSatisfy(link -> {
                String tool = link.getFileName().toString().replace(".sh", "");
                assertThat(Commands.all().find(List.of(tool))).as(tool).isPresent();
                assertThat(console.run(Commands.all(), List.of(tool, "--no-such-option")))
                        .as("Kafka's exit code")
                        .isEqualTo(1);
            });
        }
    }

    @Test
    void outputThatIsLostIsAFailure() {
        assertThat(runWithOutputThatFails("No space left on device")).isEqualTo(1);
        assertThat(console.err()).isEqualTo("moldau: cannot write the output: No space left on device\n");
    }

    @Test
    void aReaderMayCloseThePipe() {
        assertThat(runWithOutputThatFails("Broken pipe")).isZero();
        assertThat(console.err()).isEmpty();
    }

    private int runWithOutputThatFails(String reason) {
        OutputStream file = new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                throw new IOException(reason);
            }
        };
        Console other = console.console();
        return Moldau.run(
                new Console(other.in(), new StandardOutput(file), other.err(), Map.of(), false, false),
                "completion",
                "bash");
    }

    private int run(String... arguments) {
        return console.run(catalogue, List.of(arguments));
    }
}
