/**
 * Produce: the request that writes. Its batches, still slices of the received frame, go to the loops of their
 * partitions; the response is sent when every partition has a result for its batch.
 */
@NullMarked
package io.moldau.broker.api.produce;

import org.jspecify.annotations.NullMarked;
