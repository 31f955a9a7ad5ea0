package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.CoordinatorState;
import io.moldau.broker.coordinator.PendingRecords;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupTombstone;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state that results from the records of one partition of {@code __consumer_offsets}. A group is part of it until
 * its generation and all its offsets have tombstones. Replay costs one or two look-ups per record.
 */
public final class StoredGroups implements CoordinatorState<GroupRecord> {

    // Kafka's names for the types of group.
    public static final String CLASSIC = "classic";
    public static final String CONSUMER = "consumer";
    public static final String SHARE = "share";

    private final Map<String, StoredGroup> groups = new HashMap<>();

    /** By group; no table is empty. */
    private final Map<String, OffsetTable> offsets = new HashMap<>();

    /** By group; each has at least one record. */
    private final Map<String, StoredConsumerGroup> consumerGroups = new HashMap<>();

    /** By group; each has at least one record. */
    private final Map<String, StoredShareGroup> shareGroups = new HashMap<>();

    private final StoredShareStates shareStates = new StoredShareStates();

    /** Offsets of open transactions. */
    private final PendingRecords<OffsetKey, OffsetCommitted> pending = new PendingRecords<>();

    /** Ordered, so that a hash table stays fast even if clients choose group names with equal hashes. */
    private record OffsetKey(String group, String topic, int partition) implements Comparable<OffsetKey> {
        private static final Comparator<OffsetKey> ORDER = Comparator.comparing(OffsetKey::group)
                .thenComparing(OffsetKey::topic)
                .thenComparingInt(OffsetKey::partition);

        @Override
        public int compareTo(OffsetKey other) {
            return ORDER.compare(this, other);
        }
    }

    @Override
    public void replay(GroupRecord record) {
        if (record instanceof OffsetCommitted committed) {
            pending.supersede(new OffsetKey(committed.group(), committed.topic(), committed.partition()));
            put(committed);
        } else if (record instanceof OffsetTombstone tombstone) {
            pending.supersede(new OffsetKey(tombstone.group(), tombstone.topic(), tombstone.partition()));
            delete(tombstone);
        } else if (record instanceof GroupStored stored) {
            groups.put(stored.group(), stored.stored());
        } else if (record instanceof GroupTombstone tombstone) {
            groups.remove(tombstone.group());
        } else if (record instanceof ShareStateRecord state) {
            shareStates.replay(state);
        } else if (record instanceof ShareGroupRecord share) {
            StoredShareGroup group = shareGroups.computeIfAbsent(record.group(), id -> new StoredShareGroup());
            group.replay(share);
            if (!group.hasRecords()) {
                shareGroups.remove(record.group());
            }
        } else if (record instanceof ConsumerGroupRecord consumer) {
            StoredConsumerGroup group = consumerGroups.computeIfAbsent(record.group(), StoredConsumerGroup::new);
            group.replay(consumer);
            if (!group.hasRecords()) {
                consumerGroups.remove(record.group());
            }
        }
    }

    private void put(OffsetCommitted committed) {
        offsets.computeIfAbsent(committed.group(), group -> new OffsetTable())
                .put(committed.topic(), committed.partition(), committed.offset());
    }

    /** Transactions contain only offsets. */
    @Override
    public void replayPending(long producerId, GroupRecord record) {
        if (record instanceof OffsetCommitted committed) {
            pending.put(
                    producerId, new OffsetKey(committed.group(), committed.topic(), committed.partition()), committed);
        } else if (record instanceof OffsetTombstone tombstone) {
            pending.remove(producerId, new OffsetKey(tombstone.group(), tombstone.topic(), tombstone.partition()));
        } else {
            replay(record);
        }
    }

    @Override
    public void endTransaction(long producerId, boolean committed) {
        if (committed) {
            // Bypasses replay: these offsets must not supersede later pending offsets of other transactions.
            pending.commit(producerId).values().forEach(this::put);
        } else {
            pending.abort(producerId);
        }
    }

    /** Whether an open transaction may change the group's offset of a partition (KIP-447). */
    public boolean isUnstable(String group, String topic, int partition) {
        return pending.isPending(new OffsetKey(group, topic, partition));
    }

    /** The offsets that wait in open transactions, of all groups; a copy. A tombstone deletes them as well. */
    public List<OffsetCommitted> pendingOffsets() {
        return pending.values();
    }

