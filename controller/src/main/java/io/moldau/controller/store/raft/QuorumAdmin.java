package io.moldau.controller.store.raft;

import java.util.concurrent.CompletableFuture;

/**
 * What an operator may ask of the quorum, through any broker. Calls and callbacks run on the store's loop. Each future
 * completes in bounded time, exceptionally with an {@link ApiException} that says what to do.
 */
public interface QuorumAdmin {
    /** The quorum as its leader sees it. */
    CompletableFuture<QuorumStatus> describe();

    /**
     * Makes a running broker a voter, once it has copied the log. A voter of the same id that has lost its disk is
     * replaced. The voters reach the broker at its advertised inter-broker listener.
     */
    CompletableFuture<QuorumStatus> addVoter(int brokerId);

    /** Makes a voter, running or not, an observer. */
    CompletableFuture<QuorumStatus> removeVoter(int brokerId);
}
