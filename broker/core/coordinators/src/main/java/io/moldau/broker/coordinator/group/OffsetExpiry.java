package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.CommittedOffset;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides which offsets have expired (KIP-211). The retention time begins when a group becomes empty. In a group with
 * members it begins with the commit and applies only to topics that no member subscribes to; in a group that never had
 * members it begins with the commit. An old client may have chosen another time for an offset. A group without members
 * is deleted with its last offset.
 */
final class OffsetExpiry {

    private final ShardContext context;
    private final Groups groups;
    private final GroupKinds kinds;

    OffsetExpiry(ShardContext context, Groups groups, GroupKinds kinds) {
        this.context = context;
        this.groups = groups;
        this.kinds = kinds;
    }

    /** The tombstones for the expired offsets of a group; none for most groups. */
    List<GroupRecord> expired(String id, long nowMs) {
        Group group = groups.findWithMembers(id);
        if (group != null) {
            return group.letsOffsetsExpire()
                    ? expired(id, group::subscribesTo, CommittedOffset::commitTimestampMs, nowMs)
                    : List.of();
        }
        StoredGroup stored = context.stored().group(id);
        if (stored != null && !stored.isEmpty()) {
            // The members have left, but the log refused that record, so it is not known how long the group has been
            // empty.
            return List.of();
        }
        return withGroup(id, expired(id, topic -> false, retainedSince(stored), nowMs));
    }

    /**
     * The tombstones for the committed offsets of a group in deleted topics.
     *
     * @param deletedAtMs by topic, the wall time up to which its offsets belong to the deleted topic
     */
    List<GroupRecord> ofTopics(String id, Map<String, Long> deletedAtMs) {
        List<GroupRecord> records = new ArrayList<>(0);
        context.stored().offsets(id).topics().forEach((topic, offsets) -> {
            if (deletedAtMs.containsKey(topic)) {
                offsets.forEach((partition, offset) -> {
                    if (isOfDeleted(topic, offset, deletedAtMs)) {
                        records.add(new OffsetTombstone(id, topic, partition));
                    }
                });
            }
        });
        return records.isEmpty() ? records : withGroup(id, records);
    }

    /** Like {@link #ofTopics}, for the offsets of all groups that wait in transactions. */
    List<GroupRecord> pendingOfTopics(Map<String, Long> deletedAtMs) {
        return context.stored().pendingOffsets().stream()
                .filter(pending -> isOfDeleted(pending.topic(), pending.offset(), deletedAtMs))
                .<GroupRecord>map(pending -> new OffsetTombstone(pending.group(), pending.topic(), pending.partition()))
                .distinct()
                .toList();
    }

    private static boolean isOfDeleted(String topic, CommittedOffset offset, Map<String, Long> deletedAtMs) {
        return offset.commitTimestampMs() <= deletedAtMs.getOrDefault(topic, Long.MIN_VALUE);
    }

    /** Appends the group's own tombstone to {@code offsets} if the group has no members and no other offsets. */
    List<GroupRecord> withGroup(String id, List<GroupRecord> offsets) {
        StoredGroup stored = context.stored().group(id);
        // A group without members is in memory only if it has pending members.
        boolean isPending = groups.find(id) != null;
        if (stored != null
                && stored.isEmpty()
                && !isPending
                && countCommitted(id, offsets) == context.stored().offsets(id).size()) {
            offsets.addAll(kinds.of(id).tombstones(id));
        }
        return offsets;
    }

    private long countCommitted(String id, List<GroupRecord> tombstones) {
        OffsetTable table = context.stored().offsets(id);
        return tombstones.stream()
                .filter(record -> record instanceof OffsetTombstone offset
                        && table.get(offset.topic(), offset.partition()) != null)
                .count();
    }

    /** The start of the retention time in a group without members: when its last member left, or else the commit. */
    private static ToLongFunction<CommittedOffset> retainedSince(@Nullable StoredGroup stored) {
        if (stored == null || stored.groupType().isEmpty() || stored.storedAtMs() < 0) {
            return CommittedOffset::commitTimestampMs;
        }
        long emptyMs = stored.storedAtMs();
        return offset -> emptyMs;
    }

    private List<GroupRecord> expired(
            String id, Predicate<String> subscribed, ToLongFunction<CommittedOffset> sinceMs, long nowMs) {
        List<GroupRecord> expired = new ArrayList<>(0);
        long retentionMs = context.config().offsetRetentionMs();
        context.stored().offsets(id).topics().forEach((topic, offsets) -> {
            if (!subscribed.test(topic)) {
                offsets.forEach((partition, offset) -> {
                    if (offset.isExpired(sinceMs.applyAsLong(offset), retentionMs, nowMs)
                            && !context.stored().isUnstable(id, topic, partition)) {
                        expired.add(new OffsetTombstone(id, topic, partition));
                    }
                });
            }
        });
        return expired;
    }
}
