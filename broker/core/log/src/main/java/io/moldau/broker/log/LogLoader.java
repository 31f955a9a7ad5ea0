package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.producer.SnapshotFiles;
import io.moldau.broker.log.recovery.CorruptTail;
import io.moldau.broker.log.recovery.IndexCheck;
import io.moldau.broker.log.recovery.IntactRest;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.recovery.StaleFiles;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.RecordFormats;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and opens logs. After a clean shutdown the loader checks only the last batches; otherwise it reads everything
 * from the recovery point on and truncates the log at the first damage. Damaged files beside the segments are rebuilt
 * or dropped, with a warning: they never keep a log from opening.
 *
 * <p>Segments below the recovery point, or closed cleanly, are not read again. A reader or an audit finds the damage
 * there, and the audit repairs it. Nothing is truncated, as later
 * batches may be whole.
 *
 * <p>Blocks. For one thread at a time, which reuses its buffers from log to log.
 */
public final class LogLoader {
    private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

    /** After so many lines about recovered logs, only those with at least {@link #LARGE_LOG_BYTES} get one. */
    private static final int MAX_SMALL_LOGS_REPORTED = 100;

    private static final long LARGE_LOG_BYTES = 1 << 20;

    private final SegmentRecovery recovery = new SegmentRecovery();

    /**
     * How much this loader may still read to verify indexes of aborted transactions that have no count, as after Kafka
     * has written them. The limit keeps such a start fast; the audit verifies the other indexes.
     */
    private long verifiableBytes = 512L << 20;

    /** The logs of a topic share one object. */
    private final Map<Uuid, Uuid> topicIds = new HashMap<>();

    private int recoveredLogs;

    /**
     * What a partition's directory has once its stale files are gone.
     *
     * @param stale what these files have shown; null for a new log
     */
    private record Found(
            Set<String> files,
            @Nullable StaleFiles stale,
            @Nullable Uuid topicId,
            LoadedTier tier) {}

    /**
     * Creates the partition's directory with an empty log. Nothing is forced to the disk: see {@link LogDurability}.
     *
     * @param topicId zero if the controller sends none
     */
    public Log create(LogContext context, Uuid topicId, TopicConfig config) throws IOException {
        Disk disk = context.disk();
        String directory = context.directory();
        boolean hasId = !topicId.equals(Uuid.ZERO);
        if (disk.exists(directory)) {
            disk.createDirectory(directory);
            if (hasId) {
                PartitionMetadataFile.writeLazily(disk, directory, topicId);
            }
            return open(context, config, LastShutdown.CLEAN);
        }
        disk.createDirectory(directory);
        if (hasId) {
            PartitionMetadataFile.createLazily(disk, directory, topicId);
        }
        context.dir().logStartOffsets().claim(context.partition(), hasId ? topicId : null);
        var nothing = new Found(Set.of(), null, hasId ? topicId : null, LoadedTier.none(context));
        return new Log(context, config, load(context, config, LastShutdown.CLEAN, nothing));
    }

    /**
     * Opens the log in the partition's directory, which exists.
     *
     * @param lastRun how the last run on the log directory ended
     */
    public Log open(LogContext context, TopicConfig config, LastShutdown lastRun) throws IOException {
        Uuid topicId = shared(readTopicId(context));
        var stale = new StaleFiles(context.disk(), context.directory(), recovery.cursor());
        LoadedTier tier = LoadedTier.read(context);
        tier.claimCheckpoint(topicId, config);
        Set<String> files = stale.clear(trustedOffsets(context, lastRun).from(tier.localOffset()));
        tier.deleteUploaded(files, lastRun);
        return new Log(context, config, load(context, config, lastRun, new Found(files, stale, topicId, tier)));
    }

    /**
     * An empty log without a directory, at rest if it may.
     *
     * @param position of its line in the {@link UnusedLogs}
     */
    public Log unused(LogContext context, Uuid topicId, long position, TopicConfig config) {
        context.deferDirectory(topicId, position);
        Segment empty = Segment.withoutFiles(
                context.disk(),
                context.directory(),
                0,
                config.segments().maxIndexBytes(),
                context.clock().wallMs());
        var log = new Log(
                context,
                config,
                topicId,
                new LogState(context, LoadedLog.of(context, List.of(empty), new ProducerLog(context), 0, 0)));
        log.rest();
        return log;
    }

