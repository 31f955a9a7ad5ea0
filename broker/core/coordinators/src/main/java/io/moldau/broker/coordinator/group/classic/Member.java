package io.moldau.broker.coordinator.group.classic;

import io.moldau.broker.coordinator.group.record.StoredMember;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One member of a group: its protocols, its assignment, its parked request and its session. */
final class Member {

    private static final byte[] NO_ASSIGNMENT = {};

    private final String id;
    private final @Nullable String instanceId;
    private final String clientId;
    private final String clientHost;

    private int sessionTimeoutMs;
    private int rebalanceTimeoutMs;

    /** In the order of preference. */
    private List<JoinGroupRequestProtocol> protocols;

    private byte[] assignment = NO_ASSIGNMENT;

    /** The parked request; at most one of the two at a time. */
    private @Nullable JoinCall join;

    private @Nullable SyncCall sync;

    /**
     * Whether the member still waits for its first generation, and for its id with it; until then it sends no
     * heartbeats.
     */
    private boolean isNew = true;

    private long deadlineMs;

    Member(String id, JoinCall call) {
        this.id = id;
        this.instanceId = call.instanceId();
        this.clientId = call.caller().clientId();
        this.clientHost = call.caller().clientHost();
        this.sessionTimeoutMs = call.sessionTimeoutMs();
        this.rebalanceTimeoutMs = call.rebalanceTimeoutMs();
        this.protocols = call.protocols();
    }

    /** A member from the log. */
    Member(StoredMember stored, String protocol) {
        this.id = stored.memberId();
        this.instanceId = stored.instanceId();
        this.clientId = stored.clientId();
        this.clientHost = stored.clientHost();
        this.sessionTimeoutMs = stored.sessionTimeoutMs();
        this.rebalanceTimeoutMs = stored.rebalanceTimeoutMs();
        this.protocols = List.of(new JoinGroupRequestProtocol(protocol, stored.subscription()));
        this.assignment = stored.assignment();
        this.isNew = false;
    }

    StoredMember toStored(String protocol, byte[] assigned) {
        return new StoredMember(
                id,
                instanceId,
                clientId,
                clientHost,
                rebalanceTimeoutMs,
                sessionTimeoutMs,
                metadata(protocol),
                assigned);
    }

    String id() {
        return id;
    }

    @Nullable
    String instanceId() {
        return instanceId;
    }

    boolean isStatic() {
        return instanceId != null;
    }

    String clientId() {
        return clientId;
    }

    String clientHost() {
        return clientHost;
    }

    int rebalanceTimeoutMs() {
        return rebalanceTimeoutMs;
    }

    /** Replaces the settings of an earlier request. Only for {@link Members}, which counts protocols. */
    void update(JoinCall call) {
        sessionTimeoutMs = call.sessionTimeoutMs();
        rebalanceTimeoutMs = call.rebalanceTimeoutMs();
        protocols = call.protocols();
    }

    List<JoinGroupRequestProtocol> protocols() {
        return protocols;
    }

    /** The names of the protocols that the member supports. */
    Set<String> protocolNames() {
        return protocols.stream().map(JoinGroupRequestProtocol::name).collect(Collectors.toSet());
    }

    /** Whether a request has the same protocols and metadata as the member's last one. */
    boolean matches(JoinCall call) {
        return protocols.equals(call.protocols());
    }

    /** The candidate that the member prefers, or null if it supports none. */
    @Nullable
    String vote(Set<String> candidates) {
        for (JoinGroupRequestProtocol protocol : protocols) {
            if (candidates.contains(protocol.name())) {
                return protocol.name();
            }
        }
        return null;
    }

    /** The member's metadata for a protocol: a consumer's subscription. */
    byte[] metadata(@Nullable String protocol) {
        for (JoinGroupRequestProtocol each : protocols) {
            if (each.name().equals(protocol)) {
                return each.metadata();
            }
        }
        throw new IllegalStateException("member " + id + " has no protocol " + protocol);
    }

    /** The caller must not change it. */
    byte[] assignment() {
        return assignment;
    }

    void assign(byte[] assigned) {
        assignment = assigned;
    }

    boolean isJoining() {
        return join != null;
    }

    /** Whether this exact request is parked, and not an equal one that arrived later. */
    @SuppressWarnings("ReferenceEquality")
    boolean isJoiningWith(JoinCall call) {
        return join == call;
    }

    /** Only for {@link Members}, which counts parked joins. Refuses an earlier request of the member. */
    void parkJoin(JoinCall call) {
        JoinCall earlier = join;
        join = call;
        if (earlier != null) {
            earlier.refuse(ErrorCode.REBALANCE_IN_PROGRESS);
        }
    }

    /** Only for {@link Members}, which counts parked joins. */
    @Nullable
    JoinCall takeJoin() {
        JoinCall call = join;
        join = null;
        return call;
    }

    /** Parks a request until the leader has sent the assignments. Refuses an earlier request of the member. */
    void parkSync(SyncCall call) {
        SyncCall earlier = sync;
        sync = call;
        if (earlier != null) {
            earlier.refuse(ErrorCode.REBALANCE_IN_PROGRESS);
        }
    }

    @Nullable
    SyncCall takeSync() {
        SyncCall call = sync;
        sync = null;
        return call;
    }

    /** The member receives its first generation. */
    void markJoined() {
        isNew = false;
    }

    /** Starts the session timeout again. */
    void renew(long nowMs) {
        deadlineMs = nowMs + sessionTimeoutMs;
    }

    /** Sets the session's deadline, regardless of the session timeout. */
    void renewUntil(long untilMs) {
        deadlineMs = untilMs;
    }

    long deadlineMs() {
        return deadlineMs;
    }

    /**
     * Whether the session can expire: not while a request is parked, except that the client of a new member may have
     * given up.
     */
    boolean canExpire() {
        return isNew || (join == null && sync == null);
    }
}
