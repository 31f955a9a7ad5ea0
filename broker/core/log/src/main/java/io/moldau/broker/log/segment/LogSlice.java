package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A range of bytes in one segment that is not read yet: it starts with a whole batch and may end within one. The slice
 * keeps the file open until {@link #close()}, which its receiver calls exactly once, on any thread. It stays readable
 * if the segment is deleted. If a follower truncates its log meanwhile, the slice returns fewer bytes.
 */
public final class LogSlice implements AutoCloseable {
    private enum Kind {
        LOCAL,
        REMOTE,
        WITHHELD,
        PENDING
    }

    private final @Nullable SharedFile file;
    private final long baseOffset;
    private final long position;
    private final int sizeInBytes;
    private final Kind kind;
    private final boolean beginsEmpty;
    private final @Nullable ColdRead coldRead;

    /** Takes over one reference to the file. */
    LogSlice(SharedFile file, long baseOffset, long position, int sizeInBytes, boolean beginsEmpty) {
        this(file, baseOffset, position, sizeInBytes, Kind.LOCAL, beginsEmpty, null);
    }

    private LogSlice(
            @Nullable SharedFile file,
            long baseOffset,
            long position,
            int sizeInBytes,
            Kind kind,
            boolean beginsEmpty,
            @Nullable ColdRead coldRead) {
        this.coldRead = coldRead;
        this.file = file;
        this.baseOffset = baseOffset;
        this.position = position;
        this.sizeInBytes = sizeInBytes;
        this.kind = kind;
        this.beginsEmpty = beginsEmpty;
    }

    /** A slice without bytes: there is nothing to read at {@code offset} yet. Closing it does nothing. */
    public static LogSlice empty(long offset) {
        return new LogSlice(null, offset, 0, 0, Kind.LOCAL, false, null);
    }

    /** A slice without bytes, because the next batch is larger than the reader's limit. Closing it does nothing. */
    public static LogSlice withheld(long offset) {
        return new LogSlice(null, offset, 0, 0, Kind.WITHHELD, false, null);
    }

    /** A slice without bytes, because the read might wait for the disk. Closing it does nothing. */
    public static LogSlice cold(long offset, ColdRead read) {
        return new LogSlice(null, offset, 0, 0, Kind.LOCAL, false, read);
    }

    /** A slice without bytes, because the records have yet to come from the bucket. Closing it does nothing. */
    public static LogSlice pending(long offset) {
        return new LogSlice(null, offset, 0, 0, Kind.PENDING, false, null);
    }

    /** A slice of a copy of batches from the bucket. It takes the file over. */
    public static LogSlice remote(DiskFile file, long baseOffset, long position, int sizeInBytes) {
        return new LogSlice(new SharedFile(file), baseOffset, position, sizeInBytes, Kind.REMOTE, false, null);
    }

    public boolean isPending() {
        return kind == Kind.PENDING;
    }

    /** Whether its batches come from the bucket: more records follow them, and no wait makes the slice longer. */
    public boolean isRemote() {
        return kind == Kind.REMOTE;
    }

    /** What to load before reading again if the slice is {@link #cold}; otherwise null. */
    public @Nullable ColdRead coldRead() {
        return coldRead;
    }

    /** The base offset of the first batch, which may be below the requested offset. */
    public long baseOffset() {
        return baseOffset;
    }

    public int sizeInBytes() {
        return sizeInBytes;
    }

    public boolean isEmpty() {
        return sizeInBytes == 0;
    }

    /** Whether the slice is empty because the first batch is larger than the reader's limit. */
    public boolean isWithheld() {
        return kind == Kind.WITHHELD;
    }

    /** Whether the first batch has no records. */
    public boolean beginsWithEmptyBatch() {
        return beginsEmpty;
    }

    /** Starts a walk over the batches of the slice, which must have bytes and stay open meanwhile. */
    public void start(BatchCursor cursor) {
        cursor.start(Objects.requireNonNull(file).file(), position, position + sizeInBytes);
    }

    /** The slice up to a position in its file. The result is closed in place of this slice. */
    public LogSlice upTo(long endPosition) {
        return new LogSlice(file, baseOffset, position, (int) (endPosition - position), kind, beginsEmpty, null);
    }

    /**
     * The batches between two positions in the slice's file. The result is closed in place of this slice.
     *
     * @param firstOffset the base offset of the batch at {@code startPosition}, which has records
     */
    public LogSlice between(long firstOffset, long startPosition, long endPosition) {
        return new LogSlice(file, firstOffset, startPosition, (int) (endPosition - startPosition), kind, false, null);
    }

    /** The position of the slice in {@link #channel()}. */
    public long position() {
        return position;
    }

    /**
     * The channel for {@code sendfile}, or null if the slice is empty or its disk has no channels: then {@link #read}
     * it.
     */
    public @Nullable FileChannel channel() {
        SharedFile shared = file;
        return shared == null ? null : shared.file().channel();
    }

    /**
     * Copies bytes of the slice, for connections that cannot use {@code sendfile}.
     *
     * @param from the first byte, counted from the slice's start
     * @param into filled up to its limit, or to the slice's end
     * @return the number of bytes copied
     */
    public int read(int from, ByteBuffer into) throws IOException {
        int wanted = Math.min(into.remaining(), sizeInBytes - from);
        if (file == null || wanted <= 0) {
            return 0;
        }
        DiskFile source = file.file();
        int limit = into.limit();
        into.limit(into.position() + wanted);
        try {
            return source.read(into, position + from);
        } finally {
            into.limit(limit);
        }
    }

    /**
     * Closes the slice after an attempt to send it.
     *
     * @param wasRead false makes the next fetch read from the file on the log's loop, where a disk failure takes the
     *     directory offline: {@code sendfile} does not say whether the file or the socket has failed
     */
    public void end(boolean wasRead) {
        if (file != null && !wasRead) {
            file.suspect();
        }
        close();
    }

    /** Whether the file has lost bytes of the slice. Asks the file system. */
    public boolean isCutOff() throws IOException {
        return file != null && file.file().size() < position + sizeInBytes;
    }

    /** Whether the slice begins with a whole batch whose checksum is valid. Needs no memory for that batch. */
    public boolean beginsWithValidBatch(BatchChecksum checksum) throws IOException {
        if (file == null) {
            return false;
        }
        var cursor = new BatchCursor(RecordBatch.HEADER_SIZE);
        cursor.start(file.file(), position, position + sizeInBytes);
        return cursor.next() && cursor.isCrcValid(checksum);
    }

    @Override
    public void close() {
        if (file != null) {
            file.release();
        }
    }

    @Override
    public String toString() {
        return "slice[offset %d, position %d, %d bytes]".formatted(baseOffset, position, sizeInBytes);
    }
}
