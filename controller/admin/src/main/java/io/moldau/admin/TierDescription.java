package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/**
 * The two tiers of a partition, as its leader knows them.
 *
 * @param state {@code tiered}, {@code paused} or {@code returning}
 * @param startOffset the first offset in either tier
 * @param localStartOffset the first offset on the leader's disk
 * @param uploadedEnd the offset after the last record in the bucket; -1 if it is unknown
 * @param remoteBytes of the segments in the bucket; -1 if they are unknown
 * @param remoteSegments their number; -1 if they are unknown
 * @param lagBytes of the sealed segments that wait for their upload
 * @param failure the work on the bucket that fails, and why; null if none does
 */
public record TierDescription(
        String state,
        long startOffset,
        long localStartOffset,
        long uploadedEnd,
        long localBytes,
        long remoteBytes,
        int remoteSegments,
        long lagBytes,
        @Nullable String failure) {}
