package io.moldau.broker.partition;

import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.protocol.runtime.Loop;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What the partitions of this broker need to replicate.
 *
 * @param fetchers the fetchers for the followers of a loop; called once per loop of partitions
 * @param isAlive whether a broker is live according to the controller; called on the partitions' loops
 * @param rackOf the rack of a live broker, or null; called on the partitions' loops. Always null if consumers are not
 *     redirected to closer replicas (KIP-392)
 * @param leaderQuota the quota for what throttled leaders on this broker send
 * @param maxLagMs how long a follower may lag behind its leader before it leaves the ISR ({@code
 *     replica.lag.time.max.ms})
 * @param doubts whether the partitions that this broker leads may have other leaders without its knowledge; called on
 *     the partitions' loops
 */
public record Replication(
        IsrChanges isrChanges,
        Function<Loop, ReplicaFetchers> fetchers,
        IntPredicate isAlive,
        IntFunction<@Nullable String> rackOf,
        ReplicationQuota leaderQuota,
        long maxLagMs,
        BooleanSupplier doubts) {}
