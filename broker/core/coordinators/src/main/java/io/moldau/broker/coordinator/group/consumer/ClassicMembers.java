package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.classic.ClassicGroups;
import io.moldau.broker.coordinator.group.classic.JoinCall;
import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.MemberAssignment;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.config.ConsumerProtocolConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue;
import io.moldau.protocol.message.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.moldau.protocol.message.LeaveGroupResponse;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests of classic members, and passes those of classic groups on. In a group of the consumer protocol
 * such a member's epoch is its generation: JoinGroup takes the step of a heartbeat, SyncGroup fetches the assignment,
 * and Heartbeat says when another step is due. No member leads. Every method runs on the partition's loop and passes on
 * its response once, now or later, on that loop.
 */
public final class ClassicMembers {
    /** Classic members choose their interval, and this is the default of Kafka's clients. */
    static final int USUAL_INTERVAL_MS = 3_000;

    /** For so long after a leave, slow members leave the free partitions to a successor. */
    private static final int SUCCESSOR_MS = 1_000;

    private final ShardContext context;
    private final Groups groups;
    private final ClassicGroups classic;
    private final GroupConversions conversions;

    ClassicMembers(ShardContext context, Groups groups, ClassicGroups classic, GroupConversions conversions) {
        this.context = context;
        this.groups = groups;
        this.classic = classic;
        this.conversions = conversions;
    }

