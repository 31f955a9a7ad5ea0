package io.moldau.controller.store.raft;

import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * What the storage of one stopped member holds. It includes the entries that the member does not know to be committed:
 * the others may have committed them.
 *
 * @param nodes the persistent nodes by path, without the root
 * @param czxid of the last transaction that has created a node
 * @param term of the last entry; 0 without one
 * @param lastIndex of the last entry; 0 on a broker that has only observed
 * @param foundedMs the wall time at which a recovery has founded the quorum; 0 if it has formed from empty disks
 * @param voters the latest that this member knows to be committed
 * @param holdsLog whether it is a voter or a learner; the nodes of another broker are as old as its removal
 */
public record QuorumImage(
        SortedMap<String, StoredNode> nodes,
        long czxid,
        int term,
        long lastIndex,
        long foundedMs,
        List<Member> voters,
        boolean holdsLog) {
    /** Among the members of one cluster, the greatest has the most recent log. */
    public static final Comparator<QuorumImage> RECENCY = Comparator.comparing(
                    (QuorumImage image) -> image.lastIndex() > 0)
            .thenComparingLong(QuorumImage::foundedMs)
            .thenComparingInt(QuorumImage::term)
            .thenComparingLong(QuorumImage::lastIndex);

    /** Empty if the tree has none. */
    public Optional<String> clusterId() {
        return clusterIdIn(nodes);
    }

    static Optional<String> clusterIdIn(Map<String, StoredNode> nodes) {
        return Optional.ofNullable(nodes.get(StorePaths.CLUSTER_ID)).map(node -> ClusterIdNode.decode(node.data()));
    }
}
