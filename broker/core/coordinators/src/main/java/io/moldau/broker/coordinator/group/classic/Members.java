package io.moldau.broker.coordinator.group.classic;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of one group in the order in which they joined, with their leader and the protocols that they support.
 */
final class Members {

    private final Map<String, Member> byId = new LinkedHashMap<>();

    /** The current member id of each static member (KIP-345). */
    private final Map<String, String> idByInstance = new HashMap<>();

    /** How many members support each protocol. */
    private final Map<String, Integer> supporters = new HashMap<>();

    /** The number of members with a parked join. */
    private int joining;

    private @Nullable String leader;

    boolean isEmpty() {
        return byId.isEmpty();
    }

    int size() {
        return byId.size();
    }

    int joining() {
        return joining;
    }

    boolean haveAllJoined() {
        return joining == byId.size();
    }

    /**
     * The member of a request. A static member that has no id, or an administrator, names it by its instance id alone.
     */
    @Nullable
    Member find(String id, @Nullable String instanceId) {
        String current = id.isEmpty() && instanceId != null ? idByInstance.get(instanceId) : id;
        return current == null ? null : byId.get(current);
    }

    /** A member that must exist. */
    Member get(String id) {
        return Objects.requireNonNull(byId.get(id), id);
    }

    /** A view, which the caller must not iterate over while members are added or removed. */
    Collection<Member> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    @Nullable
    String leader() {
        return leader;
    }

    boolean isLeader(String id) {
        return id.equals(leader);
    }

    /** Sets the leader from the log. The first member stays leader if the log names one that does not exist. */
    void restoreLeader(@Nullable String id) {
        if (id != null && byId.containsKey(id)) {
            leader = id;
        }
    }

    /** The longest rebalance timeout of all members, 0 without members. */
    int rebalanceTimeoutMs() {
        return byId.values().stream().mapToInt(Member::rebalanceTimeoutMs).max().orElse(0);
    }

    void add(Member member) {
        String instanceId = member.instanceId();
        if (instanceId != null) {
            idByInstance.put(instanceId, member.id());
        }
        byId.put(member.id(), member);
        count(member, 1);
        if (leader == null) {
            leader = member.id();
        }
    }

    /** Removes a member that has no parked request. */
    void remove(Member member) {
        byId.remove(member.id());
        count(member, -1);
        String instanceId = member.instanceId();
        if (instanceId != null) {
            idByInstance.remove(instanceId);
        }
        if (isLeader(member.id())) {
            leader = byId.isEmpty() ? null : byId.keySet().iterator().next();
        }
    }

    /**
     * Replaces a static member that has no parked request with its restarted instance, which inherits its leadership.
     */
    void replace(Member former, Member restarted) {
        boolean led = isLeader(former.id());
        remove(former);
        add(restarted);
        if (led) {
            leader = restarted.id();
        }
    }

    void update(Member member, JoinCall call) {
        count(member, -1);
        member.update(call);
        count(member, 1);
    }

    private void count(Member member, int change) {
        for (String protocol : member.protocolNames()) {
            supporters.merge(protocol, change, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Parks a member's join until the next generation. */
    void park(Member member, JoinCall call) {
        joining += member.isJoining() ? 0 : 1;
        member.parkJoin(call);
    }

    /** Returns a member's parked join, which the caller answers. */
    @Nullable
    JoinCall unpark(Member member) {
        joining -= member.isJoining() ? 1 : 0;
        return member.takeJoin();
    }

    /**
     * Answers a member's parked request with an error.
     *
     * @param nextId the id with which the member joins again; empty for none
     */
    void release(Member member, ErrorCode error, String nextId) {
        JoinCall join = unpark(member);
        SyncCall sync = member.takeSync();
        if (join != null) {
            join.refuse(error, nextId);
        }
        if (sync != null) {
            sync.refuse(error);
        }
    }

    /** Whether all members support one of these protocols. */
    boolean haveCommonProtocol(List<JoinGroupRequestProtocol> protocols) {
        return protocols.stream().anyMatch(each -> supporters.getOrDefault(each.name(), 0) == byId.size());
    }

    /** The protocol that most members prefer, of those that all support; on a tie the one that was voted for first. */
    String vote() {
        Set<String> candidates = supporters.entrySet().stream()
                .filter(each -> each.getValue() == byId.size())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        Map<String, Integer> votes = new LinkedHashMap<>();
        for (Member member : byId.values()) {
            String favourite = member.vote(candidates);
            if (favourite != null) {
                votes.merge(favourite, 1, Integer::sum);
            }
        }
        String winner = null;
        for (Map.Entry<String, Integer> each : votes.entrySet()) {
            if (winner == null || each.getValue() > votes.getOrDefault(winner, 0)) {
                winner = each.getKey();
            }
        }
        if (winner == null) {
            throw new IllegalStateException("no protocol is supported by all of " + byId.keySet());
        }
        return winner;
    }

    /** Chooses a leader among the members that have rejoined; false if none has. */
    boolean electLeader() {
        Member current = leader == null ? null : byId.get(leader);
        if (current != null && current.isJoining()) {
            return true;
        }
        for (Member member : byId.values()) {
            if (member.isJoining()) {
                leader = member.id();
                return true;
            }
        }
        return false;
    }

    /** The dynamic members that have not joined. Static members stay until their sessions expire. */
    List<Member> missing() {
        List<Member> missing = new ArrayList<>();
        for (Member member : byId.values()) {
            if (!member.isJoining() && !member.isStatic()) {
                missing.add(member);
            }
        }
        return missing;
    }

    /** Checks the ids in a request: NONE, FENCED_INSTANCE_ID or UNKNOWN_MEMBER_ID. */
    ErrorCode check(String memberId, @Nullable String instanceId) {
        if (instanceId != null) {
            String current = idByInstance.get(instanceId);
            if (current == null) {
                return ErrorCode.UNKNOWN_MEMBER_ID;
            }
            return current.equals(memberId) ? ErrorCode.NONE : ErrorCode.FENCED_INSTANCE_ID;
        }
        return byId.containsKey(memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
    }
}
