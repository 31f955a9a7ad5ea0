package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.wire.Uuid;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles the heartbeats of the members of the consumer protocol, for all groups of a shard. */
final class Heartbeats {
    /** A member whose connection is closed is still awaited for this many heartbeats. */
    private static final int MISSED_HEARTBEATS = 3;

    private final ShardContext context;
    private final ConsumerPorts ports;
    private final Groups groups;
    private final GroupConversions conversions;

    Heartbeats(ShardContext context, ConsumerPorts ports, Groups groups, GroupConversions conversions) {
        this.context = context;
        this.ports = ports;
        this.groups = groups;
        this.conversions = conversions;
    }

    /** No member hears of a change that a failover could lose, because two members could then own one partition. */
    void handle(HeartbeatCall call, Consumer<ConsumerGroupHeartbeatResponse> reply) {
        ConsumerGroup group = null;
        ConsumerGroupHeartbeatResponse response;
        try {
            ports.requireOn();
            checkPattern(call.request());
            group = groupOf(call);
            response = call.leaves() ? leave(group, call.request()) : beat(group, call);
        } catch (ApiException e) {
            if (group != null) {
                group.unloadIfEmpty();
            }
            reply.accept(HeartbeatCall.refusal(e.error(), e.getMessage()));
            return;
        }
        Consumer<ErrorCode> answer =
                error -> reply.accept(error == ErrorCode.NONE ? response : HeartbeatCall.refusal(error, null));
        if (call.leaves()) {
            // A conversion writes past the group's own count.
            context.journal().awaitReplicated(answer);
        } else {
            group.log().whenReplicated(answer);
        }
    }

    private void checkPattern(ConsumerGroupHeartbeatRequest request) {
        String pattern = request.subscribedTopicRegex();
        if (pattern != null && !pattern.isEmpty() && request.memberEpoch() >= 0) {
            StoredConsumerGroup stored = context.stored().consumerGroup(request.groupId());
            if (stored == null || stored.subscribersOf(pattern) == 0) {
                Patterns.compile(pattern);
            }
        }
    }

    private ConsumerGroup groupOf(HeartbeatCall call) {
        String id = call.request().groupId();
        if (groups.find(id) instanceof ConsumerGroup group) {
            return group;
        }
        if (context.stored().isReserved(id)) {
            throw ConsumerGroups.notFound(context, groups, id);
        }
        boolean isEmpty = groups.find(id) == null && context.stored().consumerGroup(id) != null;
        if (call.joins()) {
            ports.completeImage();
            return isEmpty ? conversions.load(id) : conversions.upgrade(id);
        }
        throw isEmpty ? ConsumerGroup.unknownMember() : ConsumerGroups.notFound(context, groups, id);
    }

    private ConsumerGroupHeartbeatResponse leave(ConsumerGroup group, ConsumerGroupHeartbeatRequest request) {
        group.member(request.memberId(), request.instanceId());
        if (request.memberEpoch() == MemberAssignment.LEFT) {
            group.suspend(request.memberId());
        } else {
            conversions.remove(group, Map.of(request.memberId(), "it leaves"));
        }
        return ConsumerGroupHeartbeatResponse.builder()
                .memberId(request.memberId())
                .memberEpoch(request.memberEpoch())
                .build();
    }

