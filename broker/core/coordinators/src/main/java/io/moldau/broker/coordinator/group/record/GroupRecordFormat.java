package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.RecordFormat;
import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.protocol.message.GroupMetadataKey;
import io.moldau.protocol.message.GroupMetadataValue;
import io.moldau.protocol.message.GroupMetadataValue.MemberMetadata;
import io.moldau.protocol.message.OffsetCommitKey;
import io.moldau.protocol.message.OffsetCommitValue;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of {@code __consumer_offsets}: key and value each begin with the version of their schema. Writes the
 * versions that Kafka 3.9 writes, and reads all older ones; groups of the consumer protocol have the records of Kafka 4. Stateless.
 */
public final class GroupRecordFormat implements RecordFormat<GroupRecord> {

    private static final int OFFSET_KEY = 1;
    private static final int GROUP_KEY = 2;

    /** The only version with an expiry timestamp. */
    private static final int OFFSET_WITH_EXPIRY = 1;

    private static final int OFFSET = 3;
    private static final int GROUP = 3;

    /** The last version in which members have only one timeout. */
    private static final int GROUP_WITHOUT_REBALANCE_TIMEOUT = 0;

    /** Whether a key of this version is that of an offset or of a classic group, which every Kafka reads. */
    public static boolean isClassic(int keyVersion) {
        return keyVersion >= 0 && keyVersion <= GROUP_KEY;
    }

    /** Whether a key of this version is that of a share group, of its member or of its delivery state. */
    public static boolean isOfShareGroup(int keyVersion) {
        return keyVersion == ShareStateRecord.TYPE || ShareRecordFormat.hasType(keyVersion);
    }

    @Override
    public byte[] key(GroupRecord record) {
        if (record instanceof OffsetCommitted committed) {
            return offsetKey(committed.group(), committed.topic(), committed.partition());
        }
        if (record instanceof OffsetTombstone tombstone) {
            return offsetKey(tombstone.group(), tombstone.topic(), tombstone.partition());
        }
        if (record instanceof ShareStateRecord state) {
            return state.keyBytes();
        }
        if (record instanceof ShareGroupRecord share) {
            return ShareRecordFormat.key(share);
        }
        return record instanceof ConsumerGroupRecord consumer
                ? ConsumerRecordFormat.key(consumer)
                : Versioned.write(new GroupMetadataKey(record.group()), GROUP_KEY);
    }

    private static byte[] offsetKey(String group, String topic, int partition) {
        return Versioned.write(new OffsetCommitKey(group, topic, partition), OFFSET_KEY);
    }

    @Override
    public byte @Nullable [] value(GroupRecord record) {
        if (record instanceof OffsetCommitted committed) {
            return offsetValue(committed.offset());
        }
        if (record instanceof ConsumerGroupRecord consumer) {
            return ConsumerRecordFormat.value(consumer);
        }
        if (record instanceof ShareStateRecord state) {
            return state.valueBytes();
        }
        if (record instanceof ShareGroupRecord share) {
            return ShareRecordFormat.value(share);
        }
        return record instanceof GroupStored stored ? groupValue(stored.stored()) : null;
    }

    private static byte[] offsetValue(CommittedOffset offset) {
        OffsetCommitValue value = new OffsetCommitValue(
                offset.offset(),
                offset.leaderEpoch(),
                offset.metadata(),
                offset.commitTimestampMs(),
                offset.expireTimestampMs());
        boolean expires = offset.expireTimestampMs() != CommittedOffset.NO_EXPIRY;
        return Versioned.write(value, expires ? OFFSET_WITH_EXPIRY : OFFSET);
    }

    private static byte[] groupValue(StoredGroup group) {
        List<MemberMetadata> members =
                group.members().stream().map(GroupRecordFormat::memberValue).toList();
        GroupMetadataValue value = new GroupMetadataValue(
                group.protocolType(),
                group.generation(),
                group.protocol(),
                group.leader(),
                group.storedAtMs(),
                members);
        return Versioned.write(value, GROUP);
    }

    private static MemberMetadata memberValue(StoredMember member) {
        return new MemberMetadata(
                member.memberId(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                member.rebalanceTimeoutMs(),
                member.sessionTimeoutMs(),
                member.subscription(),
                member.assignment());
    }

    @Override
    public @Nullable GroupRecord read(ByteBuffer key, @Nullable ByteBuffer value) {
        int version = Versioned.version(key);
        if (version >= 0 && version <= OFFSET_KEY) {
            OffsetCommitKey offset = Versioned.read(key, OffsetCommitKey::read);
            return value == null
                    ? new OffsetTombstone(offset.group(), offset.topic(), offset.partition())
                    : new OffsetCommitted(offset.group(), offset.topic(), offset.partition(), offset(value));
        }
        if (version == GROUP_KEY) {
            String group = Versioned.read(key, GroupMetadataKey::read).group();
            return value == null ? new GroupTombstone(group) : new GroupStored(group, group(value));
        }
        if (version == ShareStateRecord.TYPE) {
            return ShareStateRecord.read(key, value);
        }
        if (ShareRecordFormat.hasType(version)) {
            return ShareRecordFormat.read(key, value);
        }
        return ConsumerRecordFormat.read(key, value);
    }

    private static CommittedOffset offset(ByteBuffer bytes) {
        OffsetCommitValue value = Versioned.read(bytes, OffsetCommitValue::read);
        return new CommittedOffset(
                value.offset(),
                value.leaderEpoch(),
                value.metadata(),
                value.commitTimestamp(),
                value.expireTimestamp());
    }

    private static StoredGroup group(ByteBuffer bytes) {
        boolean oneTimeout = Versioned.version(bytes) == GROUP_WITHOUT_REBALANCE_TIMEOUT;
        GroupMetadataValue value = Versioned.read(bytes, GroupMetadataValue::read);
        List<StoredMember> members = value.members().stream()
                .map(member -> member(member, oneTimeout))
                .toList();
        return new StoredGroup(
                value.protocolType(),
                value.generation(),
                value.protocol(),
                value.leader(),
                value.currentStateTimestamp(),
                members);
    }

    private static StoredMember member(MemberMetadata member, boolean oneTimeout) {
        return new StoredMember(
                member.memberId(),
                member.groupInstanceId(),
                member.clientId(),
                member.clientHost(),
                oneTimeout ? member.sessionTimeout() : member.rebalanceTimeout(),
                member.sessionTimeout(),
                member.subscription(),
                member.assignment());
    }
}
