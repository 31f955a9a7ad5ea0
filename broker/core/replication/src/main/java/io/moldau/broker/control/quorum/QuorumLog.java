package io.moldau.broker.control.quorum;

import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.controller.store.raft.Codec;
import io.moldau.controller.store.raft.RaftStorage;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The vote, the log and the snapshot of a member of the quorum, in one file of a log directory that the caller has
 * locked.
 *
 * <pre>
 * file  = format:int32 frame(recoveryPoint:int64) frame(changes)+
 * frame = length:int32 crc32c:int32 payload
 * </pre>
 *
 * <p>A write appends one frame and forces the file. A write with a snapshot replaces the file atomically by one that
 * holds the present state in its first frame of changes.
 *
 * <p>The recovery point, a position in the file, tells a torn write from damage (Alagappan et al., Protocol-Aware
 * Recovery for Consensus-Based Storage). It is written after each force, so it is never ahead of the disk, and a power
 * loss leaves it at most one frame behind. An invalid frame below it is damage, and the file is refused; from it on, it
 * is a torn write, and is removed.
 */
public final class QuorumLog implements RaftStorage {
    /** A plain file: Kafka ignores those, but does not start with a directory that is no partition. */
    public static final String NAME = "quorum.log";

    /** The lock of the file's directory; the log store takes its own only later. */
    public static final String LOCK_NAME = ".quorum.lock";

    /** Not with a dash: the number after it would look like that of a partition. */
    private static final String FORMER_PREFIX = NAME + ".former.";

    private static final int COPY_BYTES = 64 * 1024;
    private static final Logger LOG = LoggerFactory.getLogger(QuorumLog.class);
    private static final String TEMPORARY_NAME = NAME + WholeFile.TEMPORARY;

    /** "MQL"; the last byte is the version of the changes' schema. */
    private static final int FORMAT = 0x4d514c00;

    private static final int FRAME_HEADER_BYTES = 2 * Integer.BYTES;
    private static final int RECOVERY_POINT_POSITION = Integer.BYTES;
    private static final int CHANGES_POSITION = RECOVERY_POINT_POSITION + FRAME_HEADER_BYTES + Long.BYTES;

    private final Disk disk;
    private QuorumLogState state = new QuorumLogState();

    /** Null unless the log is open. */
    private @Nullable DiskFile file;

    /** The end of the last frame. */
    private long endPosition;

    public QuorumLog(Disk disk) {
        this.disk = disk;
    }

    /**
     * The directory that has the file, wherever it is in {@code log.dirs}; else the first. A start without that
     * directory leaves a second file, of an observer, which does not count beside that of a voter. Blocks.
     *
     * @throws IOException if several have a voter's: an obsolete file lacks votes and entries that were acknowledged
     */
    public static Disk locate(List<Disk> disks) throws IOException {
        List<Disk> found = disks.stream().filter(QuorumLog::isIn).toList();
        if (found.size() <= 1) {
            return (found.isEmpty() ? disks : found).get(0);
        }
        List<Disk> voted = found.stream().filter(QuorumLog::mayHaveVoted).toList();
        if (voted.size() > 1) {
            throw new IOException("each of " + voted.stream().map(Disk::name).toList() + " has the " + NAME
                    + " of a voter: keep the one that this broker wrote last, and move the others out of the log"
                    + " directories");
        }
        return (voted.isEmpty() ? found : voted).get(0);
    }

    private static boolean mayHaveVoted(Disk disk) {
        try {
            return new QuorumLog(disk).read().vote().term() > 0;
        } catch (IOException e) {
            return true;
        }
    }

    private static boolean isIn(Disk disk) {
        try {
            return disk.exists(NAME);
        } catch (IOException e) {
            LOG.warn("cannot look for {} in {}: {}", NAME, disk.name(), e.toString());
            return false;
        }
    }

    /** What is stored, without a change of the file. In place of {@link #open}. */
    Stored read() throws IOException {
        if (disk.exists(NAME)) {
            try (DiskFile existing = disk.open(NAME, Disk.Access.READ)) {
                recover(existing);
            }
        }
        return state.stored();
    }

    @Override
    public Stored open() throws IOException {
        Stored stored = read();
        // What was read may be in the page cache alone. After a failed force the kernel may count those pages as
        // clean, so that only writing them again makes them durable.
        replaceFile();
        return stored;
    }

    /** Needs no {@link #open}, so it replaces a damaged file, too. */
    @Override
    public Optional<String> replace(List<? extends StorageChange> changes) throws IOException {
        close();
        Optional<String> kept = disk.exists(NAME) ? Optional.of(keepCopy()) : Optional.empty();
        state = new QuorumLogState();
        changes.forEach(state::apply);
        replaceFile();
        return kept;
    }

