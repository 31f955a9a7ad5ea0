package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import java.util.function.Consumer;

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

    /** Keeps the connection to the leader of a follower that rests, for its calls. */
    void beginRest(TopicPartition partition, int leader);

    /** Undoes {@link #beginRest}. */
    void endRest(TopicPartition partition, int leader);

    /**
     * Asks the leaders for their {@link FollowerCalls}, which {@code onCall} receives.
     *
     * @param loops how many loops with partitions this broker has; 0 stops asking
     */
    void listen(int loops, Consumer<TopicPartition> onCall);
}
