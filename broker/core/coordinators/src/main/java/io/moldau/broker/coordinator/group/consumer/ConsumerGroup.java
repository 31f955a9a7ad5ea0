package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.common.EpochGroup;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.Liveness;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Matches;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.DescribeGroupsResponse;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One group of the consumer protocol that has members, of either protocol. */
final class ConsumerGroup extends EpochGroup {

    /** The placeholder is renewed so often within the retention time of offsets. */
    private static final int PLACEHOLDERS_PER_RETENTION = 100;

    private final ConsumerPorts ports;
    private final StoredConsumerGroup stored;
    private final Patterns patterns = new Patterns(this);
    private final Targets targets;
    private final BiConsumer<ConsumerGroup, Map<String, String>> onExpired;

    /**
     * Continues a group from the log. This coordinator has heard no member yet, so all sessions start now.
     *
     * @param onExpired removes members, given by id with the reason
     */
    ConsumerGroup(
            String id,
            ShardContext context,
            ConsumerPorts ports,
            Groups groups,
            BiConsumer<ConsumerGroup, Map<String, String>> onExpired) {
        super(id, context, groups, GroupMetric.CONSUMER_REBALANCES);
        this.ports = ports;
        this.onExpired = onExpired;
        this.stored = Objects.requireNonNull(context.stored().consumerGroup(id));
        this.targets = new Targets(this);
        stored.members().forEach((memberId, member) -> {
            renew(memberId);
            liveness.expect(memberId, settings().heartbeatIntervalMs());
            if (member.classicMemberMetadata() == null && isRevoking(stored.assignment(memberId))) {
                liveness.awaitStep(memberId, member.rebalanceTimeoutMs());
            }
        });
    }

    String id() {
        return id;
    }

    ShardContext context() {
        return context;
    }

    ConsumerPorts ports() {
        return ports;
    }

    ConsumerProtocolConfig settings() {
        return ports.settings().apply(id);
    }

    StoredConsumerGroup stored() {
        return stored;
    }

    Liveness liveness() {
        return liveness;
    }

    Patterns patterns() {
        return patterns;
    }

    Targets targets() {
        return targets;
    }

    /** @throws ApiException UNKNOWN_MEMBER_ID */
    ConsumerGroupMemberMetadataValue member(String memberId) {
        ConsumerGroupMemberMetadataValue member = stored.member(memberId);
        if (member == null) {
            throw unknownMember();
        }
        return member;
    }

    /** Like {@link #member(String)}; FENCED_INSTANCE_ID if another member has the instance id. */
    ConsumerGroupMemberMetadataValue member(String memberId, @Nullable String instanceId) {
        String current = instanceId == null ? memberId : stored.memberOf(instanceId);
        if (current == null) {
            throw unknownMember();
        } else if (!current.equals(memberId)) {
            throw new ApiException(ErrorCode.FENCED_INSTANCE_ID, "another member has taken over this instance id");
        }
        return member(memberId);
    }

    /** @throws ApiException GROUP_MAX_SIZE_REACHED */
    static void requireRoom(int members, ConsumerProtocolConfig settings) {
        if (members >= settings.maxSize()) {
            throw new ApiException(
                    ErrorCode.GROUP_MAX_SIZE_REACHED,
                    "the group has the " + settings.maxSize() + " members that group.consumer.max.size allows");
        }
    }

    /** Starts a member's session again. */
    void renew(String memberId) {
        ClassicMemberMetadata classic = member(memberId).classicMemberMetadata();
        liveness.renew(memberId, classic == null ? settings().sessionTimeoutMs() : classic.sessionTimeoutMs());
    }

