package io.moldau.controller.store.raft;

import java.util.List;

/**
 * The quorum as its leader sees it.
 *
 * @param observers the brokers that copy the state and do not vote
 */
public record QuorumStatus(int leaderId, int term, long commitIndex, List<Progress> voters, List<Progress> observers) {
    /**
     * How far one broker has copied the log.
     *
     * @param silentMs since the leader last heard of it; −1 if it has not lately
     */
    public record Progress(Member member, long matchIndex, long silentMs) {}
}
