package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.FollowerCalls;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.Reader;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that one client reads, kept between its fetches so that a request names only changes (KIP-227). A
 * fetch outside of sessions has a session of its own, which ends with its response. Owned by the loop of the {@link
 * FetchSessionCacheShard} that opened it; serves one fetch at a time.
 *
 * <p>The cost of a fetch grows with the changes, not with the size of the session: its partitions are spread over
 * {@link ShardFetch shards}, one for each partition loop, and each shard knows which of them have changed.
 */
final class FetchSession {

    private final int id;
    private final Principal owner;
    private final boolean usesTopicIds;
    private final boolean ofReplica;
    private final Map<FetchTarget.Key, FetchTarget> targets = new LinkedHashMap<>();
    private final List<ShardFetch> shardFetches = new ArrayList<>();

    /**
     * The targets that the next fetch reads even if their partitions have not changed: new ones, those whose position
     * moved, and those that failed.
     */
    private final Set<FetchTarget> unsettled = new LinkedHashSet<>();

    private long turns;

    /** The session epoch that the next request must have. */
    private int nextEpoch = 1;

    private long lastUsedMs;

    /** The access with which the current targets were authorised. */
    private Access authorized = Access.UNRESTRICTED;

    /** The fetch in flight. */
    private @Nullable FetchOperation operation;

    /** The session's loop as the latest fetch has it. It refers to that request, so no shard may keep it. */
    private volatile @Nullable Loop loop;

    /** Null before the first fetch. */
    private @Nullable Reader lastReader;

    /** Whether the session ends when no fetch is in flight. */
    private boolean closed;

    /**
     * @param id {@link FetchSessionEpoch#NO_SESSION} for a session that ends with its first response
     * @param ofReplica whether the client is a follower, not a consumer
     * @param targets in the client's order
     */
    FetchSession(
            int id, Principal owner, boolean usesTopicIds, boolean ofReplica, List<FetchTarget> targets, long nowMs) {
        this.id = id;
        this.owner = owner;
        this.usesTopicIds = usesTopicIds;
        this.ofReplica = ofReplica;
        this.lastUsedMs = nowMs;
        this.closed = id == FetchSessionEpoch.NO_SESSION;
        targets.forEach(this::add);
    }

    private void add(FetchTarget target) {
        targets.put(target.key(), target);
        target.takeTurn(turns++);
        unsettled.add(target);
    }

    int id() {
        return id;
    }

    Principal owner() {
        return owner;
    }

    int nextEpoch() {
        return nextEpoch;
    }

    boolean usesTopicIds() {
        return usesTopicIds;
    }

    boolean isOfReplica() {
        return ofReplica;
    }

    /** Whether an earlier registration of this follower's broker has fetched last. */
    boolean isSupersededBy(Reader.Replica follower) {
        return lastReader instanceof Reader.Replica last
                && last.brokerId() == follower.brokerId()
                && last.brokerEpoch() >= 0
                && last.brokerEpoch() < follower.brokerEpoch();
    }

    long lastUsedMs() {
        return lastUsedMs;
    }

    /** Whether a fetch is in flight. */
    boolean isBusy() {
        return operation != null;
    }

    /** Every partition of the session: a live view. */
    Collection<FetchTarget> targets() {
        return targets.values();
    }

    /** Applies the changes that an incremental request names, and expects the next epoch from then on. */
    void advance(List<FetchTarget> changed, List<FetchTarget.Key> forgotten, long nowMs) {
        for (FetchTarget.Key key : forgotten) {
            FetchTarget target = targets.remove(key);
            if (target != null) {
                unsettled.remove(target);
                target.leaveShard();
            }
        }
        for (FetchTarget target : changed) {
            FetchTarget known = targets.get(target.key());
            if (known == null) {
                add(target);
            } else {
                known.moveTo(target);
                unsettled.add(known);
            }
        }
        nextEpoch = epochAfter(nextEpoch);
        lastUsedMs = nowMs;
    }