    /**
     * Adds or changes a member, and renews its session.
     *
     * @param formerId the static member whose partitions it takes over, if any; may be its own id
     * @return whether its subscription has changed
     */
    boolean subscribe(String memberId, ConsumerGroupMemberMetadataValue member, @Nullable String formerId) {
        ConsumerGroupMemberMetadataValue before = stored.member(formerId == null ? memberId : formerId);
        boolean hasOtherTopics =
                !member.subscribedTopicNames().equals(before == null ? List.of() : before.subscribedTopicNames());
        String pattern = StoredConsumerGroup.patternOf(member);
        boolean hasOtherPattern = !pattern.equals(before == null ? "" : StoredConsumerGroup.patternOf(before));
        if (formerId != null || !member.equals(before)) {
            // A new pattern raises the epoch when it is resolved.
            boolean isKnown = pattern.isEmpty() || stored.matches(pattern) != null;
            boolean displaces = formerId != null && !formerId.equals(memberId) && stored.member(memberId) != null;
            List<GroupRecord> records = records(memberId, member, formerId);
            if (hasOtherTopics || (hasOtherPattern && isKnown) || displaces) {
                raiseEpoch(
                        records, "member " + LogSafe.safe(memberId) + (before == null ? " joins" : " subscribes anew"));
            } else {
                log.append(opened(records));
            }
            if (formerId != null) {
                liveness.forget(formerId);
            }
            patterns.dropUnused();
        }
        renew(memberId);
        return hasOtherTopics || hasOtherPattern;
    }

    private List<GroupRecord> records(
            String memberId, ConsumerGroupMemberMetadataValue member, @Nullable String formerId) {
        List<GroupRecord> records = new ArrayList<>();
        Set<String> replaced = new TreeSet<>(Set.of(memberId));
        if (formerId != null) {
            if (replaced.add(formerId)) {
                addTombstones(formerId, records);
            }
            records.add(new Target(id, memberId, stored.target(formerId)));
            records.add(new Assignment(id, memberId, stored.assignment(formerId).inEpoch(0, 0)));
        }
        records.add(new Subscription(id, memberId, member));
        addUnusedPatterns(replaced, StoredConsumerGroup.patternOf(member), records);
        return records;
    }

    private void addTombstones(String memberId, List<GroupRecord> records) {
        records.add(new Assignment(id, memberId, null));
        records.add(new Target(id, memberId, null));
        records.add(new Subscription(id, memberId, null));
    }

    private void addUnusedPatterns(Collection<String> leaving, String stillUsed, List<GroupRecord> records) {
        Map<String, Integer> subscribers = new TreeMap<>();
        leaving.stream()
                .map(stored::member)
                .filter(Objects::nonNull)
                .forEach(member -> subscribers.merge(StoredConsumerGroup.patternOf(member), 1, Integer::sum));
        subscribers.forEach((pattern, count) -> {
            if (!pattern.equals(stillUsed)
                    && stored.matches(pattern) != null
                    && stored.subscribersOf(pattern) == count) {
                records.add(new Matches(id, pattern, null));
            }
        });
    }

    @Override
    protected List<GroupRecord> withNextEpoch(List<GroupRecord> records) {
        List<GroupRecord> batch = new ArrayList<>(opened(records));
        batch.add(new Epoch(id, new ConsumerGroupMetadataValue(stored.epoch() + 1, stored.topicsHash())));
        return batch;
    }

    /**
     * Moves a member one step towards its target.
     *
     * @param owned what the member says it has; null if it does not say
     */
    MemberAssignment reconcile(String memberId, @Nullable Set<PartitionId> owned, boolean resubscribed) {
        MemberAssignment held = stored.assignment(memberId);
        if (!resubscribed && held.state() == State.STABLE && held.epoch() == stored.targetEpoch()) {
            return held;
        }
        MetadataImage image = ports.completeImage();
        ConsumerGroupMemberMetadataValue member = member(memberId);
        Predicate<PartitionId> subscribed = partition -> {
            TopicMetadata topic = image.topic(partition.topic());
            return topic != null && stored.subscribes(member, topic.name());
        };
        MemberAssignment next = new MemberReconciliation(
                        held, stored.targetEpoch(), stored.target(memberId), subscribed, stored::isHeld, owned)
                .next(resubscribed);
        if (!next.equals(held)) {
            log.append(opened(List.of(new Assignment(id, memberId, next))));
            liveness.onStep(memberId);
            if (isRevoking(next) && member.classicMemberMetadata() == null) {
                liveness.awaitStep(memberId, member.rebalanceTimeoutMs());
            }
        }
        return next;
    }

