package io.moldau.broker.coordinator.sharestate;

import io.moldau.broker.coordinator.sharestate.ShareState.Range;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * A {@link ShareState} as it is stored and sent: the state epoch in eight bytes, then unsigned varints. These are the
 * start offset plus one, the log epoch plus one, and for each range its distance from the one before, its length minus one, and eight times its
 * delivery count plus its state. Most ranges take three bytes. Stateless.
 */
public final class ShareStateBytes {
    private static final RecordState[] STATES = RecordState.values();
    private static final int STATE_BITS = 3;
    private static final int MAX_VARINT_BYTES = 10;

    private ShareStateBytes() {}

    @SuppressWarnings("EnumOrdinal") // the ordinals are Kafka's ids of the states
    public static byte[] write(ShareState state) {
        ByteBuffer out = ByteBuffer.allocate(
                Long.BYTES + MAX_VARINT_BYTES * (2 + 3 * state.ranges().size()));
        out.putLong(state.stateEpoch());
        put(out, state.startOffset() + 1);
        put(out, state.logEpoch() + 1L);
        long next = state.startOffset();
        for (Range range : state.ranges()) {
            put(out, range.firstOffset() - next);
            put(out, range.lastOffset() - range.firstOffset());
            put(
                    out,
                    ((long) range.deliveryCount() << STATE_BITS) + range.state().ordinal());
            next = range.lastOffset() + 1;
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * Decodes a state.
     *
     * @throws IllegalArgumentException if the bytes are none
     */
    public static ShareState read(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            long stateEpoch = in.getLong();
            long startOffset = get(in) - 1;
            int logEpoch = (int) (get(in) - 1);
            List<Range> ranges = new ArrayList<>();
            for (long next = startOffset; in.hasRemaining(); ) {
                long first = next + get(in);
                long last = first + get(in);
                long both = get(in);
                int state = (int) (both & ((1 << STATE_BITS) - 1));
                if (state >= STATES.length) {
                    throw new IllegalArgumentException("offset " + first + " has the unknown delivery state " + state);
                }
                ranges.add(new Range(first, last, STATES[state], (int) (both >> STATE_BITS)));
                next = last + 1;
            }
            return new ShareState(stateEpoch, startOffset, Collections.unmodifiableList(ranges), logEpoch);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a delivery state is cut off after " + bytes.length + " bytes", e);
        }
    }

    private static void put(ByteBuffer out, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    private static long get(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a delivery state has a number of more than 64 bits");
    }
}