    /**
     * The log that an earlier run has packed; null if it has to be {@link #open opened}. Reads no file.
     *
     * @param packed from {@link RestingLog#packed}; the caller knows that the log's files have not changed since
     */
    public @Nullable Log resume(LogContext context, TopicConfig config, Uuid topicId, byte[] packed)
            throws IOException {
        LogDir dir = context.dir();
        TopicPartition partition = context.partition();
        LogState state = RestingLog.unpack(packed, context, config);
        if (!RestingLog.suits(partition.topic(), config)
                || RecordFormats.of(config).storesLegacy()
                || dir.lacksTransactions()
                || dir.highWatermarks().get(partition, -1) != state.end()
                || dir.recoveryPoints().get(partition, -1) != state.durability().recoveryPoint()
                || dir.logStartOffsets().get(partition, 0) != state.ordered()
                || (state.ordered() > 0 && !topicId.equals(dir.logStartOffsets().ownerOf(partition)))) {
            return null;
        }
        dir.logStartOffsets().claim(partition, shared(topicId));
        state.segments().active().unseal();
        state.epochs().epochs().truncateFromEnd(state.end());
        state.producers().states().restartIdleTimes();
        return new Log(context, config, shared(topicId), state);
    }

    private @Nullable Uuid shared(@Nullable Uuid topicId) {
        return topicId == null ? null : topicIds.computeIfAbsent(topicId, first -> first);
    }

    private LoadedLog load(LogContext context, TopicConfig config, LastShutdown lastRun, Found found)
            throws IOException {
        boolean clean = lastRun == LastShutdown.CLEAN;
        long recoveryPoint = context.dir().recoveryPoints().get(context.partition(), 0);
        Set<String> files = found.files();
        var quarantine = new Quarantine(context, files);
        List<EpochStart> storedEpochs = files.contains(LeaderEpochFile.NAME) ? readEpochs(context) : List.of();
        var epochs = new LeaderEpochs(storedEpochs == null ? List.of() : storedEpochs);
        var segments = new SegmentList(loadSegments(context, config, files));
        StaleFiles stale = found.stale();
        for (OffsetRange missing : stale == null ? List.<OffsetRange>of() : stale.missing()) {
            // An index may be left from another log of this name, whose segments began at other offsets.
            if (!hasRecordsFrom(segments, missing.start())) {
                quarantine.addMissing(missing);
            }
        }
        if (context.dir().lacksTransactions()) {
            invalidateTransactionIndexes(context, segments);
        }
        // A log with durable records has durable epochs, unless a crash has emptied the file, or it was deleted.
        boolean epochsLost = storedEpochs == null
                || (storedEpochs.isEmpty()
                        && segments.sizeInBytes() > 0
                        && (clean || recoveryPoint > segments.first().baseOffset()));
        if (segments.size() > 0) {
            if (lastRun == LastShutdown.CRASHED) {
                // The crash may have undone a truncation, so the later epochs may not match the batches.
                // Those of the bucket's records were durable before the records left, whatever the checkpoint says.
                long remoteEnd =
                        Math.min(found.tier().localOffset(), segments.first().baseOffset());
                epochs.truncateFromEnd(Math.max(recoveryPoint, remoteEnd));
            }
            check(context, config, segments, epochs, quarantine, lastRun);
        }
        boolean wasDeleting = stale != null && stale.wasDeleting();
        if (stale != null && segments.size() > 0 && !wasDeleting) {
            // Every release, and Kafka, cuts the leader epochs at the log's start.
            long witnessed = storedEpochs == null || storedEpochs.isEmpty()
                    ? stale.firstIndexed()
                    : storedEpochs.get(0).startOffset();
            keepStart(context, config, segments, quarantine, found.tier().expectedLocalStart(witnessed));
        }
        long orderedStart = found.tier().orderedStart();
        long localStart = startOffset(context, config, segments, files.isEmpty());
        long startOffset = found.tier().startOffset(localStart);
        if (segments.active().endOffset() < knownEnd(context, lastRun)
                || (!clean && stale != null && stale.lacksLastSegment())) {
            markLostWrites(context);
        }
        long endOffset = segments.active().endOffset();
        if (RecordFormats.of(config).storesLegacy()) {
            epochs.clear();
        } else {
            if ((epochsLost && !isLegacyBefore(segments, endOffset))
                    || contradicts(segments, storedEpochs, recoveryPoint)) {
                LOG.warn("Rebuilding the leader epochs of {} from its log", context.partition());
                epochs.clear();
            }
            restoreOldestEpochs(recovery.cursor(), context, segments, epochs, localStart);
        }
        epochs.truncateFromEnd(endOffset);
        if (epochs.truncateFromStart(startOffset) && wasDeleting) {
            // The files that explained the older epochs are gone now.
            LeaderEpochFile.write(context.disk(), context.directory(), epochs.entries());
        }
        quarantine.loaded(new OffsetRange(localStart, endOffset));
        segments.active().unseal();

        ProducerLog producers = loadProducers(context, files, segments);
        recovery.cursor().stop();
        segments.closeIdle();
        long durable = clean ? endOffset : Math.min(endOffset, recoveryPoint);
        context.dir().recoveryPoints().set(context.partition(), durable);
        long highWatermark = context.dir().highWatermarks().get(context.partition(), 0);
        // The epochs are the last witness of oldest segments that have vanished with their indexes.
        boolean mayLackHead = !files.contains(LeaderEpochFile.NAME)
                && lastRun != LastShutdown.CRASHED
                && !epochs.entries().isEmpty()
                && !wasDeleting
                && found.tier().isUnexplained(startOffset, config);
        if (highWatermark > endOffset || mayLackHead) {
            context.dir().shortLogs().add(context.partition());
        }
        // The entry lists the log.
        context.dir().highWatermarks().set(context.partition(), highWatermark);
        boolean epochsChanged = storedEpochs == null || !storedEpochs.equals(epochs.entries());
        return new LoadedLog(
                segments,
                epochs,
                epochsChanged,
                producers,
                quarantine,
                startOffset,
                Math.min(orderedStart, startOffset),
                lastRun == LastShutdown.CRASHED ? Math.min(highWatermark, durable) : highWatermark,
                durable,
                found.topicId(),
                startOffset < localStart);
    }

