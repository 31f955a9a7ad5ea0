package io.moldau.broker.maintenance.downgrade;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The {@link NewerRecord}s in one log of a coordinator. Only reads, so the broker may run. Immutable once taken. */
public final class LogSurvey {
    static final int BUFFER_BYTES = 1 << 20;
    static final int MAX_BATCH_BYTES = 256 << 20;

    private static final Set<String> TOPICS = Set.of(GroupCoordinatorKind.TOPIC, TransactionCoordinatorKind.TOPIC);
    private static final GroupRecordFormat FORMAT = new GroupRecordFormat();

    final Disk disk;
    final TopicPartition partition;
    final String directory;
    final KafkaRelease kafka;

    /** The base offsets of the segments with records that stop {@link #kafka}. */
    final NavigableSet<Long> segments = new TreeSet<>();

    private final Map<NewerRecord, Long> counts = new EnumMap<>(NewerRecord.class);

    /** The tombstones that those records of groups still lack. */
    private final Set<GroupRecord> undeleted = new HashSet<>();

    private LogSurvey(Disk disk, TopicPartition partition, KafkaRelease kafka) {
        this.disk = disk;
        this.partition = partition;
        this.directory = PartitionDirectory.nameOf(partition);
        this.kafka = kafka;
    }

    /**
     * Reads every log of a coordinator in a log directory, whole. Blocks.
     *
     * @throws IOException also if a log is damaged, or a move or compaction is replacing its files
     */
    public static List<LogSurvey> take(Disk disk, KafkaRelease kafka) throws IOException {
        List<LogSurvey> surveys = new ArrayList<>();
        for (String name : new TreeSet<>(disk.list(""))) {
            TopicPartition moving = PartitionDirectory.parseFuture(name);
            if (moving != null && TOPICS.contains(moving.topic())) {
                throw new IOException(moving + " is moving to this directory: let the broker end the move");
            }
            TopicPartition partition = PartitionDirectory.parse(name);
            if (partition != null && TOPICS.contains(partition.topic()) && disk.isDirectory(name)) {
                var survey = new LogSurvey(disk, partition, kafka);
                survey.readSegments();
                surveys.add(survey);
            }
        }
        return surveys;
    }

    private void readSegments() throws IOException {
        NavigableSet<Long> all = new TreeSet<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(SegmentFiles.SWAP)) {
                throw new IOException(directory + " has an unfinished compaction: let the broker end it");
            }
            SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(all::add);
        }
        try (var records = new BatchFilter(MAX_BATCH_BYTES)) {
            for (long segment : all) {
                read(segment, segment == all.last(), batch -> {
                    if (!batch.isControl()) {
                        for (records.open(batch); records.next(); ) {
                            note(segment, records, batch.isLegacy());
                        }
                    }
                });
            }
        }
    }

    private void note(long segment, BatchFilter record, boolean isLegacy) {
        NewerRecord kind = NewerRecord.of(partition.topic(), record, isLegacy);
        if (kind == null) {
            return;
        }
        counts.merge(kind, 1L, Long::sum);
        if (kind.stops(kafka)) {
            segments.add(segment);
            GroupRecord tombstone =
                    kind.converted(record) != null ? null : FORMAT.read(Objects.requireNonNull(record.key()), null);
            if (tombstone != null && record.isTombstone()) {
                undeleted.remove(tombstone);
            } else if (tombstone != null) {
                undeleted.add(tombstone);
            }
        }
    }

    /** Takes a whole batch, which is valid until it returns. */
    interface Visitor {
        void take(RecordBatch batch) throws IOException;
    }

    /** Passes on each batch of a segment, once its checksum is verified: a new checksum must not hide damage. */
    void read(long segment, boolean mayEndInBatch, Visitor visitor) throws IOException {
        String path = SegmentFiles.path(directory, segment, SegmentFiles.LOG);
        var cursor = new BatchCursor(BUFFER_BYTES);
        var checksum = new BatchChecksum(BUFFER_BYTES);
        try (DiskFile file = disk.open(path, Disk.Access.READ)) {
            for (cursor.start(file, 0, file.size()); cursor.next(); ) {
                if (!cursor.isCrcValid(checksum)) {
                    throw new IOException(damage(path, "a wrong checksum at position " + cursor.position()));
                }
                RecordBatch batch = cursor.wholeBatch();
                if (cursor.sizeInBytes() > BUFFER_BYTES) {
                    ByteBuffer large = ByteBuffer.allocate(cursor.sizeInBytes());
                    file.read(large, cursor.position());
                    batch = new RecordBatch().wrapStored(large.flip(), 0);
                }
                visitor.take(batch);
            }
            if (cursor.hasRest() && !(mayEndInBatch && cursor.isRestTorn(checksum))) {
                throw new IOException(damage(path, "it ends within a batch"));
            }
        } catch (CorruptSegmentException | InvalidBatchException | IllegalArgumentException e) {
            throw new IOException(damage(path, String.valueOf(e.getMessage())), e);
        }
    }

    private static String damage(String path, String reason) {
        return path + " is damaged (" + reason + "): let the broker recover it, and run moldau log audit";
    }

    public TopicPartition partition() {
        return partition;
    }

    /** How many records of each kind the log has, tombstones included, whether or not they stop this Kafka. */
    public Map<NewerRecord, Long> counts() {
        return Collections.unmodifiableMap(counts);
    }

    /** Whether this Kafka loads the log as it is. */
    public boolean isLoadable() {
        return segments.isEmpty();
    }

    /** The groups whose present members or acknowledgements are in records that stop this Kafka; sorted. */
    public List<String> groupsInUse() {
        return undeleted.stream().map(GroupRecord::group).distinct().sorted().toList();
    }
}
