package io.moldau.broker.coordinator;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checkpoints of one replica, newest first: the latest one, and the one before in case the latest is damaged. Owned
 * by the partition's loop. Without checkpoints, loading only takes longer.
 */
final class Checkpoints {

    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final int KEPT = 2;

    private final Log log;
    private final List<CheckpointHeader> headers = new ArrayList<>();

    Checkpoints(Log log) {
        this.log = log;
    }

    /**
     * Lists the checkpoints on disk, and deletes invalid and outdated ones.
     *
     * @param done runs on the loop, once
     */
    void open(Runnable done) {
        log.inDirectory("listing checkpoints of", Checkpoints::list, found -> {
            if (found != null) {
                headers.addAll(found);
                headers.sort(
                        Comparator.comparingLong(CheckpointHeader::endOffset).reversed());
            }
            done.run();
        });
    }

    private static List<CheckpointHeader> list(Disk disk, String directory) throws IOException {
        List<CheckpointHeader> found = new ArrayList<>();
        for (String name : disk.list(directory)) {
            if (name.endsWith(CheckpointFile.SUFFIX)) {
                CheckpointHeader header = CheckpointFile.header(disk, directory + "/" + name);
                if (header == null && CheckpointFile.hasEarlierVersion(disk, directory + "/" + name)) {
                    LOG.info(
                            "{}: {} has the format of an earlier release; the coordinator reads its log once, which has"
                                    + " the same state, and writes a new checkpoint",
                            directory,
                            name);
                    disk.delete(directory + "/" + name);
                } else if (header == null || !name.equals(CheckpointFile.nameOf(header.endOffset()))) {
                    LOG.warn("{}: deletes {}, which is not a valid checkpoint", directory, name);
                    disk.delete(directory + "/" + name);
                } else {
                    found.add(header);
                }
            }
        }
        return found;
    }

    /** The newest checkpoint that fits the log, or null. */
    @Nullable
    CheckpointHeader newest(long nowMs) {
        return headers.stream()
                .filter(header -> header.fits(log, nowMs))
                .findFirst()
                .orElse(null);
    }

    /**
     * Reads the newest checkpoint that fits the log and is intact, and deletes damaged ones.
     *
     * @param newSink called for each attempt, because a damaged checkpoint leaves wrong records in its sink
     */
    <T extends RecordSink> void readNewest(long nowMs, Supplier<T> newSink, Outcome<T> done) {
        CheckpointHeader header = newest(nowMs);
        T sink = newSink.get();
        if (header == null) {
            done.accept(null, sink);
            return;
        }
        log.inDirectory(
                "reading a checkpoint of", (disk, directory) -> tryRead(disk, directory, header, sink), whole -> {
                    if (Boolean.TRUE.equals(whole)) {
                        done.accept(header, sink);
                    } else {
                        LOG.warn(
                                "{}: deletes the damaged checkpoint of offset {}", log.partition(), header.endOffset());
                        headers.remove(header);
                        delete(List.of(header));
                        readNewest(nowMs, newSink, done);
                    }
                });
    }

    private static boolean tryRead(Disk disk, String directory, CheckpointHeader header, RecordSink sink) {
        try {
            return CheckpointFile.read(disk, directory, header, sink);
        } catch (IOException e) {
            LOG.warn("{}: failed to read the checkpoint of offset {}", directory, header.endOffset(), e);
            return false;
        }
    }

    /** Receives the sink on the loop, once; if there is no checkpoint, the header is null and the sink is empty. */
    @FunctionalInterface
    interface Outcome<T extends RecordSink> {
        void accept(@Nullable CheckpointHeader header, T sink);
    }

    /** Adds a checkpoint that was written, and deletes all but the latest two. */
    void add(CheckpointHeader written) {
        headers.removeIf(header -> header.endOffset() == written.endOffset());
        headers.add(0, written);
        headers.sort(Comparator.comparingLong(CheckpointHeader::endOffset).reversed());
        List<CheckpointHeader> old = List.copyOf(headers.subList(Math.min(KEPT, headers.size()), headers.size()));
        headers.removeAll(old);
        delete(old);
    }

    private void delete(List<CheckpointHeader> obsolete) {
        if (obsolete.isEmpty()) {
            return;
        }
        log.inDirectory(
                "deleting checkpoints of",
                (disk, directory) -> {
                    for (CheckpointHeader header : obsolete) {
                        disk.delete(directory + "/" + CheckpointFile.nameOf(header.endOffset()));
                    }
                    return true;
                },
                deleted -> {});
    }
}