    /** Keeps the offsets of oldest segments that have vanished in the log, as damage, which a repair can fill. */
    private static void keepStart(
            LogContext context, TopicConfig config, SegmentList segments, Quarantine quarantine, long expected)
            throws IOException {
        if (expected < segments.first().baseOffset()) {
            var missing = new OffsetRange(expected, segments.first().baseOffset());
            LOG.error("{} in {} lacks {}, and no order has deleted them", context.partition(), context.dir(), missing);
            LogHead.addEmptySegment(context, segments, expected, config.segments());
            quarantine.addMissing(missing);
        }
    }

    /** Whether the segment that spans an offset has a batch there or later. */
    private boolean hasRecordsFrom(SegmentList segments, long offset) throws IOException {
        try {
            return segments.get(segments.floor(offset)).seek(recovery.cursor(), offset);
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /** Whether the record before an offset has format 0 or 1, so that the log has no epochs up to there. */
    private boolean isLegacyBefore(SegmentList segments, long offset) throws IOException {
        return offset > segments.first().baseOffset()
                && hasRecordsFrom(segments, offset - 1)
                && recovery.cursor().batch().isLegacy();
    }

    /**
     * Whether the last two durable batches have other epochs than the file gives them, as when the file is an old copy.
     * One batch is not enough: no checksum covers its epoch.
     */
    private boolean contradicts(SegmentList segments, @Nullable List<EpochStart> stored, long recoveryPoint)
            throws IOException {
        if (stored == null) {
            return false;
        }
        Predicate<RecordBatch> contradiction = new LeaderEpochs(stored).contradiction(true);
        long end = Math.min(recoveryPoint, segments.active().endOffset());
        for (int batches = 0; batches < 2; batches++) {
            if (end <= segments.first().baseOffset()
                    || !hasRecordsFrom(segments, end - 1)
                    || !contradiction.test(recovery.cursor().batch())) {
                return false;
            }
            end = recovery.cursor().batch().baseOffset();
        }
        return true;
    }

    /** Also rebuilds the indexes of aborted transactions that are missing, short or damaged. */
    private ProducerLog loadProducers(LogContext context, Set<String> files, SegmentList segments) throws IOException {
        var counts = new AbortCounts(context, files);
        List<Segment> uncounted = counts.check(segments);
        var producers = new ProducerLog(
                context,
                new ProducerStates(context.services().maxProducers()),
                SnapshotFiles.among(files, context.disk(), context.directory()),
                counts);
        long endOffset = segments.active().endOffset();
        producers.rebuild(segments, recovery.cursor(), endOffset);
        if (producers.hasTransactions(segments)) {
            long from = firstVerifiable(segments, new HashSet<>(uncounted));
            if (from < endOffset) {
                producers.verifyAndRebuild(from, segments, recovery.cursor(), endOffset);
            }
            try {
                counts.save(segments);
            } catch (DiskFullException e) {
                LOG.warn("The aborted transactions of {} are counted later: {}", context.partition(), e.getMessage());
            }
        }
        return producers;
    }

    /** The base offset of the oldest uncounted segment from which the rest of the log is within the limit. */
    private long firstVerifiable(SegmentList segments, Set<Segment> uncounted) {
        long from = Long.MAX_VALUE;
        long bytes = 0;
        for (int i = segments.size() - 1; i >= 0; i--) {
            bytes += segments.get(i).sizeInBytes();
            if (bytes <= verifiableBytes && uncounted.contains(segments.get(i))) {
                from = segments.get(i).baseOffset();
                verifiableBytes -= bytes;
                bytes = 0;
            }
        }
        return from;
    }

    /**
     * Compaction that ignored transactions may have kept aborted records and dropped committed ones: it starts again.
     */
    private static void invalidateTransactionIndexes(LogContext context, SegmentList segments) {
        segments.all().forEach(segment -> segment.transactions().markIncomplete());
        if (context.dir().cleanerOffsets().get(context.partition(), 0) > 0) {
            context.dir().cleanerOffsets().set(context.partition(), 0);
        }
    }

    /** The offsets that neither retention nor a crash can have removed. */
    private static OffsetRange trustedOffsets(LogContext context, LastShutdown lastRun) {
        OffsetRange kept = OffsetRange.ALL.from(context.dir().logStartOffsets().get(context.partition(), 0));
        return lastRun == LastShutdown.CRASHED
                ? kept.below(context.dir().recoveryPoints().get(context.partition(), 0))
                : kept;
    }

    private static List<Segment> loadSegments(LogContext context, TopicConfig config, Set<String> files)
            throws IOException {
        var offsets = new TreeSet<Long>();
        for (String name : files) {
            SegmentFiles.offsetOf(name, SegmentFiles.LOG).ifPresent(offsets::add);
        }
        var segments = new ArrayList<Segment>();
        for (long offset : offsets) {
            Long next = offsets.higher(offset);
            Segment segment = Segment.load(
                    context.disk(),
                    context.directory(),
                    offset,
                    next == null ? offset : next,
                    config.segments().maxIndexBytes(),
                    files::contains);
            segment.transactions().check();
            if (!segment.transactions().isComplete()) {
                LOG.warn("The aborted transactions of {} are damaged and will be collected again", segment);
            }
            segments.add(segment);
        }
        return segments;
    }

    /** Recovers the segments that reach beyond the recovery point, and checks the indexes of the others. */
    private void check(
            LogContext context,
            TopicConfig config,
            SegmentList segments,
            LeaderEpochs epochs,
            Quarantine quarantine,
            LastShutdown lastRun)
            throws IOException {
        boolean clean = lastRun == LastShutdown.CLEAN;
        long cleanedOffset = context.dir().cleanerOffsets().get(context.partition(), 0);
        long recoveryPoint = context.dir().recoveryPoints().get(context.partition(), 0);
        // A topic may have been compacted before its policy changed.
        boolean mayHaveGaps = config.compaction().enabled() || cleanedOffset > 0;
        boolean foundGap = false;
        int recovered = 0;
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            Segment next = segments.after(i);
            if (recovery.isUnsafe(segment, next == null, clean, recoveryPoint)) {
                long indexed = next == null ? -1 : IndexCheck.lastOffset(context.disk(), context.directory(), segment);
                CorruptTail corruptTail = recovery.recover(
                        segment,
                        next == null ? Long.MAX_VALUE : next.baseOffset(),
                        next != null || mayHaveGaps,
                        config.segments().indexIntervalBytes(),
                        epochs::replay);
                recovered++;
                // Gaps show that the log is compacted here, even if the checkpoint is missing or the leader compacted
                // it.
                foundGap |= recovery.foundGap();
                if (corruptTail == null
                        && lastRun == LastShutdown.CRASHED
                        && !foundGap
                        && next != null
                        && next.baseOffset() > cleanedOffset
                        && !LogHead.isPlaceholder(segment, quarantine)) {
                    corruptTail = lostTail(segment, next);
                } else if (corruptTail == null && !foundGap && !mayHaveGaps && next != null) {
                    noteShortSegment(segment, next, indexed >= segment.endOffset(), quarantine);
                }
                if (corruptTail != null) {
                    LOG.warn("{} in {}: {}", context.partition(), context.dir(), corruptTail);
                    IntactRest rest = IntactRest.find(
                            context.disk(), corruptTail, next == null ? Long.MAX_VALUE : next.baseOffset());
                    if (next != null || rest != null || !corruptTail.tornWrite()) {
                        markLostWrites(context);
                    }
                    // Drop the later segments first: if the process dies in between, the next startup still finds the
                    // damage.
                    dropAfter(context, segments, i, rest);
                    segment.cutAt(corruptTail.position());
                }
                if (segments.after(i) != null) {
                    segment.sealAt(segments.get(i + 1).baseOffset());
                }
            } else if (next != null && !segment.indexesPlausible()) {
                rebuildIndexes(context, segment, quarantine);
            }
        }
        if (recovered > 0
                && (++recoveredLogs <= MAX_SMALL_LOGS_REPORTED || segments.sizeInBytes() >= LARGE_LOG_BYTES)) {
            LOG.info(
                    "recovered {} in {}: checked {} segments from the recovery point {} on, the log ends at offset {}",
                    context.partition(),
                    context.dir(),
                    recovered,
                    recoveryPoint,
                    segments.active().endOffset());
        }
    }

    /**
     * A kill shortens no sealed segment. Kafka may have compacted it, though, under an earlier policy.
     *
     * @param wasLonger whether the indexes that recovery has just replaced showed more records
     */
    private static void noteShortSegment(Segment segment, Segment next, boolean wasLonger, Quarantine quarantine) {
        var gap = new OffsetRange(Math.min(segment.endOffset(), next.baseOffset()), next.baseOffset());
        if (quarantine.isAcceptedGap(gap)) {
            return;
        }
        if (wasLonger) {
            quarantine.addMissing(gap);
        } else {
            quarantine.suspect(gap);
        }
    }

    /** A crash can lose the last batches of a segment but keep the next segment; null if none are missing. */
    private static @Nullable CorruptTail lostTail(Segment segment, Segment next) {
        if (segment.endOffset() == next.baseOffset()) {
            return null;
        }
        String reason = "the records up to offset " + next.baseOffset() + " are missing";
        return new CorruptTail(segment.logPath(), segment.sizeInBytes(), 0, segment.endOffset(), reason, false);
    }

    /** The segment may be the damaged one. In a compacted log only its old index shows that it has lost its end. */
    private void rebuildIndexes(LogContext context, Segment segment, Quarantine quarantine) throws IOException {
        var offsets = new OffsetRange(segment.baseOffset(), segment.endOffset());
        quarantine.suspect(offsets);
        boolean isShort = IndexCheck.pointsBeyond(context.disk(), context.directory(), segment);
        try {
            segment.rebuildIndexes(recovery.cursor(), "they are missing or do not fit the segment");
            if (isShort && !segment.seek(recovery.cursor(), offsets.end() - 1)) {
                quarantine.addMissing(OffsetRange.of(offsets.end() - 1));
            }
        } catch (CorruptSegmentException e) {
            LOG.error("{}", e.getMessage());
        }
    }

    /**
     * An offset that the log had reached for certain. After a clean shutdown that is its end; a high watermark may be
     * old.
     */
    private static long knownEnd(LogContext context, LastShutdown lastRun) {
        long recoveryPoint = context.dir().recoveryPoints().get(context.partition(), 0);
        long highWatermark = context.dir().highWatermarks().get(context.partition(), 0);
        return lastRun == LastShutdown.CLEAN ? recoveryPoint : Math.max(recoveryPoint, highWatermark);
    }

    private static void markLostWrites(LogContext context) throws IOException {
        if (!context.dir().hasLostWrites()) {
            context.dir().markLostWrites();
        }
    }

    /** Takes the segments after damage from the log. */
    private static void dropAfter(LogContext context, SegmentList segments, int index, @Nullable IntactRest rest)
            throws IOException {
        List<Segment> severed = segments.removeFrom(index + 1);
        SeveredSegments.setAside(context, readTopicId(context), rest, severed);
        for (Segment lost : severed) {
            delete(context.disk(), lost);
        }
    }

    private static void delete(Disk disk, Segment segment) throws IOException {
        for (String path : segment.markDeleted()) {
            disk.delete(path);
        }
    }

    /** The first readable offset. A log that ends below it restarts there, empty. */
    private static long startOffset(LogContext context, TopicConfig config, SegmentList segments, boolean isNew)
            throws IOException {
        long checkpoint = context.dir().logStartOffsets().get(context.partition(), 0);
        if (segments.size() > 0) {
            if (checkpoint <= segments.active().endOffset()) {
                return Math.max(checkpoint, segments.first().baseOffset());
            }
            LOG.warn(
                    "{} in {} ends at offset {}, below its start offset {}: it restarts there",
                    context.partition(),
                    context.dir(),
                    segments.active().endOffset(),
                    checkpoint);
            for (Segment segment : segments.removeFrom(0)) {
                delete(context.disk(), segment);
            }
        }
        int indexBytes = config.segments().maxIndexBytes();
        long nowMs = context.clock().wallMs();
        segments.add(
                isNew
                        ? Segment.createFirst(context.disk(), context.directory(), checkpoint, indexBytes, nowMs)
                        : Segment.create(context.disk(), context.directory(), checkpoint, indexBytes, nowMs));
        return checkpoint;
    }

    private static @Nullable Uuid readTopicId(LogContext context) throws IOException {
        try {
            return PartitionMetadataFile.read(context.disk(), context.directory());
        } catch (MalformedFileException e) {
            LOG.warn("The topic id of {} is unknown: {}", context.partition(), e.getMessage());
            return null;
        }
    }

    /** The epochs in the file, or null if the file is damaged. */
    private static @Nullable List<EpochStart> readEpochs(LogContext context) throws IOException {
        try {
            return LeaderEpochFile.read(context.disk(), context.directory());
        } catch (MalformedFileException e) {
            LOG.warn("The leader epochs of {} are damaged: {}", context.partition(), e.getMessage());
            return null;
        }
    }

    /**
     * Reads the epochs of the batches before the first known epoch. The file of epochs follows a raised log start
     * offset sooner than its checkpoint does, so a restart can bring back records that the file no longer covers.
     */
    private void restoreOldestEpochs(
            BatchCursor cursor, LogContext context, SegmentList segments, LeaderEpochs epochs, long startOffset)
            throws IOException {
        List<EpochStart> known = epochs.entries();
        long knownFrom =
                known.isEmpty() ? segments.active().endOffset() : known.get(0).startOffset();
        if (knownFrom <= startOffset || isLegacyBefore(segments, knownFrom)) {
            return;
        }

        epochs.clear();
        try {
            for (Segment segment : segments.all().subList(0, segments.floor(knownFrom - 1) + 1)) {
                segment.start(cursor, 0, segment.sizeInBytes());
                while (cursor.next() && cursor.batch().baseOffset() < knownFrom) {
                    epochs.replay(cursor.batch());
                }
            }
        } catch (CorruptSegmentException e) {
            LOG.warn("Some leader epochs of {} stay unknown: {}", context.partition(), e.getMessage());
        }
        known.forEach(entry -> epochs.assign(entry.epoch(), entry.startOffset()));
    }
}
