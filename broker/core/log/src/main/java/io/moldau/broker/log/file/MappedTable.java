package io.moldau.broker.log.file;

import io.moldau.broker.log.disk.WritableTable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A table that is mapped at its first access, allocates its pages before they are written, and is cut when it is closed. */
final class MappedTable implements WritableTable {
    static final int PAGE = 4096;

    /** Maps the file, when it has its full size. */
    interface Mapper {
        Mapping map() throws IOException;
    }

    private final Path file;
    private final long capacityBytes;
    private final FileOpener opener;
    private final Mapper mapper;

    /** The mapping, or null before the first access. */
    private @Nullable Mapping bytes;

    /** Every page below it is allocated on disk: the file's content when it was opened, and what was reserved since. */
    private long reservedEnd;

    private MappedTable(Path file, long capacityBytes, long reservedEnd, FileOpener opener, Mapper mapper) {
        this.opener = opener;
        this.mapper = mapper;
        this.file = file;
        this.capacityBytes = capacityBytes;
        this.reservedEnd = reservedEnd;
    }

    static MappedTable open(Path file, long capacityBytes, FileOpener opener, Mapper mapper) throws IOException {
        long contentBytes;
        try (var raw = opener.open(() -> new RandomAccessFile(file.toFile(), "rw"))) {
            contentBytes = raw.length();
            raw.setLength(capacityBytes);
        }
        return new MappedTable(file, capacityBytes, Math.min(contentBytes, capacityBytes), opener, mapper);
    }

    private Mapping bytes() throws IOException {
        Mapping mapped = bytes;
        if (mapped == null) {
            mapped = mapper.map();
            bytes = mapped;
        }
        return mapped;
    }

    @Override
    public long sizeBytes() {
        return capacityBytes;
    }

    @Override
    public void reserve(long endPosition) throws IOException {
        if (endPosition > capacityBytes) {
            throw new IllegalArgumentException(file + " holds " + capacityBytes + " bytes, not " + endPosition);
        }
        Mapping mapped = bytes();
        if (endPosition <= reservedEnd) {
            return;
        }
        long end = Math.min(capacityBytes, roundUpToPage(endPosition));
        ByteBuffer zeros = ByteBuffer.allocate(Math.toIntExact(end - reservedEnd));
        FileChannel channel = mapped.channel();
        try {
            for (long at = reservedEnd; zeros.hasRemaining(); ) {
                at += channel.write(zeros, at);
            }
        } catch (IOException e) {
            throw DiskErrors.translate(file.toString(), e);
        }
        reservedEnd = end;
    }

    @Override
    public int getInt(long position) throws IOException {
        return bytes().getInt(position);
    }

    @Override
    public long getLong(long position) throws IOException {
        return bytes().getLong(position);
    }

    @Override
    public void putInt(long position, int value) {
        reserved(position + Integer.BYTES).putInt(position, value);
    }

    @Override
    public void putLong(long position, long value) {
        reserved(position + Long.BYTES).putLong(position, value);
    }

    @Override
    public void closeAt(long sizeBytes) throws IOException {
        Mapping mapped = bytes;
        bytes = null;
        if (mapped != null) {
            mapped.close();
        }
        try (FileChannel channel = opener.open(() -> FileChannel.open(file, StandardOpenOption.WRITE))) {
            channel.truncate(sizeBytes);
        }
    }

    @Override
    public void close() throws IOException {
        if (bytes != null) {
            closeAt(capacityBytes);
        }
    }

    private Mapping reserved(long endPosition) {
        Mapping mapped = bytes;
        if (mapped == null || endPosition > reservedEnd) {
            throw new IllegalStateException("no room reserved in " + file + " up to " + endPosition);
        }
        return mapped;
    }

    static long roundUpToPage(long size) {
        return (size + PAGE - 1) / PAGE * PAGE;
    }
}
