package io.moldau.cli.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.ExitHook;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigSource;
import io.moldau.config.LogMoveConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Pause;
import io.moldau.report.Quantity;
import io.moldau.report.placement.CopyProgress;
import java.io.PrintStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Starts, throttles and follows moves of replicas between the log directories of their brokers. The brokers themselves
 * copy: when this process ends early, the moves go on, and with them the throttle.
 */
public final class LogDirMoves {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final long REPORT_MS = 5000;

    /** Each failure may take as long as a request's timeout. */
    private static final int MAX_FAILURES = 10;

    /** A partition on one broker. */
    public record Replica(int broker, TopicPartition partition) implements Comparable<Replica> {

        @Override
        public int compareTo(Replica other) {
            return Comparator.comparingInt(Replica::broker)
                    .thenComparing(Replica::partition)
                    .compare(this, other);
        }

        @Override
        public String toString() {
            return partition + " on broker " + broker;
        }
    }

    /**
     * Where a replica is.
     *
     * @param future the log directory to which it is moving, or null
     */
    public record Location(
            String directory, long bytes, @Nullable String future, long copiedBytes) {

        /** Where it will be. */
        String destination() {
            return future == null ? directory : future;
        }
    }

    private final Admin admin;
    private final PrintStream err;

    /** Moves in the cluster of {@code admin}; {@code err} receives progress and warnings. */
    public LogDirMoves(Admin admin, PrintStream err) {
        this.admin = admin;
        this.err = err;
    }

