package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.common.EpochGroup;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord.Epochs;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord.Member;
import io.moldau.broker.coordinator.group.record.StoredShareGroup;
import io.moldau.broker.coordinator.group.share.SimpleAssignor.Subscriber;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.ShareSettings;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.ShareEpochValue;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareMemberValue;
import io.moldau.protocol.message.ShareMemberValue.AssignedTopic;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One share group that has members. Two members may fetch from one partition, so none waits for another to give one
 * up, and the targets are only in memory: the next coordinator derives them from what the members have received.
 */
final class ShareGroup extends EpochGroup {

    /** A member whose connection is closed is still awaited for this many heartbeats. */
    private static final int MISSED_HEARTBEATS = 3;

    /** The interval of a member for which news is likely, since the coordinator cannot call it. */
    private static final int SOON_MS = 500;

    /** The assignor pauses a millisecond for each so many subscriptions and partitions. */
    private static final int ASSIGNED_PER_MS = 1_000;

    private final ShareGroupPorts ports;
    private final StoredShareGroup stored;

    /** By member; null until this coordinator has assigned. */
    private @Nullable Map<String, SortedSet<PartitionId>> targets;

    /** The topics of the image at the last look, and of those that were subscribed to, the id with the size. */
    private @Nullable Map<String, TopicMetadata> checkedTopics;

    private Set<String> subscribed = Set.of();
    private Map<Uuid, Integer> sizes = Map.of();
    private long pausedUntilMs = Long.MIN_VALUE;
    private long unsettledUntilMs = Long.MIN_VALUE;

    /** Continues a group from the log. This coordinator has heard no member yet, so all sessions start now. */
    ShareGroup(String id, StoredShareGroup stored, ShardContext context, ShareGroupPorts ports, Groups groups) {
        super(id, context, groups, GroupMetric.SHARE_REBALANCES);
        this.stored = stored;
        this.ports = ports;
        ShareSettings settings = ports.settings().apply(id);
        for (String memberId : stored.members().keySet()) {
            liveness.renew(memberId, settings.sessionTimeoutMs());
            liveness.expect(memberId, settings.heartbeatIntervalMs());
        }
    }

    ShareGroupHeartbeatResponse beat(ShareHeartbeat call) {
        ShareSettings settings = ports.settings().apply(id);
        String memberId = call.request().memberId();
        ShareMemberValue member = subscribe(call, settings);
        liveness.renew(memberId, settings.sessionTimeoutMs());
        if (ports.disconnectTimeoutMs() > 0) {
            long missedMs = (long) MISSED_HEARTBEATS * settings.heartbeatIntervalMs();
            liveness.endIfDisconnected(memberId, call.isConnected(), Math.max(ports.disconnectTimeoutMs(), missedMs));
        }
        MetadataImage image = ports.image().get();
        if (image.isComplete()) {
            updateTargets(image, settings);
        }
        ShareMemberValue next = reconcile(call, member, image);
        int intervalMs = intervalMs(next, settings);
        liveness.expect(memberId, intervalMs);
        boolean hasNews = !next.assigned().equals(member.assigned());
        boolean tells = call.isFull() || hasNews || liveness.hasReconnected(memberId, call.peer());
        liveness.onResponse(memberId, call.peer(), hasNews);
        return new ShareGroupHeartbeatResponse(
                0, ErrorCode.NONE.code(), null, memberId, next.epoch(), intervalMs, tells ? assignment(next) : null);
    }

    /** Checks the member, and stores what it has changed. */
    private ShareMemberValue subscribe(ShareHeartbeat call, ShareSettings settings) {
        String memberId = call.request().memberId();
        int epoch = call.request().memberEpoch();
        ShareMemberValue before = stored.members().get(memberId);
        if (before == null && stored.size() >= settings.maxSize()) {
            throw new ApiException(
                    ErrorCode.GROUP_MAX_SIZE_REACHED,
                    "the group has the " + settings.maxSize() + " members that group.share.max.size allows");
        } else if (before == null && !call.joins()) {
            throw unknownMember();
        } else if (before != null && !call.joins() && epoch != before.epoch() && epoch != before.previousEpoch()) {
            throw new ApiException(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "the member has the epoch " + before.epoch() + ", not " + epoch + ": it must join again");
        }
        ShareMemberValue member = call.member(before);
        if (before == null || !before.topics().equals(member.topics())) {
            raiseEpoch(
                    List.of(new Member(id, memberId, member)),
                    "member " + LogSafe.safe(memberId) + (before == null ? " joins" : " subscribes anew"));
        } else if (!member.equals(before)) {
            log.append(List.of(new Member(id, memberId, member)));
        }
        return member;
    }

