package io.moldau.controller.store.raft;

import io.moldau.config.HostPort;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The storage of a stopped member, replayed: shows its tree, and founds the quorum that succeeds it. */
public final class StoredQuorum {
    /** The lost voters may have registered brokers that this log lacks, and a broker epoch must not go back. */
    private static final long CZXID_GAP = 1_000_000;

    private static final int CHUNK_BYTES = 256 * 1024;

    private final StoreState state = new StoreState(CHUNK_BYTES, 1, () -> {});
    private final Membership membership;
    private long lastIndex;
    private int lastTerm;

    /** Of a broker with an empty disk. */
    public StoredQuorum() {
        this.membership = new Membership(Uuid.ZERO, Members.NONE, Members.NONE);
    }

    /**
     * Throws an {@code InvalidFrameException} for what no member stores.
     *
     * @param commands finds the command in an entry, whose format belongs to the engine
     */
    public StoredQuorum(RaftStorage.Stored stored, Function<StorageChange.Entry, Optional<byte[]>> commands) {
        this.membership = stored.identity().length == 0
                ? new Membership(Uuid.ZERO, Members.NONE, Members.NONE)
                : Membership.decode(stored.identity());
        if (stored.snapshot() != null) {
            state.restore(stored.snapshot().chunks());
            lastIndex = stored.snapshot().index();
            lastTerm = stored.snapshot().term();
        }
        for (StorageChange.Entry entry : stored.entries()) {
            commands.apply(entry).ifPresent(command -> state.apply(entry.index(), command));
            lastIndex = entry.index();
            lastTerm = entry.term();
        }
    }

    public QuorumImage image() {
        return new QuorumImage(
                state.tree().persistentNodes(),
                state.tree().czxid(),
                lastTerm,
                lastIndex,
                QuorumLineage.foundedMs(membership.quorumId()),
                membership.members().voters(),
                membership.holdsLog());
    }

    /**
     * The whole storage of the only voter of a new quorum, to which the members of all earlier quorums of the cluster
     * give way.
     *
     * @param nodes by path; missing parents are created, and ephemeral nodes left out
     * @param czxidFloor new nodes get a czxid far above this, those of {@code nodes}, and those of this storage
     * @throws IllegalArgumentException if the nodes lack the cluster's id, or a path is invalid
     */
    public List<StorageChange> successor(
            int brokerId, HostPort address, Map<String, StoredNode> nodes, long czxidFloor, long nowMs) {
        String clusterId = QuorumImage.clusterIdIn(nodes)
                .orElseThrow(() -> new IllegalArgumentException("the nodes lack " + StorePaths.CLUSTER_ID));
        Uuid quorumId =
                QuorumLineage.quorumId(clusterId, Math.max(nowMs, QuorumLineage.foundedMs(membership.quorumId()) + 1));
        Members first = new Members(0, List.of(new Member(brokerId, quorumId, address)), List.of());
        long czxid = nodes.values().stream()
                .mapToLong(StoredNode::czxid)
                .reduce(Math.max(czxidFloor, state.tree().czxid()), Math::max);
        Tree tree = state.tree().successor(nodes, czxid + CZXID_GAP, nowMs);
        return List.of(
                new StorageChange.Identity(new Membership(quorumId, first, first).encode()),
                new StorageChange.Vote(lastTerm + 1, RaftStorage.NOBODY),
                new StorageChange.Snapshot(
                        lastIndex + 1,
                        lastTerm + 1,
                        Codec.encode(first.data()),
                        StoreState.snapshot(lastIndex + 1, tree, List.of(), CHUNK_BYTES)));
    }
}
