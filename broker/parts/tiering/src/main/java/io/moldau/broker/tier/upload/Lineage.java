package io.moldau.broker.tier.upload;

import io.moldau.broker.log.LeaderEpochs;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.tier.bucket.Manifest;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Compares a log with a bucket's records. Logs with the same leader epoch at an offset are the same up to there. */
public final class Lineage {
    private Lineage() {}

    /**
     * The offset up to which the log has the records that the manifest has or had: at most the end of either. An offset
     * whose epoch one of them does not know counts as equal.
     */
    public static long commonEnd(Log log, Manifest manifest) {
        List<EpochStart> local = log.epochs().entries();
        long end = Math.min(log.endOffset(), manifest.endOffset());
        int latest = Math.max(manifest.leaderEpoch(), epochAt(manifest.epochs(), Long.MAX_VALUE));
        for (EpochStart each : local) {
            // This also covers offsets whose epochs the manifest has dropped with their records.
            if (each.epoch() > latest) {
                end = Math.min(end, each.startOffset());
            }
        }
        return commonEnd(local, manifest.epochs(), end);
    }

    /**
     * Whether the bucket wins over a log: it reaches further, and the log has no record of a later leader. Only a leader
     * that has not waited for the bucket, or whose log an operator has adopted, writes such a record.
     */
    public static boolean isOutrun(Log log, Manifest manifest) {
        int last = manifest.epochs().isEmpty() ? manifest.leaderEpoch() : epochAt(manifest.epochs(), Long.MAX_VALUE);
        return manifest.endOffset() > log.endOffset() && log.epochs().epochFor(log.endOffset() - 1) <= last;
    }

    /**
     * The offset from which the bucket has the records of a history without a gap up to {@code end}, in the partition or
     * set aside; {@code end} if it lacks the record before that.
     */
    public static long heldFrom(Manifest manifest, List<EpochStart> epochs, long end) {
        long from = end;
        for (long before = -1; from != before; ) {
            before = from;
            from = lowered(from, epochs, manifest.epochs(), manifest.startOffset(), manifest.endOffset());
            for (Manifest.SetAside each : manifest.setAside()) {
                from = lowered(
                        from, epochs, each.epochs(), startOf(each), each.page().endOffset());
            }
        }
        return from;
    }

    /**
     * A manifest in which to look up the segments below the log's first: this one, or, if the last of them is set aside,
     * one that lists those in place of the partition's.
     */
    public static Manifest viewOf(Log log, Manifest manifest) {
        long border = log.localStartOffset();
        List<EpochStart> epochs = log.epochs().entries();
        if (lowered(border, epochs, manifest.epochs(), manifest.startOffset(), manifest.endOffset()) < border) {
            return manifest;
        }
        return manifest.setAside().stream()
                .filter(each -> lowered(
                                border,
                                epochs,
                                each.epochs(),
                                startOf(each),
                                each.page().endOffset())
                        < border)
                .findFirst()
                .map(each -> manifest.withSegments(List.of(each.page()), List.of())
                        .withOffsets(startOf(each), each.page().endOffset(), each.epochs()))
                .orElse(manifest);
    }

    /** The first record of segments that are set aside; a user may have deleted the beginning of the first one. */
    public static long startOf(Manifest.SetAside aside) {
        return Math.max(
                aside.page().baseOffset(),
                aside.epochs().isEmpty() ? 0 : aside.epochs().get(0).startOffset());
    }

    private static long lowered(long from, List<EpochStart> own, List<EpochStart> other, long start, long end) {
        return start < from && from <= commonEnd(own, other, end) ? start : from;
    }

    /** The first offset at which two lists name different epochs; at most {@code limit}. */
    static long commonEnd(List<EpochStart> one, List<EpochStart> other, long limit) {
        return Stream.concat(one.stream(), other.stream())
                .mapToLong(EpochStart::startOffset)
                .filter(offset -> offset < limit && differ(epochAt(one, offset), epochAt(other, offset)))
                .min()
                .orElse(limit);
    }

    private static boolean differ(int epoch, int other) {
        return epoch != other && epoch != LeaderEpochs.NO_EPOCH && other != LeaderEpochs.NO_EPOCH;
    }

    private static int epochAt(List<EpochStart> epochs, long offset) {
        int found = Collections.binarySearch(
                epochs, new EpochStart(0, offset), Comparator.comparingLong(EpochStart::startOffset));
        int floor = found >= 0 ? found : -found - 2;
        return floor < 0 ? LeaderEpochs.NO_EPOCH : epochs.get(floor).epoch();
    }
}
