package io.moldau.broker.tier.read;

import io.moldau.broker.log.directory.ChunkFiles;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.tier.bucket.Bucket;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets one chunk from the bucket into a file in a log directory. A failure of that file fails the download and nothing
 * else: the directory stays online. On the partition's loop.
 */
final class Download {
    static final String RATE = "remote.log.manager.fetch.max.bytes.per.second";

    /** Chunks leave this much of a disk to the logs, or a fiftieth of a small one. */
    private static final long SPARED_BYTES = 128 << 20;

    private static final int SPARED_PARTS = 50;
    private static final Logger LOG = LoggerFactory.getLogger(Download.class);

    private final ReadPorts ports;
    private final Bucket bucket;
    private final Disk disk;
    private final String path;

    Download(ReadPorts ports, Bucket bucket, Disk disk) {
        this.ports = ports;
        this.bucket = bucket;
        this.disk = disk;
        this.path = ChunkFiles.path(ports.files().incrementAndGet());
    }

    /** Called once. Whatever the outcome, the caller later {@linkplain #delete deletes} the file. */
    CompletableFuture<CachedChunk> run(SegmentMap map, int index) {
        long bytes = (long) map.sizeInBytes(index) + (map.isLast(index) ? 0 : ChunkCheck.OVERLAP_BYTES);
        return turn(bytes)
                .thenCompose(due -> ports.inBackground(bucket.loop(), () -> create(bytes)))
                .thenCompose(file -> {
                    ports.counters().increment(CacheMetric.DOWNLOADS);
                    return bucket.call(store -> store.download(map.key(), map.position(index), bytes, file, 0)
                            .whenComplete((done, failure) -> close(file)));
                })
                .thenCompose(done -> {
                    ports.counters().add(CacheMetric.DOWNLOADED_BYTES, bytes);
                    return ports.inBackground(bucket.loop(), () -> new ChunkCheck(map, index).run(disk, path));
                });
    }

    private CompletableFuture<Boolean> turn(long bytes) {
        ports.throttle().limitTo((double) ports.setting(RATE));
        long pauseMs = ports.throttle().pauseMs(bytes, ports.clock().nanos());
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        if (pauseMs == 0) {
            due.complete(true);
        } else {
            bucket.loop().schedule(pauseMs, () -> due.complete(true));
        }
        return due;
    }

    private DiskFile create(long bytes) throws IOException {
        if (disk.usableBytes() - bytes < Math.min(SPARED_BYTES, disk.totalBytes() / SPARED_PARTS)) {
            throw new DiskFullException(disk.name() + " has no room for a cache");
        }
        disk.createDirectory(ChunkFiles.DIRECTORY);
        return disk.open(path, Access.WRITE);
    }

    private void close(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            LOG.debug("Cannot close {} in {}", path, disk.name(), e);
        }
    }

    void delete() {
        ports.threads()
                .run(
                        () -> {
                            disk.delete(path);
                            return true;
                        },
                        bucket.loop(),
                        (deleted, failure) -> {
                            if (failure != null) {
                                LOG.warn("Cannot delete {} in {}: {}", path, disk.name(), failure.getMessage());
                            }
                        });
    }
}
