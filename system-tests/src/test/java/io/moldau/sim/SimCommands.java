package io.moldau.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.SimAdmin;
import io.moldau.admin.StoredLog;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.log.LogAdopt;
import io.moldau.cli.recover.RecoverConfirm;
import io.moldau.cli.remote.RemoteRestore;
import io.moldau.protocol.api.ApiException;
import io.moldau.report.health.HealthReport;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** The commands of production on a simulated cluster in which a broker runs. The cluster may refuse each of them. */
final class SimCommands {

    private final World world;

    SimCommands(World world) {
        this.world = world;
    }

    /** A client that gives up soon, which the caller closes. */
    Admin admin() {
        String running = world.brokers().stream()
                .filter(SimNode::isRunning)
                .map(SimNode::address)
                .collect(Collectors.joining(","));
        return SimAdmin.of(
                world,
                Map.of(
                        "bootstrap.servers",
                        running.isEmpty() ? world.bootstrap() : running,
                        "request.timeout.ms",
                        "2000"),
                method -> {});
    }

    /** Sends one request, and notes its answer in the story. */
    void ask(Function<Admin, CompletableFuture<?>> request) {
        try (Admin admin = admin()) {
            world.timeline().note("the cluster answers " + Futures.await(request.apply(admin)));
        } catch (ApiException | UnreachableException e) {
            world.timeline().note("the cluster refuses: " + e.getMessage());
        }
    }

    /** {@code moldau cluster health}. */
    HealthReport health() {
        try (Admin admin = admin()) {
            return HealthReport.of(admin, this::now, this::pause, gap -> {});
        }
    }

    /** What {@code moldau log strays} lists. */
    List<StoredLog> strays() {
        List<StoredLog> strays = new ArrayList<>();
        try (Admin admin = admin()) {
            for (SimNode node : world.brokers()) {
                try {
                    if (node.broker() != null) {
                        strays.addAll(Futures.await(admin.strays().describe(node.id(), List.of()))
                                .logs());
                    }
                } catch (ApiException | UnreachableException e) {
                    world.timeline().note(node + " lists no strays: " + e.getMessage());
                }
            }
        }
        return strays;
    }

    /** {@code moldau log adopt --execute}. */
    void adopt(StoredLog stray) {
        run(
                console -> new LogAdopt(console, settings -> admin(), this::pause),
                stray.directory(),
                "--broker=" + stray.broker(),
                "--execute");
    }

    /** {@code moldau recover confirm --all --execute}; returns what it prints. */
    String confirm() {
        return run(console -> new RecoverConfirm(console, settings -> admin(), this::now), "--all", "--execute");
    }

    /** {@code moldau remote restore}. */
    void restore(String topic, boolean takesOver) {
        run(console -> new RemoteRestore(console, settings -> admin()), topic, "--take-over=" + takesOver);
    }

    String run(Function<Console, AdminCommand> create, String... arguments) {
        var output = new ByteArrayOutputStream();
        var stream = new PrintStream(output, true, UTF_8);
        AdminCommand command =
                create.apply(new Console(InputStream.nullInputStream(), stream, stream, Map.of(), false, false));
        new CommandLine(command).parseArgs(arguments);
        try {
            command.call();
        } catch (Failure | ApiException | UnreachableException e) {
            stream.println(e.getMessage());
        }
        String printed = output.toString(UTF_8);
        world.timeline().note(printed);
        return printed;
    }

    private Instant now() {
        return Instant.ofEpochMilli(world.broker(1).clock().wallMs());
    }

    private void pause(Duration time) {
        world.runFor(time.toMillis());
    }
}
