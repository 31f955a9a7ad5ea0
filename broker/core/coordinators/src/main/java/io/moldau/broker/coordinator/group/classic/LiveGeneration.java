package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.List;

/**
 * A classic group with members at one moment, also in mid-rebalance, from which a group of another type continues.
 *
 * @param generation the latest one that its members have been told
 * @param isStable whether no rebalance is in progress
 */
public record LiveGeneration(String protocolType, int generation, boolean isStable, List<LiveMember> members) {
    /**
     * A member, with the assignment of the last complete rebalance.
     *
     * @param protocols all that it supports, the preferred one first; not empty
     */
    public record LiveMember(StoredMember stored, List<JoinGroupRequestProtocol> protocols) {}
}
