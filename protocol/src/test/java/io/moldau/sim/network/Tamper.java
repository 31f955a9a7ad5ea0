package io.moldau.sim.network;

import io.netty.buffer.ByteBuf;

/** Receives every frame at the moment of its arrival, and may replace it. */
@FunctionalInterface
public interface Tamper {

    /** Replaces no frame. */
    Tamper NONE = (connection, from, to, request, frame) -> frame;

    /**
     * A frame arrives.
     *
     * @param connection identifies the connection
     * @param from the sending host
     * @param frame without its size prefix
     * @return the same frame, or another
     */
    ByteBuf arrives(Object connection, String from, String to, boolean request, ByteBuf frame);
}
