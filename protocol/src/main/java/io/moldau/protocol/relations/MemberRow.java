package io.moldau.protocol.relations;

import io.moldau.protocol.api.MemberStatus;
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
        List<TopicPartition> assignment,
        @Nullable MemberStatus status,
        boolean isShare) {
    public static final View<MemberRow> VIEW = View.<MemberRow>named("members", "A member of a group")
            .text("group_id", "The name of the group", MemberRow::group)
            .text("member_id", "Its id in the group", MemberRow::memberId)
            .text("instance_id", "The group.instance.id of a static member", MemberRow::instanceId)
            .text("client_id", "Its client.id", MemberRow::clientId)
            .text("host", "Its address, as the coordinator sees it", MemberRow::host)
            .integer(
                    "partitions",
                    "How many partitions it owns; 0 during a classic rebalance",
                    row -> row.assignment.size())
            .text("type", "The protocol that it speaks: classic, consumer or share", MemberRow::type)
            .integer(
                    "epoch",
                    "Its epoch. Null in a classic group, like the further columns",
                    ofStatus(MemberStatus::epoch))
            .text(
                    "progress",
                    "Towards its target: settled, revoking, behind, waiting or away",
                    ofStatus(MemberStatus::progress))
            .text("rack", "Its client.rack", ofStatus(MemberStatus::rack))
            .text("pattern", "The regular expression that it subscribes to", ofStatus(MemberStatus::pattern))
            .integer(
                    "target_partitions",
                    "How many partitions it is to own",
                    ofStatus(status -> status.target().size()))
            .integer(
                    "unreleased_partitions",
                    "How many partitions it owns beyond its target",
                    ofStatus(status -> status.unreleased().size()));

    /** A member of a group that is no share group. */
    public MemberRow(
            String group,
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String host,
            List<TopicPartition> assignment,
            @Nullable MemberStatus status) {
        this(group, memberId, instanceId, clientId, host, assignment, status, false);
    }

    /** The protocol that the member speaks; null if the broker does not say. */
    public @Nullable String type() {
        if (isShare) {
            return "share";
        }
        Boolean isClassic = status == null ? Boolean.TRUE : status.isClassic();
        return isClassic == null ? null : isClassic ? "classic" : "consumer";
    }

    /** A column that is null in a classic group. */
    public static <V> View.Getter<MemberRow, V> ofStatus(View.Getter<MemberStatus, V> value) {
        return row -> row.status == null ? null : value.get(row.status);
    }
}
