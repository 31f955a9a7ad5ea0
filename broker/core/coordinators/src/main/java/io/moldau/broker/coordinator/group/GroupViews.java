package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Lists and describes groups for administrators: those in memory, and those that are only in the log. */
final class GroupViews {

    private final ShardContext context;
    private final Groups groups;
    private final GroupKinds kinds;

    GroupViews(ShardContext context, Groups groups, GroupKinds kinds) {
        this.kinds = kinds;
        this.context = context;
        this.groups = groups;
    }

    /**
     * Lists the groups of this shard.
     *
     * @param states Kafka's names, ignoring case; empty for all
     * @param types likewise
     */
    List<ListedGroup> list(List<String> states, List<String> types) {
        Set<String> typeFilter = inLowerCase(types);
        Set<String> stateFilter = inLowerCase(states);
        Set<String> ids = ids();
        List<ListedGroup> listed = new ArrayList<>(ids.size());
        for (String id : ids) {
            ListedGroup group = summary(id);
            if (matches(group.groupType(), typeFilter) && matches(group.groupState(), stateFilter)) {
                listed.add(group);
            }
        }
        return listed;
    }

    private Set<String> ids() {
        Set<String> ids = new HashSet<>(context.stored().groupIds());
        kinds.all().forEach(kind -> ids.addAll(kind.ids()));
        groups.all().forEach(group -> ids.add(group.summary().groupId()));
        return ids;
    }

    List<GroupStatus> describeAll() {
        return ids().stream()
                .map(id -> new GroupStatus(
                        describe(id), generation(id), kinds.of(id).describe(id)))
                .toList();
    }

    List<AwaitedMember> awaitedMembers() {
        List<AwaitedMember> all = new ArrayList<>();
        for (Group group : groups.all()) {
            group.awaitedMembers()
                    .forEach((member, leftMs) ->
                            all.add(new AwaitedMember(group.summary().groupId(), member, leftMs)));
        }
        return all;
    }

    private int generation(String id) {
        Group group = groups.find(id);
        return group == null ? kinds.of(id).epoch(id) : group.epoch();
    }

    List<GroupOffset> offsets() {
        List<GroupOffset> all = new ArrayList<>();
        for (String id : context.stored().groupIds()) {
            OffsetTable table = context.stored().offsets(id);
            table.topics()
                    .forEach((topic, partitions) -> partitions.forEach((partition, offset) ->
                            all.add(new GroupOffset(id, new TopicPartition(topic, partition), offset))));
        }
        return all;
    }

    GroupCounts count() {
        List<ListedGroup> listed = new ArrayList<>();
        groups.all().forEach(group -> listed.add(group.summary()));
        for (GroupKind kind : kinds.all()) {
            kind.ids().stream().filter(id -> groups.find(id) == null).forEach(id -> listed.add(summary(id)));
        }
        Map<GroupCounts.Key, Integer> counts = new HashMap<>();
        // The rest are classic groups that are only in the log, and may be too many to list for each count.
        int rest = context.stored().groupCount();
        for (ListedGroup group : listed) {
            counts.merge(new GroupCounts.Key(group.groupType(), group.groupState()), 1, Integer::sum);
            rest -= context.stored().contains(group.groupId()) ? 1 : 0;
        }
        counts.merge(new GroupCounts.Key(StoredGroups.CLASSIC, Group.EMPTY), rest, Integer::sum);
        return new GroupCounts(counts, context.stored().offsetCount());
    }

    private static Set<String> inLowerCase(List<String> words) {
        return words.stream().map(word -> word.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    private static boolean matches(String word, Set<String> filter) {
        return filter.isEmpty() || filter.contains(word.toLowerCase(Locale.ROOT));
    }

    private ListedGroup summary(String id) {
        Group group = groups.find(id);
        if (group != null) {
            return group.summary();
        }
        StoredGroup stored = context.stored().group(id);
        String state = context.stored().exists(id) ? Group.EMPTY : Group.DEAD;
        GroupKind kind = kinds.of(id);
        return new ListedGroup(id, stored == null ? kind.protocolType() : stored.groupType(), state, kind.type());
    }

    /** Describes a classic group; any other is Dead, as in Kafka 4. */
    DescribedGroup describeClassic(String id) {
        return context.stored().typeOf(id).equals(StoredGroups.CLASSIC)
                ? describe(id)
                : DescribedGroup.builder().groupId(id).groupState(Group.DEAD).build();
    }

    private DescribedGroup describe(String id) {
        Group group = groups.find(id);
        if (group != null) {
            return group.describe();
        }
        ListedGroup summary = summary(id);
        return DescribedGroup.builder()
                .groupId(id)
                .groupState(summary.groupState())
                .protocolType(summary.protocolType())
                .build();
    }
}
