package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.OffsetCommitRequest;
import java.util.Map;

/**
 * The members have received the new generation. The group waits for the leader's assignments, and then until every
 * in-sync replica has them.
 */
final class CompletingRebalance extends GroupState {

    private static final byte[] NO_ASSIGNMENT = {};

    /** Whether the leader's assignments are in the log; a leader that repeats its request does not replace them. */
    private boolean isStoring;

    CompletingRebalance(ClassicGroup group) {
        super(group);
    }

    @Override
    String name() {
        return "CompletingRebalance";
    }

    @Override
    void begin() {
        group.pendingSyncs().start(members);
        for (Member member : members.all()) {
            member.markJoined();
            JoinCall call = members.unpark(member);
            group.sessions().renew(member);
            if (call != null) {
                group.answer(member, call);
            }
        }
    }

    @Override
    void rejoin(Member member, JoinCall call) {
        if (member.matches(call)) {
            // The client may have lost the first response.
            group.answer(member, call);
        } else {
            super.rejoin(member, call);
        }
    }

    @Override
    void onStaticRejoin(Member member, JoinCall call, String formerId, String formerLeader) {
        rebalance("a static member restarted while the leader may assign partitions to its former id");
    }

    @Override
    void sync(Member member, SyncCall call) {
        group.pendingSyncs().remove(member.id());
        member.parkSync(call);
        if (members.isLeader(member.id()) && !isStoring) {
            isStoring = true;
            store(call.assignments());
        }
    }

    /**
     * No member receives an assignment that a failover could lose, because two members could then own one partition.
     */
    private void store(Map<String, byte[]> assignments) {
        group.store(assignments, error -> {
            if (group.state() != this) {
                // Another rebalance has begun, and has answered the members.
                return;
            }
            if (error == ErrorCode.NONE) {
                members.all().forEach(member -> member.assign(assignments.getOrDefault(member.id(), NO_ASSIGNMENT)));
                group.become(new Stable(group), "the assignments are replicated");
                group.context().metrics().increment(GroupMetric.REBALANCES_COMPLETED);
            } else {
                group.answerSyncs(error);
                rebalance("failed to store the assignments: " + error);
            }
        });
    }

    /** The members have revoked their partitions, so other members may own them by now. */
    @Override
    ErrorCode commit(OffsetCommitRequest request, boolean inTransaction) {
        ErrorCode error = super.commit(request, inTransaction);
        return error == ErrorCode.NONE && !inTransaction ? ErrorCode.REBALANCE_IN_PROGRESS : error;
    }
}
