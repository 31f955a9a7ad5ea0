package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.FetchWaiter;
import io.moldau.broker.partition.FetchWaiters;
import io.moldau.broker.partition.FollowerCalls;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.ReadRequest;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.partition.ReadResult.Throttle;
import io.moldau.broker.partition.Reader;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.BrokenStateException;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a fetch session that live in one shard, and which of them have changed. Owned by the shard's loop.
 *
 * <p>A target is either dirty or clean. The last result of a clean target is valid until its partition changes, which
 * makes the target dirty. Fetches read only the dirty targets.
 */
final class ShardFetch {
    /** Each slice keeps a file open until the response is sent. The other partitions are first in the next fetch. */
    static final int MAX_SLICES = 1_000;

    private final PartitionShard shard;

    /** Runs when a partition changes for which a fetch waits. */
    private final Runnable onChange;

    /** Written by the session while no fetch is in flight, and applied by the next fetch that visits this shard. */
    private final List<FetchTarget> added = new ArrayList<>();

    private final List<FetchTarget> removed = new ArrayList<>(0);

    private final Set<FetchTarget> dirty = new LinkedHashSet<>();
    private final Map<FetchTarget, Watch> watches = new HashMap<>();

    /** The calls that the session waits for, or null. */
    private @Nullable FetchWaiters awaitedCalls;

    private final FetchWaiter onCall = () -> {
        awaitedCalls = null;
        wakeFetch();
    };

    /** Whether a fetch waits for the next change. */
    private boolean awaited;

    ShardFetch(PartitionShard shard, Runnable onChange) {
        this.shard = shard;
        this.onChange = onChange;
    }

    PartitionShard shard() {
        return shard;
    }

    /** Adds a target, or marks a known one as dirty, for the next fetch. On the session's loop. */
    void add(FetchTarget target) {
        added.add(target);
    }

    /** Removes a target, with effect from the next fetch. On the session's loop. */
    void remove(FetchTarget target) {
        removed.add(target);
    }

    /**
     * Reads every partition that may have changed, within the rest of the limits.
     *
     * @param bytesSoFar the bytes that earlier shards read
     * @param mayBlock whether to read records that the page cache may lack, instead of returning cold slices
     * @param results receives a result for each partition that is read
     * @return the bytes read so far, including this shard
     */
    int read(
            Reader reader, FetchLimits limits, int bytesSoFar, boolean mayBlock, Map<FetchTarget, ReadResult> results) {
        removed.forEach(this::forget);
        removed.clear();
        dirty.addAll(added);
        added.clear();
        List<FetchTarget> inTurn = new ArrayList<>(dirty);
        inTurn.sort(Comparator.comparingLong(FetchTarget::turn));
        int bytes = bytesSoFar;
        int slices = 0;
        for (FetchTarget target : inTurn) {
            ReadResult result =
                    read(target, reader, slices < MAX_SLICES ? limits : limits.withoutRoom(), bytes, mayBlock);
            slices += result.hasRecords() || result.slice().coldRead() != null ? 1 : 0;
            results.put(target, result);
            bytes += result.slice().sizeInBytes();
        }
        return bytes;
    }

    private ReadResult read(FetchTarget target, Reader reader, FetchLimits limits, int bytesSoFar, boolean mayBlock) {
        return read(
                target.partition(),
                target.topicId(),
                new ReadRequest(
                        reader,
                        target.fetchOffset(),
                        target.currentLeaderEpoch(),
                        target.lastFetchedEpoch(),
                        target.logStartOffset(),
                        limits.roomFor(target.maxBytes(), bytesSoFar),
                        bytesSoFar == 0,
                        mayBlock,
                        target.lastChecksum()));
    }

    /** A partition that cannot be read because of a defect must not prevent the others from being read. */
    private ReadResult read(TopicPartition partition, Uuid topicId, ReadRequest request) {
        try {
            return shard.read(partition, topicId, request);
        } catch (BrokenStateException e) {
            throw e;
        } catch (RuntimeException e) {
            shard.loop().onContained(partition + " " + request, e);
            return ReadResult.failed(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    /**
     * Watches the partitions that were read: targets with nothing more to report are clean until their partition
     * changes.
     *
     * @param results as {@link #read} left them
     * @param awaited whether a fetch waits for the next change. Changes of throttled partitions do not wake it,
     *     because their new records cannot be sent yet
     */
    void watch(Reader reader, Map<FetchTarget, ReadResult> results, boolean awaited) {
        this.awaited = awaited;
        dirty.removeIf(target -> {
            ReadResult result = results.get(target);
            boolean isClean = result != null && result.isFinal();
            boolean waits = awaited && result != null && !result.isUrgent() && result.throttle() != Throttle.HELD_BACK;
            Partition partition = isClean || waits ? shard.find(target.partition()) : null;
            if (partition != null) {
                watches.computeIfAbsent(target, watched -> new Watch(watched, partition.waiters(reader)));
            }
            return isClean && partition != null;
        });
    }

    /** Adds the leaders' calls for a follower to a list, and watches for more. */
    void takeCalls(FollowerCalls.Listener listener, List<TopicPartition> into) {
        shard.calls().take(listener, into);
        if (awaitedCalls == null) {
            awaitedCalls = shard.calls().waiters(listener.brokerId());
            awaitedCalls.add(onCall);
        }
    }

    private void wakeFetch() {
        if (awaited) {
            awaited = false;
            onChange.run();
        }
    }

    private void forget(FetchTarget target) {
        dirty.remove(target);
        Watch watch = watches.remove(target);
        if (watch != null) {
            watch.end();
        }
    }

    /** Stops watching all partitions. */
    void end() {
        watches.values().forEach(Watch::end);
        watches.clear();
        if (awaitedCalls != null) {
            awaitedCalls.remove(onCall);
        }
    }

    /** The registration of a target with its partition. */
    private final class Watch implements FetchWaiter {

        private final FetchTarget target;
        private final FetchWaiters waiters;

        Watch(FetchTarget target, FetchWaiters waiters) {
            this.target = target;
            this.waiters = waiters;
            waiters.add(this);
        }

        @Override
        public void changed() {
            dirty.add(target);
        }

        @Override
        public void wake() {
            watches.remove(target);
            dirty.add(target);
            wakeFetch();
        }

        void end() {
            waiters.remove(this);
        }
    }
}