    /** The brokers of some replicas. */
    public static SortedSet<Integer> brokersOf(Collection<Replica> replicas) {
        return replicas.stream().map(Replica::broker).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The log directories of some brokers. */
    public List<LogDirDescription> directories(Collection<Integer> brokers) {
        return brokers.stream()
                .flatMap(broker -> Futures.await(admin.logs().directories(broker)).stream())
                .toList();
    }

    /** Fails unless each broker has the directories that its replicas are to get, in this very spelling. */
    void requireDirectories(Map<Replica, String> targets) {
        for (int broker : brokersOf(targets.keySet())) {
            List<String> paths = directories(List.of(broker)).stream()
                    .map(LogDirDescription::path)
                    .toList();
            targets.forEach((replica, path) -> {
                if (replica.broker() == broker && !paths.contains(path)) {
                    throw noSuchDirectory(broker, path, paths);
                }
            });
        }
    }

    static Failure noSuchDirectory(int broker, String path, List<String> paths) {
        return new Failure(
                "broker " + broker + " has no log directory " + path + "; it has " + String.join(", ", paths));
    }

    /** The replicas in these log directories, as far as they are online. */
    public static SortedMap<Replica, Location> locate(List<LogDirDescription> directories) {
        SortedMap<Replica, Location> found = new TreeMap<>();
        for (boolean future : List.of(false, true)) {
            for (LogDirDescription directory : directories) {
                directory.replicas().forEach((partition, log) -> {
                    if (log.future() == future) {
                        note(new Replica(directory.broker(), partition), directory.path(), log, found);
                    }
                });
            }
        }
        return found;
    }

    private static void note(Replica replica, String directory, ReplicaLog log, Map<Replica, Location> found) {
        if (log.future()) {
            found.computeIfPresent(
                    replica, (same, now) -> new Location(now.directory(), now.bytes(), directory, log.bytes()));
        } else {
            found.put(replica, new Location(directory, log.bytes(), null, 0));
        }
    }

    /**
     * Asks the brokers to move replicas; naming the present directory cancels a move.
     *
     * @return the replicas that do not exist yet; their brokers will create them in those directories
     * @throws Failure if a broker refuses a replica, after all others have begun
     */
    public SortedSet<Replica> start(Map<Replica, String> targets) {
        SortedSet<Replica> absent = new TreeSet<>();
        int refusals = 0;
        for (int broker : brokersOf(targets.keySet())) {
            Map<TopicPartition, String> ofBroker = new TreeMap<>();
            targets.forEach((replica, directory) -> {
                if (replica.broker() == broker) {
                    ofBroker.put(replica.partition(), directory);
                }
            });
            for (Map.Entry<TopicPartition, ApiException> refused :
                    Futures.await(admin.logs().move(broker, ofBroker)).entrySet()) {
                Replica replica = new Replica(broker, refused.getKey());
                if (refused.getValue().error() == ErrorCode.REPLICA_NOT_AVAILABLE) {
                    absent.add(replica);
                } else {
                    err.println("moldau: " + replica + ": " + refused.getValue().getMessage());
                    refusals++;
                }
            }
        }
        if (refusals > 0) {
            throw new Failure("the brokers refused to move " + refusals + " of " + count(targets.size()));
        }
        return absent;
    }

    /** Limits what each of these brokers copies for all its moves together. */
    public void throttle(Collection<Integer> brokers, long bytesPerSecond) {
        Map<String, String> rate = Map.of(LogMoveConfig.RATE, Long.toString(bytesPerSecond));
        brokers.forEach(broker -> Futures.await(admin.configs().alter(ConfigResource.broker(broker), rate, Set.of())));
    }

    /**
     * Removes the throttle of each of these brokers that moves no replica.
     *
     * @return whether there was any
     */
    public boolean removeThrottles(Collection<Integer> brokers) {
        boolean isAnyRemoved = false;
        for (int broker : brokers) {
            ConfigResource resource = ConfigResource.broker(broker);
            boolean isSet =
                    Futures.await(admin.configs().describe(List.of(resource), Set.of(LogMoveConfig.RATE)))
                            .values()
                            .stream()
                            .flatMap(List::stream)
                            .anyMatch(value -> value.source() == ConfigSource.DYNAMIC_BROKER_CONFIG);
            if (isSet
                    && locate(directories(List.of(broker))).values().stream().allMatch(each -> each.future() == null)) {
                Futures.await(admin.configs().alter(resource, Map.of(), Set.of(LogMoveConfig.RATE)));
                isAnyRemoved = true;
            }
        }
        return isAnyRemoved;
    }

    /**
     * Throttles and starts moves and, unless the options say otherwise, waits for their end and removes the throttle.
     *
     * @return whether they have completed
     */
    boolean run(Map<Replica, String> targets, MoveOptions options, InstantSource clock, Pause pause) {
        Set<Integer> brokers = brokersOf(targets.keySet());
        begin(targets, options);
        if (!options.isWaiting()) {
            err.println("The moves between log directories have begun. Run this again to wait for them"
                    + (options.throttle() == null ? "." : ", and to remove the throttle."));
            return false;
        }
        try {
            await(targets, clock, pause);
        } catch (Failure e) {
            removeThrottles(brokers);
            throw e;
        }
        removeThrottles(brokers);
        return true;
    }

    /** Throttles and starts moves; a broker remembers the directory of a replica that it does not have yet. */
    void begin(Map<Replica, String> targets, MoveOptions options) {
        Long limit = options.throttle();
        if (limit != null) {
            throttle(brokersOf(targets.keySet()), limit);
        }
        try {
            start(targets);
        } catch (Failure e) {
            removeThrottles(brokersOf(targets.keySet()));
            throw e;
        }
    }

    /**
     * Waits until each replica is in its directory, or no longer on its broker.
     *
     * @throws Failure if a move has ended elsewhere, after the others have completed, or a directory is offline
     */
    @SuppressWarnings("try") // used only for its close
    private void await(Map<Replica, String> targets, InstantSource clock, Pause pause) {
        long startMs = clock.millis();
        long reportMs = startMs;
        long copiedAtStart = -1;
        Runnable notice = () -> err.println("The moves go on without this command; run it again to wait for them.");
        try (ExitHook hook = new ExitHook("interrupted", notice)) {
            while (true) {
                SortedMap<Replica, Location> now = locatePatiently(brokersOf(targets.keySet()), pause);
                now.keySet().retainAll(targets.keySet());
                long moving = now.values().stream()
                        .filter(each -> each.future() != null)
                        .count();
                if (moving == 0) {
                    requireArrived(now, targets);
                    err.println("Moved " + count(targets.size()) + " in " + Quantity.duration(clock.millis() - startMs)
                            + ".");
                    return;
                }
                if (clock.millis() >= reportMs) {
                    long total =
                            now.values().stream().mapToLong(Location::bytes).sum();
                    long copied = now.values().stream()
                            .mapToLong(each -> each.future() == null ? each.bytes() : each.copiedBytes())
                            .sum();
                    copiedAtStart = copiedAtStart < 0 ? copied : copiedAtStart;
                    err.println((targets.size() - moving) + " of " + count(targets.size()) + " moved, "
                            + Quantity.bytes(copied) + " of " + Quantity.bytes(total) + " copied"
                            + CopyProgress.timeLeft(total - copied, copied - copiedAtStart, clock.millis() - startMs));
                    // A move of hours needs fewer lines.
                    reportMs = clock.millis() + Math.max(REPORT_MS, (clock.millis() - startMs) / 10);
                }
                pause.sleep(POLL);
            }
        }
    }

    private void requireArrived(Map<Replica, Location> now, Map<Replica, String> targets) {
        List<Replica> elsewhere = now.entrySet().stream()
                .filter(each -> !each.getValue().directory().equals(targets.get(each.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        elsewhere.forEach(replica -> err.println("moldau: " + replica + " is not in " + targets.get(replica)));
        if (!elsewhere.isEmpty()) {
            throw new Failure(elsewhere.size() + " of " + targets.size()
                    + " moves have failed or were cancelled; moldau job list --all says why");
        }
    }

    /** Tries again while a broker restarts: it continues its moves. */
    private SortedMap<Replica, Location> locatePatiently(Set<Integer> brokers, Pause pause) {
        for (int failures = 1; ; failures++) {
            try {
                return locate(requireOnline(directories(brokers)));
            } catch (ApiException | UnreachableException e) {
                if (failures == MAX_FAILURES) {
                    throw e;
                }
                err.println("moldau: " + e.getMessage() + "; trying again");
                pause.sleep(Duration.ofMillis(REPORT_MS));
            }
        }
    }

    /** A broker does not list the replicas of a directory that is offline, and begins no move. */
    static List<LogDirDescription> requireOnline(List<LogDirDescription> directories) {
        for (LogDirDescription directory : directories) {
            if (!directory.online()) {
                throw new Failure(directory.path() + " of broker " + directory.broker()
                        + " is offline: repair it, or remove it from log.dirs, and restart the broker");
            }
        }
        return directories;
    }

    static String count(int replicas) {
        return replicas == 1 ? "1 replica" : replicas + " replicas";
    }
}
