package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Compacts a group coordinator's records, and shows the state that results from records so that two can be compared. */
public final class Replays {
    private static final GroupRecordFormat FORMAT = new GroupRecordFormat();

    private Replays() {}

    /** The state in a coordinator's memory. */
    public static StoredGroups stateOf(GroupShard shard) {
        return shard.stored();
    }

    /**
     * Keeps the latest of each key among the first {@code count} records, and all later ones.
     *
     * @param withTombstones false once {@code delete.retention.ms} has passed
     */
    public static List<GroupRecord> compact(List<GroupRecord> log, int count, boolean withTombstones) {
        Map<ByteBuffer, GroupRecord> latest = new LinkedHashMap<>();
        for (GroupRecord record : log.subList(0, count)) {
            ByteBuffer key = ByteBuffer.wrap(FORMAT.key(record));
            latest.remove(key);
            if (withTombstones || FORMAT.value(record) != null) {
                latest.put(key, record);
            }
        }
        List<GroupRecord> compacted = new ArrayList<>(latest.values());
        compacted.addAll(log.subList(count, log.size()));
        return compacted;
    }

    public static StoredGroups replay(List<GroupRecord> log) {
        StoredGroups state = new StoredGroups();
        log.forEach(state::replay);
        return state;
    }

    /** All that a coordinator can ask of a state, with the counts that it derives from the records. */
    public static Map<String, Object> dump(StoredGroups state) {
        Map<String, Object> all = new TreeMap<>();
        for (String id : state.groupIds()) {
            all.put(id + " offsets", state.offsets(id).topics());
            StoredGroup classic = state.group(id);
            if (classic != null) {
                all.put(
                        id + " classic",
                        HexFormat.of().formatHex(FORMAT.value(new GroupRecord.GroupStored(id, classic))));
            }
        }
        for (String id : state.withConsumerRecords()) {
            all.put(id + " keys", new HashSet<>(state.consumerTombstones(id)));
            StoredConsumerGroup group = state.consumerGroup(id);
            if (group != null) {
                dump(id, group, all);
            }
        }
        state.withShareRecords()
                .forEach((id, group) -> all.put(id + " share", List.of(group.epochs(), group.members())));
        return all;
    }

    private static void dump(String id, StoredConsumerGroup group, Map<String, Object> all) {
        all.put(id + " epochs", List.of(group.epoch(), group.targetEpoch(), group.topicsHash()));
        all.put(
                id + " counts",
                List.of(group.classicMembers(), group.handingOver(), group.hasRacks(), group.isStable()));
        all.put(id + " topics", group.topics());
        group.members().forEach((memberId, member) -> {
            String pattern = StoredConsumerGroup.patternOf(member);
            all.put(
                    id + " member " + memberId,
                    Arrays.asList(
                            member,
                            member.instanceId() == null ? null : group.memberOf(member.instanceId()),
                            group.matches(pattern),
                            group.subscribersOf(pattern),
                            group.assignment(memberId),
                            group.target(memberId),
                            group.target(memberId).stream().map(group::isHeld).toList()));
        });
    }
}
