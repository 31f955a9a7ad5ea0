package io.moldau.broker.coordinator.group.consumer;

import io.moldau.broker.coordinator.group.classic.JoinCall;
import io.moldau.broker.coordinator.group.common.Groups;
import io.moldau.broker.coordinator.group.record.MemberAssignment.State;
import io.moldau.broker.coordinator.group.record.StoredConsumerGroup;
import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ConsumerAssignment;
import io.moldau.protocol.message.JoinGroupResponse;
import java.util.Objects;

/**
 * The response to a classic member's JoinGroup in a group of the consumer protocol. The coordinator cannot call such a
 * member back early, so it holds the response of one that had no partitions until others have released its target.
 */
final class ClassicJoin {
    private static final int RECHECK_MS = 25;

    /** Holders of the consumer protocol are back well within this time. */
    private static final int HOLD_MS = 750;

    /** Slow classic holders usually are within this one. */
    private static final int LONG_HOLD_MS = ClassicMembers.USUAL_INTERVAL_MS + 500;

    /** How long a released partition waits for the others. */
    private static final int REST_MS = 500;

    private final ConsumerGroup group;
    private final Groups groups;
    private final GroupConversions conversions;
    private final JoinCall call;
    private final String memberId;
    private long deadlineMs;

    ClassicJoin(ConsumerGroup group, Groups groups, GroupConversions conversions, JoinCall call, String memberId) {
        this.group = group;
        this.groups = groups;
        this.conversions = conversions;
        this.call = call;
        this.memberId = memberId;
    }

    /** Answers a member that has taken its step, at once unless it {@code hadNothing} before. */
    void answer(boolean hadNothing) {
        if (hadNothing && isWaiting()) {
            int holdMs = group.liveness().hasSlowMembers() ? LONG_HOLD_MS : HOLD_MS;
            deadlineMs = group.context().nowMs() + Math.min(holdMs, call.rebalanceTimeoutMs() / 2);
            hold();
        } else {
            answer();
        }
    }

    private boolean isWaiting() {
        StoredConsumerGroup stored = group.stored();
        return stored.assignment(memberId).state() == State.WAITING && !stored.isReleasedFor(memberId);
    }

    private void hold() {
        StoredConsumerGroup stored = group.stored();
        boolean hasAny = !stored.assignment(memberId).assigned().isEmpty()
                || !stored.target(memberId).stream().allMatch(stored::isHeld);
        if (hasAny) {
            deadlineMs = Math.min(deadlineMs, group.context().nowMs() + REST_MS);
        }
        group.renew(memberId);
        group.context().loop().schedule(RECHECK_MS, this::recheck);
    }

    private void recheck() {
        if (groups.find(group.id()) == group && isReplaced()) {
            // If it joined again, it would fence its successor.
            call.refuse(ErrorCode.FENCED_INSTANCE_ID);
        } else if (groups.find(group.id()) != group || group.stored().member(memberId) == null) {
            // The client joins again, and hears then what has become of the coordinator or of itself.
            call.refuse(ErrorCode.REBALANCE_IN_PROGRESS);
        } else if (isWaiting() && group.context().nowMs() < deadlineMs) {
            hold();
        } else {
            try {
                // What the member owned when it sent the request says nothing about now.
                group.reconcile(memberId, null, false);
                answer();
            } catch (ApiException e) {
                call.refuse(e.error());
            }
        }
    }

    private boolean isReplaced() {
        String instanceId = call.request().groupInstanceId();
        String current = instanceId == null ? null : group.stored().memberOf(instanceId);
        return current != null && !current.equals(memberId);
    }

    private void answer() {
        JoinGroupResponse.Builder response = JoinGroupResponse.builder()
                .generationId(group.stored().assignment(memberId).epoch())
                .protocolType(ConsumerAssignment.PROTOCOL_TYPE)
                .protocolName(call.request().protocols().get(0).name())
                .memberId(memberId);
        group.liveness().expect(memberId, ClassicMembers.USUAL_INTERVAL_MS);
        group.liveness().onStep(memberId);
        group.liveness().awaitStep(memberId, call.rebalanceTimeoutMs());
        if (conversions.downgradeIfStable(group, memberId)) {
            lead(response);
        }
        group.context().journal().awaitReplicated(error -> {
            if (error == ErrorCode.NONE) {
                call.answer(response.build());
            } else {
                call.refuse(error);
            }
        });
    }

    /**
     * Makes the member the leader of the group that has just become classic, because only a leader watches for new
     * partitions. The stable group ignores the assignments of a client that cannot skip them (KIP-814).
     */
    private void lead(JoinGroupResponse.Builder response) {
        StoredGroup classic = Objects.requireNonNull(group.context().stored().group(group.id()));
        response.protocolName(classic.protocol())
                .leader(memberId)
                .skipAssignment(call.canSkipAssignment())
                .members(classic.members().stream()
                        .map(each -> new JoinGroupResponse.JoinGroupResponseMember(
                                each.memberId(), each.instanceId(), each.subscription()))
                        .toList());
    }
}
