package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Role;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The share partitions of one loop, on which all methods run unless they say otherwise. A share partition exists while a
 * session has it, or while a lock, a back-off, a write or a dead letter is pending.
 */
public final class ShareShard {
    private static final int CURSOR_BYTES = 4096;

    private final PartitionShard shard;
    private final SharePorts ports;
    private final Map<SharePartitionKey, SharePartition> partitions = new LinkedHashMap<>();

    /**
     * Has no share partitions at first.
     *
     * @param readThreads load old records into the page cache
     * @param settings of a group; asked for each operation
     */
    public ShareShard(
            PartitionShard shard,
            Clock clock,
            Background readThreads,
            ShareStateStore store,
            DeadLetters letters,
            Function<String, ShareSettings> settings) {
        this.shard = shard;
        this.ports = new SharePorts(
                shard.loop(),
                clock,
                readThreads,
                store,
                letters,
                settings,
                new BatchCursor(CURSOR_BYTES),
                new Counters<>(ShareCount.class));
    }

    /** The loop that owns the partitions; any thread may ask. */
    public Loop loop() {
        return ports.loop();
    }

    /** Adds a partition to the session of a member. Nothing is checked or loaded before the first acquisition. */
    public Attachment attach(SharePartitionKey key, TopicPartition id, String member) {
        return new Attachment(this, key, id, member);
    }

    /**
     * Applies all of a member's acknowledgements before it returns, or none.
     *
     * @param batches in the order of their offsets, without overlap, and with valid types
     * @param done runs once, now or later, with NONE when they are stored; or with the error and its message. After
     *     COORDINATOR_NOT_AVAILABLE and NOT_LEADER_OR_FOLLOWER they may take effect all the same
     */
    public void acknowledge(
            SharePartitionKey key,
            TopicPartition id,
            String member,
            List<Acknowledgement> batches,
            BiConsumer<ErrorCode, @Nullable String> done) {
        SharePartition partition = find(key);
        if (partition != null) {
            partition.acknowledge(member, batches, done);
            return;
        }
        ErrorCode error = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        try {
            requireLeader(key, id);
        } catch (ApiException e) {
            error = e.error();
        }
        done.accept(error, null);
    }

    /**
     * Releases the records that a member holds, because its session ends.
     *
     * @param done runs once, now or later, when that is stored or has failed
     */
    public void releaseAll(SharePartitionKey key, String member, Runnable done) {
        SharePartition partition = find(key);
        if (partition == null) {
            done.run();
        } else {
            partition.releaseAll(member, done);
        }
    }

    /** The share partitions whose state is loaded. */
    public List<ShareStatus> status() {
        List<ShareStatus> all = new ArrayList<>();
        // One that finds its leadership gone leaves the map.
        for (SharePartition partition : List.copyOf(partitions.values())) {
            ShareStatus status = partition.status();
            if (status != null) {
                all.add(status);
            }
        }
        return all;
    }

    /** One share partition; null unless its state is loaded. */
    public @Nullable ShareStatus status(SharePartitionKey key) {
        SharePartition partition = find(key);
        return partition == null ? null : partition.status();
    }

    /** A total since the broker's start; any thread may ask. */
    public long count(ShareCount what) {
        return ports.counts().get(what);
    }

    private @Nullable SharePartition find(SharePartitionKey key) {
        ports.loop().assertOnLoop();
        SharePartition partition = partitions.get(key);
        return partition != null && partition.isLive() ? partition : null;
    }

    /** @throws ApiException if this broker does not lead the partition */
    SharePartition open(SharePartitionKey key, TopicPartition id) {
        SharePartition partition = find(key);
        if (partition == null) {
            partition = new SharePartition(key, requireLeader(key, id), ports, () -> partitions.remove(key));
            partitions.put(key, partition);
            partition.load();
        }
        return partition;
    }

    private Partition requireLeader(SharePartitionKey key, TopicPartition id) {
        Partition partition = shard.require(id);
        Uuid topicId = partition.log().topicId();
        if (topicId != null && !topicId.equals(key.topicId())) {
            throw new ApiException(ErrorCode.UNKNOWN_TOPIC_ID);
        } else if (!(partition.role() instanceof Role.Leader)) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        return partition;
    }
}
