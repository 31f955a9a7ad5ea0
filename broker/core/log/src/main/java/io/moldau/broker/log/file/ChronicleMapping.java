package io.moldau.broker.log.file;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.MappedBytes;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.posix.PosixAPI;

/**
 * Maps a file chunk by chunk through Chronicle Bytes: an index of ten megabytes needs address space and memory only for
 * the part in use. Chronicle stores in native order and extends the file to whole chunks. Nothing else imports {@code
 * net.openhft}.
 */
final class ChronicleMapping implements Mapping {

    /** Each chunk is a mapping. One holds the offset index of half a gigabyte of log. */
    private static final int MAX_CHUNK = 256 * MappedTable.PAGE;

    private static final boolean SWAP = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;

    private final MappedBytes bytes;

    ChronicleMapping(Path file, long capacityBytes) throws IOException {
        long chunk = Math.min(MAX_CHUNK, MappedTable.roundUpToPage(capacityBytes));
        this.bytes = MappedBytes.mappedBytes(file.toFile(), chunk, MappedTable.PAGE);
        // Opened by a recovery thread, then used by the partition's loop: one thread at a time, not always the same.
        bytes.singleThreadedCheckDisabled(true);
    }

    /**
     * Loads the class with which Chronicle unmaps. It registers a shutdown hook, which fails once the JVM is shutting
     * down, and a broker may create its first mapping while it stops.
     */
    static void prepare() {
        // Chronicle would generate bindings to the C library, which takes a tenth of a broker's start. It needs them
        // only for an asynchronous msync when it unmaps, which makes nothing durable.
        PosixAPI.useNoOpPosixApi();
        BackgroundResourceReleaser.releasePendingResources();
    }

    @Override
    public FileChannel channel() {
        return bytes.mappedFile().raf().getChannel();
    }

    @Override
    public int getInt(long position) {
        int value = bytes.readInt(position);
        return SWAP ? Integer.reverseBytes(value) : value;
    }

    @Override
    public long getLong(long position) {
        long value = bytes.readLong(position);
        return SWAP ? Long.reverseBytes(value) : value;
    }

    @Override
    public void putInt(long position, int value) {
        bytes.writeInt(position, SWAP ? Integer.reverseBytes(value) : value);
    }

    @Override
    public void putLong(long position, long value) {
        bytes.writeLong(position, SWAP ? Long.reverseBytes(value) : value);
    }

    @Override
    public void close() {
        bytes.releaseLast();
    }
}
