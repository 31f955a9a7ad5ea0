package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lists and deletes strays, and takes the single steps of an adoption. Futures fail as described in {@link Admin}, and
 * with UNSUPPORTED_VERSION on brokers of Kafka or of an earlier release.
 */
public interface StrayAdmin {

    /**
     * What one broker has.
     *
     * @param offlineLogDirs the log directories that it cannot read
     */
    record BrokerLogs(List<StoredLog> logs, List<String> offlineLogDirs) {}

    /** A partition from which the controller has taken the leader in this leader epoch. */
    record Suspended(TopicPartition partition, Uuid topicId, int leaderEpoch) {}

    /** All strays of a broker, and the logs of those of these partitions of which it has a replica. */
    CompletableFuture<BrokerLogs> describe(int broker, Collection<TopicPartition> replicas);

    /** Gives a stray an alias that follows it through every rename, and sets it aside if it lies in place. */
    CompletableFuture<Void> choose(StoredLog stray, String alias);

    /** Deletes a stray that is set aside, for good. */
    CompletableFuture<Void> discard(StoredLog stray);

    /**
     * Takes the leader of a partition away, until {@link #appoint} or an operator's unclean election.
     *
     * @param replicas the present ones and any to add; empty to leave them
     * @param aboveEpoch the new leader epoch is higher than this
     */
    CompletableFuture<Suspended> suspend(
            TopicPartition partition, Uuid topicId, List<Integer> replicas, int aboveEpoch);

    /** Sets the log of a replica aside, or deletes it if it is empty. The topic's settings must be unconfirmed. */
    CompletableFuture<Void> setAside(int broker, Suspended partition);

    /** Puts a stray that is set aside in the place of its broker's log. The topic's settings must be unconfirmed. */
    CompletableFuture<Void> adopt(StoredLog stray, Suspended partition);

    /** Makes a replica the leader and the only one in sync, and returns its leader epoch. */
    CompletableFuture<Integer> appoint(int broker, Suspended partition);
}
