package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Matches;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.protocol.message.ConsumerGroupCurrentMemberAssignmentKey;
import io.moldau.protocol.message.ConsumerGroupCurrentMemberAssignmentValue;
import io.moldau.protocol.message.ConsumerGroupCurrentMemberAssignmentValue.TopicPartitions;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataKey;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMetadataKey;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionKey;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMemberKey;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMemberValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMemberValue.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataKey;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.protocol.wire.Message;
import io.moldau.protocol.wire.WireReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records of the consumer protocol as Kafka 4.3 writes them: a key begins with its type. Stateless. */
final class ConsumerRecordFormat {
    private static final int EPOCH = 3;
    private static final int SUBSCRIPTION = 5;
    private static final int TARGET_EPOCH = 6;
    private static final int TARGET = 7;
    private static final int ASSIGNMENT = 8;
    private static final int MATCHES = 16;

    private static final int VALUE_VERSION = 0;

    private ConsumerRecordFormat() {}

    static byte[] key(ConsumerGroupRecord record) {
        String group = record.group();
        if (record instanceof Subscription of) {
            return Versioned.write(new ConsumerGroupMemberMetadataKey(group, of.member()), SUBSCRIPTION);
        } else if (record instanceof Target of) {
            return Versioned.write(new ConsumerGroupTargetAssignmentMemberKey(group, of.member()), TARGET);
        } else if (record instanceof Assignment of) {
            return Versioned.write(new ConsumerGroupCurrentMemberAssignmentKey(group, of.member()), ASSIGNMENT);
        } else if (record instanceof Matches of) {
            return Versioned.write(new ConsumerGroupRegularExpressionKey(group, of.pattern()), MATCHES);
        }
        return record instanceof Epoch
                ? Versioned.write(new ConsumerGroupMetadataKey(group), EPOCH)
                : Versioned.write(new ConsumerGroupTargetAssignmentMetadataKey(group), TARGET_EPOCH);
    }

    static byte @Nullable [] value(ConsumerGroupRecord record) {
        Message value = message(record);
        return value == null ? null : Versioned.write(value, VALUE_VERSION);
    }

    private static @Nullable Message message(ConsumerGroupRecord record) {
        if (record instanceof Subscription of) {
            return of.value();
        } else if (record instanceof Target of) {
            SortedSet<PartitionId> target = of.value();
            return target == null
                    ? null
                    : new ConsumerGroupTargetAssignmentMemberValue(PartitionId.byTopic(target, TopicPartition::new));
        } else if (record instanceof Assignment of) {
            MemberAssignment held = of.value();
            return held == null
                    ? null
                    : new ConsumerGroupCurrentMemberAssignmentValue(
                            held.epoch(),
                            held.previousEpoch(),
                            held.state().code,
                            topics(held.assigned()),
                            topics(held.revoking()));
        } else if (record instanceof Matches of) {
            return of.value();
        }
        return record instanceof Epoch of ? of.value() : ((TargetEpoch) record).value();
    }

    private static List<TopicPartitions> topics(SortedMap<PartitionId, Integer> epochs) {
        return PartitionId.byTopic(epochs.keySet(), (topic, numbers) -> {
            List<Integer> since = new ArrayList<>(numbers.size());
            numbers.forEach(number -> since.add(epochs.get(new PartitionId(topic, number))));
            return new TopicPartitions(topic, numbers, since);
        });
    }

    /** Null for a record of another type. */
    static @Nullable ConsumerGroupRecord read(ByteBuffer key, @Nullable ByteBuffer value) {
        return switch (Versioned.version(key)) {
            case EPOCH ->
                new Epoch(
                        Versioned.read(key, ConsumerGroupMetadataKey::read).groupId(),
                        read(value, ConsumerGroupMetadataValue::read));
            case TARGET_EPOCH ->
                new TargetEpoch(
                        Versioned.read(key, ConsumerGroupTargetAssignmentMetadataKey::read)
                                .groupId(),
                        read(value, ConsumerGroupTargetAssignmentMetadataValue::read));
            case SUBSCRIPTION -> {
                var of = Versioned.read(key, ConsumerGroupMemberMetadataKey::read);
                yield new Subscription(
                        of.groupId(), of.memberId(), read(value, ConsumerGroupMemberMetadataValue::read));
            }
            case TARGET -> {
                var of = Versioned.read(key, ConsumerGroupTargetAssignmentMemberKey::read);
                yield new Target(of.groupId(), of.memberId(), read(value, ConsumerRecordFormat::target));
            }
            case ASSIGNMENT -> {
                var of = Versioned.read(key, ConsumerGroupCurrentMemberAssignmentKey::read);
                yield new Assignment(of.groupId(), of.memberId(), read(value, ConsumerRecordFormat::assignment));
            }
            case MATCHES -> {
                var of = Versioned.read(key, ConsumerGroupRegularExpressionKey::read);
                yield new Matches(
                        of.groupId(), of.regularExpression(), read(value, ConsumerGroupRegularExpressionValue::read));
            }
            default -> null;
        };
    }

    private static <M> @Nullable M read(@Nullable ByteBuffer value, Versioned.Reader<M> reader) {
        return value == null ? null : Versioned.read(value, reader);
    }

    private static SortedSet<PartitionId> target(WireReader in, int version) {
        return PartitionId.of(
                ConsumerGroupTargetAssignmentMemberValue.read(in, version).topicPartitions(),
                TopicPartition::topicId,
                TopicPartition::partitions);
    }

    private static MemberAssignment assignment(WireReader in, int version) {
        var value = ConsumerGroupCurrentMemberAssignmentValue.read(in, version);
        // In a state of a later release the member first has to confirm what it owns.
        State state = Arrays.stream(State.values())
                .filter(each -> each.code == value.state())
                .findAny()
                .orElse(State.REVOKING);
        return new MemberAssignment(
                value.memberEpoch(),
                value.previousMemberEpoch(),
                state,
                epochs(value.assignedPartitions(), value.memberEpoch()),
                epochs(value.partitionsPendingRevocation(), value.memberEpoch()));
    }

    /** Kafka before 4.3 stores no epoch with a partition. */
    private static SortedMap<PartitionId, Integer> epochs(List<TopicPartitions> topics, int memberEpoch) {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        for (TopicPartitions topic : topics) {
            List<Integer> since = topic.assignmentEpochs();
            for (int i = 0; i < topic.partitions().size(); i++) {
                epochs.put(
                        new PartitionId(topic.topicId(), topic.partitions().get(i)),
                        since != null && i < since.size() ? since.get(i) : Math.max(0, memberEpoch));
            }
        }
        return epochs;
    }
}
