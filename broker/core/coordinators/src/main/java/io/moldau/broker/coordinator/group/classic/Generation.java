package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.record.StoredGroup;
import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.protocol.message.JoinGroupResponse;
import io.moldau.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.moldau.protocol.message.SyncGroupRequest;
import io.moldau.protocol.message.SyncGroupResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One generation of a group. Immutable: each completed rebalance starts the next generation.
 *
 * @param number increases by one with each generation; clients name it in their requests
 * @param protocolType the type of the group, such as {@code consumer}; empty before the first member joins
 * @param protocol the assignor that all members support, null without members
 * @param subscribedTopics the topics of all members, or null if unknown
 */
record Generation(
        int number,
        String protocolType,
        @Nullable String protocol,
        @Nullable Set<String> subscribedTopics) {

    /** A new group has this one until its first rebalance is complete. */
    static final Generation NONE = new Generation(0, "", null, null);

    private static final byte[] NO_ASSIGNMENT = {};

    /** The generation in the log, which has these members. */
    static Generation of(StoredGroup stored, Members members) {
        return of(stored.generation(), stored.protocolType(), members.isEmpty() ? null : protocolOf(stored), members);
    }

    /** The protocol of a stored group with members; empty where a malformed record has none. */
    static String protocolOf(StoredGroup stored) {
        String protocol = stored.protocol();
        return protocol == null ? "" : protocol;
    }

    private static Generation of(int number, String type, @Nullable String protocol, Members members) {
        return new Generation(
                number, type, protocol, protocol == null ? null : Subscriptions.topics(type, protocol, members));
    }

    /** The same generation, after the first member has chosen the type of the group. */
    Generation ofType(String type) {
        return new Generation(number, type, protocol, subscribedTopics);
    }

    /** The next generation, with the protocol that its members vote for. */
    Generation next(Members members) {
        return of(number + 1, protocolType, members.isEmpty() ? null : members.vote(), members);
    }

    /** Whether a SyncGroup request names the protocol of this generation, if its version requires that. */
    boolean matches(SyncCall call) {
        String type = call.request().protocolType();
        String name = call.request().protocolName();
        if (type == null || name == null) {
            return call.version() < SyncGroupRequest.PROTOCOL_NAME_SINCE;
        }
        return type.equals(protocolType) && name.equals(protocol);
    }

    /** The members with their metadata, from which the leader makes the assignments. */
    List<JoinGroupResponseMember> describe(Members members) {
        List<JoinGroupResponseMember> described = new ArrayList<>(members.size());
        for (Member member : members.all()) {
            described.add(new JoinGroupResponseMember(member.id(), member.instanceId(), member.metadata(protocol)));
        }
        return described;
    }

    /**
     * The response to a member that has joined.
     *
     * @param members for the leader alone
     * @param skipAssignment whether a leader keeps the current assignments (KIP-814)
     */
    JoinGroupResponse joinResponse(
            String memberId, String leader, List<JoinGroupResponseMember> members, boolean skipAssignment) {
        return JoinGroupResponse.builder()
                .generationId(number)
                .protocolType(protocolType)
                .protocolName(protocol)
                .leader(leader)
                .skipAssignment(skipAssignment)
                .memberId(memberId)
                .members(members)
                .build();
    }

    /** The response with a member's assignment. */
    SyncGroupResponse syncResponse(byte[] assignment) {
        return SyncGroupResponse.builder()
                .protocolType(protocolType)
                .protocolName(protocol)
                .assignment(assignment)
                .build();
    }

    /**
     * The generation for the log.
     *
     * @param assignments by member id; a member that is missing has an empty assignment
     */
    StoredGroup toStored(Members members, Map<String, byte[]> assignments, long nowMs) {
        List<StoredMember> stored = new ArrayList<>(members.size());
        if (protocol != null) {
            for (Member member : members.all()) {
                stored.add(member.toStored(protocol, assignments.getOrDefault(member.id(), NO_ASSIGNMENT)));
            }
        }
        return new StoredGroup(protocolType, number, protocol, members.leader(), nowMs, stored);
    }
}
