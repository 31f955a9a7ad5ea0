/**
 * Partitions and the requests that wait for them. Each {@link io.moldau.broker.partition.Partition} belongs to one
 * {@link io.moldau.broker.partition.PartitionShard} and so to one loop, which alone accesses its log, role, high
 * watermark and waiting requests, without locks. Requests are posted to that loop, and results return as callbacks.
 */
@NullMarked
package io.moldau.broker.partition;

import org.jspecify.annotations.NullMarked;
