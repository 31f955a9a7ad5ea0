package io.moldau.broker.tier.watch;

import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.TierShard;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.upload.UploadLag;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A tiered replica, as far as it knows its bucket without a request.
 *
 * @param localStartOffset the first offset on the disk
 * @param uploadedEnd exclusive; -1 while it is unknown
 * @param sealedEnd where the active segment begins
 * @param remote null unless the replica leads and has read the manifest
 * @param lag the sealed segments that wait for their upload; none unless the replica leads a tiered topic
 * @param failure a loss, the freshest of its failures in the background, or else that of its readers, or null
 */
public record TierStatus(
        TopicPartition partition,
        boolean isLeader,
        State state,
        String logDir,
        long logStartOffset,
        long localStartOffset,
        long uploadedEnd,
        long sealedEnd,
        long localBytes,
        @Nullable Remote remote,
        UploadLag lag,
        TieredReplica.@Nullable Failure failure) {

    /** What the settings of the topic ask of the replica. */
    public enum State {
        TIERED,
        PAUSED,
        RETURNING,
        OFF;

        /** As operators read it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What the manifest lists.
     *
     * @param expiredSegments those below the log start offset, which wait for their deletion
     */
    public record Remote(long bytes, int segments, long expiredBytes, int expiredSegments) {
        static Remote of(Manifest manifest, long start) {
            List<ManifestPage> pages = manifest.pages().stream()
                    .filter(page -> page.endOffset() <= start)
                    .toList();
            List<RemoteSegment> latest = manifest.segments().stream()
                    .filter(each -> each.endOffset() <= start)
                    .toList();
            return new Remote(
                    manifest.sizeInBytes(),
                    manifest.segmentCount(),
                    pages.stream().mapToLong(ManifestPage::sizeInBytes).sum()
                            + latest.stream()
                                    .mapToLong(RemoteSegment::sizeInBytes)
                                    .sum(),
                    pages.stream().mapToInt(ManifestPage::segments).sum() + latest.size());
        }
    }

    /** Describes a replica; on its loop. */
    public static TierStatus of(TieredReplica replica) {
        Log log = replica.log();
        boolean isLeader = replica.partition().role() instanceof Role.Leader;
        TopicTiering tiering = TopicTiering.of(log.config());
        Manifest manifest = isLeader ? replica.manifests().known() : null;
        return new TierStatus(
                log.partition(),
                isLeader,
                stateOf(log, tiering),
                log.dir().name(),
                log.logStartOffset(),
                log.localStartOffset(),
                log.tier().uploadedEnd(),
                log.integrity().sealedEnd(),
                log.sizeInBytes(),
                manifest == null ? null : Remote.of(manifest, log.logStartOffset()),
                isLeader && tiering.enabled() ? UploadLag.of(replica) : new UploadLag(0, 0),
                // A duty that waits for another keeps its last failure, which need not be the cause.
                replica.failures().stream()
                        .max(Comparator.comparing(TieredReplica.Failure::isLoss)
                                .thenComparingLong(TieredReplica.Failure::retryMs))
                        .orElse(replica.readFailure()));
    }

    private static State stateOf(Log log, TopicTiering tiering) {
        if (tiering.enabled()) {
            return tiering.copyDisabled() ? State.PAUSED : State.TIERED;
        }
        return log.tier().hasRemoteRecords() ? State.RETURNING : State.OFF;
    }

    /** What fails and why, as a clause; null if nothing does. */
    public @Nullable String problem() {
        return failure == null ? null : failure.duty() + " fails: " + failure.reason();
    }

    /** Describes the tiered replicas of a broker. Any thread; completes on {@code replyLoop}. */
    public static CompletableFuture<List<TierStatus>> ofAll(List<TierShard> shards, Loop replyLoop) {
        CompletableFuture<List<TierStatus>> all = new CompletableFuture<>();
        Gather.<TierShard, List<TierStatus>>each(
                replyLoop,
                shards,
                (shard, done) -> shard.loop()
                        .execute(() -> done.accept(shard.replicas().stream()
                                .map(TierStatus::of)
                                .filter(each -> each.state() != State.OFF || each.failure() != null)
                                .toList())),
                lists -> all.complete(lists.stream().flatMap(List::stream).toList()));
        return all;
    }
}
