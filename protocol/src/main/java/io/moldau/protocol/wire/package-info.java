/**
 * Kafka's primitive encodings over Netty buffers. {@link io.moldau.protocol.wire.WireReader} checks every count, length
 * and tag against the remaining bytes of the frame before it allocates memory for it. {@link
 * io.moldau.protocol.wire.WireWriter} builds a frame as a list of parts, so record bytes travel without a copy.
 *
 * <p>API of the client libraries: {@code Uuid}.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.protocol.wire;

import org.jspecify.annotations.NullMarked;
