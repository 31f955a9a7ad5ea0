package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.BadFrameException;
import io.moldau.protocol.transport.FrameBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a byte stream into frames: a size of four bytes, then as many bytes. On the connection's loop only.
 *
 * <p>A frame that arrives in one read is a slice of the read buffer. Other frames are collected in a buffer of their
 * own, which grows with the received bytes, at most fourfold at a time, and not by the size prefix. The budget includes
 * the bytes of unfinished frames and of frames in use; input that waits at a frame boundary is limited to one read of
 * the socket, and without epoll to {@value #MAX_READS_AHEAD}.
 *
 * <p>A connection without a budget receives responses that it has asked for, and believes a prefix of up to 16 MiB.
 */
final class FrameDecoder {

    /** The result while the size prefix has not arrived. */
    static final int UNKNOWN = -1;

    private static final int PREFIX_BYTES = 4;
    private static final int MIN_PARTIAL_BYTES = 512;

    /** With less room, an ordinary read is better: it brings the next frames as well. */
    private static final int MIN_LENT_BYTES = 64 * 1024;

    private static final int MAX_READS_AHEAD = 4;
    private static final int MAX_BYTES_AHEAD = 64 * 1024;

    private int maxFrameBytes;
    private FrameBudget budget;
    private final ByteBufAllocator allocator;
    private final ResponseBuffers responses;
    private final Consumer<ByteBuf> frames;

    /**
     * Bytes from the socket that are not decoded yet. More than one buffer only while reading is off.
     */
    private final ArrayDeque<ByteBuf> input = new ArrayDeque<>();

    private int prefix;
    private int prefixBytes;
    private int latestFrameBytes;

    /** Whether a frame has started: its size is known, and {@link #decodeOne} was called. */
    private boolean receiving;

    /** The unfinished frame; its capacity is reserved from the budget. Null between frames. */
    private @Nullable ByteBuf partial;

    /** The last result of {@link #lendRoom}. */
    private @Nullable ByteBuf lent;

    private boolean closed;

    /** @param frames receives each frame, with its bytes reserved from the budget; the receiver releases both */
    FrameDecoder(
            int maxFrameBytes, FrameBudget budget, ByteBufAllocator allocator, Loop loop, Consumer<ByteBuf> frames) {
        this.maxFrameBytes = maxFrameBytes;
        this.budget = budget;
        this.allocator = allocator;
        this.responses = new ResponseBuffers(allocator, loop);
        this.frames = frames;
    }

    /** Applies other limits from the next frame on. */
    void limit(int nextMaxFrameBytes, FrameBudget nextBudget) {
        if (receiving) {
            throw new IllegalStateException("a frame holds memory of the present budget");
        }
        maxFrameBytes = nextMaxFrameBytes;
        budget = nextBudget;
    }

    /** Takes ownership of a buffer, for {@link #decodeOne}. */
    void add(ByteBuf bytes) {
        if (closed) {
            bytes.release();
        } else {
            input.add(bytes);
        }
    }

    /**
     * An empty buffer for the next read, over the free room of the unfinished frame; null if there is too little. The
     * caller passes it to {@link #add} or releases it, and asks again before each read.
     */
    @Nullable
    ByteBuf lendRoom() {
        lent = partial != null && partial.isDirect() && input.isEmpty() && partial.isWritable(MIN_LENT_BYTES)
                ? partial.retainedSlice(partial.writerIndex(), partial.writableBytes())
                        .clear()
                : null;
        return lent;
    }

    /** The size of the frame that has started last; 0 before the first. */
    int latestFrameBytes() {
        return latestFrameBytes;
    }

    /** Whether so little input waits that the socket may be read once more. Even a small read holds a whole buffer. */
    boolean mayReadAhead() {
        int bytes = 0;
        for (ByteBuf buffer : input) {
            bytes += buffer.readableBytes();
        }
        return input.size() < MAX_READS_AHEAD && bytes < MAX_BYTES_AHEAD;
    }

    /** Whether a frame has arrived in part. */
    boolean isReceiving() {
        return receiving;
    }

    /** Whether {@link #decodeOne} has input. */
    boolean hasInput() {
        return !input.isEmpty();
    }

    /**
     * Reads the size prefix of the next frame, as far as it has arrived.
     *
     * @return the size, or {@link #UNKNOWN}, with no input left
     * @throws BadFrameException if the size is invalid
     */
    int nextFrameBytes() throws BadFrameException {
        while (prefixBytes < PREFIX_BYTES) {
            ByteBuf bytes = input.peek();
            if (bytes == null) {
                return UNKNOWN;
            } else if (bytes.isReadable()) {
                prefix = prefix << 8 | bytes.readUnsignedByte();
                prefixBytes++;
            } else {
                input.remove().release();
            }
        }
        if (prefix < 0 || prefix > maxFrameBytes) {
            throw new BadFrameException(describeBadSize(prefix));
        }
        return prefix;
    }

    /**
     * Consumes the input up to the end of the current frame, or all input if the frame is not complete. Starts a new
     * frame if necessary; {@link #nextFrameBytes} must have returned its size.
     *
     * @throws BadFrameException if the connection has to be closed
     */
    void decodeOne() throws BadFrameException {
        receiving = true;
        latestFrameBytes = prefix;
        while (!input.isEmpty()) {
            ByteBuf bytes = input.peek();
            boolean complete = decodeFrom(bytes);
            if (!closed && !bytes.isReadable()) {
                input.remove().release();
            }
            if (complete) {
                return;
            }
        }
    }

    private boolean decodeFrom(ByteBuf bytes) throws BadFrameException {
        int frameBytes = prefix;
        if (partial == null && bytes.readableBytes() >= frameBytes) {
            responses.clear();
            reserve(frameBytes);
            handOver(bytes.readRetainedSlice(frameBytes));
            return true;
        }
        return gather(bytes, frameBytes);
    }

    @SuppressWarnings("ReferenceEquality") // the very buffer, not its content
    private boolean gather(ByteBuf bytes, int frameBytes) throws BadFrameException {
        int take = Math.min(bytes.readableBytes(), frameBytes - (partial == null ? 0 : partial.readableBytes()));
        if (take == 0 && frameBytes > 0) {
            return false;
        }
        ByteBuf frame = roomFor(take, frameBytes);
        if (bytes == lent) {
            frame.writerIndex(frame.writerIndex() + take);
            bytes.skipBytes(take);
        } else {
            frame.writeBytes(bytes, take);
        }
        if (frame.readableBytes() < frameBytes) {
            return false;
        }
        partial = null;
        handOver(frame);
        return true;
    }

    /** The partial frame with room for {@code more} bytes, its growth reserved before it is allocated. */
    private ByteBuf roomFor(int more, int frameBytes) throws BadFrameException {
        ByteBuf frame = partial;
        int held = frame == null ? 0 : frame.capacity();
        int needed = (frame == null ? 0 : frame.readableBytes()) + more;
        if (frame != null && needed <= held) {
            return frame;
        }
        boolean atOnce = budget.equals(FrameBudget.UNLIMITED) && frameBytes <= ResponseBuffers.MAX_FRAME_BYTES;
        int capacity = atOnce ? frameBytes : (int) Math.min(frameBytes, Math.max(MIN_PARTIAL_BYTES, 4L * needed));
        reserve(capacity - held);
        try {
            if (frame != null) {
                frame.capacity(capacity);
            } else {
                frame = atOnce ? responses.allocate(frameBytes) : allocator.buffer(capacity, frameBytes);
            }
        } catch (OutOfMemoryError e) {
            budget.release(capacity - held);
            throw new BadFrameException("no memory for a frame of " + frameBytes + " bytes");
        }
        partial = frame;
        return frame;
    }

    private void handOver(ByteBuf frame) {
        prefix = 0;
        prefixBytes = 0;
        receiving = false;
        frames.accept(frame);
    }

    private void reserve(int bytes) throws BadFrameException {
        if (!budget.reserve(prefix, bytes)) {
            throw new BadFrameException("the memory for received frames is exhausted");
        }
    }

    private String describeBadSize(int size) {
        String hint = switch (size >>> 24) {
            case 0x15, 0x16 -> " (the peer speaks TLS, and this end plain text)";
            case 'G', 'P', 'H', 'C', 'O' -> " (does the peer speak HTTP?)";
            default -> "";
        };
        return "a frame of " + size + " bytes is not between 0 and " + maxFrameBytes + hint;
    }

    /** Drops all unfinished input, and all input that is added later. */
    void close() {
        closed = true;
        responses.clear();
        if (partial != null) {
            budget.release(partial.capacity());
            partial.release();
            partial = null;
        }
        while (!input.isEmpty()) {
            input.remove().release();
        }
    }
}
