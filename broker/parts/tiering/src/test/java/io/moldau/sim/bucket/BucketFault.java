package io.moldau.sim.bucket;

import io.moldau.sim.bucket.BucketRequest.Kind;

/** What can happen to a request. A fault strikes when the request, or the end of an upload, reaches the bucket. */
public enum BucketFault {
    /** It has no effect, and fails after {@link SimObjectStore#DEADLINE_MS}. */
    DOWN,
    /** It has no effect, and fails at once. */
    FAILING,
    /** It has no effect, and fails after the client's own repetitions, {@link SimObjectStore#THROTTLED_MS} later. */
    THROTTLING,
    /** It takes effect, and fails. */
    LOST_ANSWER,
    /** A write fails at once, and takes effect up to {@link SimObjectStore#MAX_LATE_MS} later. */
    LATE_EFFECT,
    /** A conditional write takes effect, and the client's repetition of it is refused. */
    FALSE_REFUSAL,
    /** An upload fails after {@link SimObjectStore#DEADLINE_MS}, and its parts stay until somebody aborts it. */
    UNFINISHED,
    /** It waits until the fault ends, beyond any deadline: a story can act in the middle of a request. */
    HELD,
    /** It takes effect, and its answer waits until the fault ends. */
    HELD_ANSWER;

    boolean canStrike(Kind kind) {
        return switch (this) {
            case LATE_EFFECT -> kind.writes();
            case FALSE_REFUSAL -> kind == Kind.PUT_IF;
            case UNFINISHED -> kind == Kind.UPLOAD;
            default -> true;
        };
    }
}
