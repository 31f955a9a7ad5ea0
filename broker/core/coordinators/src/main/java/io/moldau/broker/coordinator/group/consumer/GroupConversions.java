package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.classic.LiveGeneration;
import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.common.GroupLog;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Assignment;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Epoch;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Subscription;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.Target;
import io.moldau.broker.coordinator.group.record.ConsumerGroupRecord.TargetEpoch;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import io.moldau.protocol.message.ConsumerGroupMetadataValue;
import io.moldau.protocol.message.ConsumerGroupTargetAssignmentMetadataValue;
import io.moldau.protocol.message.ConsumerProtocolAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the groups of a shard to the consumer protocol and back, with or without members. One batch decides the type
 * of a group; the records of the members may need several, and are written before it or deleted after it. A method
 * throws {@link ApiException} if the log refuses that batch.
 */
final class GroupConversions {
    private static final Logger LOG = LoggerFactory.getLogger(GroupConversions.class);

    /** How many members leave with one batch. */
    private static final int REMOVALS_PER_BATCH = 20;

    /** These assignors send no data of their own, but librdkafka as the leader returns that of each subscription. */
    private static final List<String> STICKY = List.of("sticky", "cooperative-sticky");

    private final ShardContext context;
    private final ConsumerPorts ports;
    private final Groups groups;
    private final ClassicGroups classic;
    private final GroupLog log;

    GroupConversions(ShardContext context, ConsumerPorts ports, Groups groups, ClassicGroups classic) {
        this.context = context;
        this.ports = ports;
        this.groups = groups;
        this.classic = classic;
        this.log = new GroupLog(context.journal());
    }

    /** Brings a group of the log into memory. */
    ConsumerGroup load(String id) {
        ConsumerGroup group = new ConsumerGroup(id, context, ports, groups, this::onExpired);
        groups.add(id, group);
        return group;
    }

    /** Makes a group of the consumer protocol of an unknown or a classic one, for a member that is about to join. */
    ConsumerGroup upgrade(String id) {
        LiveGeneration live = classic.live(id);
        List<GroupRecord> records = new ArrayList<>(context.stored().consumerTombstones(id));
        int epoch = StoredConsumerGroup.FIRST_EPOCH;
        if (live != null) {
            epoch = Math.max(epoch, live.generation());
            checkUpgrade(live, ports.settings().apply(id));
            addMembers(id, live, epoch, records);
        }
        records.add(new TargetEpoch(id, new ConsumerGroupTargetAssignmentMetadataValue(epoch, 0)));
        // With no hash the first heartbeat assigns anew, which a group in mid-rebalance needs.
        long hash = live != null && live.isStable() ? hashIfSettled(records) : 0;
        GroupRecord first = new Epoch(id, new ConsumerGroupMetadataValue(epoch, hash));
        if (!appendOpened(id, records, first)) {
            log.appendInParts(records);
            log.append(List.of(openPlaceholder(id), first));
        }
        Group former = groups.find(id);
        if (former != null) {
            groups.remove(id, former);
            former.end(ErrorCode.REBALANCE_IN_PROGRESS);
        }
        ConsumerGroup group = load(id);
        LOG.info(
                "{} epoch {}: uses the consumer protocol, with {} classic members",
                group,
                epoch,
                group.stored().size());
        return group;
    }

    /**
     * Appends one batch in an order that Kafka 4 loads; false if it is too large. In several batches the classic record
     * has to stay valid beside the others, which only Moldau accepts.
     */
    private boolean appendOpened(String id, List<GroupRecord> records, GroupRecord last) {
        List<GroupRecord> batch = new ArrayList<>(List.of(openPlaceholder(id)));
        batch.addAll(records);
        batch.add(last);
        return log.appendIfTheyFit(batch);
    }

    private GroupRecord openPlaceholder(String id) {
        return new GroupStored(id, StoredGroup.openPlaceholder(context.clock().wallMs()));
    }

    /** The hash of the members' topics; 0 if a cooperative rebalance has freed partitions and not assigned them yet. */
    private long hashIfSettled(List<GroupRecord> records) {
        Set<String> topics = new HashSet<>();
        boolean hasRacks = false;
        int assigned = 0;
        for (GroupRecord record : records) {
            if (record instanceof Subscription member && member.value() != null) {
                topics.addAll(member.value().subscribedTopicNames());
                hasRacks |= member.value().rackId() != null;
            } else if (record instanceof Target target && target.value() != null) {
                assigned += target.value().size();
            }
        }
        MetadataImage image = ports.completeImage();
        int partitions = topics.stream()
                .map(image::topic)
                .filter(Objects::nonNull)
                .mapToInt(topic -> topic.partitions().size())
                .sum();
        return assigned == partitions ? Targets.hash(topics, hasRacks, image) : 0;
    }

