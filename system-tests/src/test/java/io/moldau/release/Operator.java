package io.moldau.release;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.AllCommands;
import io.moldau.cli.AllCommands.Output;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;

/** Runs commands against one broker. */
final class Operator {

    private final SortedMap<String, CommandSpec> commands = AllCommands.specs();
    private final BrokerProcess broker;

    Operator(BrokerProcess broker) throws IOException {
        this.broker = broker;
    }

    /** The commands with {@code --format json}. */
    List<String> commandsWithJson() {
        return commands.keySet().stream()
                .filter(command -> hasOption(command, "--format"))
                .toList();
    }

    private boolean hasOption(String command, String option) {
        assertThat(commands.keySet()).contains(command);
        return requireNonNull(commands.get(command)).findOption(option) != null;
    }

    /** Runs a command that must succeed. */
    void run(String command, String... arguments) {
        Output output = attempt(command, List.of(arguments));
        assertThat(output.status()).as("%s: %s", command, output).isZero();
    }

    /** Repeats a command with {@code --format json} until its output has {@code wanted}, whatever its exit code. */
    String json(String wanted, String command, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("--format", "json"));
        return until(command, wanted, () -> {
            Output output = attempt(command, line);
            assertThat(output.status() == 2 && output.err().contains("--help"))
                    .as("%s refuses %s: %s", command, line, output.err())
                    .isFalse();
            return output;
        });
    }

    private Output attempt(String command, List<String> arguments) {
        List<String> line = new ArrayList<>(arguments);
        if (hasOption(command, "--bootstrap")) {
            line.addAll(List.of("--bootstrap", broker.bootstrap()));
        }
        return AllCommands.run(command, line);
    }

    /** Repeats an attempt until its output has {@code wanted}, and returns that output. */
    static String until(String what, String wanted, Callable<Output> attempt) {
        Output[] last = {new Output(0, "", "")};
        await(what)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(() -> last[0] = attempt.call(), output -> output.out().contains(wanted));
        return last[0].out();
    }

    /** Stores one of each kind of metadata that no topic or group brings with it. */
    void fillStore() throws IOException {
        run("acl add", "--user", "alice", "--topic", "orders", "--consumer", "--group", "billing");
        run("acl add", "--user", "alice", "--topic", "shop-", "--prefix", "--operation", "Write");
        run("quota set", "producer_byte_rate=1000000", "--user", "alice", "--client", "shop");
        run("quota set", "connection_creation_rate=50", "--ip", "192.0.2.1");
        run("user create", "alice", "--password-file", file("password", "sample"));
        run("rules load", file("shop.rules", """
                invariant replicated(topic: text) "Every topic has three replicas".
                replicated(T) :- partitions(topic: T, replication_factor: N), N < 3.
                """));
    }

    private String file(String name, String content) throws IOException {
        Path file = broker.directory().resolve(name);
        return Files.writeString(file, content).toString();
    }
}
