package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/**
 * One partition in the session of one member. It keeps the share partition in memory, and finds the next one after a
 * change of leader or a reset. Every method runs on the partition's loop.
 */
public final class Attachment {
    private final ShareShard shard;
    private final SharePartitionKey key;
    private final TopicPartition id;
    final String member;

    private @Nullable SharePartition partition;

    /** The member gets no records before the write with this sequence is stored. */
    long afterWrite;

    /** How many records its last fetch could take, and when it asked. */
    int wanted;

    long askedMs;

    /** Present while it waits, and until it is notified that its turn has come. */
    @Nullable
    Runnable wake;

    /** Whether it was woken, and has yet to come for its records. */
    boolean hasTurn;

    /** Null while one record is enough. */
    private @Nullable ByteMinimum minimum;

    /** This partition's part of the bytes that are ready for {@link #minimum}. */
    private long readyBytes;

    Attachment(ShareShard shard, SharePartitionKey key, TopicPartition id, String member) {
        this.shard = shard;
        this.key = key;
        this.id = id;
        this.member = member;
    }

    /** Makes {@link #acquire} lock nothing until the fetch has this minimum; null if one record is enough. */
    public void expect(@Nullable ByteMinimum ofFetch) {
        if (ofFetch != minimum) {
            minimum = ofFetch;
            readyBytes = 0;
        }
    }

    /** Whether the member has to wait for the delivery state or the disk, even if there are records. */
    public boolean isLoading() {
        return partition != null && partition.isLoadingFor(this);
    }

    /**
     * Locks records for the member, and ends its wait. Never blocks: the result is empty while the state or the records
     * are loaded. The caller sends what it gets.
     */
    public Acquired acquire(AcquireLimits limits) {
        SharePartition current = partition;
        if (current == null || !current.isLive()) {
            ErrorCode error = current == null ? ErrorCode.NONE : current.failure();
            detach();
            if (error != ErrorCode.NONE) {
                return Acquired.failed(error);
            }
            try {
                current = shard.open(key, id);
            } catch (ApiException e) {
                return Acquired.failed(e.error());
            }
            partition = current;
            current.attach(this);
        }
        return current.acquire(this, limits);
    }

    /**
     * Waits until it is worth acquiring again. To be called in the task of an empty {@link #acquire}.
     *
     * @param onTurn runs at most once, in a later task. Records are then kept for this member until it calls {@link
     *     #acquire}, {@link #stopWaiting} or {@link #detach}
     */
    public void await(Runnable onTurn) {
        wake = onTurn;
        if (partition != null && partition.isLive()) {
            partition.settle();
        } else {
            giveTurn(shard.loop());
        }
    }

    /** Ends the wait, if there is one, and passes the turn on. */
    public void stopWaiting() {
        boolean hadTurn = hasTurn;
        wake = null;
        hasTurn = false;
        if (hadTurn && partition != null) {
            partition.settle();
        }
    }

    /** Ends the wait and lets the share partition go. The member keeps its locks. */
    public void detach() {
        SharePartition current = partition;
        partition = null;
        stopWaiting();
        if (current != null) {
            current.detach(this);
        }
    }

    boolean countsBytes() {
        return minimum != null && !minimum.isZero();
    }

    boolean waitsOnlyForLoading() {
        return minimum != null && minimum.isZero();
    }

    boolean hasMinimum() {
        return minimum == null || minimum.isReached();
    }

    /** Notes what the partition has ready. With all the records that the fetch may take, a wait gains nothing. */
    void offer(long records, long bytes) {
        if (minimum != null) {
            long counted = records > 0 && records >= wanted ? Integer.MAX_VALUE : bytes;
            minimum.add(counted - readyBytes);
            readyBytes = counted;
        }
    }

    boolean isWaiting() {
        return wake != null && !hasTurn;
    }

    void giveTurn(Loop loop) {
        hasTurn = true;
        loop.execute(() -> {
            Runnable waiter = wake;
            if (hasTurn && waiter != null) {
                wake = null;
                waiter.run();
            }
        });
    }
}
