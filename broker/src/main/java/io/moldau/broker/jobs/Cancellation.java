package io.moldau.broker.jobs;

import java.util.Optional;
import java.util.function.Consumer;

/** What happens when an operator cancels a job. Runs on the job's loop. */
@FunctionalInterface
public interface Cancellation {
    /**
     * Stops the work, or refuses to.
     *
     * @param refusal receives, once and on the job's loop, why the job continues; empty if the job has stopped
     */
    void request(Consumer<Optional<String>> refusal);

    /** For work that can stop at any time. */
    static Cancellation by(Runnable stop) {
        return refusal -> {
            // The job counts as cancelled before the work reports its own end.
            refusal.accept(Optional.empty());
            stop.run();
        };
    }

    /** For work that must not stop. */
    static Cancellation refused(String reason) {
        return refusal -> refusal.accept(Optional.of(reason));
    }
}
