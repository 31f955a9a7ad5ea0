package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What audits and repairs need of a log: its sealed segments, whether they have changed, and their replacement. Owned
 * by the log, on the partition's loop.
 */
public final class LogIntegrity {
    private static final Logger LOG = LoggerFactory.getLogger(LogIntegrity.class);

    private final LogContext context;
    private final LogState state;
    private final Quarantine quarantine;
    private @Nullable BatchChecksum readChecksum;

    LogIntegrity(LogContext context, LogState state, Quarantine quarantine) {
        this.context = context;
        this.state = state;
        this.quarantine = quarantine;
    }

    /**
     * A sealed segment at one moment. Only the loop may use {@code segment}.
     *
     * @param offsets from its base offset to that of the next segment
     * @param truncations of the log so far
     */
    public record Sealed(Segment segment, OffsetRange offsets, int sizeInBytes, int truncations) {}

    public LogContext context() {
        return context;
    }

    public Quarantine quarantine() {
        return quarantine;
    }

    /** Makes every read verify the batches that it returns. The logs of one loop may share {@code checksum}. */
    public void verifyReadsWith(BatchChecksum checksum) {
        readChecksum = checksum;
    }

    @Nullable
    BatchChecksum readChecksum() {
        return readChecksum;
    }

    /** The sealed segments that have offsets of a range, as far as their records are committed and not deleted. */
    public Stream<Sealed> sealed(OffsetRange range) {
        SegmentList segments = state.segments();
        return IntStream.range(
                        Math.max(0, segments.floor(Math.max(range.start(), state.localStart()))), segments.size() - 1)
                .mapToObj(i -> new Sealed(
                        segments.get(i),
                        new OffsetRange(
                                segments.get(i).baseOffset(),
                                segments.get(i + 1).baseOffset()),
                        segments.get(i).sizeInBytes(),
                        truncations()))
                .takeWhile(
                        each -> each.offsets().overlaps(range) && each.offsets().end() <= state.highWatermark());
    }

    /** Whether retention, compaction, truncation and repair have all left the segment alone. */
    public boolean isCurrent(Sealed sealed) {
        return sealed(sealed.offsets()).findFirst().equals(Optional.of(sealed));
    }

    /** Counts the truncations of the log: bytes that were read during one may belong to any batch. */
    public int truncations() {
        return state.durability().truncations();
    }

    /** Where the sealed segments end. */
    public long sealedEnd() {
        return state.segments().active().baseOffset();
    }

    /** Requests an audit of all sealed segments after a failure in any of them, unless known damage explains it. */
    void suspectSealed() {
        if (quarantine.damaged().isEmpty()) {
            quarantine.suspect(OffsetRange.ALL.below(sealedEnd()));
        }
    }

    /** Requests an audit of the segment of a slice whose batches a reader could not decode, if it is sealed. */
    public void suspectSegmentOf(LogSlice slice) {
        long offset = Math.max(slice.baseOffset(), state.localStart());
        if (offset < sealedEnd()) {
            quarantine.suspect(OffsetRange.of(offset));
        }
    }

    /** Requests an audit if an operation failed because of damage; any other I/O error takes the directory offline. */
    void onFailure(String operation, Exception error) {
        if (error instanceof IOException e && !context.isLostFile(e)) {
            context.dir().fail(operation + " " + context.partition(), e);
        } else {
            LOG.error("{} {} waits for a repair: {}", operation, context.partition(), error.getMessage());
            suspectSealed();
        }
    }

    /** Seals the active segment if it is damaged or suspected, so that an audit covers it. */
    public void sealIfSuspected(TopicConfig.Segments limits) {
        context.requireWritable();
        OffsetRange toAudit = quarantine.toAudit();
        if (toAudit != null && toAudit.overlaps(new OffsetRange(sealedEnd(), state.end()))) {
            seal(limits);
        }
    }

    /** Seals the active segment, which must have records, unless a truncation is pending. */
    public void seal(TopicConfig.Segments limits) {
        if (!state.durability().isTruncationPending()) {
            try {
                state.roll(state.end(), limits, context.clock().wallMs());
            } catch (IOException e) {
                throw context.dir().fail("sealing a segment of " + context.partition(), e);
            }
        }
    }

    /**
     * Replaces consecutive segments with their repaired copies, and serves their offsets again. A restart finds all old
     * segments or all new ones. Compaction must be {@linkplain LogCompaction#pause paused}.
     *
     * @param old all {@linkplain #isCurrent current}
     * @param drafts finished, in the order of their offsets; one begins at the base offset of each old segment
     */
    public void install(List<Sealed> old, List<SegmentDraft> drafts, TopicConfig.Segments limits) {
        OffsetRange offsets = old.get(0).offsets().span(old.get(old.size() - 1).offsets());
        try {
            replace(old.stream().map(Sealed::segment).toList(), drafts, offsets.end(), limits);
        } catch (IOException e) {
            throw context.dir().fail("replacing damaged segments of " + context.partition(), e);
        }
        quarantine.update(offsets, List.of());
        quarantine.save();
        state.compaction().repaired();
        state.segmentsReplaced();
    }

    /** Replaces consecutive segments, which end at {@code endOffset}, with drafts. */
    void replace(List<Segment> old, List<SegmentDraft> drafts, long endOffset, TopicConfig.Segments limits)
            throws IOException {
        // The first draft last: a restart drops every draft after an uncommitted one.
        for (int i = drafts.size() - 1; i >= 0; i--) {
            drafts.get(i).commit();
        }
        state.markDeleted(old, limits);
        var replacements = new ArrayList<Segment>();
        for (int i = 0; i < drafts.size(); i++) {
            long end = i + 1 < drafts.size() ? drafts.get(i + 1).baseOffset() : endOffset;
            replacements.add(drafts.get(i).putInPlace(end, limits.maxIndexBytes()));
        }
        state.segments().replace(old, replacements);
    }
}
