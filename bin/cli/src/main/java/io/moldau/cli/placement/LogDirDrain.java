package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.LogMoveConfig;
import io.moldau.report.Format;
import io.moldau.report.Pause;
import io.moldau.report.Untrusted;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code moldau broker drain} and {@code undrain} for one log directory: the cordon, then the moves. Used once. */
final class LogDirDrain {

    private static final String ZOOKEEPER = "zookeeper.connect";
    private static final String VOTERS = "quorum.voters";

    private final Admin admin;
    private final Console console;
    private final int broker;
    private final boolean isDrain;
    private final LogDirMoves moves;
    private final Map<String, String> settings = new HashMap<>();
    private final List<String> cordoned;
    private final String directory;

    /**
     * Reads the broker's directories and settings.
     *
     * @param isDrain false to undrain
     * @throws Failure if the broker does not run, or has no such directory
     */
    LogDirDrain(Admin admin, Console console, int broker, String path, boolean isDrain) {
        this.admin = admin;
        this.console = console;
        this.broker = broker;
        this.isDrain = isDrain;
        this.moves = new LogDirMoves(admin, console.err());
        if (Futures.await(admin.cluster()).brokers().stream().noneMatch(each -> each.id() == broker)) {
            throw new Failure("broker " + broker + " is not running: only a running broker moves its replicas");
        }
        List<String> paths = directories().stream().map(LogDirDescription::path).toList();
        List<String> matches = paths.stream().filter(each -> names(path, each)).toList();
        if (matches.isEmpty()) {
            throw LogDirMoves.noSuchDirectory(broker, path, paths);
        } else if (matches.size() > 1) {
            throw new Failure(path + " may be any of " + String.join(", ", matches) + "; give the whole path");
        }
        this.directory = matches.get(0);
        readSettings();
        List<String> named =
                List.of(settings.getOrDefault(LogMoveConfig.CORDONED, "").split(",", -1));
        // Without those that log.dirs no longer lists: the broker would refuse them.
        this.cordoned = paths.stream()
                .filter(each -> named.stream().anyMatch(name -> names(name.strip(), each)))
                .toList();
    }

    /** A relative path starts at the broker's working directory, which is unknown here. */
    private static boolean names(String path, String absolute) {
        Path normal = Path.of(path).normalize();
        return !path.isEmpty() && Path.of(absolute).endsWith(normal);
    }

    private void readSettings() {
        Set<String> keys = Set.of(LogMoveConfig.CORDONED, ZOOKEEPER, VOTERS);
        Futures.await(admin.configs().describe(List.of(ConfigResource.broker(broker)), keys)).values().stream()
                .flatMap(List::stream)
                .forEach(setting -> {
                    if (setting.value() != null && !setting.value().isEmpty()) {
                        settings.put(setting.name(), setting.value());
                    }
                });
    }

    private List<LogDirDescription> directories() {
        return LogDirMoves.requireOnline(moves.directories(List.of(broker)));
    }

    private LogDirPlan plan() {
        var plan = new LogDirPlan(directories(), directory, cordoned);
        if (isDrain) {
            plan.drain();
        } else {
            plan.giveShare();
        }
        return plan;
    }

    /** Shows the plan, and changes nothing. */
    void preview(Format format) {
        LogDirPlan plan = plan();
        plan.print(format, false, console.out());
        String cordon = isDrain ? " cordons " : " lifts the cordon of ";
        console.err()
                .println("This is a dry run: " + plan.summary() + "; --execute"
                        + (cordoned.contains(directory) == isDrain ? "" : cordon + directory + " and") + " begins.");
    }

    /** Carries the plan out. */
    void execute(Format format, MoveOptions options, InstantSource clock, Pause pause) {
        LogDirPlan plan = plan();
        plan.print(format, true, console.out());
        setCordon();
        try {
            move(plan, options, clock, pause);
        } catch (RuntimeException e) {
            if (isDrain) {
                console.err()
                        .println(directory + " of broker " + broker + " stays cordoned, and takes no new replica. Run"
                                + " this again, or lift the cordon: moldau broker undrain " + broker + " --log-dir "
                                + Untrusted.word(directory) + " --execute");
            }
            throw e;
        }
    }

    private void move(LogDirPlan first, MoveOptions options, InstantSource clock, Pause pause) {
        LogDirPlan plan = first;
        if (moves.removeThrottles(List.of(broker))) {
            console.err().println("Removed the throttle that an earlier move had left.");
        }
        // Another round takes the replicas that the broker has created before the cordon reached it.
        while (!plan.targets().isEmpty()) {
            if (!moves.run(plan.targets(), options, clock, pause)) {
                return;
            }
            if (!isDrain) {
                break;
            }
            plan = plan();
        }
        console.err()
                .println(isDrain ? drained() : directory + " of broker " + broker + " is open, and has its share.");
    }

    private void setCordon() {
        if (cordoned.contains(directory) != isDrain) {
            List<String> next = new ArrayList<>(cordoned);
            if (!next.remove(directory)) {
                next.add(directory);
            }
            // An empty list, not none: the broker's properties file may have a cordon.
            Futures.await(admin.configs()
                    .alter(
                            ConfigResource.broker(broker),
                            Map.of(LogMoveConfig.CORDONED, String.join(",", next)),
                            Set.of()));
        }
    }

    private String drained() {
        readSettings();
        // Kafka 3.9 stores a key that it does not know, and hides its value.
        String state = settings.containsKey(LogMoveConfig.CORDONED)
                ? " is cordoned and has no replicas"
                : " has no replicas, but this broker knows no cordon and may place new ones there";
        String metadata = settings.containsKey(VOTERS) ? "quorum.log" : "__cluster_metadata-02181";
        return directory + " of broker " + broker + state
                + ": stop the broker, remove the directory from log.dirs, and start the broker again."
                + (settings.containsKey(ZOOKEEPER) && !settings.containsKey(VOTERS)
                        ? ""
                        : "\nIf the directory has " + metadata + ", the cluster's metadata, move that to another log"
                                + " directory while the broker is stopped.");
    }
}
