package io.moldau.sim;

import static io.moldau.sim.SmallCluster.ID;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.admin.ConfigResource;
import io.moldau.admin.StoredLog;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.maintenance.recover.RecoveryException;
import io.moldau.broker.tier.restore.ForgottenTopics;
import io.moldau.broker.tier.restore.Resumption;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.chaos.history.Value;
import io.moldau.config.TopicTiering;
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
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out each {@link OperatorStep}, with backups of the disks, the store and the bucket from one early moment. */
final class Operations {

    static final String EPOCHS = "leader-epoch-checkpoint";

    private static final String UNFILLED = ".moldau_unfilled";
    private static final Pattern ANNOUNCED = Pattern.compile("DELETES (\\d+) offsets");

    /** The sessions of killed brokers, and those of a backup, end within this time. It costs nothing while all are down. */
    private static final int SESSIONS_MS = 6_100;

    /** Longer than a broker waits after its start before it deletes a topic's directory in the bucket. */
    private static final int TOPIC_DELETION_MS = 7_000;

    private static final int REJOIN_LIMIT_MS = 1_500;

    private final SmallCluster cluster;
    private final World world;
    private final SimCommands commands;
    private final BucketMistakes bucket;
    private final Map<Integer, SimDisk.Copy> oldDisks = new TreeMap<>();
    private @Nullable Backup oldStore;
    private Map<String, byte[]> oldObjects = Map.of();

    /** Destroyed records of which health need not speak. */
    private final Set<Value> writtenOff = new HashSet<>();

    /** Records that an unclean election has given up, and that no running broker has had since. */
    private final Set<Value> givenUp = new HashSet<>();

    /** Records that a confirmed retention may delete if a backup brings them back. */
    private final Set<Value> expired = new HashSet<>();

    /** What has happened that neither the records nor the roles show. */
    private final Set<String> traces = new TreeSet<>();

    /** The brokers with an old disk, or a log without its end, that have neither led nor caught up since. */
    private final List<SimNode> rewound = new ArrayList<>();

    private boolean isBucketDown;
    private @Nullable String preview;

    Operations(SmallCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.commands = new SimCommands(world);
        this.bucket = new BucketMistakes(world);
    }

