package io.moldau.cli.coordinator;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.record.CommittedOffset;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord;
import io.moldau.broker.coordinator.group.record.ShareStateRecord;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionMetadata;
import io.moldau.broker.coordinator.txn.TransactionRecord;
import io.moldau.broker.coordinator.txn.TransactionRecordFormat;
import io.moldau.protocol.api.TopicPartition;
import java.nio.ByteBuffer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A readable form of one record of a coordinator's log.
 *
 * @param group to which it belongs; empty for other records
 * @param name the key: {@code subscriber/<group>}, {@code commit/<group>/<topic>-<partition>}, {@code consumer/<group>/...}, {@code share/<group>/...}, or {@code
 *     transaction/<transactional id>}
 * @param content the value; "forgotten" for a tombstone
 */
public record ReadableRecord(String group, String name, String content) {

    static final String TOMBSTONE = "forgotten";
    private static final GroupRecordFormat GROUPS = new GroupRecordFormat();
    private static final TransactionRecordFormat TRANSACTIONS = new TransactionRecordFormat();
    private static final ReadableRecord UNKNOWN =
            new ReadableRecord("", "unknown", "a record type that this version does not know");

    /** Whether coordinators keep their state in this topic. */
    public static boolean isIn(String topic) {
        return topic.equals(GroupCoordinatorKind.TOPIC) || topic.equals(TransactionCoordinatorKind.TOPIC);
    }

    /** The readable form of a record in such a topic; for a malformed record, the content is the error. */
    public static ReadableRecord read(String topic, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        if (key == null) {
            return UNKNOWN;
        }
        try {
            if (topic.equals(TransactionCoordinatorKind.TOPIC)) {
                TransactionRecord record = TRANSACTIONS.read(key, value);
                return record == null ? UNKNOWN : of(record);
            }
            GroupRecord record = GROUPS.read(key, value);
            return record == null ? UNKNOWN : of(record);
        } catch (IllegalArgumentException e) {
            return new ReadableRecord("", "unreadable", String.valueOf(e.getMessage()));
        }
    }

    private static ReadableRecord of(TransactionRecord record) {
        TransactionMetadata metadata = record.metadata();
        return new ReadableRecord(
                "",
                "transaction/" + record.transactionalId(),
                metadata == null
                        ? TOMBSTONE
                        : "state=" + metadata.state().shownAs()
                                + " producer=" + metadata.producer().id()
                                + " epoch=" + metadata.producer().epoch()
                                + " partitions="
                                + metadata.partitions().stream()
                                        .map(TopicPartition::toString)
                                        .collect(Collectors.joining(",")));
    }

    static ReadableRecord of(GroupRecord record) {
        if (record instanceof GroupStored stored) {
            return new ReadableRecord(stored.group(), "subscriber/" + stored.group(), content(stored.stored()));
        }
        if (record instanceof GroupTombstone tombstone) {
            return new ReadableRecord(tombstone.group(), "subscriber/" + tombstone.group(), TOMBSTONE);
        }
        if (record instanceof OffsetCommitted committed) {
            return commit(committed.group(), committed.topic(), committed.partition(), content(committed.offset()));
        }
        if (record instanceof ConsumerGroupRecord consumer) {
            return ReadableConsumerRecords.of(consumer);
        }
        if (record instanceof ShareGroupRecord share) {
            return ReadableShareRecords.of(share);
        }
        if (record instanceof ShareStateRecord state) {
            return ReadableShareRecords.of(state);
        }
        OffsetTombstone tombstone = (OffsetTombstone) record;
        return commit(tombstone.group(), tombstone.topic(), tombstone.partition(), TOMBSTONE);
    }

    private static ReadableRecord commit(String group, String topic, int partition, String content) {
        return new ReadableRecord(group, "commit/" + group + "/" + topic + "-" + partition, content);
    }

    private static String content(StoredGroup group) {
        String summary = "generation=" + group.generation() + " type=" + group.protocolType();
        return group.isEmpty()
                ? summary + " empty"
                : summary + " protocol=" + group.protocol() + " leader=" + group.leader() + " members="
                        + group.members().stream().map(StoredMember::memberId).collect(Collectors.joining(","));
    }

    private static String content(CommittedOffset offset) {
        return "offset=" + offset.offset()
                + (offset.leaderEpoch() == CommittedOffset.NO_LEADER_EPOCH ? "" : " epoch=" + offset.leaderEpoch())
                + (offset.metadata().isEmpty() ? "" : " metadata=" + offset.metadata());
    }
}
