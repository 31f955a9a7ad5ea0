package io.moldau.broker.share.watch;

import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.GroupStatus;
import io.moldau.broker.coordinator.group.record.StoredShareState;
import io.moldau.broker.coordinator.group.share.ShareGroups;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.snapshot.CoordinatorRelations;
import io.moldau.broker.snapshot.CoordinatorRelations.AssignmentRow;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.View;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The relations over the share groups that this broker coordinates. Any thread. */
public record ShareGroupRelations(CoordinatorRelations coordinators, Coordinators<GroupShard> groups) {

    public List<Source<?>> sources() {
        return List.of(
                coordinators.described(groups, shareAssignments(), ShareGroupRelations::shareAssignmentsOf),
                new Source<>(
                        shareOffsets(),
                        Scope.EACH_BROKER,
                        () -> coordinators.collect(
                                groups, shard -> ShareGroups.of(shard).states().all())));
    }

    /** Apart from those of other groups, in which a partition has one owner. */
    private static Stream<AssignmentRow> shareAssignmentsOf(GroupStatus status) {
        return status.share() == null ? Stream.empty() : CoordinatorRelations.partitionsOf(status);
    }

    private static View<AssignmentRow> shareAssignments() {
        return View.<AssignmentRow>named(
                        "share_assignments", "A partition from which a member of a share group may fetch")
                .text("group_id", "The name of the group", row -> row.member().group())
                .text("member_id", "The id of the member", row -> row.member().memberId())
                .partition(AssignmentRow::partition);
    }

    private static View<Map.Entry<SharePartitionKey, StoredShareState>> shareOffsets() {
        return View.<Map.Entry<SharePartitionKey, StoredShareState>>named(
                        "share_offsets", "What the coordinator of a share group has stored of a partition")
                .text("group_id", "The name of the group", row -> row.getKey().group())
                .partition(row ->
                        new TopicPartition(row.getValue().topic(), row.getKey().partition()))
                .integer(
                        "start_offset",
                        "The group is done with every record below it; null until it has begun",
                        row -> {
                            long offset = row.getValue().state().startOffset();
                            return offset == ShareState.UNSET ? null : Long.valueOf(offset);
                        })
                .integer(
                        "done",
                        "How many records after it the group is done with",
                        row -> row.getValue().state().done())
                .timestamp(
                        "stored_at",
                        "When it was stored last",
                        row -> row.getValue().storedAtMs());
    }
}
