package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the groups of the consumer protocol of a shard, and handles the requests about them. Only those with members
 * are in {@link Groups}. Every method runs on the partition's loop and passes on its response once, now or later, on
 * that loop.
 */
public final class ConsumerGroups implements GroupKind {
    private static final Logger LOG = LoggerFactory.getLogger(ConsumerGroups.class);

    /** Kafka's name for this type of group. */
    public static final String TYPE = StoredGroups.CONSUMER;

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

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public List<String> ids() {
        return context.stored().withConsumerRecords().stream()
                .filter(id -> context.stored().consumerGroup(id) != null)
                .toList();
    }

    private StoredConsumerGroup stored(String id) {
        return Objects.requireNonNull(context.stored().consumerGroup(id));
    }

    @Override
    public int epoch(String id) {
        return stored(id).epoch();
    }

    @Override
    public List<GroupRecord> tombstones(String id) {
        return context.stored().generationTombstones(id);
    }

    @Override
    public void restore() {
        ids().stream().filter(id -> stored(id).size() > 0).forEach(conversions::load);
        tidy();
    }

    /**
     * Deletes the records that are left over. While the feature is off it ends the consumer protocol in all groups,
     * because a Kafka broker may be their next coordinator. Repeats what the log refuses.
     */
    @Override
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

    @Override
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
        ConsumerGroupDescribeResponse.DescribedGroup found = describe(id);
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

    /** Null for a group of another type. */
    @Override
    public ConsumerGroupDescribeResponse.@Nullable DescribedGroup describe(String id) {
        StoredConsumerGroup stored = context.stored().consumerGroup(id);
        return stored == null
                ? null
                : ConsumerGroupViews.describe(
                        id, stored, ports.settings().apply(id), ports.image().get());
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
        if (context.stored().isReserved(id)) {
            return new ApiException(
                    ErrorCode.GROUP_ID_NOT_FOUND,
                    "the group " + LogSafe.safe(id) + " is a "
                            + context.stored().typeOf(id) + " group");
        }
        boolean isClassic = groups.find(id) != null || context.stored().contains(id);
        return new ApiException(
                ErrorCode.GROUP_ID_NOT_FOUND,
                "the group " + LogSafe.safe(id) + (isClassic ? " uses the classic protocol" : " does not exist"));
    }

    @Override
    public ErrorCode validateFetch(OffsetFetchRequest.OffsetFetchRequestGroup request) {
        return OffsetFencing.ofFetch(stored(request.groupId()), request.memberId(), request.memberEpoch());
    }

    /** Kafka 4's error while the feature is on. */
    @Override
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