    void backUp() {
        world.brokers().forEach(node -> oldDisks.put(node.id(), node.disk().copy("")));
        oldStore = world.storeMistakes().backUp();
        oldObjects = isTiered() ? bucket.backUp() : Map.of();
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

    /** Whether a fault has destroyed the record, and the operator has accepted that or no trace of it is left. */
    boolean isWrittenOff(Owed record) {
        return record.isDestroyed() && (writtenOff.contains(record.value()) || givenUp.contains(record.value()));
    }

    /** Also for a step that replaces a disk or the store, and with it what that knew of the records. */
    private void writeOff() {
        world.records().owed().stream().filter(Owed::isDestroyed).forEach(record -> writtenOff.add(record.value()));
    }

    /** Whether neither the bucket nor a running broker has the record. */
    boolean isOutOfReach(Owed record) {
        return record.places().stream()
                .allMatch(place -> world.brokers().stream()
                        .anyMatch(node -> node.broker() == null
                                && place.startsWith(node.disk().name() + "/")));
    }

    private Set<Value> outOfReach() {
        return world.records().owed().stream()
                .filter(this::isOutOfReach)
                .map(Owed::value)
                .collect(Collectors.toSet());
    }

    /** Forgets the mistakes that the brokers have had their chance to act on. */
    void afterStep() {
        if (!expired.isEmpty() && cluster.leader().isPresent() && !cluster.isUnconfirmed()) {
            world.records().owed().stream()
                    .filter(record -> expired.contains(record.value()) && !record.isDestroyed())
                    .filter(record -> record.offset() < world.replicas().startOffset(ID))
                    .forEach(world.records()::release);
        }
        if (!givenUp.isEmpty()) {
            givenUp.retainAll(outOfReach());
        }
        cluster.leader().ifPresent(leader -> {
            if (rewound.contains(leader)) {
                writeOff(); // no other log shows the broker what its own lacks
            }
            rewound.removeIf(
                    node -> node.isRunning() && world.store().inSync(ID).contains(node.id()));
        });
        if (isBucketUsual()
                && !isAnyDown()
                && !isContested()
                && cluster.leader().isPresent()) {
            traces.remove("old release");
        }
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
        if (path.isEmpty()) {
            writeOff();
        }
        change(whom, node -> node.disk().remove(path));
        if (traces.contains("old store")) {
            writeOff();
        }
    }

    void removeOfLog(String name) {
        removeFile(Whom.ONE, ID + "/" + name);
    }

    void removeSegment(boolean first) {
        if (!first && !wouldNoticeLostEnd(one())) {
            rewound.add(one());
        }
        change(Whom.ONE, node -> {
            List<Long> bases = segments(node);
            String stem = ID + "/" + SegmentFiles.name(bases.get(first ? 0 : bases.size() - 1), ".");
            node.disk().paths().stream().filter(path -> path.startsWith(stem)).forEach(node.disk()::remove);
        });
    }

    /** Whether the broker leads again at once, with a stored high watermark within its last segment. */
    private boolean wouldNoticeLostEnd(SimNode node) {
        String entry = ID.topic() + " " + ID.partition() + " ";
        long lastBase = Collections.max(segments(node));
        return cluster.followers().isEmpty()
                && cluster.leader().isPresent()
                && node.disk().exists(OffsetCheckpoint.HIGH_WATERMARKS)
                && new String(node.disk().bytes(OffsetCheckpoint.HIGH_WATERMARKS), UTF_8)
                        .lines()
                        .anyMatch(line ->
                                line.startsWith(entry) && Long.parseLong(line.substring(entry.length())) > lastBase);
    }

    void restoreDisk(Whom whom) {
        rewound.addAll(nodes(whom));
        change(whom, node -> Optional.ofNullable(oldDisks.get(node.id())).ifPresent(node.disk()::restore));
        writeOff();
    }

    private void change(Whom whom, Consumer<SimNode> change) {
        List<SimNode> nodes = nodes(whom);
        cluster.whileKilled(nodes, () -> world.records().whileRemoving(() -> nodes.forEach(change)));
    }

    void runOldRelease() {
        SimNode node = one();
        List<SimNode> stopped = node.isRunning() ? List.of(node) : List.of();
        boolean wasInSync = world.store().inSync(ID).contains(node.id());
        cluster.stop(stopped);
        List<Long> bases = segments(node);
        String checkpoint =
                "0\n1\n%s %d %d\n".formatted(ID.topic(), ID.partition(), bases.isEmpty() ? 0 : bases.get(0));
        node.disk().put(OffsetCheckpoint.LOG_START_OFFSETS, checkpoint.getBytes(UTF_8));
        traces.add("old release");
        cluster.start(stopped);
        if (wasInSync) {
            cluster.holdsWithin(REJOIN_LIMIT_MS, () -> world.store().inSync(ID).contains(node.id()));
        }
    }

    // The store

    void loseStore() {
        if (world.brokers().stream().allMatch(node -> node.disk().paths().isEmpty())) {
            traces.add("new cluster");
        }
        writeOff();
        world.brokers().forEach(SimNode::hold);
        world.storeMistakes().restore(new MemoryTree(new SimClock(world.timeline())).backUp());
        recover();
    }

    /** Whether the brokers have founded another cluster, which lacks the topic. */
    boolean isNewCluster() {
        return traces.contains("new cluster") && cluster.replicas().isEmpty();
    }

    void restoreStore() {
        writeOff();
        cluster.whileKilled(world.brokers(), () -> {
            world.storeMistakes().restore(Objects.requireNonNull(oldStore));
            world.runFor(SESSIONS_MS);
        });
        traces.add("old store");
    }

    boolean canRecover() {
        return traces.contains("old store") || isLogAhead();
    }

    boolean isLogAhead() {
        return cluster.hasAlarm("log-ahead-of-store");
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
            if (!"-1".equals(world.store().settings(ID.topic()).get("retention.ms"))) {
                // No command can announce what only a backup has, and the confirmed retention covers it.
                world.records().owed().stream()
                        .filter(record -> record.isDestroyed() && record.value().sequence() < SmallCluster.OLD_RECORDS)
                        .forEach(record -> expired.add(record.value()));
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
            cluster.expectGrace();
        } else if (bucket.isDisplaced()) {
            cluster.whileKilled(world.brokers(), bucket::putBack);
        }
    }

    void restoreBucket() {
        bucket.restore(oldObjects);
        writeOffIfUnread();
    }

    void removeObjects(String suffix) {
        bucket.remove(key -> key.endsWith(suffix));
        writeOffIfUnread();
    }

    /** For a fault of the bucket, while only the bucket shows how far the log has reached and no replica has looked. */
    private void writeOffIfUnread() {
        boolean isOnlyEvidence = cluster.replicas().isEmpty()
                || world.store().inSync(ID).stream().map(world::broker).allMatch(rewound::contains);
        if (isOnlyEvidence && cluster.leader().isEmpty() && !cluster.hasAlarm(Resumption.ALARM)) {
            writeOff();
        }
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
        world.runFor(SESSIONS_MS);
        startAll();
        cluster.settle();
        clone.start(clone.world().brokers());
        clone.settle();
        work.accept(clone);
        cluster.expectGrace();
        cluster.awaitRest();
        clone.world().brokers().forEach(SimNode::retire);
    }

    void runCloneAlone() {
        traces.add("clone");
        cluster.stop(world.brokers());
        SmallCluster clone = new SmallCluster(world.cloneElsewhere(), cluster.shape(), 2);
        clone.world().dropInvariants();
        world.runFor(SESSIONS_MS);
        clone.start(clone.world().brokers());
        clone.settle();
        new SimCommands(clone.world()).ask(admin -> admin.logs().deleteRecords(ID, -1));
        clone.expectGrace();
        clone.awaitRest();
        deleteTopic(clone);
        world.runFor(TOPIC_DELETION_MS);
        clone.world().brokers().forEach(SimNode::retire);
        startAll();
    }

    static void deleteTopic(SmallCluster of) {
        new SimCommands(of.world()).ask(admin -> admin.deleteTopic(ID.topic()));
    }

    // What health advises

    boolean canElect() {
        int stored = world.store().leader(ID);
        return (stored < 0 || !world.broker(stored).isRunning()) && candidate().isPresent();
    }

    private Optional<SimNode> candidate() {
        return cluster.replicas().stream()
                .filter(node -> node.isRunning() || !world.store().inSync(ID).contains(node.id()))
                .max(Comparator.comparing(SimNode::isRunning));
    }

    void electUncleanly() {
        cluster.start(candidate().stream().toList());
        commands.ask(admin -> admin.partitions().elect(List.of(ID), true));
        if (world.store().leader(ID) >= 0) {
            writeOff(); // the command says which records it gives up
            givenUp.addAll(outOfReach());
        }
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
        cluster.awaitRest();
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

    boolean isContested() {
        // The advice for an unknown bucket holds only if the former one is lost.
        return (cluster.hasAlarm(WriterGuard.UNKNOWN_ALARM) && !bucket.isDisplaced())
                || cluster.hasAlarm(WriterGuard.ALARM);
    }

    void ownBucket(boolean rightly) {
        commands.ask(admin -> admin.remote().own(traces.contains("clone") != rightly));
    }

    /** Brokers without any file or metadata found another cluster. The manual, not health, then advises the restore. */
    boolean canRestoreTopic() {
        return cluster.hasAlarm(ForgottenTopics.ALARM)
                || (traces.contains("new cluster")
                        && isTiered()
                        && cluster.replicas().isEmpty()
                        && !cluster.running().isEmpty());
    }

    void restoreTopic() {
        commands.restore(ID.topic(), traces.contains("new cluster"));
    }

    void leadWithoutBucket() {
        configure(TopicTiering.LEADER_WAITS, "false");
    }

    List<SimNode> awaitingVolumes() {
        return cluster.running().stream()
                .filter(node -> node.alarms().isRaised("log-missing"))
                .toList();
    }

    void giveUpVolumes() {
        List<SimNode> nodes = awaitingVolumes();
        cluster.whileKilled(nodes, () -> nodes.forEach(node -> node.disk().remove(UNFILLED)));
    }

    boolean isMoving() {
        return !cluster.running().isEmpty() && world.store().isMoving(ID);
    }

    void cancelReassignment() {
        commands.ask(admin -> admin.partitions().cancel(List.of(ID)));
    }

    boolean isBelowMinimum() {
        return cluster.leader().isPresent() && world.store().inSync(ID).size() < cluster.shape().minInSync;
    }

    void lowerMinimum() {
        configure("min.insync.replicas", "1");
    }

    private void configure(String key, String value) {
        commands.ask(admin -> admin.configs().alter(ConfigResource.topic(ID.topic()), Map.of(key, value), Set.of()));
    }

    // The user

    void deleteRecords() {
        long before = Math.max(0, world.replicas().endOffset(ID) - 2);
        world.records().release(ID, before);
        commands.ask(admin -> admin.logs().deleteRecords(ID, before));
    }
}
