package io.moldau.admin;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The levels of a cluster's features (KIP-584). Safe from any thread; results fail as those of {@link Admin} do.
 */
public interface FeatureAdmin {

    /**
     * A feature as one broker offers it to clients.
     *
     * @param lowest the lowest level that the broker supports
     * @param highest the highest level that the broker supports
     * @param level the level in force; 0 for off
     * @param epoch orders the answers of brokers; −1 if the broker has none
     */
    record Offer(String name, int lowest, int highest, int level, long epoch) {}

    /** What one broker offers, sorted by name; nothing if it is Kafka with ZooKeeper. Needs no permission. */
    CompletableFuture<List<Offer>> offers();

    /**
     * Every feature that a live broker knows, sorted by name. Asks each live broker, and leaves out one that does not
     * answer within five seconds. Needs the permission to describe the cluster's settings.
     */
    CompletableFuture<List<FeatureDescription>> describe();

    /**
     * Stores a level that is at least the present one. Fails while a live broker does not know it.
     *
     * @param validateOnly whether to check the change without storing it
     */
    CompletableFuture<Void> raise(String feature, int level, boolean validateOnly);

    /**
     * Stores a level that is at most the present one; 0 turns the feature off. Succeeds beside Kafka's brokers as well.
     *
     * @param validateOnly whether to check the change without storing it
     */
    CompletableFuture<Void> lower(String feature, int level, boolean validateOnly);
}
