package io.moldau.broker.maintenance.recover;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.checkpoint.WitnessFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.producer.StoredProducers;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.BrokerInventory;
import io.moldau.protocol.message.BrokerInventory.InventoryLevel;
import io.moldau.protocol.message.BrokerInventory.InventoryLog;
import io.moldau.protocol.message.BrokerInventory.InventoryQuorumLog;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordReader;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists what the log directories of a stopped broker hold. Changes nothing, and blocks. */
public final class Inventories {

    private static final int MAX_BATCH_BYTES = 16 << 20;

    private final List<InventoryLog> logs = new ArrayList<>();
    private final SortedSet<String> settings = new TreeSet<>();
    private final SortedSet<String> tiered = new TreeSet<>();
    private final List<InventoryLevel> levels = new ArrayList<>();
    private int brokerId;
    private @Nullable String clusterId;
    private long witness = -1;
    private long highestProducerId = -1;

    private Inventories(int brokerId) {
        this.brokerId = brokerId;
    }

    /**
     * Reads the directories of one broker. A log of the quorum is not part of the result: see {@link #with}.
     *
     * @param disks those that exist
     * @param configuredId from the configuration, or -1
     * @param quorumOnly whether the configuration is that of a member of the quorum that is no broker
     * @throws RecoveryException if the directories disagree about their broker or cluster, or nothing names the broker
     */
    public static BrokerInventory take(List<Disk> disks, int configuredId, boolean quorumOnly, long nowMs)
            throws IOException {
        Inventories found = new Inventories(configuredId);
        for (Disk disk : disks) {
            found.identify(disk);
            found.readWitness(disk);
            found.readLogs(disk);
            found.readUnusedLogs(disk);
        }
        if (found.brokerId < 0) {
            throw new RecoveryException("neither broker.id nor a " + MetaProperties.NAME + " in log.dirs names the"
                    + " broker: correct log.dirs, or leave this broker out if it has lost its disks");
        }
        return new BrokerInventory(
                found.brokerId,
                found.clusterId,
                nowMs,
                found.witness,
                List.copyOf(found.settings),
                found.highestProducerId,
                found.logs,
                null,
                found.levels,
                List.copyOf(found.tiered),
                quorumOnly);
    }

    /** An inventory with the tree in its broker's log of the quorum, which has the cluster's secrets. */
    public static BrokerInventory with(BrokerInventory inventory, QuorumImage image) {
        byte[] backup = RecoveryFile.BACKUP.encode(RecoveryFile.backupOf(image.nodes(), inventory.takenMs()));
        return new BrokerInventory(
                inventory.brokerId(),
                inventory.clusterId(),
                inventory.takenMs(),
                inventory.witness(),
                inventory.settings(),
                inventory.highestProducerId(),
                inventory.logs(),
                new InventoryQuorumLog(image.foundedMs(), image.term(), image.lastIndex(), image.czxid(), backup),
                inventory.levels(),
                inventory.tiered(),
                inventory.quorumOnly());
    }

    /** The log of the quorum in an inventory, without its voters; empty if the broker has none. */
    public static Optional<QuorumImage> quorumLogOf(BrokerInventory inventory) {
        return Optional.ofNullable(inventory.quorumLog())
                .map(log -> new QuorumImage(
                        RecoveryFile.treeOf(RecoveryFile.BACKUP.decode("the log of the quorum", log.backup())),
                        log.czxid(),
                        log.term(),
                        log.lastIndex(),
                        log.foundedMs(),
                        List.of(),
                        true));
    }

    private void identify(Disk disk) throws IOException {
        MetaProperties meta;
        try {
            meta = MetaProperties.read(disk);
        } catch (MalformedFileException e) {
            throw new RecoveryException(disk.name() + "/" + e.getMessage(), e);
        }
        if (meta == null) {
            return;
        }
        if (meta.brokerId() >= 0 && brokerId >= 0 && meta.brokerId() != brokerId) {
            throw new RecoveryException("%s belongs to broker %d, not to broker %d: correct broker.id or log.dirs"
                    .formatted(disk.name(), meta.brokerId(), brokerId));
        }
        if (meta.clusterId() != null && clusterId != null && !clusterId.equals(meta.clusterId())) {
            throw new RecoveryException("%s belongs to cluster %s, another directory to cluster %s: correct log.dirs"
                    .formatted(disk.name(), meta.clusterId(), clusterId));
        }
        brokerId = Math.max(brokerId, meta.brokerId());
        clusterId = clusterId == null ? meta.clusterId() : clusterId;
    }