    private String keepCopy() throws IOException {
        int number = 1;
        while (disk.exists(FORMER_PREFIX + number)) {
            number++;
        }
        disk.delete(TEMPORARY_NAME);
        try (DiskFile from = disk.open(NAME, Disk.Access.READ);
                DiskFile to = disk.open(TEMPORARY_NAME, Disk.Access.WRITE)) {
            for (long position = 0, size = from.size(); position < size; position += COPY_BYTES) {
                to.write(read(from, position, COPY_BYTES), position);
            }
            to.force();
        }
        disk.rename(TEMPORARY_NAME, FORMER_PREFIX + number);
        disk.syncDirectory("");
        return FORMER_PREFIX + number;
    }

    @Override
    public void write(List<? extends StorageChange> changes) throws IOException {
        DiskFile open = file;
        if (open == null) {
            throw new IOException(this + " is closed, or an earlier write has failed");
        }
        try {
            changes.forEach(state::apply);
            if (changes.stream().anyMatch(StorageChange.Snapshot.class::isInstance)) {
                replaceFile();
            } else if (!changes.isEmpty()) {
                endPosition = writeFrame(open, endPosition, Codec.join(changes));
                open.force();
                writeRecoveryPoint(open);
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        DiskFile open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public String toString() {
        return disk.name() + "/" + NAME;
    }

    private void recover(DiskFile from) throws IOException {
        long size = from.size();
        int version = size < CHANGES_POSITION ? 0 : read(from, 0, Integer.BYTES).getInt() - FORMAT;
        if (version < 1 || version > Codec.MAX_VERSION) {
            throw new IOException(this + " is damaged at its start, or has the format of a later version");
        }
        long position = CHANGES_POSITION;
        for (ByteBuffer changes = readFrame(from, position, size);
                changes != null;
                changes = readFrame(from, position, size)) {
            position += FRAME_HEADER_BYTES + changes.remaining();
            apply(new WireReader(Unpooled.wrappedBuffer(changes)), version);
        }
        // Without a recovery point nothing shows that an invalid frame was never acknowledged.
        ByteBuffer stored = readFrame(from, RECOVERY_POINT_POSITION, CHANGES_POSITION);
        long recoveryPoint = stored == null ? size : stored.getLong();
        if (position < recoveryPoint || position == CHANGES_POSITION) {
            throw new IOException(
                    ("%s is damaged at byte %d, and may lack votes or entries that this broker has acknowledged:"
                                    + " move the file out of the log directory, start the broker, and run `moldau quorum add`;"
                                    + " if no majority of the voters has a sound file, run `moldau recover`")
                            .formatted(this, position));
        }
        if (position < size) {
            LOG.warn("{}: leaving out the last {} bytes, a write that a crash interrupted", this, size - position);
        }
    }

    private void apply(WireReader changes, int version) throws IOException {
        try {
            while (changes.remaining() > 0) {
                state.apply(StorageChange.read(changes, version));
            }
        } catch (InvalidFrameException e) {
            throw new IOException(this + " cannot be read: " + e.getMessage(), e);
        }
    }

    private void replaceFile() throws IOException {
        close();
        disk.delete(TEMPORARY_NAME);
        try (DiskFile next = disk.open(TEMPORARY_NAME, Disk.Access.WRITE)) {
            next.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, FORMAT + Codec.VERSION), 0);
            endPosition = writeFrame(next, CHANGES_POSITION, Codec.join(state.asChanges()));
            writeRecoveryPoint(next);
            next.force();
        }
        disk.rename(TEMPORARY_NAME, NAME);
        disk.syncDirectory("");
        file = disk.open(NAME, Disk.Access.WRITE);
    }

    private void writeRecoveryPoint(DiskFile to) throws IOException {
        writeFrame(
                to,
                RECOVERY_POINT_POSITION,
                ByteBuffer.allocate(Long.BYTES).putLong(endPosition).array());
    }

    /** Returns the position after the frame. */
    private static long writeFrame(DiskFile to, long position, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.length);
        to.write(
                frame.putInt(payload.length)
                        .putInt(checksum(position, payload))
                        .put(payload)
                        .flip(),
                position);
        return position + frame.capacity();
    }

    /** The payload of the frame at a position, or null unless a valid frame is there that ends within {@code limit}. */
    private static @Nullable ByteBuffer readFrame(DiskFile from, long position, long limit) throws IOException {
        long room = limit - position - FRAME_HEADER_BYTES;
        if (room <= 0) {
            return null;
        }
        ByteBuffer header = read(from, position, FRAME_HEADER_BYTES);
        int length = header.getInt();
        if (length <= 0 || length > room) {
            return null;
        }
        byte[] payload = new byte[length];
        from.read(ByteBuffer.wrap(payload), position + FRAME_HEADER_BYTES);
        return header.getInt() == checksum(position, payload) ? ByteBuffer.wrap(payload) : null;
    }

    private static ByteBuffer read(DiskFile from, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        from.read(bytes, position);
        return bytes.flip();
    }

    /** Covers the position, so that a frame that the disk wrote to the wrong place is invalid. */
    private static int checksum(long position, byte[] payload) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, position));
        crc.update(payload);
        return (int) crc.getValue();
    }
}
