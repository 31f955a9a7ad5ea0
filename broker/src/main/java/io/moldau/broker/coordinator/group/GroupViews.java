package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroupMember;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists and describes groups for administrators: those in memory, and those that are only in the log. */
final class GroupViews {

    private static final String TYPE = "classic";
    private static final byte[] NO_BYTES = {};

    private final ShardContext context;
    private final Groups groups;

    GroupViews(ShardContext context, Groups groups) {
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
        if (!matches(TYPE, typeFilter)) {
            return List.of();
        }
        Set<String> ids = ids();
        List<ListedGroup> listed = new ArrayList<>(ids.size());
        for (String id : ids) {
            String state = state(id);
            if (matches(state, stateFilter)) {
                listed.add(new ListedGroup(id, protocolType(id), state, TYPE));
            }
        }
        return listed;
    }

    private Set<String> ids() {
        Set<String> ids = new HashSet<>(context.stored().groupIds());
        groups.all().forEach(group -> ids.add(group.id()));
        return ids;
    }

    List<GroupStatus> describeAll() {
        return ids().stream()
                .map(id -> new GroupStatus(describe(id), generation(id)))
                .toList();
    }

    private int generation(String id) {
        Group group = groups.find(id);
        if (group != null) {
            return group.generation().number();
        }
        StoredGroup stored = context.stored().group(id);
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
        Map<String, Integer> byState = new HashMap<>();
        int loaded = 0;
        for (Group group : groups.all()) {
            byState.merge(group.state().name(), 1, Integer::sum);
            loaded += context.stored().contains(group.id()) ? 1 : 0;
        }
        // Groups that are only in the log have no members.
        byState.merge(Empty.NAME, context.stored().groupCount() - loaded, Integer::sum);
        return new GroupCounts(byState, context.stored().offsetCount());
    }

    private static Set<String> inLowerCase(List<String> words) {
        return words.stream().map(word -> word.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
    }

    private static boolean matches(String word, Set<String> filter) {
        return filter.isEmpty() || filter.contains(word.toLowerCase(Locale.ROOT));
    }

    private String state(String id) {
        Group group = groups.find(id);
        if (group != null) {
            return group.state().name();
        }
        return context.stored().contains(id) ? Empty.NAME : Dead.NAME;
    }

    private String protocolType(String id) {
        Group group = groups.find(id);
        StoredGroup stored = context.stored().group(id);
        if (group != null) {
            return group.generation().protocolType();
        }
        return stored == null ? "" : stored.protocolType();
    }

    /**
     * Describes a group; an unknown group is Dead. Metadata and assignments are included only while the group is
     * stable.
     */
    DescribedGroup describe(String id) {
        Group group = groups.find(id);
        String protocol = group != null && group.state() instanceof Stable
                ? group.generation().protocol()
                : null;
        List<DescribedGroupMember> members = new ArrayList<>();
        if (group != null) {
            group.members().all().forEach(member -> members.add(member(member, protocol)));
        }
        return DescribedGroup.builder()
                .errorCode(ErrorCode.NONE.code())
                .groupId(id)
                .groupState(state(id))
                .protocolType(protocolType(id))
                .protocolData(protocol == null ? "" : protocol)
                .members(members)
                .build();
    }

    private static DescribedGroupMember member(Member member, @Nullable String protocol) {
        return new DescribedGroupMember(
                member.id(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                protocol == null ? NO_BYTES : member.metadata(protocol),
                protocol == null ? NO_BYTES : member.assignment());
    }
}
