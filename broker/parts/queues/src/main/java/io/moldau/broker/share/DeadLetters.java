package io.moldau.broker.share;

import io.moldau.broker.partition.Partition;
import java.util.List;
import java.util.function.Consumer;

/** Writes the dead letters of share groups (KIP-1191), for the partitions of one loop and on that loop. */
public interface DeadLetters {
    /**
     * Consecutive records that a group has given up.
     *
     * @param lastOffset inclusive
     * @param rejected true if a member has rejected them; false if they are over the delivery limit
     */
    record Letter(long firstOffset, long lastOffset, int deliveryCount, boolean rejected) {}

    /** Whether the group's settings name a topic for dead letters. */
    boolean areWantedBy(String group);

    /**
     * Makes one attempt to write dead letters, within a deadline. A letter may arrive twice.
     *
     * @param source the replica that has the records
     * @param done runs once, in a later task: with true if every in-sync replica has all these letters
     */
    void write(String group, Partition source, List<Letter> letters, Consumer<Boolean> done);
}
