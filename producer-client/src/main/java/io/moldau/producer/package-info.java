/**
 * The producer library. Any thread passes records to a {@link io.moldau.producer.Producer}; everything after that
 * (partitioning, batches, sequence numbers, requests, retries) happens on one loop that owns all state. Threads share
 * only two objects: the {@code RecordQueue}, through which records reach the loop, and the {@code MemoryBudget}, the
 * only place where a caller may have to wait. The {@code Sender} sees brokers through the interface {@code Cluster}, so
 * that tests can simulate every network failure.
 *
 * <p>Every public class here is API: later versions keep it.
 */
@NullMarked
package io.moldau.producer;

import org.jspecify.annotations.NullMarked;
