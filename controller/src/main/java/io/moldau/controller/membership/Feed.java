package io.moldau.controller.membership;

import io.moldau.controller.store.Outcome;
import java.util.function.Consumer;

/** Watches a part of the store through all sessions. {@link BrokerLifecycle} calls it, on the store's loop. */
public interface Feed {

    /**
     * Reads everything and follows the changes from then on. Called at the start of each session, and again after a
     * failure.
     *
     * @param done runs when everything is read and applied, or a read has failed
     */
    void start(Consumer<Outcome<Boolean>> done);

    /** Repeats the reads that failed: the connection to the store is back, and the session never ended. */
    void resume();
}
