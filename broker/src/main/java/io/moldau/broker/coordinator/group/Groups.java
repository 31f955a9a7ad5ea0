package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The groups of a shard that have members or pending members. All other groups are only in the state of the log. */
final class Groups {

    /** The limit for the pending members of all groups together. */
    static final int MAX_PENDING_MEMBERS = 100_000;

    private final ShardContext context;
    private final PendingMembers.Budget budget = new PendingMembers.Budget(MAX_PENDING_MEMBERS);
    private final Map<String, Group> byId = new HashMap<>();

    Groups(ShardContext context) {
        this.context = context;
    }

    /** Loads every group that has members in the log. */
    void restore() {
        List.copyOf(context.stored().storedGroups().entrySet()).forEach(each -> {
            if (!each.getValue().isEmpty()) {
                create(each.getKey(), each.getValue());
            }
        });
    }

    /** The group, if it has members or pending members. */
    @Nullable
    Group find(String id) {
        return byId.get(id);
    }

    /** The group, if it has members. */
    @Nullable
    Group findWithMembers(String id) {
        Group group = byId.get(id);
        return group == null || group.state() instanceof Empty ? null : group;
    }

    /** The group that a client wants to join. The caller unloads it if no client joins. */
    Group findOrCreate(String id) {
        Group group = byId.get(id);
        return group == null ? create(id, context.stored().group(id)) : group;
    }

    private Group create(String id, @Nullable StoredGroup stored) {
        Group group = new Group(id, stored, context, budget, unloaded -> byId.remove(id, unloaded));
        byId.put(id, group);
        return group;
    }

    /** Removes a group that is being deleted. */
    void delete(Group group) {
        byId.remove(group.id());
        group.becomeDead(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    /** A copy, because an action on a group may unload it. */
    List<Group> all() {
        return List.copyOf(byId.values());
    }

    /** Ends all groups, because this broker no longer leads the partition. */
    void end() {
        byId.values().forEach(group -> group.becomeDead(ErrorCode.NOT_COORDINATOR));
        byId.clear();
    }
}
