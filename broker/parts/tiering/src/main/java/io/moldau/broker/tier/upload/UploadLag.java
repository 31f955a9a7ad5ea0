package io.moldau.broker.tier.upload;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import java.util.List;

/** The sealed segments of a replica that have records beyond the bucket's end, as far as the replica knows that. */
public record UploadLag(int segments, long bytes) {
    /** On the partition's loop; sends no request. Nothing lags on a follower, which does not upload. */
    public static UploadLag of(TieredReplica replica) {
        Log log = replica.log();
        if (replica.manifests().leaderEpoch() < 0) {
            return new UploadLag(0, 0);
        }
        Manifest known = replica.manifests().known();
        long uploaded = log.tier().uploadedEnd() == LogTier.UNKNOWN && known != null
                ? known.endOffset()
                : log.tier().uploadedEnd();
        List<Sealed> pending =
                log.integrity().sealed(OffsetRange.ALL.from(uploaded)).toList();
        return new UploadLag(
                pending.size(), pending.stream().mapToLong(Sealed::sizeInBytes).sum());
    }
}
