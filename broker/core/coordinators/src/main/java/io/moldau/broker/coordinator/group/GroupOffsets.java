package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.CommittedOffset;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.OffsetCommitted;
import io.moldau.broker.coordinator.group.record.OffsetTable;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetCommitResponse.OffsetCommitResponsePartition;
import io.moldau.protocol.message.OffsetCommitResponse.OffsetCommitResponseTopic;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Commits and fetches the offsets of groups. Every response waits until all in-sync replicas have the offsets in it.
 */
final class GroupOffsets {

    private static final long NO_OFFSET = -1;

    private final ShardContext context;
    private final Groups groups;
    private final GroupKinds kinds;

    private final ToLongFunction<String> deletedAtMs;

    /** @param deletedAtMs by topic, the wall time up to which its offsets belong to a deleted topic of that name */
    GroupOffsets(ShardContext context, Groups groups, GroupKinds kinds, ToLongFunction<String> deletedAtMs) {
        this.kinds = kinds;
        this.deletedAtMs = deletedAtMs;
        this.context = context;
        this.groups = groups;
    }

    /**
     * Commits offsets. A partition whose metadata is too large has an error of its own.
     *
     * @param producer the producer of the transaction, or null without a transaction
     */
    void commit(
            OffsetCommitRequest request,
            int version,
            @Nullable TransactionalProducer producer,
            Consumer<OffsetCommitResponse> reply) {
        ErrorCode refusal = check(request, version, producer != null);
        if (refusal != ErrorCode.NONE) {
            reply.accept(response(request, refusal));
            return;
        }
        List<GroupRecord> records = records(request);
        if (records.isEmpty()) {
            reply.accept(response(request, ErrorCode.NONE));
            return;
        }
        context.metrics().add(GroupMetric.OFFSETS_COMMITTED, records.size());
        Consumer<ErrorCode> onReplicated = error -> reply.accept(response(request, GroupErrors.ofCommit(error)));
        if (producer == null) {
            context.journal().append(records, onReplicated);
        } else {
            context.journal().appendInTransaction(producer, records, onReplicated);
        }
    }

    private ErrorCode check(OffsetCommitRequest request, int version, boolean inTransaction) {
        if (!GroupIds.mayHaveOffsets(request.groupId())) {
            return ErrorCode.INVALID_GROUP_ID;
        } else if (!kinds.of(request.groupId()).hasOffsets()) {
            return ErrorCode.GROUP_ID_NOT_FOUND;
        }
        Group group = groups.find(request.groupId());
        if (group != null) {
            return group.validateCommit(request, version, inTransaction);
        }
        if (request.generationIdOrMemberEpoch() < 0) {
            return ErrorCode.NONE;
        }
        return context.stored().exists(request.groupId())
                ? ErrorCode.UNKNOWN_MEMBER_ID
                : kinds.commitToUnknownGroup(version, inTransaction);
    }

