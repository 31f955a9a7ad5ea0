package io.moldau.broker.partition;

/** Fetches records for the followers of one loop. On that loop only. */
public interface ReplicaFetchers {

    /**
     * Fetches for a replica from this leader, from the end of the replica's log on. Replaces an earlier call for the
     * partition.
     *
     * @param leaderEpoch the epoch to fetch under
     */
    void follow(FollowerLog replica, int leader, int leaderEpoch);

    /**
     * Stops fetching for a replica; responses in flight no longer change its log. Does nothing if there is no fetcher
     * for it.
     */
    void stop(FollowerLog replica);
}
