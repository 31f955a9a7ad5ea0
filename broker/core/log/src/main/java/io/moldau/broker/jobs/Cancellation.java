package io.moldau.broker.jobs;

import java.util.Optional;

/**
 * What happens when an operator cancels a job.
 *
 * @param stop stops the work; runs on the job's loop, after the job has ended
 * @param refusal why the job continues instead
 */
public record Cancellation(Runnable stop, Optional<String> refusal) {
    /** For work that can stop at any time. */
    public static Cancellation by(Runnable stop) {
        return new Cancellation(stop, Optional.empty());
    }

    /** For work that must not stop. */
    public static Cancellation refused(String reason) {
        return new Cancellation(() -> {}, Optional.of(reason));
    }
}
