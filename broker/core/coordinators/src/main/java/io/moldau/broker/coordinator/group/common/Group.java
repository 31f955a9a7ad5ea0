package io.moldau.broker.coordinator.group.common;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import java.util.Map;

/**
 * A group in memory, of any type: all that offsets, expiry, deletion and administrators know of it. Owned by the
 * partition's loop.
 */
public interface Group {

    /** Kafka's name for the state of a group without members. */
    String EMPTY = "Empty";

    /** Kafka's name for the state of a group that does not exist. */
    String DEAD = "Dead";

    /** The id, type, protocol type and state; the cost does not grow with the members. */
    ListedGroup summary();

    /** The summary with the assignor, and with the members if the group is classic. */
    DescribedGroup describe();

    /** The number that grows with each rebalance: the generation of a classic group, or the epoch of another. */
    int epoch();

    /**
     * The members that have to take a step within their rebalance timeout, by id, with the milliseconds that are left:
     * negative for an overdue one. Only the consumer protocol times each member.
     */
    default Map<String, Long> awaitedMembers() {
        return Map.of();
    }

    /** Whether the group has no members; it may have pending members. */
    boolean isEmpty();

    /** Whether a member may consume the topic: true also if the subscriptions are unknown. */
    boolean subscribesTo(String topic);

    /** Whether the offsets of topics that no member subscribes to may expire now. */
    boolean letsOffsetsExpire();

    /**
     * Checks whether a client may commit offsets, and returns NONE or the error for it. May renew a member's session.
     *
     * @param version of OffsetCommit; without meaning in a transaction
     * @param inTransaction whether the offsets belong to a transaction
     */
    ErrorCode validateCommit(OffsetCommitRequest request, int version, boolean inTransaction);

    /** Writes again what the log has refused and no client will repeat. The group may then leave {@link Groups}. */
    void retryStoring();

    /** Ends the group on this broker, and answers every parked request with the reason. */
    void end(ErrorCode reason);
}
