package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/**
 * What the leader of a partition is delivering to a share group at one moment.
 *
 * @param locks how many records the members hold
 * @param lockLimit how many records may be in flight
 * @param oldest the record that holds the start offset back; null if none is in flight
 */
public record ShareDeliveries(
        int locks, int lockLimit, @Nullable Oldest oldest) {
    /**
     * The first record that a group is not done with.
     *
     * @param state {@code acquired} while a member holds it, {@code archiving} until its dead letter is written,
     *     {@code available} until it is delivered again, and {@code acknowledged} or {@code archived} until that is
     *     stored
     * @param deliveryCount how often it was delivered
     * @param memberId who holds it; null if no member does
     * @param forMs how long it has been in this state
     * @param leftMs what is left of its lock or its back-off; null without one
     */
    public record Oldest(
            long offset,
            String state,
            int deliveryCount,
            @Nullable String memberId,
            long forMs,
            @Nullable Long leftMs) {}
}
