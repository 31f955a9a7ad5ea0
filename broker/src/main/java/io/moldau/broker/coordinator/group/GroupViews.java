package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.consumer.ConsumerGroups;
import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredShareGroup;
import io.moldau.broker.coordinator.group.share.ShareGroups;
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
    private final ConsumerGroups consumer;

    GroupViews(ShardContext context, Groups groups, ConsumerGroups consumer) {
        this.consumer = consumer;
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
        ids.addAll(context.stored().shareGroupIds());
        groups.all().forEach(group -> ids.add(group.summary().groupId()));
        return ids;
    }

    List<GroupStatus> describeAll(ShareGroups shares) {
        return ids().stream()
                .map(id -> new GroupStatus(describe(id), generation(id), consumer.find(id), shares.find(id)))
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
        if (group != null) {
            return group.epoch();
        }
        StoredGroup stored = context.stored().group(id);
        StoredConsumerGroup empty = context.stored().consumerGroup(id);
        if (empty != null) {
            return empty.epoch();
        }
        StoredShareGroup share = context.stored().shareGroup(id);
        if (share != null) {
            return share.epochs().epoch();
        }
        return stored == null ? 0 : stored.generation();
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
        Map<String, Integer> classic = new HashMap<>();
        Map<String, Integer> others = new HashMap<>();
        int loaded = 0;
        for (Group group : groups.all()) {
            ListedGroup summary = group.summary();
            if (summary.groupType().equals(ShareGroups.TYPE)) {
                continue;
            }
            (summary.groupType().equals(ClassicGroups.TYPE) ? classic : others)
                    .merge(summary.groupState(), 1, Integer::sum);
            loaded += context.stored().contains(summary.groupId()) ? 1 : 0;
        }
        // Groups that are only in the log have no members.
        int empty = (int) context.stored().withConsumerRecords().stream()
                .filter(id -> groups.find(id) == null && context.stored().consumerGroup(id) != null)
                .count();
        others.merge(Group.EMPTY, empty, Integer::sum);
        classic.merge(Group.EMPTY, context.stored().groupCount() - loaded - empty, Integer::sum);
        Map<String, Integer> shares = new HashMap<>();
        context.stored().shareGroupIds().forEach(id -> shares.merge(summary(id).groupState(), 1, Integer::sum));
        return new GroupCounts(classic, others, shares, context.stored().offsetCount());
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
        } else if (context.stored().shareGroup(id) != null) {
            return new ListedGroup(id, ShareGroups.TYPE, Group.EMPTY, ShareGroups.TYPE);
        }
        StoredGroup stored = context.stored().group(id);
        String state = context.stored().contains(id) ? Group.EMPTY : Group.DEAD;
        String type = context.stored().consumerGroup(id) == null ? ClassicGroups.TYPE : ConsumerGroups.TYPE;
        return new ListedGroup(id, stored == null ? "" : stored.groupType(), state, type);
    }

    /** Describes a classic group; any other is Dead, as in Kafka 4. */
    DescribedGroup describeClassic(String id) {
        return context.stored().consumerGroup(id) == null && context.stored().shareGroup(id) == null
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
