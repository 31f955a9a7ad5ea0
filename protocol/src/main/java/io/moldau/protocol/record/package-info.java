/**
 * Record batches of format v2, as in frames and segments: flyweights over buffers that are never copied to the heap,
 * iterators and builders for clients, and the compression codecs. Brokers usually read headers only.
 * Messages of formats 0 and 1 look like batches to readers; {@code MessageSets} and {@code BatchFilter} convert them.
 *
 * <p>API of the client libraries: {@code RecordHeader}, {@code TimestampType}.
 * The other classes are internal and may change.
 */
@NullMarked
package io.moldau.protocol.record;

import org.jspecify.annotations.NullMarked;
