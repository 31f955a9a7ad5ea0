package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link TierFile} of a log that is being opened, if it has one. Blocks; used once. */
final class LoadedTier {
    private static final Logger LOG = LoggerFactory.getLogger(LoadedTier.class);

    /** Stands for a damaged file: the checkpoint has the start, and no segment is known to be in the bucket. */
    private static final TierFile DAMAGED = new TierFile(0, 0);

    private final LogContext context;
    private final @Nullable TierFile file;

    /** Whether the checkpointed start is no order: see {@link #claimCheckpoint}. */
    private boolean isUntied;

    private LoadedTier(LogContext context, @Nullable TierFile file) {
        this.context = context;
        this.file = file;
    }

    static LoadedTier none(LogContext context) {
        return new LoadedTier(context, null);
    }

    static LoadedTier read(LogContext context) throws IOException {
        if (!context.disk().exists(context.directory() + "/" + TierFile.NAME)) {
            return none(context);
        }
        try {
            return new LoadedTier(context, TierFile.read(context.disk(), context.directory()));
        } catch (MalformedFileException e) {
            LOG.warn("{} counts as tiered from its checkpointed start on: {}", context.partition(), e.getMessage());
            return new LoadedTier(context, DAMAGED);
        }
    }

    /**
     * Ties the checkpointed start to the topic's id. One without an id may come from a release that does not know the
     * bucket. If the topic may be tiered and no file can consent, it stays untied and is no order, until the manifest or
     * the leader shows one.
     */
    void claimCheckpoint(@Nullable Uuid topicId, TopicConfig config) throws IOException {
        OffsetCheckpoint starts = context.dir().logStartOffsets();
        if (file != null && starts.ownerOf(context.partition()) == null && isAmongNotedSegments(file)) {
            // Durably: once these segments are gone, the entry would look like an order within the bucket.
            starts.set(context.partition(), file.startOffset());
            starts.writeIfChanged();
        }
        isUntied = (file == null || file.equals(DAMAGED))
                && checkpoint() > 0
                && starts.ownerOf(context.partition()) == null
                && mayBeTiered(config);
        if (isUntied && topicId != null) {
            starts.claimNext(context.partition(), topicId);
        } else {
            starts.claim(context.partition(), topicId);
        }
    }

    /**
     * Whether the checkpointed start lies in segments that the file leaves to the bucket, but that are still on the disk.
     * A release that does not know the bucket takes the first of them for the start.
     */
    private boolean isAmongNotedSegments(TierFile noted) throws IOException {
        long checkpoint = checkpoint();
        return noted.startOffset() < checkpoint
                && checkpoint < noted.localOffset()
                && context.disk().list(context.directory()).stream()
                        .anyMatch(name ->
                                SegmentFiles.offsetOf(name, SegmentFiles.LOG).orElse(Long.MAX_VALUE) <= checkpoint);
    }

    /** The records of a topic whose tiering is off may not be back yet, and unconfirmed settings may lack the key. */
    private boolean mayBeTiered(TopicConfig config) {
        return TopicTiering.of(config).enabled()
                || (context.services().hasBucket()
                        && (config.settings().isSet(TopicTiering.ENABLE) || config.isUnconfirmed()));
    }

    /** No segment below it is missed. */
    long localOffset() {
        return file == null ? 0 : file.localOffset();
    }

    /**
     * Finishes a deletion that a crash has undone in part: it may have left gaps. One that has not begun needs a new proof.
     * Updates {@code names}.
     */
    void deleteUploaded(Set<String> names, LastShutdown lastRun) throws IOException {
        if (file == null) {
            return;
        }
        var bases = new TreeSet<Long>();
        names.forEach(name -> SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(bases::add));
        Long first = bases.floor(file.localOffset());
        if (first == null || (lastRun != LastShutdown.CRASHED && isUntouched(bases, names, first))) {
            return;
        }
        for (long base : bases.headSet(first)) {
            for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
                context.disk().delete(SegmentFiles.path(context.directory(), base, suffix));
                names.remove(SegmentFiles.name(base, suffix));
            }
        }
    }

    /** Whether the segments below an offset reach it without a gap. A deletion begins with their producer snapshots. */
    private boolean isUntouched(NavigableSet<Long> bases, Set<String> names, long end) throws IOException {
        long next = bases.first();
        if (next > 0 && !names.contains(SegmentFiles.name(next, SegmentFiles.SNAPSHOT))) {
            return false;
        }
        for (long base : bases.headSet(end)) {
            if (base != next) {
                return false;
            }
            try (DiskFile segment = context.disk()
                    .open(SegmentFiles.path(context.directory(), base, SegmentFiles.LOG), Disk.Access.READ)) {
                var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
                for (cursor.start(segment, 0, segment.size()); cursor.next(); ) {
                    next = cursor.batch().nextOffset();
                }
            } catch (CorruptSegmentException e) {
                return false;
            }
        }
        return next == end;
    }

    /**
     * The offset at which the first segment should begin at the latest.
     *
     * @param witnessed the first offset that the log's other files show
     */
    long expectedLocalStart(long witnessed) {
        long checkpoint = checkpoint();
        if (file == null) {
            return Math.max(checkpoint, witnessed);
        } else if (file.equals(DAMAGED)) {
            return Long.MAX_VALUE;
        }
        long start = Math.max(checkpoint, file.startOffset());
        return start < file.localOffset() ? file.localOffset() : Math.max(start, witnessed);
    }

    /**
     * The start that stored orders have set. A release that does not know the bucket adopts its leader's first segment
     * as the start, and checkpoints that. So a checkpoint that passes all of the bucket's records needs the file's
     * consent.
     */
    long orderedStart() {
        long checkpoint = checkpoint();
        if (isUntied) {
            return 0;
        } else if (file == null) {
            return checkpoint;
        }
        boolean lacksConsent = file.startOffset() < file.localOffset() && checkpoint >= file.localOffset();
        return lacksConsent ? file.startOffset() : Math.max(checkpoint, file.startOffset());
    }

    /** Whether no order, no bucket, and no retention under Kafka, which stores no order, explains a log's start. */
    boolean isUnexplained(long start, TopicConfig config) {
        return checkpoint() < start
                && file == null
                && !mayBeTiered(config)
                && (checkpoint() > 0 || !LogHead.hasLimits(config.retention()));
    }

    private long checkpoint() {
        return context.dir().logStartOffsets().get(context.partition(), 0);
    }

    /** The log start offset, given the first offset that the segments serve. Makes the file agree with both. */
    long startOffset(long localStart) throws IOException {
        if (file == null) {
            return localStart;
        }
        long start = Math.max(checkpoint(), file.startOffset());
        if (start >= localStart) {
            context.dir().logStartOffsets().set(context.partition(), Math.min(orderedStart(), localStart));
            context.dir().logStartOffsets().writeIfChanged();
            TierFile.delete(context.disk(), context.directory());
            return localStart;
        }
        if (file.localOffset() != localStart) {
            new TierFile(start, localStart).write(context.disk(), context.directory());
        }
        return start;
    }
}
