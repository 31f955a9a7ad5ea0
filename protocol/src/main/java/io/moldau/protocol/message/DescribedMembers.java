package io.moldau.protocol.message;

import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.MemberStatus.Progress;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Assignment;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Member;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Interprets the members in a response to ConsumerGroupDescribe or ShareGroupDescribe, for the admin library and the relations alike. */
public final class DescribedMembers {

    private static final int AWAY_EPOCH = -2;
    private static final int CLASSIC_TYPE = 0;

    private DescribedMembers() {}

    /** The partitions, in order. */
    public static List<TopicPartition> partitions(Assignment assignment) {
        return assignment.topicPartitions().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(number -> new TopicPartition(topic.topicName(), number)))
                .sorted()
                .toList();
    }

    /** The status of a member of a group whose target has the epoch {@code targetEpoch}. */
    public static MemberStatus status(Member member, int targetEpoch) {
        // These include the partitions that the member is revoking.
        List<TopicPartition> owned = partitions(member.assignment());
        List<TopicPartition> target = partitions(member.targetAssignment());
        Set<TopicPartition> kept = Set.copyOf(target);
        List<TopicPartition> unreleased =
                owned.stream().filter(partition -> !kept.contains(partition)).toList();
        Progress progress;
        if (member.memberEpoch() == AWAY_EPOCH) {
            progress = Progress.AWAY;
        } else if (!unreleased.isEmpty()) {
            progress = Progress.REVOKING;
        } else if (member.memberEpoch() < targetEpoch) {
            progress = Progress.BEHIND;
        } else {
            progress = owned.size() < target.size() ? Progress.WAITING : Progress.SETTLED;
        }
        return new MemberStatus(
                member.memberEpoch(),
                member.memberType() < 0 ? null : Boolean.valueOf(member.memberType() == CLASSIC_TYPE),
                orNull(member.rackId()),
                member.subscribedTopicNames().stream().sorted().toList(),
                orNull(member.subscribedTopicRegex()),
                target,
                unreleased,
                progress);
    }

    /** The status of a member of a share group. It has nothing to release, so its target is what it is assigned. */
    public static MemberStatus status(ShareGroupDescribeResponse.Member member, int targetEpoch) {
        return new MemberStatus(
                member.memberEpoch(),
                false,
                orNull(member.rackId()),
                member.subscribedTopicNames().stream().sorted().toList(),
                null,
                member.assignment().topicPartitions().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(number -> new TopicPartition(topic.topicName(), number)))
                        .sorted()
                        .toList(),
                List.of(),
                member.memberEpoch() < targetEpoch ? Progress.BEHIND : Progress.SETTLED);
    }

    /** Brokers send both null and an empty text for none. */
    private static @Nullable String orNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }
}