    private static void checkUpgrade(LiveGeneration live, ConsumerProtocolConfig settings) {
        if (!settings.upgrades()) {
            throw staysClassic("group.consumer.migration.policy allows no upgrade");
        } else if (!live.protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE)) {
            throw staysClassic("its members are not consumers");
        } else if (live.members().size() > settings.maxSize()) {
            throw staysClassic("it has more members than group.consumer.max.size");
        }
        ConsumerGroup.requireRoom(live.members().size(), settings);
    }

    private static ApiException staysClassic(String reason) {
        return new ApiException(
                ErrorCode.GROUP_ID_NOT_FOUND, "the classic group cannot change to the consumer protocol: " + reason);
    }

    private void addMembers(String id, LiveGeneration live, int epoch, List<GroupRecord> records) {
        MetadataImage image = ports.completeImage();
        StoredGroup last = context.stored().group(id);
        boolean isSticky = last != null && last.protocol() != null && STICKY.contains(last.protocol());
        try {
            Set<PartitionId> taken = new HashSet<>();
            Map<String, SortedMap<PartitionId, Integer>> assigned = new HashMap<>();
            for (LiveGeneration.LiveMember member : live.members()) {
                ConsumerProtocolAssignment assignment =
                        ClassicBytes.assignment(member.stored().assignment());
                byte[] userData = assignment.userData();
                if (userData != null && userData.length > 0 && !isSticky) {
                    throw staysClassic("its assignor sends data of its own, which would be lost");
                }
                assigned.put(member.stored().memberId(), claim(ClassicBytes.assigned(assignment, image), taken, epoch));
            }
            for (LiveGeneration.LiveMember member : live.members()) {
                StoredMember stored = member.stored();
                SortedMap<PartitionId, Integer> own = Objects.requireNonNull(assigned.get(stored.memberId()));
                // A cooperative member may not have heard yet that its generation takes these away.
                SortedMap<PartitionId, Integer> revoking = claim(
                        ClassicBytes.owned(ClassicBytes.subscription(stored.subscription()), image), taken, epoch);
                State state = revoking.isEmpty() ? State.STABLE : State.REVOKING;
                records.add(new Subscription(
                        id,
                        stored.memberId(),
                        ClassicBytes.member(
                                stored.instanceId(),
                                new GroupCaller(stored.clientId(), stored.clientHost(), 0),
                                stored.rebalanceTimeoutMs(),
                                stored.sessionTimeoutMs(),
                                member.protocols())));
                records.add(new Target(id, stored.memberId(), new TreeSet<>(own.keySet())));
                records.add(new Assignment(
                        id, stored.memberId(), new MemberAssignment(epoch, epoch, state, own, revoking)));
            }
        } catch (IllegalArgumentException e) {
            throw staysClassic("a member's subscription or assignment is malformed");
        }
    }

    private static SortedMap<PartitionId, Integer> claim(Set<PartitionId> wanted, Set<PartitionId> taken, int epoch) {
        SortedMap<PartitionId, Integer> claimed = new TreeMap<>();
        wanted.stream().filter(taken::add).forEach(partition -> claimed.put(partition, epoch));
        return claimed;
    }

    private void onExpired(ConsumerGroup group, Map<String, String> expired) {
        try {
            remove(group, expired);
        } catch (ApiException e) {
            LOG.warn("{}: failed to remove {} members, and tries again: {}", group, expired.size(), e.error());
        }
    }

    /** Removes members, given by id with the reason. A group whose other members are all classic becomes classic. That stops
     * it for a rebalance, so one with slow members first hands the free partitions over, and converts when it is stable. */
    void remove(ConsumerGroup group, Map<String, String> leaving) {
        if (mayDowngrade(group, leaving.keySet())
                && !group.liveness().hasSlowMembers()
                && tryDowngrade(group, leaving, null)) {
            return;
        }
        Map<String, String> batch = new LinkedHashMap<>();
        for (Iterator<Map.Entry<String, String>> members = leaving.entrySet().iterator(); members.hasNext(); ) {
            Map.Entry<String, String> member = members.next();
            batch.put(member.getKey(), member.getValue());
            if (batch.size() == REMOVALS_PER_BATCH || !members.hasNext()) {
                group.remove(batch);
                batch.clear();
            }
        }
    }

    /**
     * Makes a stable group of classic members classic; false if it stays as it is.
     *
     * @param leader the member that is about to hear that it leads; null if a rebalance has to tell one
     */
    boolean downgradeIfStable(ConsumerGroup group, @Nullable String leader) {
        return group.stored().isStable() && mayDowngrade(group, Set.of()) && tryDowngrade(group, Map.of(), leader);
    }

    private boolean mayDowngrade(ConsumerGroup group, Set<String> leaving) {
        StoredConsumerGroup stored = group.stored();
        long classicLeaving = leaving.stream()
                .filter(id -> group.member(id).classicMemberMetadata() != null)
                .count();
        int staying = stored.size() - leaving.size();
        return staying > 0
                && stored.classicMembers() - classicLeaving == staying
                && staying <= context.config().maxSize()
                && group.settings().downgrades();
    }

    /**
     * The stored generation includes the members that leave and those of the consumer protocol. A classic group stores
     * nothing until its rebalance is complete, so a later coordinator expires them and their partitions are not
     * forgotten.
     */
    private boolean tryDowngrade(ConsumerGroup group, Map<String, String> leaving, @Nullable String leader) {
        StoredConsumerGroup stored = group.stored();
        // Only a member that knows that it leads watches for new partitions.
        // The expiry of a member of the consumer protocol begins a rebalance too.
        boolean rebalances = !leaving.isEmpty() || (leader == null && stored.classicMembers() == stored.size());
        try {
            end(group, new GroupStored(group.id(), generation(group, leaving.keySet(), leader)));
        } catch (ApiException e) {
            LOG.warn("{}: failed to become classic: {}", group, e.getMessage());
            return false;
        }
        LOG.info("{}: uses the classic protocol", group);
        classic.resume(group.id(), leaving, rebalances);
        return true;
    }

    private StoredGroup generation(ConsumerGroup group, Set<String> leaving, @Nullable String chosen) {
        StoredConsumerGroup stored = group.stored();
        MetadataImage image = ports.completeImage();
        SortedMap<String, ConsumerGroupMemberMetadataValue> all = new TreeMap<>(stored.members());
        String leader = all.keySet().stream()
                .filter(id -> !leaving.contains(id) && group.member(id).classicMemberMetadata() != null)
                .filter(id -> chosen == null || chosen.equals(id))
                .findFirst()
                .orElseThrow();
        List<ClassicProtocol> preferred = Objects.requireNonNull(
                        group.member(leader).classicMemberMetadata())
                .supportedProtocols();
        String protocol = ClassicBytes.commonProtocol(stored, preferred.stream().map(ClassicProtocol::name))
                .orElseThrow(() -> new ApiException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
        // By then a member of the consumer protocol has heard that it is out.
        int lastSessionMs =
                (int) Math.min(Integer.MAX_VALUE, 2L * group.settings().heartbeatIntervalMs());
        List<StoredMember> members = new ArrayList<>(all.size());
        all.forEach((id, member) -> {
            ClassicMemberMetadata own = member.classicMemberMetadata();
            // A classic member names what it is revoking in its subscription.
            MemberAssignment held = stored.assignment(id);
            members.add(new StoredMember(
                    id,
                    member.instanceId(),
                    member.clientId(),
                    member.clientHost(),
                    member.rebalanceTimeoutMs(),
                    own == null ? lastSessionMs : own.sessionTimeoutMs(),
                    own == null
                            ? ClassicBytes.subscriptionOf(member)
                            : ClassicBytes.metadata(own, protocol).orElseThrow(),
                    ClassicBytes.assignmentFor(
                            member,
                            own == null ? held.partitions() : held.assigned().keySet(),
                            image)));
        });
        return new StoredGroup(
                ConsumerAssignment.PROTOCOL_TYPE,
                stored.epoch(),
                protocol,
                leader,
                context.clock().wallMs(),
                members);
    }

    /** Ends the consumer protocol in a group, whatever its policy: classic members and offsets stay. */
    void dissolve(String id) {
        if (!(groups.find(id) instanceof ConsumerGroup group)) {
            forget(id);
            return;
        }
        if (group.stored().classicMembers() > 0) {
            ports.completeImage();
            if (tryDowngrade(group, Map.of(), null)) {
                return;
            }
        }
        end(group, group.placeholder());
        LOG.warn("{}: drops its members, because the feature group.version is off", group);
    }

    private void end(ConsumerGroup group, GroupRecord classicRecord) {
        if (!appendOpened(group.id(), context.stored().consumerTombstones(group.id()), classicRecord)) {
            log.append(List.of(classicRecord, new Epoch(group.id(), null)));
        }
        group.unload();
        try {
            forget(group.id());
        } catch (ApiException e) {
            LOG.info("{}: leaves records of the consumer protocol to the next coordinator: {}", group, e.error());
        }
    }

    /** Deletes the records of the consumer protocol of a group that is not in memory as such. */
    void forget(String id) {
        List<GroupRecord> tombstones = context.stored().consumerTombstones(id);
        StoredGroup stored = context.stored().group(id);
        if (!tombstones.isEmpty() && (stored == null || !appendOpened(id, tombstones, kept(id, stored)))) {
            log.appendInParts(tombstones);
        }
    }

    /** The same classic record, with the type by which Kafka keeps the offsets from the time when the group emptied. */
    private static GroupRecord kept(String id, StoredGroup stored) {
        return new GroupStored(
                id,
                stored.groupType().equals(stored.protocolType())
                        ? stored
                        : StoredGroup.placeholder(stored.storedAtMs()));
    }
}
