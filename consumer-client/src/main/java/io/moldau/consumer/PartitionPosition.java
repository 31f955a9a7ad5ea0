package io.moldau.consumer;

import io.moldau.consumer.fetch.EndOffsets;
import io.moldau.consumer.fetch.StartPosition;
import io.moldau.protocol.api.TopicPartition;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The position of one assigned partition: what the user reads next. User's thread only. */
final class PartitionPosition {

    static final int NO_EPOCH = -1;
    private static final long UNKNOWN = -1;

    private final TopicPartition name;

    /** Written by the loop. */
    private final EndOffsets ends = new EndOffsets();

    /** Number of the last seek; events of earlier ones are dropped. */
    private int generation;

    private long offset = UNKNOWN;

    /** The leader epoch of the last record that was read since the seek. */
    private int leaderEpoch = NO_EPOCH;

    /** Whether fetching has begun since the assignment. If not, the next poll decides where. */
    private boolean started;

    private boolean paused;
    private boolean revoking;
    private @Nullable ConsumeException failure;
    private boolean failureThrown;

    PartitionPosition(TopicPartition name) {
        this.name = name;
    }

    TopicPartition name() {
        return name;
    }

    EndOffsets ends() {
        return ends;
    }

    int generation() {
        return generation;
    }

    /** Begins a generation, at a known offset or at one that the loop looks up. */
    void becomeStarted(int newGeneration, StartPosition start) {
        generation = newGeneration;
        started = true;
        failure = null;
        offset = start instanceof StartPosition.At at ? at.offset() : UNKNOWN;
        leaderEpoch = NO_EPOCH;
    }

    boolean isStarted() {
        return started;
    }

    void advance(long nextOffset, int epoch) {
        offset = nextOffset;
        leaderEpoch = epoch;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** The offset of the next record to return; empty while it is looked up. */
    OptionalLong offset() {
        return offset == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    void becomeFailed(ConsumeException cause) {
        failure = cause;
        failureThrown = false;
    }

    @Nullable
    ConsumeException failure() {
        return failure;
    }

    /** The failure if it has not been returned here before. */
    @Nullable
    ConsumeException takeNewFailure() {
        ConsumeException taken = failureThrown ? null : failure;
        failureThrown |= failure != null;
        return taken;
    }

    /** Whether polls may return its records. */
    boolean isReadable() {
        return !paused && !revoking;
    }

    /** Polls return no more records, because the commit before the revocation would not cover them. */
    void becomeRevoking() {
        revoking = true;
    }

    boolean isPaused() {
        return paused;
    }

    void setPaused(boolean paused) {
        this.paused = paused;
    }

    /** Offsets between the position and the end that this consumer may read; empty while either is unknown. */
    OptionalLong lag(boolean readCommitted) {
        long end = ends.end(readCommitted);
        return offset == UNKNOWN || end == EndOffsets.UNKNOWN
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, end - offset));
    }
}
