package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.assignor.Assignors;
import io.moldau.broker.coordinator.group.assignor.Candidate;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a group's targets up with its epoch, and its epoch with the topics. It works only when a member is heard. */
final class Targets {
    /** From this many members on, a group can have few odd shares. */
    private static final int LARGE = 100;

    /** From this many members and partitions on, an assignment is worth gathering changes for. */
    private static final int COSTLY = 1_000;

    /** How long such a group expects further changes after one, as when many members start. */
    private static final int FOLLOW_UP_MS = 1_000;

    /** Such a group pauses a millisecond for each so many members and partitions. */
    private static final int ASSIGNED_PER_MS = 100;

    private final ConsumerGroup group;
    private final StoredConsumerGroup stored;
    private @Nullable Map<String, TopicMetadata> checkedTopics;
    private long pausedUntilMs = Long.MIN_VALUE;
    private long followUpUntilMs = Long.MIN_VALUE;

    /** The number of partitions of nine members in ten of a large group; −1 if there is none. */
    private int commonShare;

    Targets(ConsumerGroup group) {
        this.group = group;
        this.stored = group.stored();
        findCommonShare();
    }

    /** @throws ApiException if the log refuses */
    @SuppressWarnings("ReferenceEquality") // an image shares the topics of the one before unless they have changed
    void update() {
        MetadataImage image = group.ports().image().get();
        if (!image.isComplete()) {
            return;
        }
        if (!areOutdated() && image.topics() != checkedTopics) {
            if (hash(stored, image) != stored.topicsHash()) {
                group.raiseEpoch(List.of(), "its topics have changed");
            }
            checkedTopics = image.topics();
        }
        if (areOutdated() && pauseLeftMs() == 0) {
            assign(image);
        }
    }

    boolean areOutdated() {
        return stored.targetEpoch() < stored.epoch();
    }

    /** How long the next assignment has to wait. */
    long pauseLeftMs() {
        long nowMs = group.context().nowMs();
        return nowMs < pausedUntilMs ? pausedUntilMs - nowMs : 0;
    }

    /** Whether a costly assignment is so recent that another is likely. */
    boolean expectChange() {
        return group.context().nowMs() < followUpUntilMs;
    }

    /** Whether a member is one of the few with more or fewer partitions than the rest: the next change begins there. */
    boolean hasOddShare(String memberId) {
        return commonShare >= 0 && stored.target(memberId).size() != commonShare;
    }

    /** Covers the brokers of the replicas, not their racks: a broker that restarts has no rack for a while. */
    private static long hash(StoredConsumerGroup stored, MetadataImage image) {
        return hash(stored.topics(), stored.hasRacks(), image);
    }

    static long hash(Set<String> topics, boolean withReplicas, MetadataImage image) {
        long sum = 0;
        for (String name : topics) {
            TopicMetadata topic = image.topic(name);
            if (topic == null) {
                continue;
            }
            long hash = mix(topic.id().mostSignificantBits(), topic.id().leastSignificantBits());
            hash = mix(hash, topic.partitions().size());
            if (withReplicas) {
                for (PartitionMetadata partition : topic.partitions().values()) {
                    for (int replica : partition.replicas()) {
                        sum += mix(mix(hash, partition.partition()), replica);
                    }
                }
            }
            sum += hash;
        }
        return sum;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash * 31 + value + 1) * 0x9e3779b97f4a7c15L;
        return mixed ^ (mixed >>> 29);
    }

    private void assign(MetadataImage image) {
        List<Candidate> candidates = new ArrayList<>(stored.size());
        stored.members().forEach((id, member) -> candidates.add(candidate(id, member)));
        ConsumerProtocolConfig settings = group.settings();
        List<GroupRecord> records = new ArrayList<>();
        int partitions = 0;
        for (var target :
                Assignors.assign(assignor(stored, settings), candidates, image).entrySet()) {
            partitions += target.getValue().size();
            if (!target.getValue().equals(stored.target(target.getKey()))) {
                records.add(new Target(group.id(), target.getKey(), target.getValue()));
            }
        }
        records.add(new Epoch(group.id(), new ConsumerGroupMetadataValue(stored.epoch(), hash(stored, image))));
        // Last, so that the targets are computed again if the log takes only a part of them.
        records.add(new TargetEpoch(
                group.id(),
                new ConsumerGroupTargetAssignmentMetadataValue(
                        stored.epoch(), group.context().clock().wallMs())));
        int work = stored.size() + partitions;
        long nowMs = group.context().nowMs();
        pausedUntilMs = nowMs + Math.max(work < COSTLY ? 0 : work / ASSIGNED_PER_MS, settings.assignmentIntervalMs());
        followUpUntilMs = work < COSTLY ? nowMs : nowMs + FOLLOW_UP_MS;
        group.log().appendInParts(group.opened(records));
        checkedTopics = image.topics();
        findCommonShare();
    }

    private Candidate candidate(String id, ConsumerGroupMemberMetadataValue member) {
        List<String> topics = member.subscribedTopicNames();
        List<String> matches = stored.matches(StoredConsumerGroup.patternOf(member));
        if (matches != null) {
            topics = topics.isEmpty()
                    ? matches
                    : Stream.concat(topics.stream(), matches.stream())
                            .distinct()
                            .toList();
        }
        MemberAssignment held = stored.assignment(id);
        long dueInMs = held.epoch() == MemberAssignment.LEFT
                ? Long.MAX_VALUE
                : group.liveness().dueInMs(id);
        if (member.classicMemberMetadata() != null && dueInMs != Long.MAX_VALUE) {
            // It would be as slow to give a partition back.
            dueInMs += ClassicMembers.USUAL_INTERVAL_MS;
        }
        return new Candidate(
                id, topics, member.rackId(), dueInMs, held.assigned().keySet());
    }

    /** The assignor that most members ask for, or else the default; of equals the one that is configured first. */
    static String assignor(StoredConsumerGroup stored, ConsumerProtocolConfig settings) {
        String chosen = settings.assignors().get(0);
        long most = 0;
        for (String name : settings.assignors()) {
            long votes = stored.members().values().stream()
                    .filter(member -> name.equals(member.serverAssignor()))
                    .count();
            if (votes > most) {
                chosen = name;
                most = votes;
            }
        }
        return chosen;
    }

    private void findCommonShare() {
        commonShare = -1;
        if (stored.size() >= LARGE) {
            Map<Integer, Integer> membersByShare = new HashMap<>();
            stored.members()
                    .keySet()
                    .forEach(id -> membersByShare.merge(stored.target(id).size(), 1, Integer::sum));
            membersByShare.forEach((share, members) -> {
                if (members >= stored.size() - stored.size() / 10) {
                    commonShare = share;
                }
            });
        }
    }
}
