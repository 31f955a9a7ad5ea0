package io.moldau.cli.placement;

import io.moldau.admin.LogDirDescription;
import io.moldau.cli.common.Failure;
import io.moldau.cli.placement.LogDirMoves.Location;
import io.moldau.cli.placement.LogDirMoves.Replica;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import io.moldau.report.placement.Plan;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The moves that empty one log directory of a broker, or give it its share. A replica that is moving counts where it
 * will be, so that the same plan follows after an interruption.
 */
final class LogDirPlan {

    /** What each replica weighs beside its bytes, so that empty ones spread as well. */
    private static final long REPLICA_BYTES = 1 << 20;

    private final SortedMap<Replica, Location> replicas;
    private final String directory;

    /** The directories that may take replicas, without {@link #directory}. */
    private final List<String> others;

    /** By directory: the weight of the replicas that will be there, and the bytes that will be free. */
    private final Map<String, Long> weights = new HashMap<>();

    private final Map<String, Long> freeBytes = new HashMap<>();
    private final SortedMap<Replica, String> targets = new TreeMap<>();

    /**
     * @param directories all of the broker, online
     * @param cordoned the paths of those that take no replica
     */
    LogDirPlan(List<LogDirDescription> directories, String directory, List<String> cordoned) {
        this.replicas = LogDirMoves.locate(directories);
        this.directory = directory;
        this.others = directories.stream()
                .map(LogDirDescription::path)
                .filter(path -> !path.equals(directory) && !cordoned.contains(path))
                .sorted()
                .toList();
        directories.forEach(
                each -> freeBytes.put(each.path(), each.usableBytes() < 0 ? Long.MAX_VALUE : each.usableBytes()));
        replicas.values().forEach(each -> {
            weights.merge(each.destination(), weightOf(each), Long::sum);
            if (each.future() != null) {
                freeBytes.merge(each.future(), each.copiedBytes() - each.bytes(), Long::sum);
            }
        });
    }

    private static long weightOf(Location replica) {
        return replica.bytes() + REPLICA_BYTES;
    }

    private long weightOf(String path) {
        return weights.getOrDefault(path, 0L);
    }

    private boolean hasRoom(String path, Location replica) {
        return replica.bytes() < freeBytes.getOrDefault(path, 0L);
    }

    private List<Map.Entry<Replica, Location>> largestFirst() {
        return replicas.entrySet().stream()
                .sorted(Comparator.comparingLong(each -> -each.getValue().bytes()))
                .toList();
    }

    /** Sends each replica of the directory to the one that has least, and cancels the moves into it. */
    void drain() {
        if (others.isEmpty()) {
            throw new Failure("the broker has no other log directory that is not cordoned; add one to log.dirs, or"
                    + " drain the whole broker");
        }
        for (Map.Entry<Replica, Location> each : largestFirst()) {
            Location replica = each.getValue();
            if (directory.equals(replica.future()) && others.contains(replica.directory())) {
                place(each.getKey(), replica, replica.directory());
            } else if (replica.destination().equals(directory)) {
                place(
                        each.getKey(),
                        replica,
                        others.stream()
                                .filter(path -> hasRoom(path, replica))
                                .min(Comparator.comparingLong(this::weightOf))
                                .orElseThrow(() -> new Failure("no other log directory has room for "
                                        + each.getKey().partition() + ", which has "
                                        + Quantity.bytes(replica.bytes()))));
            } else if (replica.directory().equals(directory)) {
                targets.put(each.getKey(), replica.destination());
            }
        }
    }

    /** Takes replicas from the directories that have more than the average, as long as that evens them out. */
    void giveShare() {
        long average =
                (weightOf(directory) + others.stream().mapToLong(this::weightOf).sum()) / (others.size() + 1);
        for (Map.Entry<Replica, Location> each : largestFirst()) {
            Location replica = each.getValue();
            if (directory.equals(replica.future())) {
                targets.put(each.getKey(), directory);
            } else if (replica.future() != null && replica.directory().equals(directory)) {
                place(each.getKey(), replica, directory);
            }
        }
        for (Map.Entry<Replica, Location> each : largestFirst()) {
            Location replica = each.getValue();
            long weight = weightOf(replica);
            if (replica.future() == null
                    && others.contains(replica.directory())
                    && weightOf(replica.directory()) - weight / 2 > average
                    && weightOf(directory) + weight / 2 < average
                    && weightOf(directory) + weight < weightOf(replica.directory())
                    && hasRoom(directory, replica)) {
                place(each.getKey(), replica, directory);
            }
        }
    }

    private void place(Replica id, Location replica, String target) {
        weights.merge(replica.destination(), -weightOf(replica), Long::sum);
        weights.merge(target, weightOf(replica), Long::sum);
        freeBytes.merge(target, -bytesToCopy(replica, target), Long::sum);
        targets.put(id, target);
    }

    private static long bytesToCopy(Location replica, String target) {
        if (target.equals(replica.directory())) {
            return 0;
        }
        return replica.bytes() - (target.equals(replica.future()) ? replica.copiedBytes() : 0);
    }

    /** The directory of each replica that has to move, or is moving already. */
    SortedMap<Replica, String> targets() {
        return targets;
    }

    private Location locationOf(Replica id) {
        return Objects.requireNonNull(replicas.get(id));
    }

    private long bytes() {
        return targets.entrySet().stream()
                .mapToLong(each -> bytesToCopy(locationOf(each.getKey()), each.getValue()))
                .sum();
    }

    String summary() {
        return LogDirMoves.count(targets.size()) + ", " + Quantity.bytes(bytes()) + " to copy";
    }

    void print(Format format, boolean isExecuted, PrintStream out) {
        Listing listing = new Listing("topic", "partition", "from_dir", "to_dir", "bytes");
        targets.forEach((id, target) -> listing.row(
                id.partition().topic(),
                id.partition().partition(),
                locationOf(id).directory(),
                target,
                bytesToCopy(locationOf(id), target)));
        Plan.print(listing, bytes(), format, isExecuted, out);
    }
}
