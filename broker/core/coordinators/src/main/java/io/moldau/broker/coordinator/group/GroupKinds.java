package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.Objects;

/**
 * The kinds of group that a shard serves. Owned by the partition's loop.
 *
 * @param all in the order of their registration
 */
record GroupKinds(StoredGroups stored, List<GroupKind> all) {

    /** Stands in for a kind that this broker lacks: it writes nothing, so a broker that has it finds its groups intact. */
    private record Unserved(String type) implements GroupKind {
        @Override
        public boolean hasOffsets() {
            return false;
        }
    }

    /** The kind of a group in the log; classic for an unknown one. */
    GroupKind of(String id) {
        String type = stored.typeOf(id);
        for (GroupKind kind : all) {
            if (kind.type().equals(type)) {
                return kind;
            }
        }
        return new Unserved(type);
    }

    ErrorCode commitToUnknownGroup(int version, boolean inTransaction) {
        return all.stream()
                .map(kind -> kind.commitToUnknownGroup(version, inTransaction))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(ErrorCode.ILLEGAL_GENERATION);
    }
}
