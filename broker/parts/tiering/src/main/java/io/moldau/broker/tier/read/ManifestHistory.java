package io.moldau.broker.tier.read;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.tier.bucket.Manifest;
import java.util.List;

/**
 * The history to which the records of a manifest belong. After an unclean election the bucket may have other records
 * than the log at the same offsets, until the leader sets them aside.
 *
 * @param endOffset exclusive
 */
record ManifestHistory(List<EpochStart> epochs, long endOffset) {
    static ManifestHistory of(Manifest manifest) {
        return new ManifestHistory(manifest.epochs(), manifest.endOffset());
    }

    /** Whether the records below the log's segments are the log's: one epoch at one offset implies all before it. */
    boolean isOf(Log log) {
        long last = Math.min(endOffset, log.localStartOffset()) - 1;
        int own = log.epochs().epochFor(last);
        for (int i = epochs.size() - 1; i >= 0 && own >= 0 && last >= log.logStartOffset(); i--) {
            if (epochs.get(i).startOffset() <= last) {
                return epochs.get(i).epoch() == own;
            }
        }
        return true;
    }
}
