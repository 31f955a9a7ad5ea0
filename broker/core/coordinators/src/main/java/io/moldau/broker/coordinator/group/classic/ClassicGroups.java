package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.GroupCaller;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.group.common.GroupKind;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.HeartbeatRequest;
import io.moldau.protocol.message.HeartbeatResponse;
import io.moldau.protocol.message.JoinGroupRequest;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.LeaveGroupRequest;
import io.moldau.protocol.message.LeaveGroupRequest.MemberIdentity;
import io.moldau.protocol.message.LeaveGroupResponse;
import io.moldau.protocol.message.LeaveGroupResponse.MemberResponse;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads and creates the classic groups of a shard, and handles the requests of their members. Every method runs on the
 * partition's loop and passes on its response once, now or later, on that loop.
 */
public final class ClassicGroups implements GroupKind {

    /** Kafka's name for this type of group. */
    public static final String TYPE = StoredGroups.CLASSIC;

    /** The limit for the pending members of all groups together. */
    static final int MAX_PENDING_MEMBERS = 100_000;

    private final ShardContext context;
    private final Groups groups;
    private final PendingMembers.Budget budget = new PendingMembers.Budget(MAX_PENDING_MEMBERS);

    public ClassicGroups(ShardContext context, Groups groups) {
        this.context = context;
        this.groups = groups;
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String protocolType() {
        return "";
    }

    @Override
    public int epoch(String id) {
        StoredGroup stored = context.stored().group(id);
        return stored == null ? 0 : stored.generation();
    }

    @Override
    public List<GroupRecord> tombstones(String id) {
        return context.stored().generationTombstones(id);
    }

    @Override
    public void restore() {
        List.copyOf(context.stored().storedGroups().entrySet()).forEach(each -> {
            if (!each.getValue().isEmpty()) {
                create(each.getKey(), each.getValue());
            }
        });
    }

    private @Nullable ClassicGroup find(String id) {
        return groups.find(id) instanceof ClassicGroup group ? group : null;
    }

    /** The group that a client wants to join. The caller unloads it if no client joins. */
    private ClassicGroup findOrCreate(String id) {
        ClassicGroup group = find(id);
        return group == null ? create(id, context.stored().group(id)) : group;
    }

    private ClassicGroup create(String id, @Nullable StoredGroup stored) {
        ClassicGroup group = new ClassicGroup(id, stored, context, budget, groups);
        groups.add(id, group);
        return group;
    }

    /** The group as it is now, if it is classic and has members. */
    public @Nullable LiveGeneration live(String id) {
        ClassicGroup group = find(id);
        return group == null || group.members().isEmpty() ? null : group.live();
    }

    /**
     * Loads a generation that a group of another type has just stored.
     *
     * @param leaving members of it, by id with the reason
     * @param rebalances whether the others have to join again
     */
    public void resume(String id, Map<String, String> leaving, boolean rebalances) {
        ClassicGroup group = create(id, context.stored().group(id));
        leaving.forEach((memberId, reason) -> group.drop(group.members().get(memberId), reason));
        if (rebalances) {
            group.state().rebalance("the group has become classic");
        }
    }

    /** The error of a JoinGroup request that no group admits, or NONE. */
    public ErrorCode check(JoinCall call) {
        int timeoutMs = call.sessionTimeoutMs();
        if (!GroupIds.mayHaveMembers(call.request().groupId())) {
            return ErrorCode.INVALID_GROUP_ID;
        }
        return timeoutMs < context.config().minSessionTimeoutMs()
                        || timeoutMs > context.config().maxSessionTimeoutMs()
                ? ErrorCode.INVALID_SESSION_TIMEOUT
                : ErrorCode.NONE;
    }

    /** Handles JoinGroup; the response may take as long as a rebalance. */
    public void join(JoinGroupRequest request, GroupCaller caller, Consumer<JoinGroupResponse> reply) {
        context.loop().assertOnLoop();
        JoinCall call = new JoinCall(request, caller, reply);
        ErrorCode error = check(call);
        if (error != ErrorCode.NONE) {
            call.refuse(error);
        } else if (!request.memberId().isEmpty() && find(request.groupId()) == null) {
            call.refuse(ErrorCode.UNKNOWN_MEMBER_ID);
        } else {
            ClassicGroup group = findOrCreate(request.groupId());
            group.state().join(call);
            group.state().maybeAdvance();
        }
    }

    /** Handles SyncGroup; the response may wait for the leader's assignments. */
    public void sync(SyncGroupRequest request, GroupCaller caller, Consumer<SyncGroupResponse> reply) {
        context.loop().assertOnLoop();
        SyncCall call = new SyncCall(request, caller.apiVersion(), reply);
        ClassicGroup group = find(request.groupId());
        if (!GroupIds.mayHaveMembers(request.groupId())) {
            call.refuse(ErrorCode.INVALID_GROUP_ID);
        } else if (group == null) {
            call.refuse(ErrorCode.UNKNOWN_MEMBER_ID);
        } else {
            group.state().sync(call);
        }
    }

    /** Handles Heartbeat, whose response tells a member to join again when a rebalance has begun. */
    public void heartbeat(HeartbeatRequest request, Consumer<HeartbeatResponse> reply) {
        context.loop().assertOnLoop();
        ClassicGroup group = find(request.groupId());
        ErrorCode error;
        if (!GroupIds.mayHaveMembers(request.groupId())) {
            error = ErrorCode.INVALID_GROUP_ID;
        } else {
            error = group == null ? ErrorCode.UNKNOWN_MEMBER_ID : group.state().heartbeat(request);
        }
        reply.accept(HeartbeatResponse.builder().errorCode(error.code()).build());
    }

    /** Handles LeaveGroup, of one member up to version 2 and of any number after. */
    public void leave(LeaveGroupRequest request, GroupCaller caller, Consumer<LeaveGroupResponse> reply) {
        context.loop().assertOnLoop();
        if (!GroupIds.mayHaveMembers(request.groupId())) {
            reply.accept(LeaveGroupResponse.builder()
                    .errorCode(ErrorCode.INVALID_GROUP_ID.code())
                    .build());
            return;
        }
        if (caller.apiVersion() < LeaveGroupRequest.MEMBERS_SINCE) {
            MemberIdentity only =
                    MemberIdentity.builder().memberId(request.memberId()).build();
            reply.accept(LeaveGroupResponse.builder()
                    .errorCode(leave(request.groupId(), only).code())
                    .build());
            return;
        }
        List<MemberResponse> responses = new ArrayList<>(request.members().size());
        for (MemberIdentity each : request.members()) {
            ErrorCode error = leave(request.groupId(), each);
            responses.add(new MemberResponse(each.memberId(), each.groupInstanceId(), error.code()));
        }
        reply.accept(LeaveGroupResponse.builder().members(responses).build());
    }

    /** Looks up the group for each member, because the one before may have been the last member. */
    private ErrorCode leave(String groupId, MemberIdentity member) {
        ClassicGroup group = find(groupId);
        return group == null ? ErrorCode.UNKNOWN_MEMBER_ID : group.state().leave(member);
    }
}
