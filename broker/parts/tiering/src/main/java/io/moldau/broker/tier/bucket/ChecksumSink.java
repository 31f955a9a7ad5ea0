package io.moldau.broker.tier.bucket;

import io.moldau.broker.log.disk.VirtualFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Takes one download, which arrives in order, and keeps only its CRC-32C. One thread at a time. */
final class ChecksumSink implements VirtualFile {

    private final CRC32C crc = new CRC32C();
    private long size;

    long checksum() {
        return crc.getValue();
    }

    @Override
    public void write(ByteBuffer from, long position) throws IOException {
        if (position == 0) {
            // The store may begin again.
            crc.reset();
        } else if (position != size) {
            throw new IOException("a download continues at byte " + position + " instead of " + size);
        }
        size = position + from.remaining();
        crc.update(from);
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public void close() {}
}
