package io.moldau.controller.store;

/** An event of the session with the store. */
public sealed interface SessionEvent {

    /**
     * A session began: the first, or the next after {@link Lost}. Watches and ephemeral nodes have to be created again.
     */
    record Established(long sessionId) implements SessionEvent {}

    /** The connection is lost and the session may still be alive: requests fail until another event follows. */
    record Suspended() implements SessionEvent {}

    /** The same session has a connection again: ephemeral nodes and watches still exist. */
    record Resumed(long sessionId) implements SessionEvent {}

    /**
     * The session ended: its watches are gone, and its ephemeral nodes are deleted or will be soon. A process that
     * cannot reach the store reports this by itself. If the store has kept the session, {@link Established} then has
     * the same id, and finds those nodes as its own.
     */
    record Lost() implements SessionEvent {}

    /** A connection has completed SASL. After a failure the store abandons the session, and tries a new one. */
    record Authentication(boolean succeeded) implements SessionEvent {
        /** Explains a failure to the operator. */
        public static final String FAILURE =
                "authentication with ZooKeeper failed: check the JAAS section Client, and that the ensemble offers SASL";
    }

    /**
     * The store accepts sessions, but its release lacks what a broker needs: no commit will be answered.
     *
     * @param problem names the release and the remedy
     */
    record TooOld(String problem) implements SessionEvent {}

    /** Whether this event leaves the session as it is. */
    default boolean isNotice() {
        return this instanceof Authentication || this instanceof TooOld;
    }
}
