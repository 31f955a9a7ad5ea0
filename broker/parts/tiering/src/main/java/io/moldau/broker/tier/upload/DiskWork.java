package io.moldau.broker.tier.upload;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.TieredReplica;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** Runs what blocks on a replica's disk. On the partition's loop, where its futures complete. */
public record DiskWork(TieredReplica replica, LogContext context) {

    private static final int BUFFER_BYTES = 64 << 10;

    /** A step occupies a background thread, for which flushes may wait. */
    private static final int STEP_BYTES = 4 << 20;

    /** For the disk of its log. */
    public DiskWork(TieredReplica replica) {
        this(replica, replica.log().integrity().context());
    }

    /** Downloads an object into the partition's directory for the time of its use. A start deletes what a kill leaves. */
    <T> CompletableFuture<T> withDownload(String key, long bytes, Function<DiskFile, CompletableFuture<T>> use) {
        String path = context.directory() + "/remote-"
                + HexFormat.of().toHexDigits(replica.ports().random().nextLong()) + SegmentFiles.TEMPORARY;
        return withFile(
                        path,
                        Disk.Access.WRITE,
                        file -> replica.objects()
                                .bucket()
                                .call(store -> store.download(key, 0, bytes, file, 0))
                                .thenCompose(downloaded -> use.apply(file)))
                .whenComplete((result, error) -> {
                    if (!context.isClosed()) {
                        context.deleteLater(List.of(path), 0);
                    }
                });
    }

    /** Runs a step on open files until it returns false. */
    public CompletableFuture<Boolean> repeat(Callable<Boolean> step) {
        var done = new CompletableFuture<Boolean>();
        repeat(step, done);
        return done;
    }

    private void repeat(Callable<Boolean> step, CompletableFuture<Boolean> done) {
        replica.ports().background().run(step, replica.loop(), (more, error) -> {
            if (error != null) {
                done.completeExceptionally(error);
            } else if (replica.hasEnded()) {
                done.completeExceptionally(new IOException("the log is closed"));
            } else if (Boolean.TRUE.equals(more)) {
                repeat(step, done);
            } else {
                done.complete(true);
            }
        });
    }

    /** An open file stays readable if the log moves or is deleted, so neither has to wait for the store. */
    public <T> CompletableFuture<T> withFile(
            String path, Disk.Access access, Function<DiskFile, CompletableFuture<T>> use) {
        return inDirectory(() -> context.disk().open(path, access))
                .thenCompose(
                        file -> completedFuture(file).thenCompose(use).whenComplete((result, error) -> close(file)));
    }

    /** Off the loop: the last close of a deleted file frees its blocks. */
    void close(DiskFile file) {
        replica.ports()
                .background()
                .run(
                        () -> {
                            file.close();
                            return file;
                        },
                        replica.loop(),
                        (closed, error) -> {});
    }

    /** Fails if the log is closed. */
    public <T> CompletableFuture<T> inDirectory(Callable<T> work) {
        if (context.isClosed()) {
            return failedFuture(new IOException("the log is closed"));
        }
        var done = new CompletableFuture<T>();
        context.attempt(work, (result, error) -> {
            if (error == null) {
                done.complete(requireNonNull(result));
            } else {
                done.completeExceptionally(error);
            }
        });
        return done;
    }

    /** The CRC-32C of an open file of this size. */
    public CompletableFuture<Long> checksum(DiskFile file, long size) {
        var crc = new CRC32C();

        ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(size, BUFFER_BYTES));
        var done = new AtomicLong();
        return repeat(() -> {
                    long end = Math.min(size, done.get() + STEP_BYTES);
                    while (done.get() < end) {
                        int bytes = file.read(buffer.clear(), done.get());
                        if (bytes <= 0) {
                            throw new EOFException(file + " is cut off");
                        }
                        done.addAndGet(bytes);
                        crc.update(buffer.flip());
                    }
                    return end < size;
                })
                .thenApply(read -> crc.getValue());
    }
}
