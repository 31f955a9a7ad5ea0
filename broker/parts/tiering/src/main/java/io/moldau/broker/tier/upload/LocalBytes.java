package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.VirtualFile;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The batches of a log between two offsets as one file to read, whatever segments have them: each replica rolls at its
 * own offsets. Any thread reads; all else is on the partition's loop.
 */
final class LocalBytes implements VirtualFile {

    private record Part(String path, long position, long bytes) {}

    private final TieredReplica replica;
    private final List<Part> parts = new ArrayList<>();
    private final List<DiskFile> files = new ArrayList<>();

    /** Reads a few headers. Each bound is that of a segment, or an offset that the log serves. */
    LocalBytes(TieredReplica replica, OffsetRange offsets) {
        this.replica = replica;
        Log log = replica.log();
        for (SegmentExtent each : log.describeSegments(Segment::extent)) {
            if (offsets.overlaps(new OffsetRange(each.baseOffset(), each.endOffset()))) {
                long from = Uploads.bytesBelow(log, each, offsets.start());
                long to = offsets.end() < each.endOffset()
                        ? Uploads.bytesBelow(log, each, offsets.end())
                        : each.logBytes();
                parts.add(new Part(each.segment().logPath(), from, to - from));
            }
        }
    }

    /** Whether the replica's disk has the bytes of all these segments. */
    static CompletableFuture<Boolean> hasAll(TieredReplica replica, List<RemoteSegment> segments) {
        CompletableFuture<Boolean> all = completedFuture(true);
        for (RemoteSegment each : segments) {
            all = all.thenCompose(
                    soFar -> soFar ? has(replica, each.offsets(), each.crc32c()) : completedFuture(false));
        }
        return all;
    }

    /** Whether the replica's disk has these offsets, in bytes with this CRC-32C. */
    static CompletableFuture<Boolean> has(TieredReplica replica, OffsetRange offsets, long crc32c) {
        Log log = replica.log();
        if (replica.hasEnded() || !new OffsetRange(log.localStartOffset(), log.endOffset()).contains(offsets)) {
            return completedFuture(false);
        }
        var local = new LocalBytes(replica, offsets);
        return local.whileOpen(local::checksum).thenApply(crc -> crc == crc32c);
    }

    /** Keeps the files open while work runs. Once only. */
    <T> CompletableFuture<T> whileOpen(Supplier<CompletableFuture<T>> work) {
        var disk = new DiskWork(replica);
        return disk.inDirectory(() -> {
                    for (Part part : parts) {
                        files.add(disk.context().disk().open(part.path(), Disk.Access.READ));
                    }
                    return true;
                })
                .thenCompose(opened -> work.get())
                .whenComplete((result, error) -> disk.close(this));
    }

    /** The CRC-32C of the bytes, while the files are open. */
    CompletableFuture<Long> checksum() {
        return new DiskWork(replica).checksum(this, size());
    }

    @Override
    public long size() {
        return parts.stream().mapToLong(Part::bytes).sum();
    }

    @Override
    public int read(ByteBuffer into, long position) throws IOException {
        int before = into.position();
        long skip = position;
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            int bytes = (int) Math.max(0, Math.min(into.remaining(), part.bytes() - skip));
            if (bytes > 0 && files.get(i).read(into.slice(into.position(), bytes), part.position() + skip) < bytes) {
                throw new EOFException(part.path() + " is cut off");
            }
            into.position(into.position() + bytes);
            skip = Math.max(0, skip - part.bytes());
        }
        return into.position() - before;
    }

    @Override
    public void close() throws IOException {
        for (DiskFile file : files) {
            file.close();
        }
    }
}
