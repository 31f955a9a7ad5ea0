package io.moldau.protocol.transport;

import io.moldau.protocol.runtime.Loop;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCounted;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One open connection. It belongs to {@link #loop()}, and only that loop calls its methods, except {@link #loop()},
 * {@link #peer()} and {@link #allocator()}, which are constant.
 */
public interface Connection {

    /** The loop that owns the connection. */
    Loop loop();

    /** The peer's address. */
    InetSocketAddress peer();

    /** Allocates the buffers for {@link #send}. */
    ByteBufAllocator allocator();

    /**
     * Queues one frame. Frames are sent in the order of the calls; all frames of one loop iteration are flushed
     * together.
     *
     * @param parts {@code ByteBuf}s and {@code FileRegion}s that together are the frame, its size prefix included. The
     *     connection owns them from now on, even if they cannot be sent
     * @param onSent runs on the loop when the kernel has the last byte; never runs if the connection ends first
     */
    void send(List<? extends ReferenceCounted> parts, @Nullable Runnable onSent);

    /**
     * Whether the queued bytes are below the write limit. {@link ConnectionHandler#onWritable} reports each change to
     * true.
     */
    boolean isWritable();

    /**
     * Stops or resumes reading at a frame boundary: the handler still receives a frame that has begun. Reading is on
     * when the connection opens.
     */
    void setReading(boolean reading);

    /** Replaces the two limits of the connection's options, from the next frame on. Not while {@link #isReceiving}. */
    void limitFrames(int maxFrameBytes, FrameBudget budget);

    /**
     * From now on, if the peer closes its end while reading is off, the connection stays open until the handler has
     * received the frames sent before and reads again. A producer with {@code acks=0} closes as soon as its kernel has
     * the last one.
     */
    default void allowHalfClosure() {}

    /** Whether a frame has arrived in part. */
    default boolean isReceiving() {
        return false;
    }

    /** Closes the connection and drops queued frames; {@link ConnectionHandler#onClosed} follows. */
    void close();
}
