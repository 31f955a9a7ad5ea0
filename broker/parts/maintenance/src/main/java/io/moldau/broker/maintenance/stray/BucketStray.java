package io.moldau.broker.maintenance.stray;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.TierShard;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.upload.Lineage;
import io.moldau.broker.tier.upload.Salvage;
import io.moldau.broker.tier.upload.Sweep;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeStraysResponse.DescribedLog;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Segments that a manifest sets aside, as the partition's leader has last seen them. On the partition's loop. */
record BucketStray(TieredReplica leader, Manifest.SetAside aside, DescribedLog description) {

    private static final Logger LOG = LoggerFactory.getLogger(BucketStray.class);

    static final String REASON = "the leader's log had other records than the bucket at these offsets, or none";

    /** The strays of the partitions that this broker leads. Sends no request. Any thread; completes on {@code replyLoop}. */
    static CompletableFuture<List<BucketStray>> ofAll(List<TierShard> shards, Loop replyLoop) {
        if (shards.isEmpty()) {
            return completedFuture(List.of());
        }
        var all = new CompletableFuture<List<BucketStray>>();
        Gather.<TierShard, List<BucketStray>>each(
                replyLoop,
                shards,
                (shard, done) -> shard.loop()
                        .execute(() -> done.accept(shard.replicas().stream()
                                .flatMap(BucketStray::of)
                                .toList())),
                lists -> all.complete(lists.stream().flatMap(List::stream).toList()));
        return all;
    }

    private static Stream<BucketStray> of(TieredReplica replica) {
        Manifest known = replica.manifests().known();
        return known == null
                        || replica.manifests().leaderEpoch() < 0
                        || !known.clusterId().equals(replica.ports().clusterId())
                ? Stream.empty()
                : known.setAside().stream().map(each -> new BucketStray(replica, each, describe(replica, each)));
    }

    private static DescribedLog describe(TieredReplica replica, Manifest.SetAside aside) {
        TopicPartition id = replica.partition().id();
        ManifestPage page = aside.page();
        return DescribedLog.builder()
                .logDir(replica.ports().store().name())
                .directory(PartitionDirectory.strayName(
                        id, UUID.nameUUIDFromBytes(page.name().getBytes(UTF_8))))
                .topic(id.topic())
                .partition(id.partition())
                .topicId(requireNonNull(replica.log().topicId()))
                .startOffset(Lineage.startOf(aside))
                .endOffset(page.endOffset())
                .highestEpoch(aside.epochs().stream()
                        .mapToInt(EpochStart::epoch)
                        .max()
                        .orElse(-1))
                .bytes(page.sizeInBytes())
                .lastTimestampMs(page.maxTimestampMs())
                .setAsideMs(aside.sinceMs())
                .reason(REASON)
                .build();
    }

    /** Any thread. */
    TopicPartition partition() {
        return new TopicPartition(description.topic(), description.partition());
    }

    /** Copies it to the leader's disk, as a stray with this alias. */
    CompletableFuture<Boolean> download(String alias) {
        return leader.submit(this::manifest)
                .thenCompose(manifest -> new StrayDownload(leader, aside).run(manifest, alias));
    }

    /** Drops it from the manifest, and deletes its objects. */
    CompletableFuture<Boolean> discard() {
        return leader.submit(() -> manifest()
                .thenCompose(manifest -> {
                    Manifest without = manifest.withSetAside(manifest.setAside().stream()
                            .filter(each -> !each.equals(aside))
                            .toList());
                    if (heldFrom(without) > heldFrom(manifest)) {
                        throw new ApiException(
                                ErrorCode.INVALID_REQUEST, "the leader's log continues in " + description.directory());
                    } else if (!leader.ports().writer().isOriginal()) {
                        throw new ApiException(ErrorCode.INVALID_REQUEST, SoleWriter.MAY_BE_COPY);
                    }
                    return leader.manifests().write(without);
                })
                .thenCompose(written -> {
                    LOG.warn(
                            "{} in {} is deleted: an operator has discarded it",
                            description.directory(),
                            description.logDir());
                    return Sweep.after(leader, List.of(aside.page()), List.of()).thenApply(swept -> true);
                }));
    }

    private long heldFrom(Manifest manifest) {
        Log log = leader.log();
        return Math.max(
                log.logStartOffset(), Lineage.heldFrom(manifest, log.epochs().entries(), log.localStartOffset()));
    }

    private CompletableFuture<Manifest> manifest() {
        return Salvage.read(leader).thenApply(manifest -> {
            if (manifest == null || !manifest.setAside().contains(aside)) {
                throw new ApiException(
                        ErrorCode.INVALID_REQUEST, "the bucket no longer has the stray " + description.directory());
            }
            return manifest;
        });
    }
}
