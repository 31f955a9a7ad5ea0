package io.moldau.broker.coordinator.group.share;

import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.GroupLog;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.ShareGroupRecord;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.broker.coordinator.group.record.StoredShareGroup;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ShareGroupDescribeResponse.Assignment;
import io.moldau.protocol.message.ShareGroupDescribeResponse.DescribedGroup;
import io.moldau.protocol.message.ShareGroupDescribeResponse.Member;
import io.moldau.protocol.message.ShareGroupDescribeResponse.TopicPartitions;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.message.ShareMemberValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the share groups of a shard, and handles the requests about their members. Only those with members are in
 * {@link Groups}. Every method runs on the partition's loop and passes on its response once, now or later, on that loop.
 */
public final class ShareGroups implements GroupKind {
    private static final Logger LOG = LoggerFactory.getLogger(ShareGroups.class);

    /** Kafka's name for this type of group, and for its protocol. */
    public static final String TYPE = StoredGroups.SHARE;

    private final ShardContext context;
    private final ShareGroupPorts ports;
    private final Groups groups;
    private final ShareStates states;
    private final ShareOffsets offsets;

    public ShareGroups(ShardContext context, ShareGroupPorts ports, Groups groups) {
        this.context = context;
        this.ports = ports;
        this.groups = groups;
        this.states = new ShareStates(context, ports.image());
        this.offsets = new ShareOffsets(context, groups, this);
    }

    /** The share groups of a shard whose coordinator has registered this kind. */
    public static ShareGroups of(GroupShard shard) {
        return shard.kind(ShareGroups.class);
    }

    /** Keeps the delivery states for the leaders of the partitions. */
    public ShareStates states() {
        return states;
    }

