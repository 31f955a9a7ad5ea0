package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.common.Tombstones;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetTombstone;
import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestPartition;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetDeleteResponse.OffsetDeleteResponsePartition;
import io.moldau.protocol.message.OffsetDeleteResponse.OffsetDeleteResponseTopic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes groups and offsets at an administrator's request, unless they are in use. */
final class GroupDeletions {

    private static final Logger LOG = LoggerFactory.getLogger(GroupDeletions.class);

    private final ShardContext context;
    private final Groups groups;
    private final GroupKinds kinds;
    private final OffsetExpiry expiry;

    GroupDeletions(ShardContext context, Groups groups, GroupKinds kinds, OffsetExpiry expiry) {
        this.context = context;
        this.groups = groups;
        this.kinds = kinds;
        this.expiry = expiry;
    }

    /** Deletes a group without members, with all of its offsets and what its kind has stored. */
    void deleteGroup(String id, Consumer<ErrorCode> reply) {
        if (groups.findWithMembers(id) != null) {
            reply.accept(ErrorCode.NON_EMPTY_GROUP);
            return;
        }
        GroupKind kind = kinds.of(id);
        Group group = kind.hasOffsets() ? groups.find(id) : null;
        // The offsets go first, because a group exists as long as it has any.
        List<GroupRecord> records = new ArrayList<>(kind.hasOffsets() ? offsetTombstones(id) : Set.of());
        records.addAll(kind.tombstones(id));
        if (group == null && records.isEmpty()) {
            reply.accept(ErrorCode.GROUP_ID_NOT_FOUND);
            return;
        }
        String noun = context.stored().isReserved(id) ? kind.type() + " group" : "group";
        LOG.info("{}: deletes {} {}", context.partition(), noun, LogSafe.safe(id));
        delete(records, error -> reply.accept(GroupErrors.ofStoring(error)));
        if (group != null && !context.stored().contains(id)) {
            // A pending member is not a member yet; it will join a new group.
            groups.remove(id, group);
            group.end(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        }
    }

    private void delete(List<GroupRecord> records, Consumer<ErrorCode> onReplicated) {
        context.metrics().add(GroupMetric.OFFSETS_DELETED, Tombstones.countOffsets(records));
        Tombstones.append(context.journal(), records, onReplicated);
    }

    /** The tombstones of the offsets that wait in transactions, whose commit would bring deleted offsets back. */
    private Set<GroupRecord> pendingTombstones(String id) {
        return context.stored().pendingOffsets().stream()
                .filter(pending -> pending.group().equals(id))
                .map(pending -> new OffsetTombstone(id, pending.topic(), pending.partition()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private Set<GroupRecord> offsetTombstones(String id) {
        Set<GroupRecord> records = pendingTombstones(id);
        context.stored()
                .offsets(id)
                .topics()
                .forEach((topic, offsets) ->
                        offsets.keySet().forEach(partition -> records.add(new OffsetTombstone(id, topic, partition))));
        return records;
    }

    /** Deletes offsets of topics that no member consumes; a group without members is deleted with its last offset. */
    void deleteOffsets(OffsetDeleteRequest request, Consumer<OffsetDeleteResponse> reply) {
        String id = request.groupId();
        if (!kinds.of(id).hasOffsets()
                || (groups.find(id) == null
                        && !context.stored().exists(id)
                        && pendingTombstones(id).isEmpty())) {
            reply.accept(refusal(ErrorCode.GROUP_ID_NOT_FOUND));
            return;
        }
        Group group = groups.findWithMembers(id);
        if (group != null && !group.summary().protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE)) {
            reply.accept(refusal(ErrorCode.NON_EMPTY_GROUP));
            return;
        }
        Set<String> subscribed = new HashSet<>();
        Set<GroupRecord> records = new LinkedHashSet<>();
        OffsetTable table = context.stored().offsets(id);
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            if (group != null && group.subscribesTo(topic.name())) {
                subscribed.add(topic.name());
                continue;
            }
            for (OffsetDeleteRequestPartition partition : topic.partitions()) {
                boolean exists = table.get(topic.name(), partition.partitionIndex()) != null
                        || context.stored().isUnstable(id, topic.name(), partition.partitionIndex());
                if (exists) {
                    records.add(new OffsetTombstone(id, topic.name(), partition.partitionIndex()));
                }
            }
        }
        delete(
                expiry.withGroup(id, new ArrayList<>(records)),
                error -> reply.accept(answer(request, subscribed, GroupErrors.ofStoring(error))));
    }

    private static OffsetDeleteResponse refusal(ErrorCode error) {
        return OffsetDeleteResponse.builder().errorCode(error.code()).build();
    }

    private static OffsetDeleteResponse answer(OffsetDeleteRequest request, Set<String> subscribed, ErrorCode error) {
        if (error != ErrorCode.NONE) {
            return refusal(error);
        }
        List<OffsetDeleteResponseTopic> topics = new ArrayList<>();
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            ErrorCode clientError =
                    subscribed.contains(topic.name()) ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC : ErrorCode.NONE;
            List<OffsetDeleteResponsePartition> partitions = topic.partitions().stream()
                    .map(partition -> new OffsetDeleteResponsePartition(partition.partitionIndex(), clientError.code()))
                    .toList();
            topics.add(new OffsetDeleteResponseTopic(topic.name(), partitions));
        }
        return OffsetDeleteResponse.builder().topics(topics).build();
    }
}
