package io.moldau.controller.store.raft;

import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The encoding of what the quorum stores and sends: a format version, then fields in the protocol's types. */
public final class Codec {
    private static final byte VERSION = 0;
    private static final int INITIAL_BYTES = 256;
    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private Codec() {}

    public static byte[] encode(Consumer<WireWriter> fields) {
        WireWriter out = new WireWriter(HEAP, INITIAL_BYTES);
        out.writeInt8(VERSION);
        fields.accept(out);
        byte[] bytes = new byte[out.size()];
        ((ByteBuf) out.parts().get(0)).readBytes(bytes).release();
        return bytes;
    }

    /** The inverse of {@link #encode}; throws {@link InvalidFrameException} for other bytes. */
    public static <T> T decode(byte[] bytes, Function<WireReader, T> fields) {
        WireReader in = new WireReader(Unpooled.wrappedBuffer(bytes));
        byte version = in.readInt8();
        if (version != VERSION) {
            throw unknown("format version", version);
        }
        T value = fields.apply(in);
        in.expectEnd();
        return value;
    }

    public static byte[] bytes(WireReader in) {
        return in.readBytes(in.readInt32());
    }

    static String string(WireReader in) {
        return in.readString(in.readCompactLength());
    }

    public static <T> List<T> list(WireReader in, Function<WireReader, T> element) {
        return in.readList(in.readInt32(), 1, 0, element);
    }

    /** Reads a constant that is written as its name. */
    public static <E extends Enum<E>> E constant(WireReader in, Class<E> type) {
        String name = string(in);
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw unknown(type.getSimpleName(), LogSafe.safe(name));
        }
    }

    /** Throws an {@link InvalidFrameException} with the violation unless a condition on decoded fields holds. */
    public static void require(boolean condition, String violation) {
        if (!condition) {
            throw new InvalidFrameException(violation);
        }
    }

    public static InvalidFrameException unknown(String what, Object value) {
        return new InvalidFrameException("unknown " + what + " " + value);
    }
}
