package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.common.GroupErrors;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Every member has an assignment. */
final class Stable extends GroupState {

    Stable(ClassicGroup group) {
        super(group);
    }

    @Override
    String name() {
        return "Stable";
    }

    @Override
    void begin() {
        group.answerSyncs(ErrorCode.NONE);
    }

    @Override
    void rejoin(Member member, JoinCall call) {
        if (member.matches(call) && !members.isLeader(member.id())) {
            group.answer(member, call);
        } else {
            // The member supports other protocols or topics, or it is the leader and has seen that topics changed.
            super.rejoin(member, call);
        }
    }

    /** The group keeps its generation, unless it would now choose another protocol (KIP-345). */
    @Override
    void onStaticRejoin(Member member, JoinCall call, String formerId, String formerLeader) {
        if (members.vote().equals(group.generation().protocol())) {
            group.pendingSyncs().rename(formerId, member.id());
            keepAssignments(member, call, formerLeader);
        } else {
            rebalance("a static member restarted with other protocols");
        }
    }

    /** The member receives its new id only when the log has it. */
    private void keepAssignments(Member member, JoinCall call, String formerLeader) {
        Map<String, byte[]> assignments =
                members.all().stream().collect(Collectors.toMap(Member::id, Member::assignment));
        group.store(assignments, error -> {
            if (group.state() != this || !member.isJoiningWith(call)) {
                // A rebalance has begun and answers the request, or a later request has replaced it.
                return;
            }
            members.unpark(member);
            group.sessions().renew(member);
            if (error != ErrorCode.NONE) {
                call.refuse(error, "");
            } else if (members.isLeader(member.id()) && call.canSkipAssignment()) {
                Generation generation = group.generation();
                call.answer(generation.joinResponse(member.id(), member.id(), generation.describe(members), true));
            } else {
                // An old client that leads sees its former id as the leader's, and therefore assigns nothing (KIP-814).
                call.answer(group.generation().joinResponse(member.id(), formerLeader, List.of(), false));
            }
        });
    }

    /** A coordinator may have loaded assignments that are not on every in-sync replica yet. */
    @Override
    void sync(Member member, SyncCall call) {
        group.pendingSyncs().remove(member.id());
        group.sessions().renew(member);
        SyncGroupResponse assigned = group.generation().syncResponse(member.assignment());
        context.journal().awaitReplicated(error -> {
            if (error == ErrorCode.NONE) {
                call.answer(assigned);
            } else {
                call.refuse(GroupErrors.ofStoring(error));
            }
        });
    }
}