    private void readWitness(Disk disk) throws IOException {
        try {
            WitnessFile file = WitnessFile.read(disk);
            if (file != null) {
                if (file.count() > witness) {
                    witness = file.count();
                    levels.clear();
                    file.levels().forEach((feature, level) -> levels.add(new InventoryLevel(feature, level)));
                }
                tiered.addAll(file.tiered());
                settings.addAll(file.settings());
            }
        } catch (MalformedFileException damaged) {
            // It proves nothing, and the broker writes it again.
        }
    }

    private void readLogs(Disk disk) throws IOException {
        OffsetCheckpoint cleaned = OffsetCheckpoint.load(disk, OffsetCheckpoint.CLEANER_OFFSETS);
        for (String directory : new TreeSet<>(disk.list(""))) {
            LogSummary log = LogSummary.read(disk, directory);
            if (log == null) {
                continue;
            }
            String topic = log.partition().topic();
            if (!log.isStray() && disk.exists(directory + "/" + TierFile.NAME)) {
                tiered.add(topic);
            }
            String idFile = directory + "/" + PartitionMetadataFile.NAME;
            highestProducerId =
                    Math.max(highestProducerId, StoredProducers.highestId(disk, directory, log.endOffset()));
            logs.add(new InventoryLog(
                    topic,
                    log.partition().partition(),
                    Objects.requireNonNullElse(log.topicId(), Uuid.ZERO),
                    log.isStray(),
                    cleaned.get(log.partition(), 0) > 0,
                    disk.exists(idFile) ? disk.lastModifiedMs(idFile) : 0,
                    log.endOffset(),
                    log.lastEpoch(),
                    log.highestEpoch(),
                    log.bytes(),
                    InternalTopics.contains(topic) ? firstOwner(disk, directory) : null));
        }
    }

    private void readUnusedLogs(Disk disk) throws IOException {
        OffsetCheckpoint used = OffsetCheckpoint.load(disk, OffsetCheckpoint.HIGH_WATERMARKS);
        for (UnusedLogs.Entry log : UnusedLogs.read(disk)) {
            TopicPartition id = LogSummary.partitionOf(log.directory());
            if (id != null && !log.isUsed() && used.get(id, -1) < 0 && !disk.exists(log.directory())) {
                logs.add(new InventoryLog(
                        id.topic(), id.partition(), log.topicId(), false, false, log.createdMs(), 0, -1, -1, 0, null));
            }
        }
    }

    /** The group or transactional id of the first readable record in a coordinator's log; null without one. */
    private static @Nullable String firstOwner(Disk disk, String directory) throws IOException {
        for (String name : new TreeSet<>(disk.list(directory))) {
            if (SegmentFiles.offsetOf(name, SegmentFiles.LOG).isPresent()) {
                try (DiskFile file = disk.open(directory + "/" + name, Disk.Access.READ)) {
                    String owner = firstOwner(file);
                    if (owner != null) {
                        return owner;
                    }
                } catch (CorruptSegmentException | InvalidBatchException damaged) {
                    // Any other segment tells as much.
                }
            }
        }
        return null;
    }

    private static @Nullable String firstOwner(DiskFile segment) throws IOException {
        BatchCursor cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
        cursor.start(segment, 0, segment.size());
        try (RecordReader reader = new RecordReader(MAX_BATCH_BYTES)) {
            while (cursor.next() && cursor.sizeInBytes() <= MAX_BATCH_BYTES) {
                ByteBuffer bytes = ByteBuffer.allocate(cursor.sizeInBytes());
                segment.read(bytes, cursor.position());
                RecordBatch batch = new RecordBatch().wrapStored(bytes.flip(), 0);
                if (batch.isCrcValid() && !batch.isControl() && batch.recordCount() > 0) {
                    return ownerOf(reader.read(batch).next().key());
                }
            }
        }
        return null;
    }

    /** The keys of both coordinators begin with a version and the id. */
    private static @Nullable String ownerOf(@Nullable ByteBuffer key) {
        int start = 2 * Short.BYTES;
        if (key == null || key.remaining() < start) {
            return null;
        }
        int length = key.getShort(key.position() + Short.BYTES);
        return length < 0 || length > key.remaining() - start
                ? null
                : StandardCharsets.UTF_8
                        .decode(key.slice(key.position() + start, length))
                        .toString();
    }
}
