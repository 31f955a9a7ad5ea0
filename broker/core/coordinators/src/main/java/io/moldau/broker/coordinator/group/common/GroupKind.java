package io.moldau.broker.coordinator.group.common;

import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The groups of one type in one shard: all that the shard knows of that type. A group with members is a {@link Group} in
 * {@link Groups}; the kind answers for what is in the log. A method that takes a group gets only those for which {@link
 * StoredGroups#typeOf} names this kind. Owned by the partition's loop.
 */
public interface GroupKind {

    /** Creates a kind for each shard that begins, on its loop. */
    @FunctionalInterface
    interface Factory {
        GroupKind create(ShardContext context, Groups groups);
    }

    /** Kafka's name for this type of group. */
    String type();

    /** Loads every group that has members in the log, after the kinds that were registered earlier. */
    default void restore() {}

    /** Brings the groups in line with the levels of the features, which have changed. */
    default void tidy() {}

    /** Cancels the kind's own timers, before its groups end. */
    default void stop() {}

    /** The ids of its groups in the log. The classic kind names none: it has all that remain. */
    default List<String> ids() {
        return List.of();
    }

    /** The stored epoch or generation of a group. */
    default int epoch(String id) {
        return 0;
    }

    /** The protocol type of a group that has no stored generation to tell it. */
    default String protocolType() {
        return type();
    }

    /** The immutable answer of the kind's own API, if it has one. It may include records that are not replicated. */
    default @Nullable Object describe(String id) {
        return null;
    }

    /** The records that delete a group, after those of its offsets. */
    default List<GroupRecord> tombstones(String id) {
        return List.of();
    }

    /**
     * The tombstones of what the kind keeps of deleted topics, apart from offsets.
     *
     * @param deletedAtMs the wall time of each topic's last deletion
     */
    default List<GroupRecord> orphans(Map<String, Long> deletedAtMs) {
        return List.of();
    }

    /** Whether its groups have committed offsets. If not, a commit or a deletion of offsets finds no group. */
    default boolean hasOffsets() {
        return true;
    }

    /** The error for a client that fetches the offsets of a group, or NONE. */
    default ErrorCode validateFetch(OffsetFetchRequestGroup request) {
        return ErrorCode.NONE;
    }

    /** The error for a member that commits to a group that no kind has; null leaves that to the next kind. */
    default @Nullable ErrorCode commitToUnknownGroup(int version, boolean inTransaction) {
        return null;
    }
}