    /**
     * The epoch after this one: after the largest int it starts again from 1, because 0 and −1 have special meanings.
     */
    static int epochAfter(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    /**
     * Begins a fetch: the shards will read the unsettled targets.
     *
     * @param sessionLoop the session's loop
     * @param topicNames for clients that use topic ids: a topic may have been created or deleted since the last fetch
     * @param access of this fetch; after any change of ACLs all targets of a consumer are authorised again
     * @param results receives an entry for each unsettled target, in the client's order
     * @return the shards to visit: a live view
     */
    List<ShardFetch> begin(
            FetchOperation begun,
            Loop sessionLoop,
            Partitions partitions,
            Function<Uuid, @Nullable String> topicNames,
            Access access,
            Map<FetchTarget, ReadResult> results) {
        operation = begun;
        loop = sessionLoop;
        lastReader = begun.reader();
        boolean restricted = access.isRestricted() && !ofReplica;
        if (restricted && !access.decidesLike(authorized)) {
            unsettled.addAll(targets.values());
            authorized = access;
        }
        Map<String, Boolean> readable = restricted ? new HashMap<>() : Map.of();
        for (FetchTarget target : unsettled) {
            results.put(target, ReadResult.failed(ErrorCode.UNKNOWN_TOPIC_ID));
            target.resolve(topicNames);
            TopicPartition partition = target.resolved();
            if (partition == null) {
                target.leaveShard();
            } else if (restricted
                    && !readable.computeIfAbsent(
                            partition.topic(), topic -> access.allows(Permission.READ_TOPIC, topic))) {
                results.put(target, ReadResult.failed(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
                target.leaveShard();
            } else {
                target.moveToShard(fetchOf(partitions.shardOf(partition)));
            }
        }
        FollowerCalls.Listener listener = begun.listener();
        if (listener != null) {
            // A follower that has rested for a moment has ignored the last response.
            unsettled.forEach(FetchTarget::forgetSent);
            partitions.callersOf(listener).forEach(this::fetchOf);
        }
        unsettled.clear();
        return shardFetches;
    }

    /** The targets that {@link #begin} would authorise with this access. */
    Collection<FetchTarget> toAuthorize(Access access) {
        return access.decidesLike(authorized) ? unsettled : targets.values();
    }

    private ShardFetch fetchOf(PartitionShard shard) {
        for (ShardFetch shardFetch : shardFetches) {
            if (shardFetch.shard() == shard) {
                return shardFetch;
            }
        }
        ShardFetch shardFetch =
                new ShardFetch(shard, () -> Objects.requireNonNull(loop).execute(this::onChange));
        shardFetches.add(shardFetch);
        return shardFetch;
    }

    private void onChange() {
        if (operation != null) {
            operation.onChange();
        }
    }

    /** Makes the next round begin with this shard. Not while the fetch is on another loop. */
    void visitFirst(ShardFetch shardFetch) {
        shardFetches.remove(shardFetch);
        shardFetches.add(0, shardFetch);
    }

    /** Whether more fetches may follow, for which partitions are watched even when this fetch does not wait. */
    boolean isKept() {
        return id != FetchSessionEpoch.NO_SESSION;
    }

    /**
     * Notes the result of a partition in the response that is being sent. A partition that returned records becomes the
     * last in turn.
     */
    void sent(FetchTarget target, ReadResult result) {
        target.sent(result);
        if (result.hasRecords()) {
            target.takeTurn(turns++);
        }
        if (result.isError()) {
            unsettled.add(target);
        }
    }

    /**
     * Ends the fetch in flight, and the session too if it is closed.
     *
     * @param watched whether shards have watched partitions for the fetch
     */
    void finish(boolean watched) {
        operation = null;
        if (closed && (watched || isKept())) {
            endShardFetches();
        }
    }

    /** Ends the session, as soon as no fetch is in flight. */
    void close() {
        if (!closed && operation == null) {
            endShardFetches();
        }
        closed = true;
    }

    private void endShardFetches() {
        shardFetches.forEach(shardFetch -> shardFetch.shard().loop().run(shardFetch::end));
    }
}
