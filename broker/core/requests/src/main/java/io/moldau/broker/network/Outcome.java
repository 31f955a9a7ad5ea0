package io.moldau.broker.network;

import io.moldau.broker.quota.RequestQuotas;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.Parts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ReferenceCounted;
import java.util.List;

/** How a request ended; takes effect when every earlier request of the connection has ended as well. */
sealed interface Outcome {

    /** Releases what the outcome holds; for one that does not take effect. */
    default void dispose() {}

    /** A response to be sent; the outcome owns its parts. */
    record Response(List<? extends ReferenceCounted> parts) implements Outcome {

        /** Writes the response to {@code request}, with the delay that the quotas of its client require. */
        static Response of(Request request, ApiMessage response, int version, ByteBufAllocator allocator) {
            RequestQuotas quotas = request.quotas();
            long started = quotas.startWork();
            try {
                return new Response(Frames.response(
                        allocator, request.header().correlationId(), quotas.throttle(response, version), version));
            } catch (OutOfMemoryError e) {
                // The response itself is too large, and nothing else has changed.
                throw new IllegalStateException("no memory for the response", e);
            } finally {
                quotas.endWork(started);
            }
        }

        @Override
        public void dispose() {
            Parts.release(parts);
        }
    }

    /** Nothing to send: acks=0. */
    enum Silence implements Outcome {
        SILENCE
    }

    /** Closes the connection after sending the earlier responses. */
    record Disconnect(String reason) implements Outcome {}
}