    private ConsumerGroupHeartbeatResponse beat(ConsumerGroup group, HeartbeatCall call) {
        ConsumerGroupHeartbeatRequest request = call.request();
        StoredConsumerGroup stored = group.stored();
        ConsumerProtocolConfig settings = group.settings();
        String memberId = request.memberId().isEmpty() ? newMemberId(context) : request.memberId();
        if (stored.member(memberId) == null) {
            ConsumerGroup.requireRoom(stored.size(), settings);
        }
        Set<PartitionId> owned = call.owned();
        String formerId = null;
        InetSocketAddress peer = call.client().peer();
        boolean hasReconnected = false;
        boolean lacksResponse = false;
        if (call.joins()) {
            formerId = formerId(group, memberId, request.instanceId());
        } else {
            boolean wasClassic = group.member(memberId, request.instanceId()).classicMemberMetadata() != null;
            hasReconnected = !wasClassic && group.liveness().hasReconnected(memberId, peer);
            lacksResponse = hasReconnected && !call.isFull() && mayLackResponse(group, request);
            if (!lacksResponse || owned != null) {
                checkEpoch(stored.assignment(memberId), request.memberEpoch(), owned);
            }
        }
        ConsumerGroupMemberMetadataValue member = call.member(stored.member(formerId == null ? memberId : formerId));
        boolean resubscribed = group.subscribe(memberId, member, formerId);
        if (member.instanceId() == null && ports.disconnectTimeoutMs() > 0) {
            long missedMs = (long) MISSED_HEARTBEATS * settings.heartbeatIntervalMs();
            group.liveness()
                    .endIfDisconnected(
                            memberId, call.client()::isConnected, Math.max(ports.disconnectTimeoutMs(), missedMs));
        }
        group.patterns().refresh(memberId, call.client());
        group.targets().update();
        MemberAssignment before = stored.assignment(memberId);
        // A further step could revoke a partition of which the member has never heard, and it would never confirm that.
        MemberAssignment held = lacksResponse ? before : group.reconcile(memberId, owned, resubscribed);
        int intervalMs = HeartbeatInterval.intervalMs(group, memberId, settings.heartbeatIntervalMs());
        group.liveness().expect(memberId, intervalMs);
        boolean hasNews = !held.assigned().equals(before.assigned())
                || (lacksResponse && group.liveness().hadNews(memberId));
        boolean tells = call.isFull() || hasNews || hasReconnected;
        group.liveness().onResponse(memberId, peer, hasNews);
        return new ConsumerGroupHeartbeatResponse(
                0, ErrorCode.NONE.code(), null, memberId, held.epoch(), intervalMs, tells ? assignment(held) : null);
    }

    /**
     * librdkafka awaits a response for one heartbeat interval, which is short during a handover. It then reconnects and
     * goes on as if nothing was lost, where other clients send all fields. The previous epoch is safe, because a member
     * enters the next only after it has given up what it had to.
     */
    private static boolean mayLackResponse(ConsumerGroup group, ConsumerGroupHeartbeatRequest request) {
        String memberId = request.memberId();
        MemberAssignment held = group.stored().assignment(memberId);
        if (request.memberEpoch() != held.epoch()) {
            return isPrevious(request.memberEpoch(), held);
        }
        return request.topicPartitions() == null
                && (group.liveness().hadNews(memberId) || !group.liveness().wasAnswered(memberId));
    }

    private static boolean isPrevious(int epoch, MemberAssignment held) {
        return epoch < held.epoch() && epoch == held.previousEpoch();
    }

    static String newMemberId(ShardContext context) {
        return new Uuid(context.random().nextLong(), context.random().nextLong()).toString();
    }

    /** The member whose place a static one takes. The same member joins again after a fence or a lost response. */
    private static @Nullable String formerId(ConsumerGroup group, String memberId, @Nullable String instanceId) {
        String formerId = instanceId == null ? null : group.stored().memberOf(instanceId);
        if (formerId == null
                || group.stored().assignment(formerId).epoch() == MemberAssignment.LEFT
                || group.member(formerId).classicMemberMetadata() != null) {
            return formerId;
        } else if (formerId.equals(memberId)) {
            return null;
        }
        throw new ApiException(
                ErrorCode.UNRELEASED_INSTANCE_ID,
                "member " + LogSafe.safe(formerId) + " has this instance id, until it leaves or its session expires");
    }

    /** A member that has lost a response may repeat its previous epoch, if it owns nothing that it had to give up. */
    private static void checkEpoch(MemberAssignment held, int epoch, @Nullable Set<PartitionId> owned) {
        boolean repeats = isPrevious(epoch, held)
                && owned != null
                && held.assigned().keySet().containsAll(owned);
        if (epoch != held.epoch() && !repeats) {
            throw new ApiException(
                    ErrorCode.FENCED_MEMBER_EPOCH,
                    "the member has the epoch " + held.epoch() + ", not " + epoch
                            + ": it must give up its partitions and join again");
        }
    }

    private static ConsumerGroupHeartbeatResponse.Assignment assignment(MemberAssignment held) {
        return new ConsumerGroupHeartbeatResponse.Assignment(
                PartitionId.byTopic(held.assigned().keySet(), ConsumerGroupHeartbeatResponse.TopicPartitions::new));
    }
}
