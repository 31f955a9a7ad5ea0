/**
 * The consumer's loop: fetches ahead of the user's thread and looks up offsets and topics. The loop never waits for the
 * user's thread and knows nothing of it: the {@link io.moldau.consumer.fetch.Fetcher} reports {@link
 * io.moldau.consumer.fetch.PartitionEvent}s, and look-ups complete futures.
 *
 * <p>Only {@link io.moldau.consumer.fetch.OffsetAndTimestamp} is API. The other classes are internal and may change.
 */
@NullMarked
package io.moldau.consumer.fetch;

import org.jspecify.annotations.NullMarked;