    /** One record per partition, with the last offset that the request has for it. */
    private List<GroupRecord> records(OffsetCommitRequest request) {
        long nowMs = context.clock().wallMs();
        Map<TopicPartition, GroupRecord> records = new LinkedHashMap<>();
        for (OffsetCommitRequestTopic topic : request.topics()) {
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                if (fits(partition)) {
                    CommittedOffset offset = offset(topic.name(), partition, request.retentionTimeMs(), nowMs);
                    records.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()),
                            new OffsetCommitted(request.groupId(), topic.name(), partition.partitionIndex(), offset));
                }
            }
        }
        return List.copyOf(records.values());
    }

    private boolean fits(OffsetCommitRequestPartition partition) {
        String metadata = partition.committedMetadata();
        return metadata == null || metadata.length() <= context.config().maxOffsetMetadataLength();
    }

    /** An offset is younger than the last deletion of its topic, whatever the clocks of other machines say. */
    private CommittedOffset offset(String topic, OffsetCommitRequestPartition partition, long retentionMs, long nowMs) {
        String metadata = partition.committedMetadata();
        return new CommittedOffset(
                partition.committedOffset(),
                partition.committedLeaderEpoch(),
                metadata == null ? "" : metadata,
                Math.max(
                        partition.commitTimestamp() < 0 ? nowMs : partition.commitTimestamp(),
                        deletedAtMs.applyAsLong(topic) + 1),
                retentionMs < 0 ? CommittedOffset.NO_EXPIRY : saturatedAdd(nowMs, retentionMs));
    }

    private static long saturatedAdd(long nowMs, long delayMs) {
        return nowMs > Long.MAX_VALUE - delayMs ? Long.MAX_VALUE : nowMs + delayMs;
    }

    private OffsetCommitResponse response(OffsetCommitRequest request, ErrorCode error) {
        List<OffsetCommitResponseTopic> topics =
                new ArrayList<>(request.topics().size());
        for (OffsetCommitRequestTopic topic : request.topics()) {
            List<OffsetCommitResponsePartition> partitions =
                    new ArrayList<>(topic.partitions().size());
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                ErrorCode clientError = fits(partition) ? error : ErrorCode.OFFSET_METADATA_TOO_LARGE;
                partitions.add(new OffsetCommitResponsePartition(partition.partitionIndex(), clientError.code()));
            }
            topics.add(new OffsetCommitResponseTopic(topic.name(), partitions));
        }
        return OffsetCommitResponse.builder().topics(topics).build();
    }

    /**
     * Fetches the offsets of the requested partitions, or all offsets of the group if the topics are null.
     *
     * @param requireStable whether to answer UNSTABLE_OFFSET_COMMIT for offsets that an open transaction may change
     *     (KIP-447)
     */
    void fetch(OffsetFetchRequestGroup request, boolean requireStable, Consumer<OffsetFetchResponseGroup> reply) {
        ErrorCode refusal = kinds.of(request.groupId()).validateFetch(request);
        if (refusal != ErrorCode.NONE) {
            reply.accept(new OffsetFetchResponseGroup(request.groupId(), List.of(), refusal.code()));
            return;
        }
        OffsetTable table = context.stored().offsets(request.groupId());
        List<OffsetFetchRequestTopics> requested = request.topics();
        // Reads the offsets before it waits, because the wait does not cover later records.
        List<OffsetFetchResponseTopics> found = requested == null ? all(table) : selectOffsets(table, requested);
        List<OffsetFetchResponseTopics> topics = requireStable ? stable(request.groupId(), found) : found;
        context.journal().awaitReplicated(error -> {
            ErrorCode clientError = GroupErrors.ofReading(error);
            reply.accept(new OffsetFetchResponseGroup(
                    request.groupId(), clientError == ErrorCode.NONE ? topics : List.of(), clientError.code()));
        });
    }

    private List<OffsetFetchResponseTopics> all(OffsetTable table) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        table.topics().forEach((topic, offsets) -> {
            List<OffsetFetchResponsePartitions> partitions = new ArrayList<>(offsets.size());
            offsets.forEach((partition, offset) -> partitions.add(response(topic, partition, offset)));
            topics.add(new OffsetFetchResponseTopics(topic, partitions));
        });
        return topics;
    }

    /**
     * Each partition once, however often the request names it: a response can be a thousand times as large as its
     * request.
     */
    private List<OffsetFetchResponseTopics> selectOffsets(OffsetTable table, List<OffsetFetchRequestTopics> requested) {
        Set<TopicPartition> seen = new HashSet<>();
        List<OffsetFetchResponseTopics> topics = new ArrayList<>(requested.size());
        for (OffsetFetchRequestTopics topic : requested) {
            List<OffsetFetchResponsePartitions> partitions =
                    new ArrayList<>(topic.partitionIndexes().size());
            for (int partition : topic.partitionIndexes()) {
                if (seen.add(new TopicPartition(topic.name(), partition))) {
                    partitions.add(response(topic.name(), partition, table.get(topic.name(), partition)));
                }
            }
            topics.add(new OffsetFetchResponseTopics(topic.name(), partitions));
        }
        return topics;
    }

    private List<OffsetFetchResponseTopics> stable(String group, List<OffsetFetchResponseTopics> topics) {
        return topics.stream()
                .map(topic -> new OffsetFetchResponseTopics(
                        topic.name(),
                        topic.partitions().stream()
                                .map(offset -> context.stored().isUnstable(group, topic.name(), offset.partitionIndex())
                                        ? unknown(offset.partitionIndex(), ErrorCode.UNSTABLE_OFFSET_COMMIT)
                                        : offset)
                                .toList()))
                .toList();
    }

    private static OffsetFetchResponsePartitions unknown(int partition, ErrorCode error) {
        return new OffsetFetchResponsePartitions(
                partition, NO_OFFSET, CommittedOffset.NO_LEADER_EPOCH, "", error.code());
    }

    /** The offset of a deleted topic is unknown even while the log refuses its tombstone. */
    private OffsetFetchResponsePartitions response(String topic, int partition, @Nullable CommittedOffset offset) {
        return offset == null || offset.commitTimestampMs() <= deletedAtMs.applyAsLong(topic)
                ? unknown(partition, ErrorCode.NONE)
                : new OffsetFetchResponsePartitions(
                        partition, offset.offset(), offset.leaderEpoch(), offset.metadata(), ErrorCode.NONE.code());
    }
}