    /** Handles JoinGroup; in a classic group the response may take as long as a rebalance. */
    public void join(JoinGroupRequest request, GroupCaller caller, Consumer<JoinGroupResponse> reply) {
        JoinCall call = new JoinCall(request, caller, reply);
        String id = request.groupId();
        try {
            if (groups.find(id) instanceof ConsumerGroup group) {
                join(group, call);
                return;
            } else if (context.stored().isReserved(id) && classic.check(call) == ErrorCode.NONE) {
                call.refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, "");
                return;
            } else if (request.memberId().isEmpty() && classic.check(call) == ErrorCode.NONE) {
                // An empty group takes the protocol of its first member.
                conversions.forget(id);
            }
        } catch (ApiException e) {
            call.refuse(e.error());
            return;
        }
        classic.join(request, caller, reply);
    }

    private void join(ConsumerGroup group, JoinCall call) {
        JoinGroupRequest request = call.request();
        StoredConsumerGroup stored = group.stored();
        admit(group, call);
        String instanceId = request.groupInstanceId();
        boolean isNew = request.memberId().isEmpty();
        String memberId = isNew ? Heartbeats.newMemberId(context) : request.memberId();
        if (isNew && instanceId == null && call.needsKnownId()) {
            call.refuse(ErrorCode.MEMBER_ID_REQUIRED, memberId);
            return;
        }
        ConsumerGroupMemberMetadataValue member = memberOf(call);
        if (!isNew && instanceId != null) {
            group.member(memberId, instanceId);
        }
        Set<PartitionId> owned = ClassicBytes.owned(
                ClassicBytes.subscription(ClassicBytes.subscriptionOf(member)),
                group.ports().completeImage());
        boolean resubscribed =
                group.subscribe(memberId, member, isNew && instanceId != null ? stored.memberOf(instanceId) : null);
        group.targets().update();
        boolean hadNothing =
                owned.isEmpty() && stored.assignment(memberId).assigned().isEmpty();
        group.reconcile(memberId, owned, resubscribed);
        new ClassicJoin(group, groups, conversions, call, memberId).answer(hadNothing);
    }

    private void admit(ConsumerGroup group, JoinCall call) {
        JoinGroupRequest request = call.request();
        ConsumerProtocolConfig settings = group.settings();
        ErrorCode error = classic.check(call);
        if (error != ErrorCode.NONE) {
            throw new ApiException(error);
        } else if (!settings.upgrades() && !settings.downgrades()) {
            throw new ApiException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        } else if (group.stored().member(request.memberId()) == null) {
            ConsumerGroup.requireRoom(group.stored().size(), settings);
        }
        Stream<String> names = request.protocols().stream().map(JoinGroupRequest.JoinGroupRequestProtocol::name);
        if (!request.protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE)
                || ClassicBytes.commonProtocol(group.stored(), names).isEmpty()) {
            throw new ApiException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
    }

    private static ConsumerGroupMemberMetadataValue memberOf(JoinCall call) {
        JoinGroupRequest request = call.request();
        try {
            return ClassicBytes.member(
                    request.groupInstanceId(),
                    call.caller(),
                    call.rebalanceTimeoutMs(),
                    request.sessionTimeoutMs(),
                    request.protocols());
        } catch (IllegalArgumentException malformed) {
            throw new ApiException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
    }

    /** Handles SyncGroup; in a classic group the response may wait for the leader's assignments. */
    public void sync(SyncGroupRequest request, GroupCaller caller, Consumer<SyncGroupResponse> reply) {
        if (!(groups.find(request.groupId()) instanceof ConsumerGroup group)) {
            classic.sync(request, caller, reply);
            return;
        }
        SyncGroupResponse response;
        try {
            response = sync(group, request, caller.apiVersion());
        } catch (ApiException e) {
            reply.accept(refusal(e.error()));
            return;
        }
        group.log().whenReplicated(error -> reply.accept(error == ErrorCode.NONE ? response : refusal(error)));
    }

    private static SyncGroupResponse sync(ConsumerGroup group, SyncGroupRequest request, int version) {
        String memberId = request.memberId();
        ClassicMemberMetadata own = check(group, memberId, request.groupInstanceId(), request.generationId());
        String type = request.protocolType();
        String name = request.protocolName();
        boolean matches = (type == null || name == null)
                ? version < SyncGroupRequest.PROTOCOL_NAME_SINCE
                : type.equals(ConsumerAssignment.PROTOCOL_TYPE)
                        && name.equals(own.supportedProtocols().get(0).name());
        if (!matches) {
            throw new ApiException(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }
        MemberAssignment held = group.stored().assignment(memberId);
        if (held.epoch() < group.stored().targetEpoch() && held.state() != State.REVOKING) {
            group.liveness().awaitStep(memberId, group.member(memberId).rebalanceTimeoutMs());
            throw new ApiException(ErrorCode.REBALANCE_IN_PROGRESS);
        }
        byte[] assignment = ClassicBytes.assignmentFor(
                group.member(memberId), held.assigned().keySet(), group.ports().completeImage());
        group.renew(memberId);
        group.liveness().expect(memberId, USUAL_INTERVAL_MS);
        group.liveness().onStep(memberId);
        return SyncGroupResponse.builder()
                .protocolType(type)
                .protocolName(name)
                .assignment(assignment)
                .build();
    }

    private static SyncGroupResponse refusal(ErrorCode error) {
        // Classic clients do not expect a loading coordinator in this response.
        ErrorCode known = error == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.REBALANCE_IN_PROGRESS : error;
        return SyncGroupResponse.builder()
                .errorCode(known.code())
                .assignment(new byte[0])
                .build();
    }

    private static ClassicMemberMetadata check(
            ConsumerGroup group, String memberId, @Nullable String instanceId, int generation) {
        ClassicMemberMetadata own = group.member(memberId, instanceId).classicMemberMetadata();
        if (own == null) {
            throw ConsumerGroup.unknownMember();
        } else if (generation != group.stored().assignment(memberId).epoch()) {
            throw new ApiException(ErrorCode.ILLEGAL_GENERATION);
        }
        return own;
    }

    /** Handles Heartbeat, whose response tells a member when to join again. */
    public void heartbeat(HeartbeatRequest request, Consumer<HeartbeatResponse> reply) {
        if (!(groups.find(request.groupId()) instanceof ConsumerGroup group)) {
            classic.heartbeat(request, reply);
            return;
        }
        ErrorCode error;
        try {
            error = heartbeat(group, request);
        } catch (ApiException e) {
            error = e.error();
        }
        reply.accept(HeartbeatResponse.builder().errorCode(error.code()).build());
    }

    private ErrorCode heartbeat(ConsumerGroup group, HeartbeatRequest request) {
        String memberId = request.memberId();
        StoredConsumerGroup stored = group.stored();
        check(group, memberId, request.groupInstanceId(), request.generationId());
        group.liveness().onClassicHeartbeat(memberId);
        group.renew(memberId);
        // The members of the consumer protocol, which would notice a change, may all be away.
        group.targets().update();
        if (conversions.downgradeIfStable(group, null)) {
            return ErrorCode.REBALANCE_IN_PROGRESS;
        }
        MemberAssignment held = stored.assignment(memberId);
        // What a slow member takes, it also hands over slowly.
        boolean mustJoin =
                (held.epoch() < stored.targetEpoch() && !group.liveness().standsBack(memberId, SUCCESSOR_MS))
                        || held.state() == State.REVOKING
                        || (held.state() == State.WAITING && stored.isReleasedFor(memberId));
        if (mustJoin) {
            group.liveness().awaitStep(memberId, group.member(memberId).rebalanceTimeoutMs());
            return ErrorCode.REBALANCE_IN_PROGRESS;
        }
        group.liveness().expect(memberId, USUAL_INTERVAL_MS);
        return ErrorCode.NONE;
    }

    /** Handles LeaveGroup, with which an administrator may also remove members of the consumer protocol. */
    public void leave(LeaveGroupRequest request, GroupCaller caller, Consumer<LeaveGroupResponse> reply) {
        if (!(groups.find(request.groupId()) instanceof ConsumerGroup group)) {
            classic.leave(request, caller, reply);
            return;
        }
        boolean namesOne = caller.apiVersion() < LeaveGroupRequest.MEMBERS_SINCE;
        List<MemberIdentity> named = namesOne
                ? List.of(MemberIdentity.builder().memberId(request.memberId()).build())
                : request.members();
        Map<String, String> leaving = new LinkedHashMap<>();
        List<LeaveGroupResponse.MemberResponse> members = new ArrayList<>(named.size());
        for (MemberIdentity each : named) {
            members.add(new LeaveGroupResponse.MemberResponse(
                    each.memberId(),
                    each.groupInstanceId(),
                    find(group, each, leaving).code()));
        }
        LeaveGroupResponse response = namesOne
                ? LeaveGroupResponse.builder()
                        .errorCode(members.get(0).errorCode())
                        .build()
                : LeaveGroupResponse.builder().members(members).build();
        Consumer<ErrorCode> answer = error -> reply.accept(
                error == ErrorCode.NONE
                        ? response
                        : LeaveGroupResponse.builder().errorCode(error.code()).build());
        try {
            if (!leaving.isEmpty()) {
                conversions.remove(group, leaving);
            }
        } catch (ApiException e) {
            answer.accept(e.error());
            return;
        }
        context.journal().awaitReplicated(answer);
    }

    private static ErrorCode find(ConsumerGroup group, MemberIdentity named, Map<String, String> leaving) {
        String instanceId = named.groupInstanceId();
        String byInstance = named.memberId().isEmpty() && instanceId != null
                ? group.stored().memberOf(instanceId)
                : null;
        String memberId = byInstance != null ? byInstance : named.memberId();
        try {
            group.member(memberId, instanceId);
        } catch (ApiException e) {
            return e.error();
        }
        leaving.put(memberId, "it leaves, " + LogSafe.reason(named.reason()));
        return ErrorCode.NONE;
    }
}
