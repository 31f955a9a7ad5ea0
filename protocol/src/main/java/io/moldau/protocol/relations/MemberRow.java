package io.moldau.protocol.relations;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One member of a group; {@link #VIEW} explains the components. */
public record MemberRow(
        String group,
        String memberId,
        @Nullable String instanceId,
        String clientId,
        String host,
        List<TopicPartition> assignment) {
    public static final View<MemberRow> VIEW = View.<MemberRow>named("members", "A member of a group")
            .text("group_id", "The name of the group", MemberRow::group)
            .text("member_id", "The id that the coordinator gave it", MemberRow::memberId)
            .text("instance_id", "The group.instance.id of a static member", MemberRow::instanceId)
            .text("client_id", "Its client.id", MemberRow::clientId)
            .text("host", "Its address, as the coordinator sees it", MemberRow::host)
            .integer("partitions", "How many partitions it owns; 0 during a rebalance", row -> row.assignment.size());
}
