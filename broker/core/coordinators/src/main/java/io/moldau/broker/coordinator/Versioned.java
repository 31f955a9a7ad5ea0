package io.moldau.broker.coordinator;

import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Message;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ReferenceCounted;
import java.nio.ByteBuffer;

/** Writes and reads messages whose first two bytes are their version. Stateless. */
public final class Versioned {

    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    /** The read method of a generated class, such as {@code OffsetCommitKey::read}. */
    public interface Reader<M> {
        M read(WireReader in, int version);
    }

    private Versioned() {}

    public static byte[] write(Message message, int version) {
        int size = Short.BYTES + message.size(version);
        WireWriter out = new WireWriter(HEAP, size);
        out.writeInt16((short) version);
        message.write(out, version);
        byte[] bytes = new byte[size];
        for (ReferenceCounted part : out.parts()) {
            // Stored messages have no field of type "records", so all bytes are in the writer's own buffer.
            ((ByteBuf) part).readBytes(bytes);
            part.release();
        }
        return bytes;
    }

    /** The version; does not change the buffer's position. */
    public static int version(ByteBuffer bytes) {
        if (bytes.remaining() < Short.BYTES) {
            throw new IllegalArgumentException("no version in " + bytes.remaining() + " bytes");
        }
        return bytes.getShort(bytes.position());
    }

    /** Reads a message that must fill the buffer, and copies what it keeps. */
    public static <M> M read(ByteBuffer bytes, Reader<M> reader) {
        int version = version(bytes);
        try {
            WireReader in = new WireReader(Unpooled.wrappedBuffer(bytes).skipBytes(Short.BYTES));
            M message = reader.read(in, version);
            in.expectEnd();
            return message;
        } catch (InvalidFrameException e) {
            throw new IllegalArgumentException("malformed in version " + version + ": " + e.getMessage(), e);
        }
    }
}
