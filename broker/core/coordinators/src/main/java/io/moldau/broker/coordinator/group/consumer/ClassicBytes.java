package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.moldau.protocol.message.ConsumerProtocolAssignment;
import io.moldau.protocol.message.ConsumerProtocolSubscription;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The subscriptions and assignments that classic consumers exchange: a version, then a message. Stateless. */
final class ClassicBytes {
    /** Later versions only append fields. */
    private static final int HIGHEST_VERSION = 3;

    private ClassicBytes() {}

    /** @throws IllegalArgumentException if the bytes are no subscription */
    static ConsumerProtocolSubscription subscription(byte[] bytes) {
        return read(bytes, ConsumerProtocolSubscription::read);
    }

    /** @throws IllegalArgumentException if the bytes are neither empty nor an assignment */
    static ConsumerProtocolAssignment assignment(byte[] bytes) {
        return bytes.length == 0
                ? ConsumerProtocolAssignment.builder().build()
                : read(bytes, ConsumerProtocolAssignment::read);
    }

    private static <M> M read(byte[] bytes, Versioned.Reader<M> reader) {
        int version = versionOf(bytes);
        try {
            return reader.read(new WireReader(Unpooled.wrappedBuffer(bytes).skipBytes(Short.BYTES)), version);
        } catch (InvalidFrameException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static int versionOf(byte[] bytes) {
        int version = Versioned.version(ByteBuffer.wrap(bytes));
        if (version < 0) {
            throw new IllegalArgumentException("version " + version);
        }
        return Math.min(version, HIGHEST_VERSION);
    }

    /** The partitions that a cooperative member has kept while it joins, of the topics that exist. */
    static SortedSet<PartitionId> owned(ConsumerProtocolSubscription subscription, MetadataImage image) {
        SortedSet<PartitionId> partitions = new TreeSet<>();
        subscription.ownedPartitions().forEach(each -> add(image.topic(each.topic()), each.partitions(), partitions));
        return partitions;
    }

    /** The partitions of an assignment, of the topics that exist. */
    static SortedSet<PartitionId> assigned(ConsumerProtocolAssignment assignment, MetadataImage image) {
        SortedSet<PartitionId> partitions = new TreeSet<>();
        assignment.assignedPartitions().forEach(each -> add(image.topic(each.topic()), each.partitions(), partitions));
        return partitions;
    }

    private static void add(@Nullable TopicMetadata topic, List<Integer> numbers, Set<PartitionId> partitions) {
        if (topic != null) {
            numbers.forEach(number -> partitions.add(new PartitionId(topic.id(), number)));
        }
    }

    /** The subscription that a member has sent for the protocol that it prefers, or else one with its topics. */
    static byte[] subscriptionOf(ConsumerGroupMemberMetadataValue member) {
        ClassicMemberMetadata classic = member.classicMemberMetadata();
        return classic != null
                ? classic.supportedProtocols().get(0).metadata()
                : Versioned.write(
                        ConsumerProtocolSubscription.builder()
                                .topics(member.subscribedTopicNames())
                                .build(),
                        0);
    }

    /** An assignment in the version of a member's subscription. */
    static byte[] assignmentFor(
            ConsumerGroupMemberMetadataValue member, Collection<PartitionId> partitions, MetadataImage image) {
        List<ConsumerProtocolAssignment.TopicPartitions> topics = ConsumerGroupViews.byName(
                partitions,
                image,
                (topic, numbers) -> new ConsumerProtocolAssignment.TopicPartitions(topic.name(), numbers));
        return Versioned.write(new ConsumerProtocolAssignment(topics, null), versionOf(subscriptionOf(member)));
    }

    /** A classic member as the log has it. */
    static ConsumerGroupMemberMetadataValue member(
            @Nullable String instanceId,
            GroupCaller caller,
            int rebalanceTimeoutMs,
            int sessionTimeoutMs,
            List<JoinGroupRequest.JoinGroupRequestProtocol> protocols) {
        ConsumerProtocolSubscription subscription =
                subscription(protocols.get(0).metadata());
        String rack = subscription.rackId();
        return new ConsumerGroupMemberMetadataValue(
                instanceId,
                rack == null || rack.isEmpty() ? null : rack,
                caller.clientId(),
                caller.clientHost(),
                subscription.topics().stream().distinct().sorted().toList(),
                "",
                rebalanceTimeoutMs,
                null,
                new ClassicMemberMetadata(
                        sessionTimeoutMs,
                        protocols.stream()
                                .map(each -> new ClassicProtocol(each.name(), each.metadata()))
                                .toList()));
    }

    /** The first of these protocols that every classic member of a group supports. */
    static Optional<String> commonProtocol(StoredConsumerGroup group, Stream<String> names) {
        return names.filter(name -> group.members().values().stream()
                        .map(ConsumerGroupMemberMetadataValue::classicMemberMetadata)
                        .allMatch(classic ->
                                classic == null || metadata(classic, name).isPresent()))
                .findFirst();
    }

    /** A member's subscription for a protocol, if it supports that. */
    static Optional<byte[]> metadata(ClassicMemberMetadata member, String protocol) {
        return member.supportedProtocols().stream()
                .filter(each -> each.name().equals(protocol))
                .map(ClassicProtocol::metadata)
                .findFirst();
    }
}
