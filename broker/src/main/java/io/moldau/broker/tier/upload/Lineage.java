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
