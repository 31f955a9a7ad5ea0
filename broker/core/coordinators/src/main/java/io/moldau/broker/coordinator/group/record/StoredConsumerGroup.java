package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Matches;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupRegularExpressionValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * The records of one group of the consumer protocol, with the counts that a heartbeat needs. Each count is a sum over
 * the latest record of each key, so the state is the same in whatever order compaction or a checkpoint leaves them.
 */
public final class StoredConsumerGroup {
    /** Kafka's epoch of a group before its first member. */
    public static final int FIRST_EPOCH = 1;

    private final String id;
    private @Nullable ConsumerGroupMetadataValue epoch;
    private @Nullable ConsumerGroupTargetAssignmentMetadataValue targetEpoch;
    private final Map<String, ConsumerGroupMemberMetadataValue> members = new HashMap<>();
    private final Map<String, SortedSet<PartitionId>> targets = new HashMap<>();
    private final Map<String, MemberAssignment> assignments = new HashMap<>();
    private final Map<String, ConsumerGroupRegularExpressionValue> matches = new HashMap<>();

    private final Map<String, String> memberByInstance = new HashMap<>();
    private final Map<String, Integer> subscribersByTopic = new HashMap<>();
    private final Map<String, Integer> subscribersByPattern = new HashMap<>();
    private final Map<PartitionId, Integer> holders = new HashMap<>();
    private final Map<Integer, Integer> stableByEpoch = new HashMap<>();
    private int classicMembers;
    private int membersWithRack;
    private int handingOver;

    StoredConsumerGroup(String id) {
        this.id = id;
    }

    void replay(ConsumerGroupRecord record) {
        if (record instanceof Epoch of) {
            epoch = of.value();
        } else if (record instanceof TargetEpoch of) {
            targetEpoch = of.value();
        } else if (record instanceof Subscription of) {
            count(of.member(), put(members, of.member(), of.value()), -1);
            count(of.member(), of.value(), 1);
        } else if (record instanceof Target of) {
            put(targets, of.member(), of.value());
        } else if (record instanceof Assignment of) {
            count(put(assignments, of.member(), of.value()), -1);
            count(of.value(), 1);
        } else if (record instanceof Matches of) {
            put(matches, of.pattern(), of.value());
        }
    }

    private static <V> @Nullable V put(Map<String, V> map, String key, @Nullable V value) {
        return value == null ? map.remove(key) : map.put(key, value);
    }

    private void count(String memberId, @Nullable ConsumerGroupMemberMetadataValue member, int change) {
        if (member == null) {
            return;
        }
        member.subscribedTopicNames().forEach(topic -> add(subscribersByTopic, topic, change));
        if (!patternOf(member).isEmpty()) {
            add(subscribersByPattern, patternOf(member), change);
        }
        classicMembers += member.classicMemberMetadata() == null ? 0 : change;
        membersWithRack += member.rackId() == null ? 0 : change;
        String instanceId = member.instanceId();
        if (instanceId != null && change > 0) {
            memberByInstance.put(instanceId, memberId);
        } else if (instanceId != null) {
            memberByInstance.remove(instanceId, memberId);
        }
    }

    private void count(@Nullable MemberAssignment held, int change) {
        if (held == null) {
            return;
        }
        held.assigned().keySet().forEach(partition -> add(holders, partition, change));
        held.revoking().keySet().forEach(partition -> add(holders, partition, change));
        if (held.state() == State.STABLE) {
            add(stableByEpoch, held.epoch(), change);
        } else {
            handingOver += change;
        }
    }

    private static <K> void add(Map<K, Integer> counts, K key, int change) {
        counts.merge(key, change, (before, more) -> before + more == 0 ? null : before + more);
    }

    /** The pattern that a member subscribes to; empty for none. */
    public static String patternOf(ConsumerGroupMemberMetadataValue member) {
        String pattern = member.subscribedTopicRegex();
        return pattern == null ? "" : pattern;
    }

    boolean hasEpoch() {
        return epoch != null;
    }

    boolean hasRecords() {
        return epoch != null
                || targetEpoch != null
                || !members.isEmpty()
                || !targets.isEmpty()
                || !assignments.isEmpty()
                || !matches.isEmpty();
    }

