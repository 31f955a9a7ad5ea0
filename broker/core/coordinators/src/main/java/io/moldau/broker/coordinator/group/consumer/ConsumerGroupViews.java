package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Assignment;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.Member;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.TopicPartitions;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Shows a group of the consumer protocol to administrators. Partitions of deleted topics are left out. Stateless. */
final class ConsumerGroupViews {
    private static final byte CLASSIC_MEMBER = 0;
    private static final byte CONSUMER_MEMBER = 1;

    private ConsumerGroupViews() {}

    private static String state(StoredConsumerGroup group) {
        if (group.size() == 0) {
            return Group.EMPTY;
        } else if (group.targetEpoch() < group.epoch()) {
            return "Assigning";
        }
        return group.isStable() ? "Stable" : "Reconciling";
    }

    static ListedGroup summary(String id, StoredConsumerGroup group) {
        return new ListedGroup(id, ConsumerAssignment.PROTOCOL_TYPE, state(group), ConsumerGroups.TYPE);
    }

    static DescribedGroup describe(
            String id, StoredConsumerGroup group, ConsumerProtocolConfig settings, MetadataImage image) {
        List<Member> members = new ArrayList<>(group.size());
        new TreeMap<>(group.members())
                .forEach((memberId, member) -> members.add(Member.builder()
                        .memberId(memberId)
                        .instanceId(member.instanceId())
                        .rackId(member.rackId())
                        .memberEpoch(group.assignment(memberId).epoch())
                        .clientId(member.clientId())
                        .clientHost(member.clientHost())
                        .subscribedTopicNames(member.subscribedTopicNames())
                        .subscribedTopicRegex(member.subscribedTopicRegex())
                        .assignment(assignment(group.assignment(memberId).partitions(), image))
                        .targetAssignment(assignment(group.target(memberId), image))
                        .memberType(member.classicMemberMetadata() == null ? CONSUMER_MEMBER : CLASSIC_MEMBER)
                        .build()));
        return DescribedGroup.builder()
                .groupId(id)
                .groupState(state(group))
                .groupEpoch(group.epoch())
                .assignmentEpoch(group.targetEpoch())
                .assignorName(Targets.assignor(group, settings))
                .members(members)
                .build();
    }

    /** What the group has in common with a classic one, without its members. */
    static DescribeGroupsResponse.DescribedGroup asClassic(
            String id, StoredConsumerGroup group, ConsumerProtocolConfig settings) {
        return DescribeGroupsResponse.DescribedGroup.builder()
                .groupId(id)
                .groupState(state(group))
                .protocolType(ConsumerAssignment.PROTOCOL_TYPE)
                .protocolData(Targets.assignor(group, settings))
                .build();
    }

    private static Assignment assignment(Collection<PartitionId> partitions, MetadataImage image) {
        return new Assignment(
                byName(partitions, image, (topic, numbers) -> new TopicPartitions(topic.id(), topic.name(), numbers)));
    }

    /** One message for each topic that exists. */
    static <T> List<T> byName(
            Collection<PartitionId> partitions,
            MetadataImage image,
            BiFunction<TopicMetadata, List<Integer>, T> message) {
        List<T> topics = new ArrayList<>();
        for (Map.Entry<Uuid, List<Integer>> each : PartitionId.byTopic(partitions, Map::entry)) {
            TopicMetadata topic = image.topic(each.getKey());
            if (topic != null) {
                topics.add(message.apply(topic, each.getValue()));
            }
        }
        return topics;
    }
}
