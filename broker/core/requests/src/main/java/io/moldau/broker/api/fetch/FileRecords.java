package io.moldau.broker.api.fetch;

import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.transport.LeasedFileRegion;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * Records in a segment file, for a response. {@link #writeTo} passes the slice to the frame, which closes it when its
 * bytes are sent; {@link #release} closes the slice if the records are never written. On the loop of the connection.
 */
public final class FileRecords implements Records {

    private final LogSlice slice;
    private boolean written;

    public FileRecords(LogSlice slice) {
        this.slice = slice;
    }

    @Override
    public int sizeInBytes() {
        return slice.sizeInBytes();
    }

    /** Closes the slice, unless it was written. */
    public void release() {
        if (!written) {
            written = true;
            slice.close();
        }
    }

    /** {@inheritDoc} Reads the bytes into memory if the disk has no file descriptors, as in a simulation. */
    @Override
    public void writeTo(WireWriter out) {
        written = true;
        FileChannel channel = slice.channel();
        if (channel != null) {
            out.attach(
                    new LeasedFileRegion(channel, slice.position(), slice.sizeInBytes(), slice::end),
                    slice.sizeInBytes());
        } else {
            copyTo(out);
        }
    }

    private void copyTo(WireWriter out) {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        boolean wasRead = false;
        try {
            slice.read(0, bytes);
            wasRead = true;
        } catch (IOException e) {
            throw new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, "cannot read " + slice + ": " + e.getMessage());
        } finally {
            slice.end(wasRead);
        }
        out.attach(Unpooled.wrappedBuffer(bytes.array()), bytes.capacity());
    }
}
