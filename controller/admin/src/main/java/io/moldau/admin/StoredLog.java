package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * A log on the disk of a broker, or in the bucket of a partition that it leads: a stray, or the log of a replica.
 *
 * @param directory its name in {@code logDir}
 * @param alias the name by which an operator has chosen it before it was renamed, or null
 * @param topicId {@link Uuid#ZERO} if the log has none
 * @param endOffset exclusive
 * @param highestEpoch the highest leader epoch that it knows, or -1
 * @param bytes of its segments
 * @param lastTimestampMs the time of its last batch, since the epoch, or -1
 * @param setAsideMs when its broker set it aside, since the epoch; -1 if that is unknown or it lies in place
 * @param reason why it is a stray; null for the log of a replica
 * @param remoteEndOffset the log has left its records below this offset to the bucket; -1 if it has left none
 */
public record StoredLog(
        int broker,
        String logDir,
        String directory,
        @Nullable String alias,
        TopicPartition partition,
        Uuid topicId,
        long startOffset,
        long endOffset,
        int highestEpoch,
        long bytes,
        long lastTimestampMs,
        long setAsideMs,
        @Nullable String reason,
        long remoteEndOffset) {

    /** A log that has all its records in one place. */
    public StoredLog(
            int broker,
            String logDir,
            String directory,
            @Nullable String alias,
            TopicPartition partition,
            Uuid topicId,
            long startOffset,
            long endOffset,
            int highestEpoch,
            long bytes,
            long lastTimestampMs,
            long setAsideMs,
            @Nullable String reason) {
        this(
                broker,
                logDir,
                directory,
                alias,
                partition,
                topicId,
                startOffset,
                endOffset,
                highestEpoch,
                bytes,
                lastTimestampMs,
                setAsideMs,
                reason,
                -1);
    }

    /** Whether it is a stray in the bucket, whose address {@link #logDir} is. */
    public boolean isInBucket() {
        return logDir.contains("://");
    }

    /** Whether only the bucket has its oldest records. */
    public boolean continuesInBucket() {
        return remoteEndOffset > startOffset;
    }

    /** Whether no replica uses it. */
    public boolean isStray() {
        return reason != null;
    }

    /** Whether it has no offset between its start and its end. */
    public boolean isEmpty() {
        return endOffset <= startOffset;
    }
}
