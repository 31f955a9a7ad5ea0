package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.SyncGroupRequest;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group in the classic protocol. Each subclass has the name that Kafka gives the state, and handles what
 * differs in it; this class handles what all states have in common. {@link ClassicGroup#become} changes the state.
 */
abstract sealed class GroupState permits Empty, PreparingRebalance, CompletingRebalance, Stable, Dead {

    final ClassicGroup group;
    final Members members;
    final ShardContext context;

    GroupState(ClassicGroup group) {
        this.group = group;
        this.members = group.members();
        this.context = group.context();
    }

    /** The name that Kafka's tools show. */
    abstract String name();

    /** Runs when the group has entered this state. */
    void begin() {}

    /** Runs when the group leaves this state. */
    void end() {}

    /** Leaves this state if it no longer waits for any client. */
    void maybeAdvance() {}

    /** Makes all members join again. */
    void rebalance(String reason) {
        group.become(new PreparingRebalance(group), reason);
    }

    /** Handles JoinGroup; the response may wait for a whole rebalance. */
    final void join(JoinCall call) {
        String memberId = call.memberId();
        String instanceId = call.instanceId();
        Member known = members.find(memberId, instanceId);
        if (!hasRoomFor(known)) {
            group.pending().remove(memberId);
            call.refuse(ErrorCode.GROUP_MAX_SIZE_REACHED, "");
            if (known != null) {
                group.remove(known, "the group has more members than group.max.size");
            }
        } else if (!supports(call)) {
            call.refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        } else if (memberId.isEmpty() && instanceId != null) {
            joinStatic(instanceId, known, call);
        } else if (memberId.isEmpty()) {
            joinDynamic(call);
        } else if (instanceId == null && group.pending().contains(memberId)) {
            group.add(memberId, call);
        } else {
            ErrorCode error = members.check(memberId, instanceId);
            if (error == ErrorCode.NONE) {
                rejoin(members.get(memberId), call);
            } else {
                call.refuse(error);
            }
        }
    }

    private void joinStatic(String instanceId, @Nullable Member former, JoinCall call) {
        String memberId = MemberIds.next(instanceId, context.random());
        if (former == null) {
            group.add(memberId, call);
        } else {
            group.replace(former, memberId, call);
        }
    }

    /**
     * A dynamic member first receives an id and then joins with it, so that a lost response leaves no member behind
     * (KIP-394).
     */
    private void joinDynamic(JoinCall call) {
        String memberId = MemberIds.next(call.caller().clientId(), context.random());
        if (!call.needsKnownId()) {
            group.add(memberId, call);
        } else if (group.addPending(memberId, call.sessionTimeoutMs())) {
            call.refuse(ErrorCode.MEMBER_ID_REQUIRED, memberId);
        } else {
            // The client retries, and finds room once other ids have been used or have expired.
            call.refuse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        }
    }

    /**
     * Whether {@code group.max.size} lets a client join.
     *
     * @param member null if the client is not a member yet
     */
    boolean hasRoomFor(@Nullable Member member) {
        return member != null || members.size() < context.config().maxSize();
    }

    /** Whether the client and all members have a protocol in common. */
    boolean supports(JoinCall call) {
        return call.request().protocolType().equals(group.generation().protocolType())
                && members.haveCommonProtocol(call.protocols());
    }

    /** Handles JoinGroup of a member, which then waits for the next generation. */
    void rejoin(Member member, JoinCall call) {
        members.update(member, call);
        members.park(member, call);
        rebalance("a member joins again, " + LogSafe.reason(call.request().reason()));
    }

    /**
     * Handles JoinGroup of a restarted static member, which has taken its former place and waits for the response.
     *
     * @param formerId the member's id before the restart
     * @param formerLeader the leader's id before the restart
     */
    void onStaticRejoin(Member member, JoinCall call, String formerId, String formerLeader) {}

    /** Handles SyncGroup; the response may wait for the leader's assignments. */
    final void sync(SyncCall call) {
        SyncGroupRequest request = call.request();
        ErrorCode error = check(request.memberId(), request.groupInstanceId(), request.generationId());
        if (error != ErrorCode.NONE) {
            call.refuse(error);
        } else if (!group.generation().matches(call)) {
            call.refuse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        } else {
            sync(members.get(request.memberId()), call);
        }
    }

    /** Handles a valid SyncGroup. */
    void sync(Member member, SyncCall call) {
        call.refuse(ErrorCode.REBALANCE_IN_PROGRESS);
    }

    /** Handles Heartbeat, which renews the member's session. */
    ErrorCode heartbeat(HeartbeatRequest request) {
        return renew(request.memberId(), request.groupInstanceId(), request.generationId());
    }

    /** Handles LeaveGroup. An administrator may name a static member by its instance id alone. */
    final ErrorCode leave(MemberIdentity leaving) {
        String memberId = leaving.memberId();
        if (group.pending().remove(memberId)) {
            maybeAdvance();
            return ErrorCode.NONE;
        }
        Member member = members.find(memberId, leaving.groupInstanceId());
        ErrorCode error = memberId.isEmpty() && member != null
                ? ErrorCode.NONE
                : members.check(memberId, leaving.groupInstanceId());
        if (error == ErrorCode.NONE && member != null) {
            group.remove(member, "it leaves, " + LogSafe.reason(leaving.reason()));
        }
        return error;
    }

    /**
     * Checks whether a client may commit offsets, and renews the session of a member that may.
     *
     * @param inTransaction whether the offsets belong to a transaction: old versions of TxnOffsetCommit name no member
     */
    ErrorCode commit(OffsetCommitRequest request, boolean inTransaction) {
        int generation = request.generationIdOrMemberEpoch();
        if (generation < 0 && request.memberId().isEmpty() && request.groupInstanceId() == null) {
            return inTransaction ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
        }
        return renew(request.memberId(), request.groupInstanceId(), generation);
    }

    private ErrorCode renew(String memberId, @Nullable String instanceId, int generation) {
        ErrorCode error = check(memberId, instanceId, generation);
        if (error == ErrorCode.NONE) {
            group.sessions().renew(members.get(memberId));
        }
        return error;
    }

    private ErrorCode check(String memberId, @Nullable String instanceId, int generation) {
        ErrorCode error = members.check(memberId, instanceId);
        return error == ErrorCode.NONE && generation != group.generation().number()
                ? ErrorCode.ILLEGAL_GENERATION
                : error;
    }
}
