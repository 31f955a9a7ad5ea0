package io.moldau.broker.coordinator.group.record;

import io.moldau.protocol.message.ConsumerAssignment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One generation of a group, as it is in the log.
 *
 * @param protocolType the type of the group, such as {@code consumer} or {@code connect}; may be empty
 * @param generation its number
 * @param protocol the assignor that the members chose, null without members
 * @param leader the member that made the assignments, null without members
 * @param storedAtMs wall time, or −1 in a record of an old coordinator
 * @param members empty after the last member has left
 */
public record StoredGroup(
        String protocolType,
        int generation,
        @Nullable String protocol,
        @Nullable String leader,
        long storedAtMs,
        List<StoredMember> members) {

    public StoredGroup {
        members = List.copyOf(members);
    }

    /**
     * The record that stands for a group of the consumer protocol without members. Kafka with ZooKeeper and Moldau 0.4.0
     * read it as an empty group, keep its offsets for the retention time from {@code nowMs}, and replace or delete it
     * when they change the group. They store no generation 0 themselves.
     */
    public static StoredGroup placeholder(long nowMs) {
        return new StoredGroup(ConsumerAssignment.PROTOCOL_TYPE, 0, null, null, nowMs, List.of());
    }

    /**
     * The placeholder that records of the consumer protocol may follow. Kafka 4 fails to load the partition if they
     * follow a classic record that has a type.
     */
    public static StoredGroup openPlaceholder(long nowMs) {
        return new StoredGroup("", 0, null, null, nowMs, List.of());
    }

    /** The type of the group, also if this is a placeholder without one. */
    public String groupType() {
        return isPlaceholder() ? ConsumerAssignment.PROTOCOL_TYPE : protocolType;
    }

    boolean isPlaceholder() {
        return generation == 0 && members.isEmpty();
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }
}