    /** Handles administrators' requests about offsets. */
    public ShareOffsets offsets() {
        return offsets;
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public List<String> ids() {
        return context.stored().shareGroupIds();
    }

    private StoredShareGroup stored(String id) {
        return Objects.requireNonNull(context.stored().shareGroup(id));
    }

    @Override
    public int epoch(String id) {
        return stored(id).epochs().epoch();
    }

    @Override
    public boolean hasOffsets() {
        return false;
    }

    /** The group's own tombstone is the last, so that a deletion that is cut short can be repeated. */
    @Override
    public List<GroupRecord> tombstones(String id) {
        List<GroupRecord> records =
                new ArrayList<>(context.stored().shareStates().tombstones(id));
        stored(id).members().keySet().forEach(member -> records.add(new ShareGroupRecord.Member(id, member, null)));
        records.add(new ShareGroupRecord.Epochs(id, null));
        return records;
    }

    @Override
    public List<GroupRecord> orphans(Map<String, Long> deletedAtMs) {
        return states.orphans(deletedAtMs);
    }

    @Override
    public void restore() {
        context.stored().withShareRecords().forEach((id, stored) -> {
            if (isOfOtherType(id)) {
                LOG.warn(
                        "{}: the share group {} is hidden while a group of another type has its id",
                        context.partition(),
                        LogSafe.safe(id));
                List<GroupRecord> members = stored.members().keySet().stream()
                        .<GroupRecord>map(member -> new ShareGroupRecord.Member(id, member, null))
                        .toList();
                // The next coordinator repeats what fails.
                members.forEach(member -> context.journal().append(List.of(member), error -> {}));
            } else if (stored.size() > 0) {
                load(id);
            }
        });
        tidy();
    }

    /** Removes all members while the feature is off. The groups stay, with their delivery state. */
    @Override
    public void tidy() {
        if (ports.isOff()) {
            for (Group group : groups.all()) {
                if (group instanceof ShareGroup share) {
                    share.dismiss("the feature share.version is off");
                }
            }
        }
    }

    private ShareGroup load(String id) {
        ShareGroup group = new ShareGroup(id, stored(id), context, ports, groups);
        groups.add(id, group);
        return group;
    }

    /** Offsets in an open transaction make a group when it commits. */
    private boolean isOfOtherType(String id) {
        Group group = groups.find(id);
        return group != null
                ? !(group instanceof ShareGroup)
                : (context.stored().exists(id) && !context.stored().typeOf(id).equals(TYPE))
                        || context.stored().pendingOffsets().stream()
                                .anyMatch(offset -> offset.group().equals(id));
    }

    /**
     * The records that make a share group without members; none if it exists.
     *
     * @throws ApiException GROUP_ID_NOT_FOUND if a group of another type has the id
     */
    List<GroupRecord> creation(String id) {
        if (isOfOtherType(id)) {
            throw notFound(id);
        }
        return context.stored().shareGroup(id) != null
                ? List.of()
                : List.of(new ShareGroupRecord.Epochs(id, StoredShareGroup.FIRST));
    }

    /** The error for an id that no share group has. */
    ApiException notFound(String id) {
        return new ApiException(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group " + LogSafe.safe(id) + (isOfOtherType(id) ? " is not a share group" : " does not exist"));
    }

    /** Handles a heartbeat that has passed {@link ShareHeartbeat#check}. No member hears what a failover could lose. */
    public void heartbeat(ShareHeartbeat call, Consumer<ShareGroupHeartbeatResponse> reply) {
        context.loop().assertOnLoop();
        ShareGroup group = null;
        ShareGroupHeartbeatResponse response;
        try {
            ports.requireOn();
            group = groupOf(call);
            response = call.leaves() ? group.leave(call) : group.beat(call);
        } catch (ApiException e) {
            if (group != null) {
                group.unloadIfEmpty();
            }
            reply.accept(ShareHeartbeat.refusal(e.error(), e.getMessage()));
            return;
        }
        group.log()
                .whenReplicated(error ->
                        reply.accept(error == ErrorCode.NONE ? response : ShareHeartbeat.refusal(error, null)));
    }

    private ShareGroup groupOf(ShareHeartbeat call) {
        String id = call.request().groupId();
        if (call.joins() && !ports.image().get().isComplete()) {
            throw new ApiException(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "the broker does not know all topics yet");
        } else if (groups.find(id) instanceof ShareGroup group) {
            return group;
        } else if (!call.joins()) {
            throw context.stored().shareGroup(id) == null ? notFound(id) : ShareGroup.unknownMember();
        }
        new GroupLog(context.journal()).appendInParts(creation(id));
        return load(id);
    }

    /** Describes a group, without the authorized operations; GROUP_ID_NOT_FOUND for any of another type. */
    public void describe(String id, Consumer<DescribedGroup> reply) {
        context.loop().assertOnLoop();
        DescribedGroup found = describe(id);
        DescribedGroup described = found != null
                ? found
                : refusal(id, ErrorCode.GROUP_ID_NOT_FOUND, notFound(id).getMessage());
        context.journal()
                .awaitReplicated(error -> reply.accept(
                        error == ErrorCode.NONE ? described : refusal(id, GroupErrors.ofReading(error), null)));
    }

    /** Null for a group of another type. */
    @Override
    public @Nullable DescribedGroup describe(String id) {
        StoredShareGroup stored = context.stored().shareGroup(id);
        if (stored == null) {
            return null;
        }
        MetadataImage image = ports.image().get();
        return DescribedGroup.builder()
                .groupId(id)
                .groupState(stateOf(stored))
                .groupEpoch(stored.epochs().epoch())
                .assignmentEpoch(stored.epochs().assignmentEpoch())
                .assignorName(SimpleAssignor.NAME)
                .members(stored.members().entrySet().stream()
                        .map(member -> describe(member.getKey(), member.getValue(), image))
                        .toList())
                .build();
    }

    /** The description of a group that cannot be described. */
    public static DescribedGroup refusal(String id, ErrorCode error, @Nullable String message) {
        return DescribedGroup.builder()
                .groupId(id)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    static String stateOf(StoredShareGroup stored) {
        return stored.size() == 0 ? Group.EMPTY : "Stable";
    }

    /** Leaves out the partitions of deleted topics. */
    private static Member describe(String memberId, ShareMemberValue member, MetadataImage image) {
        List<TopicPartitions> topics = new ArrayList<>();
        for (ShareMemberValue.AssignedTopic assigned : member.assigned()) {
            TopicMetadata topic = image.topic(assigned.topicId());
            if (topic != null) {
                topics.add(new TopicPartitions(topic.id(), topic.name(), assigned.partitions()));
            }
        }
        return new Member(
                memberId,
                member.rackId(),
                member.epoch(),
                member.clientId(),
                member.clientHost(),
                member.topics(),
                new Assignment(topics));
    }
}
