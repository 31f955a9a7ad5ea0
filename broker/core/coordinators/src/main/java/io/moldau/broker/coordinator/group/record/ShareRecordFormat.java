package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord.Epochs;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord.Member;
import io.moldau.protocol.message.ShareEpochKey;
import io.moldau.protocol.message.ShareEpochValue;
import io.moldau.protocol.message.ShareMemberKey;
import io.moldau.protocol.message.ShareMemberValue;
import io.moldau.protocol.wire.Message;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The records of share groups and their members. The types are not Kafka 4's: after a way back and an upgrade it would
 * load groups without their delivery state, and fail on one whose id a classic group has taken. Stateless.
 */
final class ShareRecordFormat {
    private static final int EPOCHS = 20_000;
    private static final int MEMBER = 20_001;
    private static final int VALUE_VERSION = 0;

    private ShareRecordFormat() {}

    static byte[] key(ShareGroupRecord record) {
        return record instanceof Member of
                ? Versioned.write(new ShareMemberKey(of.group(), of.member()), MEMBER)
                : Versioned.write(new ShareEpochKey(record.group()), EPOCHS);
    }

    static byte @Nullable [] value(ShareGroupRecord record) {
        Message value = record instanceof Member of ? of.value() : ((Epochs) record).value();
        return value == null ? null : Versioned.write(value, VALUE_VERSION);
    }

    static boolean hasType(int type) {
        return type == EPOCHS || type == MEMBER;
    }

    static ShareGroupRecord read(ByteBuffer key, @Nullable ByteBuffer value) {
        if (Versioned.version(key) == EPOCHS) {
            return new Epochs(
                    Versioned.read(key, ShareEpochKey::read).groupId(),
                    value == null ? null : Versioned.read(value, ShareEpochValue::read));
        }
        ShareMemberKey of = Versioned.read(key, ShareMemberKey::read);
        return new Member(
                of.groupId(), of.memberId(), value == null ? null : Versioned.read(value, ShareMemberValue::read));
    }
}
