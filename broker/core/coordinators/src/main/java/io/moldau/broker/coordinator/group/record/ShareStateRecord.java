package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.Versioned;
import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareStateBytes;
import io.moldau.protocol.message.ShareStateKey;
import io.moldau.protocol.message.ShareStateValue;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A share partition has a new delivery state. Earlier releases, and Kafka from 3.4.1 on, skip this type of record.
 *
 * @param stored null for a tombstone
 */
public record ShareStateRecord(
        SharePartitionKey key, @Nullable StoredShareState stored) implements GroupRecord {
    /** The version of the key: far from Kafka's, which count up from 0. */
    static final int TYPE = 20_100;

    private static final int VALUE_VERSION = 0;

    @Override
    public String group() {
        return key.group();
    }

    byte[] keyBytes() {
        return Versioned.write(new ShareStateKey(key.group(), key.topicId(), key.partition()), TYPE);
    }

    byte @Nullable [] valueBytes() {
        return stored == null
                ? null
                : Versioned.write(
                        new ShareStateValue(
                                stored.topic(),
                                stored.storedAtMs(),
                                stored.leaderEpoch(),
                                stored.reader(),
                                stored.sequence(),
                                ShareStateBytes.write(stored.state())),
                        VALUE_VERSION);
    }

    static ShareStateRecord read(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        ShareStateKey key = Versioned.read(keyBytes, ShareStateKey::read);
        return new ShareStateRecord(
                new SharePartitionKey(key.groupId(), key.topicId(), key.partition()),
                valueBytes == null ? null : stored(Versioned.read(valueBytes, ShareStateValue::read)));
    }

    private static StoredShareState stored(ShareStateValue value) {
        return new StoredShareState(
                value.topic(),
                value.storedAtMs(),
                value.leaderEpoch(),
                value.reader(),
                value.sequence(),
                ShareStateBytes.read(value.state()));
    }
}
