package io.moldau.broker.maintenance.stray;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.checkpoint.StrayAlias;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.log.checkpoint.TierFile;
import io.moldau.broker.log.directory.PartitionDirectory;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.broker.log.store.StrayDirectories;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.DamagedObjectException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.restore.LostMarkers;
import io.moldau.broker.tier.upload.DiskWork;
import io.moldau.broker.tier.upload.Lineage;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Copies a stray of the bucket into a directory beside its leader's log, from where it is adopted like any other. The
 * older records of its history stay in the bucket. On the partition's loop; used once.
 */
final class StrayDownload {

    /** What stays free for producers: this part of the volume, up to a limit. */
    private static final int RESERVE_DIVISOR = 20;

    private static final long MAX_RESERVE_BYTES = 10L << 30;

    private final TieredReplica leader;
    private final Manifest.SetAside aside;
    private final RemotePartition objects;
    private final TopicPartition partition;
    private final DiskWork work;
    private final Disk disk;

    /** A start deletes a directory of this name. */
    private final String draft;

    StrayDownload(TieredReplica leader, Manifest.SetAside aside) {
        this.leader = leader;
        this.aside = aside;
        this.objects = leader.objects();
        this.partition = leader.partition().id();
        this.work = new DiskWork(leader);
        this.disk = work.context().disk();
        this.draft = PartitionDirectory.deletedName(partition, leader.ports().random());
    }

    /** Does nothing if an earlier call has left a stray with the alias. */
    CompletableFuture<Boolean> run(Manifest manifest, String alias) {
        long start = Lineage.heldFrom(manifest, aside.epochs(), aside.page().endOffset());
        Uuid topicId = requireNonNull(leader.log().topicId());
        return work.inDirectory(() -> begin(alias))
                .thenCompose(begun -> !begun
                        ? completedFuture(true)
                        : objects.segmentsOf(aside.page())
                                .thenCompose(segments ->
                                        copyAll(segments).thenCompose(copied -> markersAfter(manifest, segments)))
                                .thenCompose(markers -> work.inDirectory(() -> finish(start, topicId, alias, markers)))
                                .exceptionallyCompose(error -> work.inDirectory(() -> {
                                            StrayDirectories.delete(
                                                    disk,
                                                    draft,
                                                    partition,
                                                    leader.ports().random());
                                            return true;
                                        })
                                        .thenCompose(deleted -> failedFuture(error))));
    }

    private boolean begin(String alias) throws IOException {
        for (String name : disk.list("")) {
            if (LogSummary.isStray(name) && alias.equals(StrayAlias.read(disk, name))) {
                return false;
            }
        }
        long lacking = aside.page().sizeInBytes()
                + Math.min(disk.totalBytes() / RESERVE_DIVISOR, MAX_RESERVE_BYTES)
                - disk.usableBytes();
        if (lacking > 0) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION, disk.name() + " lacks " + lacking + " bytes for a copy of " + alias);
        }
        disk.createDirectory(draft);
        return true;
    }

    private CompletableFuture<Boolean> copyAll(List<RemoteSegment> segments) {
        CompletableFuture<Boolean> last = completedFuture(true);
        for (RemoteSegment each : segments) {
            last = last.thenCompose(before -> copyRecords(each));
            for (String suffix : each.smallSuffixes()) {
                long offset = suffix.equals(SegmentFiles.SNAPSHOT) ? each.endOffset() : each.baseOffset();
                last = last.thenCompose(before -> small(each, suffix))
                        .thenCompose(bytes -> work.inDirectory(() -> {
                            if (bytes.isPresent()) {
                                write(offset, suffix, bytes.get());
                            }
                            return true;
                        }));
            }
        }
        return last;
    }

    /** Only the bucket knows how the last transactions have ended: an open one would take its producer's next marker. */
    private CompletableFuture<byte[]> markersAfter(Manifest manifest, List<RemoteSegment> segments) {
        Manifest view = manifest.withSegments(List.of(), segments)
                .withOffsets(aside.page().baseOffset(), aside.page().endOffset(), aside.epochs());
        return objects.readIfIntact(segments.get(segments.size() - 1), SegmentFiles.SNAPSHOT)
                .thenCompose(snapshot -> snapshot.isEmpty()
                        ? completedFuture(new byte[0])
                        : LostMarkers.batchesAfter(
                                view, snapshot.get(), objects, aside.page().maxTimestampMs()));
    }

    /** A log rebuilds what is missing. On a disk, only the segment with its marker lists an aborted transaction. */
    private CompletableFuture<Optional<byte[]>> small(RemoteSegment segment, String suffix) {
        return suffix.equals(SegmentFiles.TXN_INDEX)
                ? objects.abortedIn(segment)
                        .thenApply(all -> Optional.of(TransactionIndex.format(all.stream()
                                .filter(each -> each.lastOffset() < segment.endOffset())
                                .toList())))
                : objects.readIfIntact(segment, suffix);
    }

    private CompletableFuture<Boolean> copyRecords(RemoteSegment segment) {
        String key = objects.key(segment, SegmentFiles.LOG);
        return work.withFile(
                SegmentFiles.path(draft, segment.baseOffset(), SegmentFiles.LOG),
                Disk.Access.WRITE,
                file -> objects.bucket()
                        .call(store -> store.download(key, 0, segment.sizeInBytes(), file, 0))
                        .thenCompose(downloaded -> work.checksum(file, segment.sizeInBytes()))
                        .thenCompose(crc -> work.inDirectory(() -> {
                            if (crc != segment.crc32c()) {
                                throw new DamagedObjectException(key, "its checksum is wrong");
                            }
                            file.force();
                            return true;
                        })));
    }

    private void write(long offset, String suffix, byte[] bytes) throws IOException {
        try (DiskFile file = disk.open(SegmentFiles.path(draft, offset, suffix), Disk.Access.WRITE)) {
            file.write(ByteBuffer.wrap(bytes), 0);
            file.force();
        }
    }

    private boolean finish(long start, Uuid topicId, String alias, byte[] markers) throws IOException {
        // The log continues in a segment of its own, with the producers of the last snapshot.
        write(aside.page().endOffset(), SegmentFiles.LOG, markers);
        if (start < aside.page().baseOffset()) {
            new TierFile(start, aside.page().baseOffset()).write(disk, draft);
        }
        LeaderEpochFile.write(disk, draft, aside.epochs());
        PartitionMetadataFile.write(disk, draft, topicId);
        StrayAlias.write(disk, draft, alias);
        var note = new StrayNote(
                partition,
                aside.sinceMs(),
                start,
                false,
                "copied from the bucket for an adoption: " + BucketStray.REASON);
        StrayDirectories.setAside(disk, draft, note, leader.ports().random());
        return true;
    }
}