    @Override
    protected List<GroupRecord> withNextEpoch(List<GroupRecord> records) {
        List<GroupRecord> batch = new ArrayList<>(records);
        batch.add(
                new Epochs(id, new ShareEpochValue(epoch() + 1, stored.epochs().assignmentEpoch())));
        return batch;
    }

    private boolean isOutdated() {
        return stored.epochs().assignmentEpoch() < epoch();
    }

    @SuppressWarnings("ReferenceEquality") // an image shares the topics of the one before unless they have changed
    private void updateTargets(MetadataImage image, ShareSettings settings) {
        if (targets != null && !isOutdated() && image.topics() != checkedTopics) {
            if (!sizesOf(subscribed, image).equals(sizes)) {
                raiseEpoch(List.of(), "its topics have changed");
            }
            checkedTopics = image.topics();
        }
        if (targets == null || (isOutdated() && context.nowMs() >= pausedUntilMs)) {
            assign(image, settings);
        }
    }

    private static Map<Uuid, Integer> sizesOf(Set<String> topics, MetadataImage image) {
        return topics.stream()
                .map(image::topic)
                .filter(Objects::nonNull)
                .collect(Collectors.toMap(
                        TopicMetadata::id, topic -> topic.partitions().size(), Math::max));
    }

    private void assign(MetadataImage image, ShareSettings settings) {
        List<Subscriber> members = new ArrayList<>(stored.size());
        Set<String> topics = new HashSet<>();
        stored.members().forEach((memberId, member) -> {
            // What a member is about to get, another may get sooner; what it is about to lose, another may have by now.
            SortedSet<PartitionId> had = partitionsOf(member);
            if (targets != null) {
                had.retainAll(targetOf(memberId));
            }
            members.add(new Subscriber(memberId, member.topics(), had));
            topics.addAll(member.topics());
        });
        members.sort(Comparator.comparingLong(member -> liveness.dueInMs(member.id())));
        Map<String, SortedSet<PartitionId>> next = SimpleAssignor.assign(members, partitionsOf(topics, image));
        if (!isOutdated() && next.entrySet().stream().anyMatch(each -> contradicts(each.getKey(), each.getValue()))) {
            raiseEpoch(List.of(), "its new coordinator assigns anew");
        }
        if (isOutdated()) {
            log.append(List.of(new Epochs(id, new ShareEpochValue(epoch(), epoch()))));
        }
        targets = next;
        subscribed = topics;
        sizes = sizesOf(topics, image);
        checkedTopics = image.topics();
        long work = members.stream().mapToLong(member -> member.topics().size()).sum()
                + next.values().stream().mapToLong(Set::size).sum();
        pausedUntilMs = context.nowMs() + Math.max(work / ASSIGNED_PER_MS, settings.assignmentIntervalMs());
    }

    /** Whether a member has received another assignment in this epoch. */
    private boolean contradicts(String memberId, Set<PartitionId> target) {
        ShareMemberValue member = Objects.requireNonNull(stored.members().get(memberId));
        return member.epoch() == epoch() && !partitionsOf(member).equals(target);
    }

    private SortedSet<PartitionId> targetOf(String memberId) {
        SortedSet<PartitionId> target = targets == null ? null : targets.get(memberId);
        return target == null ? Collections.emptySortedSet() : target;
    }

    private static SortedSet<PartitionId> partitionsOf(ShareMemberValue member) {
        return PartitionId.of(member.assigned(), AssignedTopic::topicId, AssignedTopic::partitions);
    }

    private static Map<String, List<PartitionId>> partitionsOf(Set<String> topics, MetadataImage image) {
        Map<String, List<PartitionId>> all = new HashMap<>();
        for (String name : topics) {
            TopicMetadata topic = image.topic(name);
            if (topic != null) {
                all.put(
                        name,
                        topic.partitions().keySet().stream()
                                .sorted()
                                .map(number -> new PartitionId(topic.id(), number))
                                .toList());
            }
        }
        return all;
    }

