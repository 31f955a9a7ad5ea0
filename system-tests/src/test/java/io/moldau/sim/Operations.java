package io.moldau.sim;

import static io.moldau.sim.SmallCluster.ID;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.admin.StoredLog;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.maintenance.recover.RecoveryException;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.MemoryTree.Backup;
import io.moldau.sim.OperatorStep.Whom;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.check.AcknowledgedRecords.Owed;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out each {@link OperatorStep}, with backups of the disks, the store and the bucket from one early moment. */
final class Operations {

    static final String EPOCHS = "leader-epoch-checkpoint";

    private static final Pattern ANNOUNCED = Pattern.compile("DELETES (\\d+) offsets");

    /** The sessions of killed brokers, and those of a backup, end within this time. It costs nothing while all are down. */
    private static final int SESSIONS_MS = 6_100;

    private static final int CLONE_MS = 500;
    private static final int MOVE_LIMIT_MS = 2_000;

    private final SmallCluster cluster;
    private final World world;
    private final SimCommands commands;
    private final BucketMistakes bucket;
    private final Map<Integer, SimDisk.Copy> oldDisks = new TreeMap<>();
    private final Backup oldStore;
    private final Map<String, byte[]> oldObjects;

    /** What has happened that neither the records nor the roles show. */
    private final Set<String> traces = new TreeSet<>();

    private boolean isBucketDown;
    private @Nullable String preview;

    /** Makes the backups. */
    Operations(SmallCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.commands = new SimCommands(world);
        this.bucket = new BucketMistakes(world);
        world.brokers().forEach(node -> oldDisks.put(node.id(), node.disk().copy("")));
        this.oldStore = world.storeMistakes().backUp();
        this.oldObjects = isTiered() ? bucket.backUp() : Map.of();
    }

    SmallCluster cluster() {
        return cluster;
    }

    /** What the last {@code recover confirm} has printed; null if none has confirmed the topic. */
    @Nullable
    String preview() {
        return preview;
    }

    /** The part of a {@link Situation} that only the operator knows. */
    String traces() {
        return traces + (isBucketDown ? " bucket down" : "") + (bucket.isDisplaced() ? " wrong bucket" : "");
    }

    // Processes

    Optional<SimNode> runningFollower() {
        return cluster.followers().stream().filter(SimNode::isRunning).findFirst();
    }

    boolean isAnyDown() {
        return cluster.running().size() < world.brokers().size();
    }

    void startAll() {
        cluster.start(world.brokers());
    }

    void stopLeader() {
        cluster.stop(List.of(cluster.lastLeader()));
    }

    // Disks

    private List<SimNode> nodes(Whom whom) {
        return switch (whom) {
            case LEADER -> List.of(cluster.lastLeader());
            case FOLLOWER -> cluster.followers().stream().limit(1).toList();
            case ONE -> nodes(cluster.followers().isEmpty() ? Whom.LEADER : Whom.FOLLOWER);
            case ALL -> cluster.replicas();
        };
    }

    boolean hasLog(Whom whom) {
        return nodes(whom).stream().anyMatch(node -> node.disk().exists(ID.toString()));
    }

    boolean hasOldDisk(Whom whom) {
        return nodes(whom).stream().anyMatch(node -> oldDisks.containsKey(node.id()));
    }

    boolean hasFile(String name) {
        return one().disk().exists(ID + "/" + name);
    }

    boolean hasSealedSegment() {
        return segments(one()).size() > 1;
    }

    private SimNode one() {
        return nodes(Whom.ONE).get(0);
    }

    /** The base offsets of a broker's segments, in their order. */
    static List<Long> segments(SimNode node) {
        String directory = ID + "/";
        return node.disk().paths().stream()
                .filter(path -> path.startsWith(directory))
                .flatMapToLong(
                        path -> SegmentFiles.offsetOf(path.substring(directory.length()), SegmentFiles.LOG).stream())
                .boxed()
                .toList();
    }

    void removeFile(Whom whom, String path) {
        change(whom, node -> node.disk().remove(path));
    }

    void removeOfLog(String name) {
        removeFile(Whom.ONE, ID + "/" + name);
    }

    void removeSegment(boolean first) {
        change(Whom.ONE, node -> {
            List<Long> bases = segments(node);
            String stem = ID + "/" + SegmentFiles.name(bases.get(first ? 0 : bases.size() - 1), ".");
            node.disk().paths().stream().filter(path -> path.startsWith(stem)).forEach(node.disk()::remove);
        });
    }

    void restoreDisk(Whom whom) {
        change(whom, node -> Optional.ofNullable(oldDisks.get(node.id())).ifPresent(node.disk()::restore));
    }

    private void change(Whom whom, Consumer<SimNode> change) {
        List<SimNode> nodes = nodes(whom);
        cluster.whileKilled(nodes, () -> world.records().whileRemoving(() -> nodes.forEach(change)));
    }