    /** Compaction may leave a tombstone without the record that it deletes. */
    private void delete(OffsetTombstone tombstone) {
        OffsetTable table = offsets.get(tombstone.group());
        if (table != null) {
            table.remove(tombstone.topic(), tombstone.partition());
            if (table.isEmpty()) {
                offsets.remove(tombstone.group());
            }
        }
    }

    /** The type of a group, whether or not this broker serves that type; classic for an unknown group. */
    public String typeOf(String group) {
        if (shareGroup(group) != null) {
            return SHARE;
        }
        return consumerGroup(group) == null ? CLASSIC : CONSUMER;
    }

    /** Whether the id belongs to a group that no member of the classic or the consumer protocol may join. */
    public boolean isReserved(String group) {
        String type = typeOf(group);
        return !type.equals(CLASSIC) && !type.equals(CONSUMER);
    }

    /** Whether there is a group of any type with this id. */
    public boolean exists(String group) {
        return contains(group) || isReserved(group);
    }

    /** The tombstones of a group's generation and of its records of the consumer protocol; none without a generation. */
    public List<GroupRecord> generationTombstones(String group) {
        return groups.containsKey(group)
                ? Stream.concat(Stream.of(new GroupTombstone(group)), consumerTombstones(group).stream())
                        .toList()
                : List.of();
    }

    /** The latest generation of a group, or null if it never had one. */
    public @Nullable StoredGroup group(String group) {
        return groups.get(group);
    }

    /**
     * The group, if it uses the consumer protocol: it has an epoch and a {@linkplain StoredGroup#placeholder
     * placeholder}. Without either, its other records are left over from an interrupted conversion or deletion, or from
     * before a coordinator that skips them has changed the group.
     */
    public @Nullable StoredConsumerGroup consumerGroup(String group) {
        StoredConsumerGroup consumer = consumerGroups.get(group);
        StoredGroup classic = consumer == null ? null : groups.get(group);
        return consumer != null && consumer.hasEpoch() && classic != null && classic.isPlaceholder() ? consumer : null;
    }

    /** The groups with any record of the consumer protocol, left over or not; a sorted copy. */
    public List<String> withConsumerRecords() {
        return consumerGroups.keySet().stream().sorted().toList();
    }

    /** The tombstones of those records of a group, in the order that Kafka 4 demands. */
    public List<GroupRecord> consumerTombstones(String group) {
        StoredConsumerGroup consumer = consumerGroups.get(group);
        return consumer == null ? List.of() : consumer.tombstones();
    }

    /**
     * The group, if it is a share group. A coordinator that skips the records of share groups may have given the id to
     * a group of another type, which then hides this one for as long as it exists.
     */
    public @Nullable StoredShareGroup shareGroup(String group) {
        StoredShareGroup share = shareGroups.get(group);
        return share == null || contains(group) ? null : share;
    }

    /** The ids of the share groups that are not hidden; a sorted copy. */
    public List<String> shareGroupIds() {
        return shareGroups.keySet().stream()
                .filter(id -> !contains(id))
                .sorted()
                .toList();
    }

    /** All share groups, hidden or not, by id; a sorted copy. */
    public Map<String, StoredShareGroup> withShareRecords() {
        return new TreeMap<>(shareGroups);
    }

    /** The delivery states of all share groups. */
    public StoredShareStates shareStates() {
        return shareStates;
    }

    /** The committed offsets of a group; may be empty. */
    public OffsetTable offsets(String group) {
        return offsets.getOrDefault(group, OffsetTable.EMPTY);
    }

    /** Whether the group has a generation or an offset; a share group has neither. */
    public boolean contains(String group) {
        return groups.containsKey(group) || offsets.containsKey(group);
    }

    /** The latest generations, by group. */
    public Map<String, StoredGroup> storedGroups() {
        return Collections.unmodifiableMap(groups);
    }

    /** How many groups there are, without share groups. */
    public int groupCount() {
        int withoutGeneration = 0;
        for (String group : offsets.keySet()) {
            withoutGeneration += groups.containsKey(group) ? 0 : 1;
        }
        return groups.size() + withoutGeneration;
    }

    /** How many offsets all groups have committed. */
    public int offsetCount() {
        return offsets.values().stream().mapToInt(OffsetTable::size).sum();
    }

    /** The ids of all groups but share groups; a copy. */
    public Set<String> groupIds() {
        Set<String> ids = new HashSet<>(groups.keySet());
        ids.addAll(offsets.keySet());
        return ids;
    }
}
