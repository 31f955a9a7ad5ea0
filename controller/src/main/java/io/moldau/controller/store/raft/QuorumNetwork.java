package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;

/** The port through which a broker sends messages to others. They may be lost, late or doubled. On the store's loop. */
public interface QuorumNetwork {
    /** Receives hints, on which the safety of the log does not depend; never during {@link #send}. */
    interface Listener {
        /** A connection has opened: earlier messages may be lost. */
        void onConnected(HostPort address);

        /** No process listens at an address to which messages were sent lately. */
        void onRefused(HostPort address);

        /** The broker at an address has refused a message, because it is in another quorum or cluster. */
        void onRejected(HostPort address);
    }

    /** Called once, before the first message. */
    void start(Listener listener);

    /** Sends a message, which must not be changed afterwards. */
    void send(HostPort address, byte[] message);

    /**
     * The same with a second message that older brokers do not know and do not get. The others get both or neither, and
     * the preface first.
     */
    void send(HostPort address, byte[] preface, byte[] message);

    /** Closes the connections and drops the messages that wait. */
    void close();
}
