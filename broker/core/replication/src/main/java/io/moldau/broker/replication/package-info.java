/**
 * How this broker's followers replicate: they fetch from the brokers that lead. There is one {@link
 * io.moldau.broker.replication.ReplicaFetcher} for each leading broker and partition loop. It runs on that loop, so it
 * appends fetched records without passing them to another thread, and a slow disk or leader delays only its own
 * partitions. It keeps one request in flight, which contains only the partitions whose position has changed (KIP-227).
 * Fetchers use Kafka's own protocol alone, so the leader may be a Kafka or a Moldau broker.
 */
@NullMarked
package io.moldau.broker.replication;

import org.jspecify.annotations.NullMarked;
