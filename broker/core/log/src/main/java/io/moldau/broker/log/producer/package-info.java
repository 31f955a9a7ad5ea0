/**
 * The idempotent producers of a partition and their transactions: enough state to distinguish a retry from a new batch,
 * and a gap from the next batch (KIP-98, KIP-360). Pure state; a restart reads it from a snapshot file in Kafka's
 * format and the batches after it.
 */
@NullMarked
package io.moldau.broker.log.producer;

import org.jspecify.annotations.NullMarked;