    void runOldRelease() {
        SimNode node = one();
        List<SimNode> stopped = node.isRunning() ? List.of(node) : List.of();
        cluster.stop(stopped);
        List<Long> bases = segments(node);
        String checkpoint =
                "0\n1\n%s %d %d\n".formatted(ID.topic(), ID.partition(), bases.isEmpty() ? 0 : bases.get(0));
        node.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, checkpoint.getBytes(UTF_8));
        traces.add("old release");
        cluster.start(stopped);
    }

    // The store

    void loseStore() {
        world.brokers().forEach(SimNode::hold);
        world.storeMistakes().restore(new MemoryTree(new SimClock(world.timeline())).backUp());
        recover();
    }

    void restoreStore() {
        cluster.whileKilled(world.brokers(), () -> {
            world.storeMistakes().restore(oldStore);
            world.runFor(SESSIONS_MS);
        });
        traces.add("old store");
    }

    boolean canRecover() {
        return traces.contains("old store");
    }

    void recover() {
        world.brokers().forEach(SimNode::hold);
        world.runFor(SESSIONS_MS);
        try {
            SimRecovery.run(world);
            traces.remove("old store");
        } catch (RecoveryException e) {
            world.timeline().note("recover refuses: " + e.getMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        startAll();
    }

    boolean canConfirm() {
        return cluster.isUnconfirmed() && cluster.leader().isPresent();
    }

    /** The operator agrees to the deletion that the command announces, and to no other. */
    void confirm() {
        long start = world.replicas().startOffset(ID);
        String printed = commands.confirm();
        if (!cluster.isUnconfirmed()) {
            preview = printed;
            Matcher announced = ANNOUNCED.matcher(printed);
            if (announced.find()) {
                world.records().release(ID, start + Long.parseLong(announced.group(1)));
            }
        }
    }

    // The bucket

    boolean isTiered() {
        return cluster.shape().isTiered();
    }

    boolean isBucketUsual() {
        return isTiered() && !isBucketDown && !bucket.isDisplaced();
    }

    void failBucket() {
        isBucketDown = true;
        world.bucket().inject(BucketFault.FAILING);
    }

    void displaceBucket() {
        cluster.whileKilled(world.brokers(), bucket::displace);
    }

    void mendBucket() {
        if (isBucketDown) {
            isBucketDown = false;
            world.bucket().heal();
        } else if (bucket.isDisplaced()) {
            cluster.whileKilled(world.brokers(), bucket::putBack);
        }
    }

    void restoreBucket() {
        bucket.restore(oldObjects);
    }

    void removeObjects(String suffix) {
        bucket.remove(key -> key.endsWith(suffix));
    }

    // A second cluster

    boolean canClone() {
        return isBucketUsual() && !isAnyDown() && !traces.contains("clone");
    }

    /** Snapshots of a stopped cluster, so that both go on in the same epochs. The clone ends after its work. */
    void runClone(Consumer<SmallCluster> work) {
        traces.add("clone");
        cluster.stop(world.brokers());
        SmallCluster clone = new SmallCluster(world.cloneCluster(), cluster.shape(), 2);
        startAll();
        cluster.settle();
        clone.start(clone.world().brokers());
        clone.settle();
        work.accept(clone);
        world.runFor(CLONE_MS);
        clone.world().brokers().forEach(SimNode::retire);
    }

    static void deleteTopic(SmallCluster of) {
        new SimCommands(of.world()).ask(admin -> admin.deleteTopic(ID.topic()));
    }

    // What health advises

    boolean canElect() {
        return cluster.leader().isEmpty() && candidate().isPresent();
    }

    private Optional<SimNode> candidate() {
        return cluster.replicas().stream()
                .filter(node -> node.isRunning() || !world.store().inSync(ID).contains(node.id()))
                .max(Comparator.comparing(SimNode::isRunning));
    }

    void electUncleanly() {
        cluster.start(candidate().stream().toList());
        commands.ask(admin -> admin.partitions().elect(List.of(ID), true));
    }

    boolean canReassign() {
        return cluster.leader().isPresent()
                && (world.brokers().size() == cluster.shape().replicas || spare().isPresent());
    }

    private Optional<SimNode> spare() {
        return cluster.running().stream()
                .filter(node -> !cluster.replicas().contains(node))
                .findFirst();
    }

    void reassign() {
        if (spare().isEmpty()) {
            world.addBrokers(1, cluster.shape().brokerSettings());
            cluster.awaitBrokers();
        }
        List<SimNode> staying = new ArrayList<>(cluster.replicas());
        if (!staying.removeIf(node -> !node.isRunning())) {
            staying.remove(cluster.lastLeader());
        }
        List<Integer> target = Stream.concat(staying.stream(), spare().stream())
                .map(SimNode::id)
                .toList();
        commands.ask(admin -> admin.partitions().reassign(Map.of(ID, target)));
        cluster.holdsWithin(MOVE_LIMIT_MS, () -> world.store().replicas(ID).equals(target));
    }

    boolean canAdopt() {
        return !isAnyDown()
                && world.records().owed().stream()
                        .map(Owed::places)
                        .flatMap(List::stream)
                        .anyMatch(place -> place.endsWith("stray"));
    }

    void adopt() {
        commands.strays().stream()
                .max(Comparator.comparingLong(StoredLog::endOffset))
                .ifPresent(commands::adopt);
    }

    // The user

    void deleteRecords() {
        long before = Math.max(0, world.replicas().endOffset(ID) - 2);
        world.records().release(ID, before);
        commands.ask(admin -> admin.logs().deleteRecords(ID, before));
    }
}
