package io.moldau.broker.replication;

/** Receives reports from followers whose leader seems to be dead, long before its ZooKeeper session expires. */
public interface SuspectReports {

    /**
     * A broker refused a connection: its process has ended or not started yet. Called on any partition loop, for each
     * attempt; a hint, not proof.
     */
    void refused(int brokerId);
}
