package io.moldau.broker.log.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** A source or a sink of bytes in the place of a file. It overrides either {@link #read} or {@link #write}; the other throws. */
public interface VirtualFile extends DiskFile {
    @Override
    default int read(ByteBuffer into, long position) throws IOException {
        throw new UnsupportedOperationException();
    }

    @Override
    default void write(ByteBuffer from, long position) throws IOException {
        throw new UnsupportedOperationException();
    }

    @Override
    default void truncate(long sizeBytes) {
        throw new UnsupportedOperationException();
    }

    @Override
    default void force() {}

    @Override
    default @Nullable FileChannel channel() {
        return null;
    }
}
