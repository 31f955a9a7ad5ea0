package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A partition's {@link LeaderEpochs} and their file. The file is written off the loop; changes during a write share the
 * next one. Owned by the log, on the partition's loop.
 *
 * <p>The rules for writing the file:
 *
 * <ul>
 *   <li>An epoch without records is not written: a restart drops every epoch that begins at the log's end. So a
 *       thousand partitions that change leaders together write nothing.
 *   <li>With its first record an epoch is written, but not forced. The file survives a kill; after a machine crash,
 *       everything from the recovery point on is read again, and each batch names its epoch.
 *   <li>If the directory {@link LogDir#defersEpochs defers epochs}, one that merely extends the file waits for the next
 *       flush. A start after a kill reads it from the batches too.
 *   <li>The recovery point passes the start of an epoch only once the file is forced: {@link #sync}.
 *   <li>The removal of epochs by a truncation is forced at once: no later read of the log would repeat it.
 * </ul>
 */
final class EpochLog {
    private final LogContext context;
    private final LeaderEpochs epochs;

    /** Whether the newest epoch has no record yet. */
    private boolean latestEpochIsEmpty;

    /** Whether the file lacks changes that a restart needs. */
    private boolean dirty;

    /** Whether a machine crash may lose what the file holds, or what is being written to it. */
    private boolean unforced;

    /** Whether the next write has to be forced. */
    private boolean forceNext;

    private boolean writing;
    private boolean kept = true;

    /** The file has no later epoch. */
    private int storedEpoch;

    /** Callbacks that receive whether the file was forced. At most one flush waits here. */
    private List<Consumer<Boolean>> syncCallbacks = new ArrayList<>();

    /**
     * @param changed whether {@code epochs} differ from the file
     * @param durable whether the log is durable to its end, and the file with it
     */
    EpochLog(LogContext context, LeaderEpochs epochs, boolean changed, boolean durable) {
        this.context = context;
        this.epochs = epochs;
        this.dirty = changed;
        this.storedEpoch = changed ? Integer.MAX_VALUE : epochs.latestEpoch();
        this.unforced = changed || !durable;
    }

    LeaderEpochs epochs() {
        return epochs;
    }

    /**
     * Sets whether the log has epochs. It has none while leaders write formats 0 and 1: no record would carry them to
     * the followers.
     */
    void keep(boolean isKept) {
        kept = isKept;
        truncated(!kept && epochs.clear());
    }

    /** Notes that the next record belongs to this epoch. */
    void begin(int epoch, long endOffset) {
        latestEpochIsEmpty |= kept && epochs.assign(epoch, endOffset);
    }

    /** Replaces all epochs by those of the records in the bucket, from {@code startOffset} on. */
    void restart(List<EpochStart> entries, long startOffset) {
        epochs.clear();
        if (kept) {
            entries.forEach(entry -> epochs.assign(entry.epoch(), entry.startOffset()));
            epochs.truncateFromStart(startOffset);
        }
        truncated(true);
    }

    /**
     * Adds the epochs of older records, from {@code startOffset} on, unless the epochs between them and the known ones
     * would be a guess.
     *
     * @param olderEnd of those records, exclusive
     * @param endOffset of the log
     */
    void prepend(List<EpochStart> older, long olderEnd, long startOffset, long endOffset) {
        List<EpochStart> known = epochs.entries();
        long knownFrom = known.isEmpty() ? endOffset : known.get(0).startOffset();
        if (startOffset < knownFrom && knownFrom <= olderEnd) {
            List<EpochStart> all = new ArrayList<>(older);
            all.removeIf(entry -> entry.startOffset() >= knownFrom);
            all.addAll(known);
            restart(all, startOffset);
        }
    }

    /** Called after the append of a batch. */
    void appended(int epoch, long baseOffset) {
        if (epoch > epochs.latestEpoch() && kept) {
            latestEpochIsEmpty |= epochs.assign(epoch, baseOffset);
        }
        if (latestEpochIsEmpty) {
            latestEpochIsEmpty = false;
            dirty = true;
            unforced = true;
            if (!context.dir().defersEpochs()
                    || storedEpoch == LeaderEpochs.NO_EPOCH
                    || epoch <= storedEpoch
                    || writing) {
                write();
            }
        }
    }

    /**
     * Called after a method of {@link #epochs()} that may remove entries; {@code changed} is what that method returned.
     */
    void truncated(boolean changed) {
        if (changed && context.hasDirectory()) {
            dirty = true;
            unforced = true;
            forceNext = true;
            write();
        }
    }

    /**
     * Forces the file if a machine crash could lose part of it.
     *
     * @param done receives on the loop whether the file is forced; called at once if it is already
     */
    void sync(Consumer<Boolean> done) {
        if (!unforced && !writing) {
            done.accept(true);
            return;
        }
        syncCallbacks.add(done);
        forceNext = true;
        dirty = true;
        write();
    }

    private void write() {
        if (writing || !dirty) {
            return;
        }
        if (!context.dir().isOnline()) {
            complete(false);
            return;
        }
        boolean forced = forceNext;
        dirty = false;
        forceNext = false;
        unforced = !forced;
        writing = true;
        storedEpoch = epochs.latestEpoch();
        List<EpochStart> entries = epochs.entries();
        context.inBackground(
                "writing the leader epochs of",
                () -> {
                    if (forced) {
                        LeaderEpochFile.write(context.disk(), context.directory(), entries);
                    } else {
                        LeaderEpochFile.writeLazily(context.disk(), context.directory(), entries);
                    }
                    return entries;
                },
                written -> {
                    writing = false;
                    if (!forceNext) {
                        complete(written != null && forced);
                    }
                    write();
                });
    }

    private void complete(boolean forced) {
        List<Consumer<Boolean>> due = syncCallbacks;
        syncCallbacks = new ArrayList<>();
        due.forEach(done -> done.accept(forced));
    }

    /** Forces the file before it returns, for a clean shutdown. Blocks; no write may be under way. */
    void close() throws IOException {
        if (unforced) {
            LeaderEpochFile.write(context.disk(), context.directory(), epochs.entries());
            unforced = false;
            storedEpoch = epochs.latestEpoch();
        }
    }

    /** Only while no write is under way. */
    void pack(Packer out) {
        out.put(latestEpochIsEmpty);
        out.put(dirty);
        out.put(unforced);
        out.put(forceNext);
        out.put(storedEpoch);
        out.putAll(epochs.entries(), entry -> {
            out.put(entry.epoch());
            out.put(entry.startOffset());
        });
    }

    void unpack(Unpacker in) {
        latestEpochIsEmpty = in.nextFlag();
        dirty = in.nextFlag();
        unforced = in.nextFlag();
        forceNext = in.nextFlag();
        storedEpoch = in.nextInt();
        for (int left = in.nextInt(); left > 0; left--) {
            epochs.assign(in.nextInt(), in.nextLong());
        }
    }
}
