package io.moldau.broker.startup;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WitnessFile;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.metadata.StoredConfigs;
import io.moldau.config.Feature;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.ProducerIdBlocks;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.controller.store.WitnessNode;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the metadata store or a log directory has gone back in time. The broker counts the changes of the
 * cluster that it learns of, and writes each count to its {@link WitnessNode}, then to the {@link WitnessFile} of each
 * directory. So the store's count is a directory's, or one more, unless one of them was restored. Epochs cannot show
 * that: in a restored store they grow again while the broker is away. On the controller loop.
 */
public final class Witness {

    private static final Logger LOG = LoggerFactory.getLogger(Witness.class);
    private static final long RETRY_MS = 1_000;

    /** The node is created again at this version, because a migration writes a node once for each version. */
    private static final int MAX_VERSION = 10;

    /** What it uses of its broker. */
    public record Ports(Loop controllerLoop, Background background, Clock clock, boolean hasBucket) {}

    private final int brokerId;
    private final String clusterId;
    private final Ports ports;
    private final Loop loop;
    private final VerifiedStore store;
    private final UnconfirmedTopics topics;
    private final LogStore logs;

    /** The paths of the nodes with settings of this broker or of a topic. */
    private final Set<String> settings = new TreeSet<>();

    /** What a recovery from the disks needs to know before the first broker starts. */
    private final Set<String> tiered = new TreeSet<>();

    private Map<String, Integer> levels = Map.of();

    /** The highest count that the store had for certain. */
    private long stored;

    /** The count that the next change writes. */
    private long next;

    /** The version of the node after this broker's last write; empty if it has to be read. */
    private Optional<Integer> version = Optional.empty();

    /** Runs when every change is counted. */
    private Runnable onWritten = () -> {};

    private boolean counting;
    private boolean writing;
    private boolean changed;
    private boolean distrusted;

    public Witness(
            int brokerId,
            String clusterId,
            Ports ports,
            VerifiedStore store,
            StoredConfigs configs,
            UnconfirmedTopics topics,
            LogStore logs) {
        this.brokerId = brokerId;
        this.clusterId = clusterId;
        this.ports = ports;
        this.loop = ports.controllerLoop();
        this.store = store;
        this.topics = topics;
        this.logs = logs;
        store.expect(clusterId, brokerId, () -> stored);
        configs.listen(this::onConfig);
    }

    private void onConfig(ConfigEntity entity, Optional<Map<String, String>> config) {
        boolean isTopic = entity.kind() == ConfigEntity.Kind.TOPICS;
        if (config.isEmpty()) {
            settings.remove(StorePaths.config(entity));
        } else if (isTopic || brokerEntities().contains(entity)) {
            settings.add(StorePaths.config(entity));
        }
        if (entity.equals(ConfigEntity.defaultBroker())) {
            levels = Feature.levelsIn(config.orElse(Map.of()));
        } else if (isTopic && TopicTiering.isOn(TopicTiering.ENABLE, config.orElse(Map.of()))) {
            tiered.add(entity.name());
        } else if (isTopic) {
            tiered.remove(entity.name());
        }
        count();
    }

    private List<ConfigEntity> brokerEntities() {
        return List.of(ConfigEntity.defaultBroker(), ConfigEntity.broker(brokerId));
    }

    /**
     * Compares the store with the log directories, which are open.
     *
     * @param wasMember whether the log directories named this cluster before this start
     * @return whether the replicas may differ from what the store says of them; that is on disk by then
     */
    public CompletableFuture<Boolean> compare(boolean wasMember) {
        List<LogDir> directories = onlineDirectories();
        return StartupSteps.inBackground(ports.background(), loop, () -> read(directories))
                .thenCompose(files -> {
                    CompletableFuture<Boolean> differs = new CompletableFuture<>();
                    Runnable comparison = () -> readNode(() -> compare(files, differs::complete));
                    if ((wasMember || logs.logs().isEmpty()) && !ports.hasBucket()) {
                        comparison.run();
                    } else {
                        // The logs may have the producer ids of a cluster whose metadata is lost, and so may a topic
                        // that is restored from the bucket later, when this broker already has a block of ids.
                        skipProducerIds(comparison);
                    }
                    return differs;
                });
    }

    private void compare(List<WitnessFile> files, Consumer<Boolean> done) {
        long onDisk = files.stream().mapToLong(WitnessFile::count).max().orElse(0);
        next = Math.max(stored, onDisk) + 1;
        if (stored < onDisk) {
            distrust("it has count %d of this broker, whose disks have %d".formatted(stored, onDisk), done);
            return;
        }
        Set<String> lost = new TreeSet<>();
        files.stream().filter(file -> file.count() == onDisk).forEach(file -> lost.addAll(file.settings()));
        lost.removeAll(settings);
        // The retention of any topic may depend on the settings of its broker.
        boolean ofAll = brokerEntities().stream().map(StorePaths::config).anyMatch(lost::contains);
        topics.mark(topic -> ofAll || lost.contains(StorePaths.config(topic)), () -> compareDisks(files, done));
    }

    private void compareDisks(List<WitnessFile> files, Consumer<Boolean> done) {
        if (files.stream().anyMatch(file -> file.count() + 1 < stored)) {
            LOG.warn(
                    "a log directory is older than this broker's last run: restored, cloned, or not in use for a time");
            onlineDirectories().forEach(LogDir::noteAbsence);
            logs.markLostWrites(() -> writeFiles(() -> done.accept(true)));
        } else if (files.stream().anyMatch(file -> file.count() < stored)) {
            // A second stop between the two writes would look like a restore.
            writeFiles(() -> done.accept(false));
        } else {
            done.accept(false);
        }
    }

