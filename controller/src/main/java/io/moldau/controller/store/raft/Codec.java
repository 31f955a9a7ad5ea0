package io.moldau.controller.store.raft;

import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.Message;
import io.moldau.protocol.wire.WireReader;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The bytes of what the quorum stores and sends: the version of the schema minus one, then generated records. */
public final class Codec {
    /** The version that brokers write. The first release reads no other. */
    public static final int VERSION = 1;

    /** The highest version that brokers read. They skip its unknown tagged fields. */
    public static final int MAX_VERSION = 2;

    private static final ByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private Codec() {}

    public static byte[] encode(Message message) {
        return encode(List.of(message));
    }

    static byte[] encode(List<? extends Message> messages) {
        return join(messages, (byte) (VERSION - 1));
    }

    /** The prefix, then the messages in {@link #VERSION}, without their number. */
    public static byte[] join(List<? extends Message> messages, byte... prefix) {
        byte[] bytes = new byte
                [prefix.length
                        + messages.stream().mapToInt(each -> each.size(VERSION)).sum()];
        WireWriter out = new WireWriter(HEAP, bytes.length);
        out.copy(Unpooled.wrappedBuffer(prefix));
        messages.forEach(message -> message.write(out, VERSION));
        ((ByteBuf) out.parts().get(0)).readBytes(bytes).release();
        return bytes;
    }

    /** The inverse of {@link #encode}; throws {@link InvalidFrameException} for other bytes. */
    public static <T> T decode(byte[] bytes, BiFunction<WireReader, Integer, T> read) {
        WireReader in = new WireReader(Unpooled.wrappedBuffer(bytes));
        int version = in.readInt8() + 1;
        require(version >= VERSION && version <= MAX_VERSION, "an unknown version of the format");
        T value = read.apply(in, version);
        in.expectEnd();
        return value;
    }

    public static <F, T> List<T> map(List<F> list, Function<F, T> convert) {
        return list.stream().map(convert).toList();
    }

    /** The constant that a field names; throws {@link InvalidFrameException} if there is none. */
    public static <E extends Enum<E>> E constant(String name, Class<E> type) {
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw new InvalidFrameException("unknown " + type.getSimpleName() + " " + LogSafe.safe(name));
        }
    }

    /** Throws an {@link InvalidFrameException} with the violation unless a condition on decoded fields holds. */
    public static void require(boolean condition, String violation) {
        if (!condition) {
            throw new InvalidFrameException(violation);
        }
    }
}