    /** Gives a member its target. While the assignor pauses, that may have topics which the member has dropped. */
    private ShareMemberValue reconcile(ShareHeartbeat call, ShareMemberValue member, MetadataImage image) {
        int epoch = stored.epochs().assignmentEpoch();
        if (targets == null || (member.epoch() == epoch && !(call.isFull() && isOutdated()))) {
            return member;
        }
        String memberId = call.request().memberId();
        List<AssignedTopic> assigned = PartitionId.byTopic(targetOf(memberId), AssignedTopic::new).stream()
                .filter(each -> {
                    TopicMetadata topic = image.topic(each.topicId());
                    return topic != null && Collections.binarySearch(member.topics(), topic.name()) >= 0;
                })
                .toList();
        // The epoch that the member has sent stays valid, however many responses it loses.
        int previous = call.joins() ? member.epoch() : call.request().memberEpoch();
        ShareMemberValue next = new ShareMemberValue(
                member.rackId(),
                member.clientId(),
                member.clientHost(),
                member.topics(),
                epoch,
                member.epoch() == epoch ? member.previousEpoch() : previous,
                assigned);
        if (!next.equals(member)) {
            log.append(List.of(new Member(id, memberId, next)));
        }
        return next;
    }

    private int intervalMs(ShareMemberValue member, ShareSettings settings) {
        long nowMs = context.nowMs();
        long intervalMs = settings.heartbeatIntervalMs();
        if (isOutdated()) {
            intervalMs = Math.max(SOON_MS, pausedUntilMs > nowMs ? pausedUntilMs - nowMs : 0);
        } else if (member.assigned().isEmpty() || nowMs < unsettledUntilMs) {
            intervalMs = SOON_MS;
        }
        return (int) Math.min(intervalMs, settings.heartbeatIntervalMs());
    }

    private static ShareGroupHeartbeatResponse.Assignment assignment(ShareMemberValue member) {
        return new ShareGroupHeartbeatResponse.Assignment(member.assigned().stream()
                .map(topic -> new ShareGroupHeartbeatResponse.TopicPartitions(topic.topicId(), topic.partitions()))
                .toList());
    }

    ShareGroupHeartbeatResponse leave(ShareHeartbeat call) {
        String memberId = call.request().memberId();
        if (!stored.members().containsKey(memberId)) {
            throw unknownMember();
        }
        remove(memberId, "it leaves");
        return ShareGroupHeartbeatResponse.builder()
                .memberId(memberId)
                .memberEpoch(call.request().memberEpoch())
                .build();
    }

    /** Removes all members; those whose removal the log refuses go when their sessions expire. */
    void dismiss(String reason) {
        Map<String, String> all = new TreeMap<>();
        stored.members().keySet().forEach(memberId -> all.put(memberId, reason));
        onExpired(all);
    }

    @Override
    protected void onExpired(Map<String, String> reasons) {
        try {
            reasons.forEach(this::remove);
        } catch (ApiException e) {
            logger.warn("{}: failed to remove members, and tries again: {}", this, e.error());
        }
    }

    private void remove(String memberId, String reason) {
        remove(Map.of(memberId, reason), List.of(new Member(id, memberId, null)), List.of());
    }

    /** Members tend to go one after another, and each leaves partitions from which no member may fetch. */
    @Override
    protected void onRemoved() {
        unsettledUntilMs = context.nowMs() + 2L * ports.settings().apply(id).heartbeatIntervalMs();
    }

    @Override
    public ListedGroup summary() {
        return new ListedGroup(id, ShareGroups.TYPE, ShareGroups.stateOf(stored), ShareGroups.TYPE);
    }

    @Override
    public DescribedGroup describe() {
        return DescribedGroup.builder()
                .groupId(id)
                .groupState(ShareGroups.stateOf(stored))
                .protocolType(ShareGroups.TYPE)
                .protocolData(SimpleAssignor.NAME)
                .build();
    }

    @Override
    public int epoch() {
        return stored.epochs().epoch();
    }

    @Override
    public boolean isEmpty() {
        return stored.size() == 0;
    }

    @Override
    public boolean subscribesTo(String topic) {
        return stored.members().values().stream()
                .anyMatch(member -> member.topics().contains(topic));
    }

    @Override
    public boolean letsOffsetsExpire() {
        return false;
    }

    @Override
    public ErrorCode validateCommit(OffsetCommitRequest request, int version, boolean inTransaction) {
        return ErrorCode.GROUP_ID_NOT_FOUND;
    }

    /** Members repeat their heartbeats, and sessions expire again. */
    @Override
    public void retryStoring() {}

    @Override
    public String toString() {
        return context.partition() + ": share group " + LogSafe.safe(id);
    }
}
