package io.moldau.cli.kafka;

import io.moldau.cli.common.Failure;
import io.moldau.cli.placement.LogDirMoves;
import io.moldau.cli.placement.LogDirMoves.Location;
import io.moldau.cli.placement.LogDirMoves.Replica;
import io.moldau.report.Pause;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What {@code kafka-reassign-partitions} does with the {@code log_dirs} of its file.
 *
 * @param targets the directory of each replica that the file does not leave to its broker
 * @param timeoutMs how long to wait for replicas that do not exist yet
 */
record KafkaLogDirMoves(
        LogDirMoves moves, SortedMap<Replica, String> targets, long timeoutMs, Pause pause, PrintStream out) {

    private static final long RETRY_MS = 100;

    void execute() {
        start(targets);
    }

    private void start(SortedMap<Replica, String> directories) {
        SortedMap<Replica, String> pending = new TreeMap<>(directories);
        for (long waitedMs = 0; !pending.isEmpty(); waitedMs += RETRY_MS) {
            Set<Replica> absent = moves.start(pending);
            pending.forEach((replica, directory) -> {
                if (!absent.contains(replica)) {
                    out.println("Successfully started moving log directory to " + directory + " for replica "
                            + replica.partition() + " with broker " + replica.broker() + " ");
                }
            });
            pending.keySet().retainAll(absent);
            if (!absent.isEmpty() && waitedMs >= timeoutMs) {
                out.println("Timed out before log directory move" + (absent.size() == 1 ? "" : "s")
                        + " could be started for: "
                        + absent.stream().map(KafkaLogDirMoves::nameOf).collect(Collectors.joining(",")));
                throw new Failure("these replicas do not exist yet; unless their brokers restart, they will be created"
                        + " in the directories of the file");
            } else if (!absent.isEmpty()) {
                pause.sleep(Duration.ofMillis(RETRY_MS));
            }
        }
    }

    /**
     * Prints a line for each replica.
     *
     * @return whether any is moving
     */
    boolean verify() {
        Map<Replica, Location> locations = locations();
        out.println(targets.entrySet().stream()
                .map(each -> {
                    Location location = locations.get(each.getKey());
                    return location == null
                            ? "Partition " + each.getKey().partition() + " is not found in any live log dir on broker "
                                    + each.getKey().broker()
                                    + ". There is likely an offline log directory on the broker."
                            : status(each.getKey(), location, each.getValue());
                })
                .collect(Collectors.joining("\n")));
        return locations.size() < targets.size() || locations.values().stream().anyMatch(each -> each.future() != null);
    }

    private static String status(Replica replica, Location location, String target) {
        if (target.equals(location.future())) {
            return "Reassignment of replica " + nameOf(replica) + " is still in progress.";
        } else if (location.future() != null) {
            return "Partition " + replica + " is being moved to log dir " + location.future() + " instead of " + target
                    + ".";
        }
        return target.equals(location.directory())
                ? "Reassignment of replica " + nameOf(replica) + " completed successfully."
                : "Partition " + replica + " is not being moved from log dir " + location.directory() + " to " + target
                        + ".";
    }

    void cancel() {
        SortedMap<Replica, String> present = new TreeMap<>();
        locations().forEach((replica, location) -> {
            if (location.future() != null) {
                present.put(replica, location.directory());
            }
        });
        if (present.isEmpty()) {
            out.println("None of the specified partition moves are active.");
        }
        start(present);
    }

    private Map<Replica, Location> locations() {
        Map<Replica, Location> all = LogDirMoves.locate(moves.directories(LogDirMoves.brokersOf(targets.keySet())));
        all.keySet().retainAll(targets.keySet());
        return all;
    }

    private static String nameOf(Replica replica) {
        return replica.partition() + "-" + replica.broker();
    }
}
