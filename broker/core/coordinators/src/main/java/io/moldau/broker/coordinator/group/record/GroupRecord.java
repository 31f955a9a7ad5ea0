package io.moldau.broker.coordinator.group.record;

/** A record in the log of a group coordinator. Immutable. */
public sealed interface GroupRecord
        permits GroupRecord.OffsetCommitted,
                GroupRecord.OffsetTombstone,
                GroupRecord.GroupStored,
                GroupRecord.GroupTombstone,
                ConsumerGroupRecord,
                ShareGroupRecord,
                ShareStateRecord {

    /** The id of the group. */
    String group();

    /** The group has committed an offset for a partition. */
    record OffsetCommitted(String group, String topic, int partition, CommittedOffset offset) implements GroupRecord {}

    /** The group has no committed offset for a partition any more. */
    record OffsetTombstone(String group, String topic, int partition) implements GroupRecord {}

    /** The group has a new generation, with its members and their assignments, or without members. */
    record GroupStored(String group, StoredGroup stored) implements GroupRecord {}

    /** The group has no generation any more. Its offsets have tombstones of their own. */
    record GroupTombstone(String group) implements GroupRecord {}
}
