package io.moldau.broker.coordinator.group.common;

import io.moldau.protocol.api.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The groups of a shard that have members or pending members. All other groups are only in the state of the log. */
public final class Groups {

    private final Map<String, Group> byId = new HashMap<>();

    /** The group, if it has members or pending members. */
    @Nullable
    public Group find(String id) {
        return byId.get(id);
    }

    /** The group, if it has members. */
    @Nullable
    public Group findWithMembers(String id) {
        Group group = byId.get(id);
        return group == null || group.isEmpty() ? null : group;
    }

    /** Adds a group whose id is not in use. */
    public void add(String id, Group group) {
        byId.put(id, group);
    }

    /** Removes a group, unless another one has its id by now. */
    public void remove(String id, Group group) {
        byId.remove(id, group);
    }

    /** A copy, because an action on a group may unload it. */
    public List<Group> all() {
        return List.copyOf(byId.values());
    }

    /** Ends all groups, because this broker no longer leads the partition. */
    public void end() {
        byId.values().forEach(group -> group.end(ErrorCode.NOT_COORDINATOR));
        byId.clear();
    }
}