    private static boolean isRevoking(MemberAssignment held) {
        return !held.revoking().isEmpty();
    }

    /** Lets a static member leave with its partitions, which wait for it until its session expires. */
    void suspend(String memberId) {
        MemberAssignment held = stored.assignment(memberId);
        // Its successor begins with epoch 0, and may commit for them.
        SortedMap<PartitionId, Integer> assigned = new TreeMap<>(held.assigned());
        assigned.replaceAll((partition, since) -> 0);
        log.append(opened(List.of(new Assignment(
                id,
                memberId,
                new MemberAssignment(
                        MemberAssignment.LEFT,
                        held.previousEpoch(),
                        held.state(),
                        assigned,
                        Collections.emptySortedMap())))));
        liveness.onStep(memberId);
    }

    /** Removes members, given by id with the reason. A group that is empty then leaves the memory. */
    void remove(Map<String, String> leaving) {
        List<GroupRecord> records = new ArrayList<>();
        leaving.keySet().forEach(memberId -> addTombstones(memberId, records));
        addUnusedPatterns(leaving.keySet(), "", records);
        remove(leaving, records, leaving.size() == stored.size() ? List.of(placeholder()) : List.of());
    }

    @Override
    protected void onExpired(Map<String, String> expired) {
        onExpired.accept(this, expired);
    }

    @Override
    protected void onRemoved() {
        patterns.dropUnused();
    }

    GroupRecord placeholder() {
        return new GroupStored(id, StoredGroup.placeholder(context.clock().wallMs()));
    }

    private GroupRecord openPlaceholder() {
        return new GroupStored(id, StoredGroup.openPlaceholder(context.clock().wallMs()));
    }

    /** These records of the group, after an {@linkplain StoredGroup#openPlaceholder open placeholder} if the log lacks it. */
    List<GroupRecord> opened(List<GroupRecord> records) {
        if (Objects.requireNonNull(context.stored().group(id)).protocolType().isEmpty()) {
            return records;
        }
        List<GroupRecord> all = new ArrayList<>(List.of(openPlaceholder()));
        all.addAll(records);
        return all;
    }

    @Override
    public ListedGroup summary() {
        return ConsumerGroupViews.summary(id, stored);
    }

    @Override
    public DescribeGroupsResponse.DescribedGroup describe() {
        return ConsumerGroupViews.asClassic(id, stored, settings());
    }

    @Override
    public int epoch() {
        return stored.epoch();
    }

    @Override
    public Map<String, Long> awaitedMembers() {
        return liveness.awaitedSteps();
    }

    @Override
    public boolean isEmpty() {
        return stored.size() == 0;
    }

    @Override
    public boolean subscribesTo(String topic) {
        return stored.maySubscribeTo(topic);
    }

    @Override
    public boolean letsOffsetsExpire() {
        return true;
    }

    @Override
    public ErrorCode validateCommit(OffsetCommitRequest request, int version, boolean inTransaction) {
        return OffsetFencing.ofCommit(stored, ports.image().get(), request, version, inTransaction);
    }

    /** Keeps the placeholder young: a coordinator that finds the group empty counts the retention from it. */
    @Override
    public void retryStoring() {
        long storedAtMs = Objects.requireNonNull(context.stored().group(id)).storedAtMs();
        long ageMs = context.clock().wallMs() - storedAtMs;
        if (ageMs >= context.config().offsetRetentionMs() / PLACEHOLDERS_PER_RETENTION) {
            // The next sweep repeats what fails.
            context.journal().append(List.of(openPlaceholder()), error -> {});
        }
    }

    @Override
    public void end(ErrorCode reason) {
        super.end(reason);
        patterns.stop();
    }

    @Override
    public String toString() {
        return context.partition() + ": group " + LogSafe.safe(id);
    }
}
