/**
 * The coordination of transactions across partitions (KIP-98): the coordinators, each of which keeps the transactional
 * ids of one partition of {@code __transaction_state}, the markers that they send to the leaders of partitions, and the
 * verification that a leader requests before it accepts a transactional append.
 */
@NullMarked
package io.moldau.broker.coordinator.txn;

import org.jspecify.annotations.NullMarked;
