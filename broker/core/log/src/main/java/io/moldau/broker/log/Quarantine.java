package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets of a log that are known to be damaged, which no reader gets or passes, and those that are suspected,
 * which an audit has to check. A restart keeps the former. Owned by the log.
 */
public final class Quarantine {
    private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);

    private final LogContext context;

    /** Sorted and disjoint. */
    private List<OffsetRange> damaged = List.of();

    /** Offsets without records at the ends of segments that are no damage. */
    private List<OffsetRange> gaps = List.of();

    private @Nullable OffsetRange suspected;
    private @Nullable Runnable auditor;
    private boolean beyondRepair;
    private boolean saving;
    private boolean unsaved;

    /** Of a log without the file. */
    Quarantine(LogContext context) {
        this.context = context;
    }

    /** Reads the file, if it is among the files of the partition. Blocks. */
    Quarantine(LogContext context, Set<String> files) throws IOException {
        this.context = context;
        if (files.contains(QuarantineFile.NAME)) {
            try {
                QuarantineFile stored = QuarantineFile.read(context.disk(), context.directory());
                damaged = stored.damaged();
                gaps = stored.gaps();
            } catch (MalformedFileException e) {
                LOG.warn(
                        "The damaged offsets of {} are unknown until its audit: {}",
                        context.partition(),
                        e.getMessage());
                suspected = OffsetRange.ALL;
            }
        }
    }

    /** Adds offsets whose records the loader has not found; before {@link #loaded}. */
    void addMissing(OffsetRange range) {
        if (damaged.stream().noneMatch(known -> known.contains(range))) {
            damaged = replaced(range, List.of(range));
            unsaved = true;
        }
    }

    /** Forgets the offsets that the log no longer has, and writes what the loader has changed. Blocks. */
    void loaded(OffsetRange log) throws IOException {
        QuarantineFile before = content();
        damaged = within(damaged, log);
        gaps = within(gaps, log);
        if (unsaved || !content().equals(before)) {
            unsaved = false;
            content().write(context.disk(), context.directory());
        }
    }

    /** Sets the listener that runs on the loop, now or later, when the log needs an audit. */
    public void onAuditNeeded(Runnable listener) {
        auditor = listener;
        if (toAudit() != null) {
            listener.run();
        }
    }

    /** A range that contains all damaged and suspected offsets, or null if there are none. */
    public @Nullable OffsetRange toAudit() {
        OffsetRange all = suspected;
        for (OffsetRange range : damaged) {
            all = all == null ? range : all.span(range);
        }
        return all;
    }

    /** Requests an audit of these offsets. */
    public void suspect(OffsetRange range) {
        if (suspected == null || !suspected.contains(range)) {
            suspected = suspected == null ? range : suspected.span(range);
            if (auditor != null) {
                auditor.run();
            }
        }
    }

    public boolean isDamaged(OffsetRange range) {
        return firstDamaged(range.start(), range.end()) != null;
    }

    public boolean isSuspected(OffsetRange range) {
        return suspected != null && suspected.overlaps(range);
    }

    /**
     * Ends the suspicion of offsets that an audit has checked.
     *
     * @param withoutCopy whether the audit met damage of which no replica has a healthy copy
     */
    public void audited(OffsetRange range, boolean withoutCopy) {
        beyondRepair = withoutCopy;
        if (suspected != null && range.start() <= suspected.start()) {
            suspected = range.contains(suspected) ? null : suspected.from(range.end());
        }
    }

    /** The damaged offsets, in their order. */
    public List<OffsetRange> damaged() {
        return damaged;
    }

    /** The first damaged range that has an offset from {@code start} to below {@code end}, or null. */
    public @Nullable OffsetRange firstDamaged(long start, long end) {
        for (int i = 0; i < damaged.size(); i++) {
            if (damaged.get(i).end() > start && damaged.get(i).start() < end) {
                return damaged.get(i);
            }
        }
        return null;
    }

    /** Declares which of the checked offsets are damaged; the others are served. */
    public void update(OffsetRange checked, List<OffsetRange> found) {
        if (!checked.isEmpty()) {
            set(replaced(checked, found), gaps);
        }
    }

    private List<OffsetRange> replaced(OffsetRange checked, List<OffsetRange> found) {
        return Stream.of(
                        within(damaged, OffsetRange.ALL.below(checked.start())),
                        within(found, checked),
                        within(damaged, OffsetRange.ALL.from(checked.end())))
                .flatMap(List::stream)
                .toList();
    }

    /** Notes that the absence of records at the end of a segment is no damage. */
    public void acceptGap(OffsetRange gap) {
        if (!isAcceptedGap(gap)) {
            set(damaged, Stream.concat(gaps.stream(), Stream.of(gap)).toList());
        }
    }

    /** Replaces the gaps of segments that the cleaner has merged by the one from {@code gapStart} to their end. */
    void cleaned(OffsetRange merged, long gapStart) {
        set(
                damaged,
                Stream.concat(gaps.stream().filter(gap -> !merged.contains(gap)), Stream.of(merged.from(gapStart)))
                        .filter(gap -> !gap.isEmpty())
                        .toList());
    }

    public boolean isAcceptedGap(OffsetRange gap) {
        return gap.isEmpty() || gaps.stream().anyMatch(accepted -> accepted.contains(gap));
    }

    /** Forgets the offsets that retention or a truncation has removed. */
    void retain(long logStartOffset, long endOffset) {
        if (!damaged.isEmpty() || !gaps.isEmpty()) {
            var log = new OffsetRange(logStartOffset, endOffset);
            set(within(damaged, log), within(gaps, log));
        }
    }

    private static List<OffsetRange> within(List<OffsetRange> ranges, OffsetRange bounds) {
        return ranges.stream()
                .filter(bounds::overlaps)
                .map(range -> range.from(bounds.start()).below(bounds.end()))
                .toList();
    }

    /** The error for a reader that meets damage: one that clients retry, as long as a repair may come. */
    ApiException refusal(String message) {
        return new ApiException(
                auditor == null || beyondRepair ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR, message);
    }

    ApiException refusal(OffsetRange range) {
        return refusal(range + " of " + context.partition() + " are damaged");
    }

    private QuarantineFile content() {
        return new QuarantineFile(damaged, gaps);
    }

    private void set(List<OffsetRange> newDamaged, List<OffsetRange> newGaps) {
        if (!newDamaged.equals(damaged) || !newGaps.equals(gaps)) {
            damaged = newDamaged;
            gaps = newGaps;
            beyondRepair &= !damaged.isEmpty();
            save();
        }
    }

    /**
     * Starts to make the names of the segments durable, then this state: no crash may undo a repair and keep its
     * release.
     */
    void save() {
        unsaved = saving;
        if (saving) {
            return;
        }
        saving = true;
        QuarantineFile content = content();
        context.inBackground(
                "writing the quarantine of",
                () -> {
                    context.disk().syncDirectory(context.directory());
                    content.write(context.disk(), context.directory());
                    return true;
                },
                written -> {
                    saving = false;
                    if (unsaved && written != null) {
                        save();
                    }
                });
    }

    /** Only while nothing is damaged or suspected. */
    void pack(Packer out) {
        out.putAll(gaps, gap -> {
            out.put(gap.start());
            out.put(gap.end());
        });
    }

    void unpack(Unpacker in) {
        gaps = in.nextAll(() -> new OffsetRange(in.nextLong(), in.nextLong()));
    }
}
