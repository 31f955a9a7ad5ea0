package io.moldau.sim;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.sim.disk.SimDisk;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One mistake with the files of a broker that does not run. Serves one run: it keeps the copy that it restores. */
final class DiskMistake {

    enum Kind {
        REMOVED,
        /** From a copy that was made at an earlier moment. */
        RESTORED,
        /** From the next broker. */
        CLONED,
        /** Left out of {@code log.dirs}. */
        FORGOTTEN
    }

    enum Target {
        LOG_DIRECTORY,
        PARTITION,
        FILE
    }

    private record Place(int disk, String path) {}

    private final int broker;
    private final Kind kind;
    private final Target target;

    /** Chooses among the directories or files that exist at the moment. */
    private final int pick;

    private @Nullable Place place;
    private SimDisk.@Nullable Copy copy;
    private String topicOfCopy = "";
    private boolean made;

    DiskMistake(int broker, Kind kind, Target target, int pick) {
        this.broker = broker;
        this.kind = kind;
        this.target = target;
        this.pick = pick;
    }

    static DiskMistake draw(RandomGenerator chance) {
        Kind kind = Kind.values()[chance.nextInt(Kind.values().length)];
        int targets = kind == Kind.FORGOTTEN ? 1 : kind == Kind.CLONED ? 2 : 3;
        return new DiskMistake(
                1 + chance.nextInt(Simulation.BROKERS),
                kind,
                Target.values()[chance.nextInt(targets)],
                chance.nextInt(1_000));
    }

    int broker() {
        return broker;
    }

    Kind kind() {
        return kind;
    }

    boolean restoresLogDirectory() {
        return kind == Kind.RESTORED && target == Target.LOG_DIRECTORY;
    }

    /** Whether it may leave a log in place that lacks its end. */
    boolean shortensLogs() {
        return kind == Kind.RESTORED || (kind == Kind.CLONED ? target == Target.PARTITION : target == Target.FILE);
    }

    /** Makes the copy, if the mistake needs one. */
    void prepare(World world) {
        if (kind == Kind.RESTORED || kind == Kind.CLONED) {
            SimNode source = world.broker(kind == Kind.CLONED ? broker % Simulation.BROKERS + 1 : broker);
            place = choose(source);
            copy = place == null ? null : source.disk(place.disk()).copy(place.path());
            topicOfCopy = place == null ? "" : topicOf(source, place);
        }
    }

    /** Makes the mistake, unless there is nothing to make it with. */
    void make(World world) {
        SimNode node = world.broker(broker);
        Place at = kind == Kind.RESTORED || kind == Kind.CLONED ? place : choose(node);
        if (at == null
                || (kind == Kind.FORGOTTEN && node.disks().size() == 1)
                || endangersQuorum(world, at)
                || mixesTopics(node, at)) {
            return;
        }
        place = at;
        made = true;
        switch (kind) {
            case REMOVED -> world.diskMistakes().remove(broker, at.disk(), at.path());
            case RESTORED, CLONED -> world.diskMistakes().restore(broker, at.disk(), Objects.requireNonNull(copy));
            case FORGOTTEN -> world.diskMistakes().forget(broker, at.disk());
        }
    }

    /** No file of a log names its topic, so no broker can tell a single one of an earlier topic from its own. */
    private boolean mixesTopics(SimNode node, Place at) {
        return kind == Kind.RESTORED && !topicOfCopy.equals(topicOf(node, at));
    }

    /** Identifies the topic of a file in a partition's directory; empty for other places. */
    private static String topicOf(SimNode node, Place at) {
        String file = at.path().substring(0, at.path().indexOf('/') + 1) + PartitionMetadataFile.NAME;
        SimDisk disk = node.disk(at.disk());
        return disk.exists(file) ? Arrays.toString(disk.bytes(file)) : "";
    }

    /** Raft holds only while a majority keeps its log, and no voter returns with an older one. */
    private boolean endangersQuorum(World world, Place at) {
        boolean hasLog = at.path().isEmpty() ? at.disk() == 0 : at.path().contains("quorum");
        return hasLog
                && world.quorum().exists()
                && (kind == Kind.RESTORED || !world.quorum().admitsLossOf(broker));
    }

    /** Corrects a mistake for which a broker has to refuse to start, and restarts the broker. */
    void correct(World world) {
        Place at = place;
        boolean ofAnotherBroker = kind == Kind.CLONED && target == Target.LOG_DIRECTORY;
        if (made && at != null && !world.broker(broker).isRetired() && (kind == Kind.FORGOTTEN || ofAnotherBroker)) {
            made = false;
            world.broker(broker).kill();
            if (ofAnotherBroker) {
                world.diskMistakes().remove(broker, at.disk(), "");
            }
            world.diskMistakes().remember(broker);
            world.broker(broker).ensureRunning();
        }
    }

    private @Nullable Place choose(SimNode node) {
        Set<Place> places = new LinkedHashSet<>();
        for (int disk = 0; disk < node.disks().size(); disk++) {
            for (String path : node.disk(disk).paths()) {
                int slash = path.indexOf('/');
                if (target == Target.LOG_DIRECTORY) {
                    places.add(new Place(disk, ""));
                } else if (target == Target.PARTITION && path.matches("[^/.]+-\\d+/.*")) {
                    places.add(new Place(disk, path.substring(0, slash)));
                } else if (target == Target.FILE && (slash < 0 || path.startsWith(Simulation.TOPIC))) {
                    places.add(new Place(disk, path));
                }
            }
        }
        return places.isEmpty() ? null : List.copyOf(places).get(pick % places.size());
    }

    @Override
    public String toString() {
        return target + " of broker " + broker + " " + kind + (place == null ? "" : " " + place);
    }
}
