package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the groups of the consumer protocol of a shard, and handles the requests about them. Only those with members
 * are in {@link Groups}. Every method runs on the partition's loop and passes on its response once, now or later, on
 * that loop.
 */
public final class ConsumerGroups {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);

    /** Kafka's name for this type of group. */
    public static final String TYPE = "consumer";

    private static final int RETRY_MS = 1_000;

    private final ShardContext context;
    private final ConsumerPorts ports;
    private final Groups groups;
    private final GroupConversions conversions;
    private final Heartbeats heartbeats;
    private final ClassicMembers classicMembers;
    private Loop.@Nullable Timer retry;

    public ConsumerGroups(ShardContext context, ConsumerPorts ports, Groups groups, ClassicGroups classic) {
        this.context = context;
        this.ports = ports;
        this.groups = groups;
        this.conversions = new GroupConversions(context, ports, groups, classic);
        this.heartbeats = new Heartbeats(context, ports, groups, conversions);
        this.classicMembers = new ClassicMembers(context, groups, classic, conversions);
    }

    /** Loads every group that has members in the log. */
    public void restore() {
        for (String id : context.stored().withConsumerRecords()) {
            StoredConsumerGroup stored = context.stored().consumerGroup(id);
            if (stored != null && stored.size() > 0) {
                conversions.load(id);
            }
        }
        tidy();
    }

    /**
     * Deletes the records that are left over. While the feature is off it ends the consumer protocol in all groups,
     * because a Kafka broker may be their next coordinator. Repeats what the log refuses.
     */
    public void tidy() {
        stop();
        try {
            for (String id : context.stored().withConsumerRecords()) {
                if (context.stored().consumerGroup(id) == null) {
                    conversions.forget(id);
                } else if (ports.isOff()) {
                    conversions.dissolve(id);
                }
            }
        } catch (ApiException e) {
            LOG.debug("{}: failed to delete records of the consumer protocol: {}", context.partition(), e.error());
            retry = context.loop().schedule(RETRY_MS, this::tidy);
        }
    }

    /** Repeats nothing any more. */
    public void stop() {
        if (retry != null) {
            retry.cancel();
        }
    }

    /** Handles the requests of classic members, in groups of either type. */
    public ClassicMembers classicMembers() {
        return classicMembers;
    }

    /** Handles a heartbeat that has passed {@link HeartbeatCall#check}. */
    public void heartbeat(HeartbeatCall call, Consumer<ConsumerGroupHeartbeatResponse> reply) {
        context.loop().assertOnLoop();
        heartbeats.handle(call, reply);
    }

    /** Describes a group, without the authorized operations; GROUP_ID_NOT_FOUND for any of another type. */
    public void describe(String id, Consumer<ConsumerGroupDescribeResponse.DescribedGroup> reply) {
        context.loop().assertOnLoop();
        ConsumerGroupDescribeResponse.DescribedGroup found = find(id);
        ConsumerGroupDescribeResponse.DescribedGroup described = found != null
                ? found
                : refusal(
                        id,
                        ErrorCode.GROUP_ID_NOT_FOUND,
                        notFound(context, groups, id).getMessage());
        context.journal()
                .awaitReplicated(error -> reply.accept(
                        error == ErrorCode.NONE ? described : refusal(id, GroupErrors.ofReading(error), null)));
    }

    /** The description of a group that cannot be described. */
    public static ConsumerGroupDescribeResponse.DescribedGroup refusal(
            String id, ErrorCode error, @Nullable String message) {
        return ConsumerGroupDescribeResponse.DescribedGroup.builder()
                .groupId(id)
                .errorCode(error.code())
                .errorMessage(message)
                .build();
    }

    static ApiException notFound(ShardContext context, Groups groups, String id) {
        if (context.stored().shareGroup(id) != null) {
            return new ApiException(
                    ErrorCode.GROUP_ID_NOT_FOUND, "the group " + LogSafe.safe(id) + " is a share group");
        }
        boolean isClassic = groups.find(id) != null || context.stored().contains(id);
        return new ApiException(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group " + LogSafe.safe(id) + (isClassic ? " uses the classic protocol" : " does not exist"));
    }

    /** The description of a group of this type, which may include records that are not replicated; null for others. */
    public ConsumerGroupDescribeResponse.@Nullable DescribedGroup find(String id) {
        StoredConsumerGroup stored = context.stored().consumerGroup(id);
        return stored == null
                ? null
                : ConsumerGroupViews.describe(
                        id, stored, ports.settings().apply(id), ports.image().get());
    }

    /** The error for a client that fetches offsets, or NONE; a group of another type has none. */
    public ErrorCode validateFetch(OffsetFetchRequest.OffsetFetchRequestGroup request) {
        StoredConsumerGroup stored = context.stored().consumerGroup(request.groupId());
        return stored == null
                ? ErrorCode.NONE
                : OffsetFencing.ofFetch(stored, request.memberId(), request.memberEpoch());
    }

    /** The error for a member that commits to a group that does not exist: Kafka 4's while the feature is on. */
    public ErrorCode commitToUnknownGroup(int version, boolean inTransaction) {
        if (inTransaction && version >= OffsetFencing.MEMBER_EPOCH_IN_TRANSACTION_SINCE) {
            return ErrorCode.GROUP_ID_NOT_FOUND;
        } else if (inTransaction) {
            return ports.isOn() ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return ports.isOn() && version >= OffsetFencing.MEMBER_EPOCH_SINCE
                ? ErrorCode.GROUP_ID_NOT_FOUND
                : ErrorCode.ILLEGAL_GENERATION;
    }
}
