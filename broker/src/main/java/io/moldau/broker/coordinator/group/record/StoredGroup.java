package io.moldau.broker.coordinator.group.record;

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

    public boolean isEmpty() {
        return members.isEmpty();
    }
}
