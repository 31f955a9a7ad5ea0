package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.Group;
import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.common.ShardContext;
import io.moldau.broker.coordinator.group.record.GroupRecord;
import io.moldau.broker.coordinator.group.record.GroupRecord.GroupStored;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroup;
import io.moldau.protocol.message.DescribeGroupsResponse.DescribedGroupMember;
import io.moldau.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.moldau.protocol.message.ListGroupsResponse.ListedGroup;
import io.moldau.protocol.message.OffsetCommitRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One group of the classic protocol: its members, its generation and its {@linkplain GroupState state}. The state
 * handles the requests of clients. Owned by the partition's loop.
 *
 * <p>A group without members is not kept in memory: the {@linkplain io.moldau.broker.coordinator.group.record.StoredGroups log} has
 * its whole state, and the next client that joins continues from there.
 */
final class ClassicGroup implements Group, Sessions.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(ClassicGroup.class);

    private static final byte[] NO_BYTES = {};

    /**
     * A new member sends no heartbeats until the first rebalance is complete and it receives its id. If its client has
     * given up by then, the member expires after this time.
     */
    private static final int NEW_MEMBER_TIMEOUT_MS = 300_000;

    private final String id;
    private final ShardContext context;
    private final Members members = new Members();
    private final PendingMembers pending;
    private final PendingSyncs pendingSyncs;
    private final Sessions sessions;
    private final Groups groups;

    private GroupState state;

    /** Changes just before the state becomes {@link CompletingRebalance} or {@link Empty}. */
    private Generation generation = Generation.NONE;

    /**
     * Continues a group from the log.
     *
     * @param stored null for a group that never had a generation
     * @param groups which the group leaves when it has no members and the log has its whole state
     */
    ClassicGroup(
            String id,
            @Nullable StoredGroup stored,
            ShardContext context,
            PendingMembers.Budget budget,
            Groups groups) {
        this.id = id;
        this.context = context;
        this.pending = new PendingMembers(budget);
        this.pendingSyncs = new PendingSyncs(context, this::onLateSyncs);
        this.sessions = new Sessions(context, members, pending, this);
        this.groups = groups;
        this.state = new Empty(this);
        if (stored != null) {
            restore(stored);
        }
    }

    private void restore(StoredGroup stored) {
        String protocol = Generation.protocolOf(stored);
        stored.members().forEach(member -> members.add(new Member(member, protocol)));
        members.restoreLeader(stored.leader());
        generation = Generation.of(stored, members);
        if (members.isEmpty()) {
            return;
        }
        state = new Stable(this);
        // This coordinator has received no heartbeats yet, so all sessions start now.
        members.all().forEach(sessions::renew);
        if (members.size() > context.config().maxSize()) {
            state.rebalance("more members than group.max.size");
        }
    }

    String id() {
        return id;
    }

    ShardContext context() {
        return context;
    }

    GroupState state() {
        return state;
    }

    Generation generation() {
        return generation;
    }

    Members members() {
        return members;
    }

    Sessions sessions() {
        return sessions;
    }

    PendingMembers pending() {
        return pending;
    }

    PendingSyncs pendingSyncs() {
        return pendingSyncs;
    }

    @Override
    public ListedGroup summary() {
        return new ListedGroup(id, generation.protocolType(), state.name(), ClassicGroups.TYPE);
    }

    /** Metadata and assignments are included only while the group is stable. */
    @Override
    public DescribedGroup describe() {
        String protocol = state instanceof Stable ? generation.protocol() : null;
        return DescribedGroup.builder()
                .groupId(id)
                .groupState(state.name())
                .protocolType(generation.protocolType())
                .protocolData(protocol == null ? "" : protocol)
                .members(members.all().stream()
                        .map(member -> describe(member, protocol))
                        .toList())
                .build();
    }

    private static DescribedGroupMember describe(Member member, @Nullable String protocol) {
        return new DescribedGroupMember(
                member.id(),
                member.instanceId(),
                member.clientId(),
                member.clientHost(),
                protocol == null ? NO_BYTES : member.metadata(protocol),
                protocol == null ? NO_BYTES : member.assignment());
    }

    @Override
    public int epoch() {
        return generation.number();
    }

    @Override
    public boolean isEmpty() {
        return state instanceof Empty;
    }

    @Override
    public boolean subscribesTo(String topic) {
        Set<String> topics = generation.subscribedTopics();
        return topics == null || topics.contains(topic);
    }

    @Override
    public boolean letsOffsetsExpire() {
        return state instanceof Stable;
    }

    @Override
    public ErrorCode validateCommit(OffsetCommitRequest request, int version, boolean inTransaction) {
        return state.commit(request, inTransaction);
    }

    @Override
    public void retryStoring() {
        if (state instanceof Empty empty) {
            empty.store();
        }
    }

    /** Changes the state. The new state may change it again before this method returns. */
    void become(GroupState next, String reason) {
        LOG.info(
                "{}: group {} generation {}: {} -> {}: {}",
                context.partition(),
                LogSafe.safe(id),
                generation.number(),
                state.name(),
                next.name(),
                reason);
        state.end();
        state = next;
        next.begin();
    }

    @Override
    public void end(ErrorCode reason) {
        state.end();
        state = new Dead(this);
        sessions.stop();
        pending.clear();
        pendingSyncs.clear();
        members.all().forEach(member -> members.release(member, reason, member.id()));
    }

    /** The members as they are now. */
    LiveGeneration live() {
        List<LiveGeneration.LiveMember> all = members.all().stream()
                .map(member -> new LiveGeneration.LiveMember(
                        member.toStored(member.protocols().get(0).name(), member.assignment()), member.protocols()))
                .toList();
        return new LiveGeneration(generation.protocolType(), generation.number(), state instanceof Stable, all);
    }

    /** Removes the group from memory. */
    void unload() {
        sessions.stop();
        groups.remove(id, this);
    }

    /** Starts the generation of the current members. */
    void nextGeneration() {
        generation = generation.next(members);
    }

    /** Remembers a member id that a client has received and has to join with; false if there is no room for it. */
    boolean addPending(String memberId, int timeoutMs) {
        long deadlineMs = context.nowMs() + timeoutMs;
        if (!pending.add(memberId, deadlineMs)) {
            return false;
        }
        sessions.watch(deadlineMs);
        return true;
    }

    /** Adds a member, which waits for the next generation. */
    void add(String memberId, JoinCall call) {
        pending.remove(memberId);
        if (state instanceof PreparingRebalance preparing) {
            preparing.onNewMember();
        }
        if (members.isEmpty()) {
            generation = generation.ofType(call.request().protocolType());
        }
        Member member = new Member(memberId, call);
        members.add(member);
        members.park(member, call);
        member.renewUntil(context.nowMs() + NEW_MEMBER_TIMEOUT_MS);
        sessions.watch(member.deadlineMs());
        state.rebalance("a member joins, " + LogSafe.reason(call.request().reason()));
    }

    /**
     * Lets a restarted static member take its former place, and fences the client that still uses the former id
     * (KIP-345).
     */
    void replace(Member former, String memberId, JoinCall call) {
        String formerLeader = members.leader();
        Member member = new Member(memberId, call);
        member.assign(former.assignment());
        member.markJoined();
        members.release(former, ErrorCode.FENCED_INSTANCE_ID, former.id());
        members.replace(former, member);
        members.park(member, call);
        sessions.renew(member);
        state.onStaticRejoin(member, call, former.id(), formerLeader == null ? "" : formerLeader);
    }

    /** Removes a member, and makes the others join again. */
    void remove(Member member, String reason) {
        drop(member, reason);
        state.rebalance("a member was removed");
    }

    /** Removes a member. Its parked requests, and all later ones, receive UNKNOWN_MEMBER_ID. */
    void drop(Member member, String reason) {
        LOG.info(
                "{}: group {} generation {}: removes member {}: {}",
                context.partition(),
                LogSafe.safe(id),
                generation.number(),
                LogSafe.safe(member.id()),
                reason);
        members.release(member, ErrorCode.UNKNOWN_MEMBER_ID, "");
        members.remove(member);
        pendingSyncs.remove(member.id());
    }

    /** Answers JoinGroup with the current generation. The leader also receives the list of members. */
    void answer(Member member, JoinCall call) {
        String leader = members.leader();
        List<JoinGroupResponseMember> all = members.isLeader(member.id()) ? generation.describe(members) : List.of();
        call.answer(generation.joinResponse(member.id(), leader == null ? "" : leader, all, false));
    }

    /** Answers all parked SyncGroup requests, with the member's assignment or with an error. */
    void answerSyncs(ErrorCode error) {
        for (Member member : members.all()) {
            SyncCall call = member.takeSync();
            if (call == null) {
                continue;
            }
            sessions.renew(member);
            if (error == ErrorCode.NONE) {
                call.answer(generation.syncResponse(member.assignment()));
            } else {
                call.refuse(error);
            }
        }
    }

    /** Writes the generation to the log, with the assignments by member id. */
    void store(Map<String, byte[]> assignments, Consumer<ErrorCode> onReplicated) {
        GroupRecord record = new GroupStored(
                id, generation.toStored(members, assignments, context.clock().wallMs()));
        context.journal().append(List.of(record), error -> onReplicated.accept(GroupErrors.ofStoring(error)));
    }

    private void onLateSyncs(List<String> memberIds) {
        memberIds.forEach(id -> drop(members.get(id), "it sent no SyncGroup within the rebalance timeout"));
        state.rebalance("members were removed");
    }

    @Override
    public void onExpired(Member member) {
        remove(member, "its session expired");
    }

    @Override
    public void onPendingExpired() {
        state.maybeAdvance();
    }
}