    /** The tombstones of all records, in the order that Kafka 4 demands. */
    List<GroupRecord> tombstones() {
        List<GroupRecord> records = new ArrayList<>();
        Set<String> assigned = new LinkedHashSet<>(assignments.keySet());
        assigned.addAll(members.keySet());
        assigned.forEach(member -> records.add(new Assignment(id, member, null)));
        targets.keySet().forEach(member -> records.add(new Target(id, member, null)));
        members.keySet().forEach(member -> records.add(new Subscription(id, member, null)));
        matches.keySet().forEach(pattern -> records.add(new Matches(id, pattern, null)));
        if (targetEpoch != null || epoch != null) {
            records.add(new TargetEpoch(id, null));
        }
        if (epoch != null) {
            records.add(new Epoch(id, null));
        }
        return records;
    }

    public int epoch() {
        return epoch == null ? FIRST_EPOCH : epoch.epoch();
    }

    /** The hash of the subscribed topics in that epoch. */
    public long topicsHash() {
        return epoch == null ? 0 : epoch.metadataHash();
    }

    /** The epoch for which the targets are computed. */
    public int targetEpoch() {
        return targetEpoch == null ? FIRST_EPOCH : targetEpoch.assignmentEpoch();
    }

    /** The members by id; a view. */
    public Map<String, ConsumerGroupMemberMetadataValue> members() {
        return Collections.unmodifiableMap(members);
    }

    public int size() {
        return members.size();
    }

    public @Nullable ConsumerGroupMemberMetadataValue member(String memberId) {
        return members.get(memberId);
    }

    /** The id of a static member (KIP-345). */
    public @Nullable String memberOf(String instanceId) {
        return memberByInstance.get(instanceId);
    }

    /** The partitions that a member is to have; must not be changed. */
    public SortedSet<PartitionId> target(String memberId) {
        return targets.getOrDefault(memberId, Collections.emptySortedSet());
    }

    public MemberAssignment assignment(String memberId) {
        return assignments.getOrDefault(memberId, MemberAssignment.NONE);
    }

    /** Whether any member has the partition, or has not confirmed that it gave it up. */
    public boolean isHeld(PartitionId partition) {
        return holders.containsKey(partition);
    }

    /** Whether no other member holds a partition of this one's target. */
    public boolean isReleasedFor(String memberId) {
        MemberAssignment held = assignment(memberId);
        return target(memberId).stream().allMatch(each -> held.heldSince(each) != null || !isHeld(each));
    }

    /** The sorted topics that match a pattern; null until it is resolved. */
    public @Nullable List<String> matches(String pattern) {
        ConsumerGroupRegularExpressionValue resolved = matches.get(pattern);
        return resolved == null ? null : resolved.topics();
    }

    /** How many members subscribe to a pattern. */
    public int subscribersOf(String pattern) {
        return subscribersByPattern.getOrDefault(pattern, 0);
    }

    /** The topics that members subscribe to, by name or by pattern; a copy. */
    public Set<String> topics() {
        Set<String> topics = new HashSet<>(subscribersByTopic.keySet());
        matches.values().forEach(resolved -> topics.addAll(resolved.topics()));
        return topics;
    }

    /** Whether a member subscribes to a topic, or may do so by a pattern that is not resolved yet. */
    public boolean maySubscribeTo(String topic) {
        return subscribersByTopic.containsKey(topic)
                || subscribersByPattern.keySet().stream()
                        .map(this::matches)
                        .anyMatch(topics -> topics == null || Collections.binarySearch(topics, topic) >= 0);
    }

    /** Whether a member subscribes to a topic. */
    public boolean subscribes(ConsumerGroupMemberMetadataValue member, String topic) {
        List<String> matched = matches(patternOf(member));
        return Collections.binarySearch(member.subscribedTopicNames(), topic) >= 0
                || (matched != null && Collections.binarySearch(matched, topic) >= 0);
    }

    public int classicMembers() {
        return classicMembers;
    }

    public boolean hasRacks() {
        return membersWithRack > 0;
    }

    /** How many members are in one of the states {@link State#REVOKING} and {@link State#WAITING}. */
    public int handingOver() {
        return handingOver;
    }

    /** Whether every member has the target of the group's epoch. */
    public boolean isStable() {
        return targetEpoch() >= epoch() && stableByEpoch.getOrDefault(targetEpoch(), 0) == members.size();
    }
}