    /** A log knows more than the store, which no count has shown: the disks come from Kafka or an earlier release. */
    public void onLogAhead() {
        if (!distrusted) {
            distrust("a log has a later leader epoch", differs -> {});
        }
    }

    /** With lost writes the broker leaves every ISR at its registration, so that the controller compares the logs. */
    private void distrust(String evidence, Consumer<Boolean> done) {
        distrusted = true;
        LOG.warn(
                "the metadata store of cluster {} has gone back in time: {}. No record of this broker's topics is removed"
                        + " until moldau recover confirm",
                clusterId,
                evidence);
        logs.markLostWrites(() -> topics.markAll(() -> skipProducerIds(() -> done.accept(true))));
    }

    private void skipProducerIds(Runnable done) {
        new ProducerIdBlocks(store).skipUsed(brokerId, ports.clock().wallMs(), skipped -> {
            if (skipped.isDone() || skipped.failedWith(StoreError.FAILED)) {
                done.run();
            } else {
                later(skipped, () -> skipProducerIds(done));
            }
        });
    }

    /** Counts from now on. Not before the registration: another process may have this broker's id. */
    public void start() {
        counting = true;
        // Twice, because a copy of the disk from the last run passes for a current one while it is only one behind.
        count();
        count();
    }

    /**
     * Counts a clean stop, so that no backup from before it makes this broker a member of an ISR that it has left.
     *
     * @return completes when the count is written, or after a second without the store
     */
    public CompletableFuture<Void> countStop() {
        CompletableFuture<Void> counted = new CompletableFuture<>();
        loop.run(() -> {
            if (counting) {
                onWritten = () -> counted.complete(null);
                loop.schedule(RETRY_MS, onWritten);
                count();
            } else {
                counted.complete(null);
            }
        });
        return counted;
    }

    public void stop() {
        counting = false;
    }

    /** Counts a change of the cluster or of its settings. Those that arrive during a write share the next one. */
    public void count() {
        changed = true;
        if (counting && !writing) {
            writing = true;
            changed = false;
            writeNode();
        }
    }

    /** Checks the version, or a write of an abandoned session could arrive late and lower the count. */
    private void writeNode() {
        String path = WitnessNode.path(brokerId);
        byte[] data = WitnessNode.encode(next);
        if (version.isPresent()) {
            commit(
                    version.get() < MAX_VERSION
                            ? List.of(StoreOp.set(path, data, version.get()))
                            : List.of(new StoreOp.Delete(path, version.get()), StoreOp.create(path, data)));
            return;
        }
        readNode(() -> {
            if (version.isPresent()) {
                writeNode();
            } else {
                StoreLayout.create(
                        store,
                        List.of(RulesNode.PARENT, WitnessNode.PARENT),
                        parent -> commit(List.of(StoreOp.create(path, WitnessNode.encode(next)))));
            }
        });
    }

    private void commit(List<StoreOp> ops) {
        if (!counting) {
            return;
        }
        store.commit(ops, written -> {
            if (!written.isDone()) {
                version = Optional.empty();
                later(written, this::writeNode);
                return;
            }
            version = Optional.of(written.value().get(ops.size() - 1).version());
            stored = next++;
            writeFiles(() -> {
                writing = false;
                if (changed) {
                    count();
                } else {
                    onWritten.run();
                }
            });
        });
    }

    private void readNode(Runnable done) {
        store.read(WitnessNode.path(brokerId), read -> {
            if (!read.isDone()) {
                later(read, () -> readNode(done));
                return;
            }
            long found =
                    read.value().map(node -> WitnessNode.decode(node.data())).orElse(0L);
            if (found < stored) {
                store.recheck();
                later(read, () -> readNode(done));
                return;
            }
            stored = found;
            next = Math.max(next, found);
            version = read.value().map(StoredNode::version);
            done.run();
        });
    }

    private void later(Outcome<?> outcome, Runnable retry) {
        LOG.debug("the witness of broker {} tries again: {}", brokerId, outcome);
        loop.schedule(RETRY_MS, retry);
    }

    private List<LogDir> onlineDirectories() {
        return logs.directories().stream().filter(LogDir::isOnline).toList();
    }

    private void writeFiles(Runnable done) {
        WitnessFile file = new WitnessFile(stored, List.copyOf(settings), levels, List.copyOf(tiered));
        List<LogDir> directories = onlineDirectories();
        ports.background().run(() -> write(file, directories), loop, (written, error) -> done.run());
    }

    /** A directory that misses a count is taken for a restored one, which is safe. */
    private static WitnessFile write(WitnessFile file, List<LogDir> directories) {
        for (LogDir dir : directories) {
            // With the logs that the change has created.
            dir.writeListOfLogs();
            try {
                file.write(dir.disk());
            } catch (IOException e) {
                LOG.warn("cannot write {} in {}: {}", WitnessFile.NAME, dir, e.toString());
            }
        }
        return file;
    }

    private static List<WitnessFile> read(List<LogDir> directories) {
        List<WitnessFile> files = new ArrayList<>();
        for (LogDir dir : directories) {
            try {
                Optional.ofNullable(WitnessFile.read(dir.disk())).ifPresent(files::add);
            } catch (IOException | MalformedFileException e) {
                LOG.warn("ignores {} in {}: {}", WitnessFile.NAME, dir, e.toString());
            }
        }
        return files;
    }
}
