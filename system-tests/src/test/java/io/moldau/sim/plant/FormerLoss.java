package io.moldau.sim.plant;

import java.util.List;

/**
 * Ways in which release 0.7.0 lost records. They are decisions inside of a broker, which no {@link Plant} reaches from
 * outside, so {@link PatchedClasses} puts them into its methods.
 */
public enum FormerLoss {
    /** A later leader epoch counts as proof that another broker has the records of a removed replica. */
    DELETES_ON_A_LATER_EPOCH(after("broker.partition.Proof#ofRemoval", "if ($_ == null) $_ = Disposal.DELETE;")),

    /** A follower truncates down to the high watermark of its checkpoint, also after an unclean election. */
    TRUSTS_AN_OLD_HIGH_WATERMARK(
            before("broker.partition.Proof#againstTruncation", "$4 = -1;"),
            before("broker.partition.Proof#againstDivergence", "$5 = -1;"),
            before("broker.log.ProducerWindows#isExceeded", "return false;")),

    /** The first segment counts as the ordered start. */
    TAKES_A_LOST_FILE_FOR_AN_ORDER(
            before("broker.log.LogLoader#keepStart", "return;"),
            before("broker.log.LoadedTier#orderedStart", "return Long.MAX_VALUE;")),

    /** The cluster's id and the leader epochs are all that identifies the records in the bucket. */
    TAKES_A_CLONE_FOR_ITSELF(
            before("controller.store.RemoteWriterNode#accepts", "return true;"),
            before("broker.tier.upload.CopyProof#isSame", "return CompletableFuture.completedFuture(Boolean.TRUE);")),

    /** {@code recover confirm} counts nothing for a bucket that does not answer. */
    TAKES_AN_UNREAD_BUCKET_FOR_EMPTY(
            before("broker.tier.watch.TierRetention#unread", "$2 = $1;"),
            before("cli.recover.SavedSettings#read", "return new java.util.HashMap();")),

    /** Only the disk knows that a partition has used the bucket. */
    LEADS_WITHOUT_A_MANIFEST(
            before("broker.tier.bucket.BucketUse#isNoted", "return CompletableFuture.completedFuture(Boolean.FALSE);")),

    /** The bucket wins only over an empty log. */
    LETS_AN_OLD_DISK_WIN(before("broker.tier.upload.Lineage#isOutrun", "if ($1.endOffset() > 0L) return false;"));

    /** A statement in Javassist's Java, where {@code $1} is the first argument and {@code $_} the result. */
    record Patch(String className, String method, boolean isAtEnd, String statement) {}

    @SuppressWarnings("ImmutableEnumChecker") // List.of
    final List<Patch> patches;

    FormerLoss(Patch... patches) {
        this.patches = List.of(patches);
    }

    private static Patch before(String method, String statement) {
        return patch(method, false, statement);
    }

    private static Patch after(String method, String statement) {
        return patch(method, true, statement);
    }

    private static Patch patch(String method, boolean isAtEnd, String statement) {
        String[] names = method.split("#", -1);
        return new Patch("io.moldau." + names[0], names[1], isAtEnd, statement);
    }
}
