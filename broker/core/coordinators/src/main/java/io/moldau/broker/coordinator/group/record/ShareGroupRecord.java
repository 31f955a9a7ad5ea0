package io.moldau.broker.coordinator.group.record;

import io.moldau.protocol.message.ShareEpochValue;
import io.moldau.protocol.message.ShareMemberValue;
import org.jspecify.annotations.Nullable;

/** A record of a share group (KIP-932) or of one of its members. One without a value is a tombstone. */
public sealed interface ShareGroupRecord extends GroupRecord {

    /** The group's epoch, which grows when members, subscriptions or topics change, and that of its last assignment. */
    record Epochs(String group, @Nullable ShareEpochValue value) implements ShareGroupRecord {}

    /** A member, with its topics in order and the partitions that it has received. */
    record Member(String group, String member, @Nullable ShareMemberValue value) implements ShareGroupRecord {}
}
