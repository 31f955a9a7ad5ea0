package io.moldau.cli.coordinator;

import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Matches;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import java.util.Collection;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The readable form of the records of the consumer protocol. They name topics by id. */
final class ReadableConsumerRecords {
    private ReadableConsumerRecords() {}

    static ReadableRecord of(ConsumerGroupRecord record) {
        if (record instanceof Subscription of) {
            return named(record, "member/" + of.member(), of.value(), ReadableConsumerRecords::member);
        } else if (record instanceof Target of) {
            return named(record, "target/" + of.member(), of.value(), target -> "partitions=" + partitions(target));
        } else if (record instanceof Assignment of) {
            return named(record, "assignment/" + of.member(), of.value(), ReadableConsumerRecords::assignment);
        } else if (record instanceof Matches of) {
            return named(
                    record,
                    "pattern/" + of.pattern(),
                    of.value(),
                    found -> "topics=" + String.join(",", found.topics()));
        } else if (record instanceof Epoch of) {
            return named(record, "epoch", of.value(), value -> "epoch=" + value.epoch());
        }
        return named(
                record, "target-epoch", ((TargetEpoch) record).value(), value -> "epoch=" + value.assignmentEpoch());
    }

    private static <V> ReadableRecord named(
            ConsumerGroupRecord record, String name, @Nullable V value, Function<V, String> content) {
        return new ReadableRecord(
                record.group(),
                "consumer/" + record.group() + "/" + name,
                value == null ? ReadableRecord.TOMBSTONE : content.apply(value));
    }

    private static String member(ConsumerGroupMemberMetadataValue member) {
        String pattern = StoredConsumerGroup.patternOf(member);
        return "protocol=" + (member.classicMemberMetadata() == null ? "consumer" : "classic")
                + " client=" + member.clientId()
                + (member.instanceId() == null ? "" : " instance=" + member.instanceId())
                + " topics=" + String.join(",", member.subscribedTopicNames())
                + (pattern.isEmpty() ? "" : " pattern=" + pattern);
    }

    private static String assignment(MemberAssignment held) {
        return "epoch=" + held.epoch() + " state=" + held.state().name().toLowerCase(Locale.ROOT)
                + " partitions=" + partitions(held.assigned().keySet())
                + (held.revoking().isEmpty()
                        ? ""
                        : " revoking=" + partitions(held.revoking().keySet()));
    }

    private static String partitions(Collection<PartitionId> partitions) {
        return String.join(
                ";",
                PartitionId.byTopic(
                        partitions,
                        (topic, numbers) -> topic + ":"
                                + numbers.stream().map(String::valueOf).collect(Collectors.joining(","))));
    }
}
