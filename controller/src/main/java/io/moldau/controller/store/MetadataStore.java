package io.moldau.controller.store;

import java.util.List;
import java.util.function.Consumer;

/**
 * The port to the cluster's persistent state: a tree of small versioned nodes.
 *
 * <p>Asynchronous: all methods are called on the store's loop, none blocks, and every callback, watch and session event
 * runs on that loop. Requests take effect, and their callbacks run, in the order of the calls, until the connection
 * breaks.
 *
 * <p>A watch has no data: it runs at most once, some time after the first change since the read that set it. Its owner
 * then reads again and sets the next watch. No change is missed that way, though several may appear as one. A watch may
 * also run without a change. Watches end with their session.
 */
public interface MetadataStore extends StoreReads, AutoCloseable {

    /**
     * Begins the first session. Called once, before any other method.
     *
     * @param listener receives all events of this and later sessions; the first event comes when the store can be
     *     reached, which may take minutes
     */
    void start(Consumer<SessionEvent> listener);

    /** The current or last session; 0 before the first. A node with this owner was created by this broker. */
    long sessionId();

    /**
     * Changes whenever watches have to be set again. The id of the session does not always: ZooKeeper may continue a
     * session, without its watches, after an outage.
     */
    default long watchEpoch() {
        return sessionId();
    }

    /**
     * Commits all of {@code ops} or none, in one transaction. The results are in the order of the operations.
     *
     * @param ops at least one; {@link TransactionSize} bounds what fits into one
     */
    void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done);

    /** Ends the session, and with it this broker's ephemeral nodes. Outstanding callbacks may or may not run. */
    @Override
    void close();
}
