package io.moldau.controller.store.raft;

/**
 * The quorum as one broker last saw it, for metrics.
 *
 * @param role leader, follower, observer, or unattached while no leader is known: the words of Kafka's raft-metrics
 * @param leaderId −1 if none is known
 * @param term of that leader
 * @param appliedIndex of the last command in this broker's state
 * @param offlineVoters the voters that this broker does not hear; one that has lost its log is among them
 * @param refusingVoters those of them whose brokers refuse connections, or run as other members
 */
public record QuorumView(
        String role, int leaderId, int term, long appliedIndex, int voters, int offlineVoters, int refusingVoters) {
    static final QuorumView NONE = new QuorumView("unattached", -1, 0, 0, 0, 0, 0);

    /** Whether so many voters have stopped that nothing can be committed. */
    public boolean lacksMajority() {
        return voters - refusingVoters <= voters / 2;
    }
}
