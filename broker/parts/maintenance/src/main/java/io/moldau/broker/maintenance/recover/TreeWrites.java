package io.moldau.broker.maintenance.recover;

import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TransactionSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The transactions that turn one tree of a stopped cluster into another. */
public final class TreeWrites {

    private TreeWrites() {}

    /**
     * The transactions in their order; none if the trees are equal. The id of the cluster goes with the first and
     * returns with the last, so that no broker starts from a store whose recovery was interrupted. A transaction fails
     * if another client has changed one of its nodes.
     *
     * @param present as read from the store
     */
    public static List<List<StoreOp>> between(
            NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        List<StoreOp> ops = new ArrayList<>();
        StoreTree.portable(present).descendingMap().forEach((path, node) -> {
            if (!wanted.containsKey(path) && !mayHaveUnreadChildren(path)) {
                ops.add(new StoreOp.Delete(path, node.version()));
            }
        });
        wanted.forEach((path, node) -> {
            if (!path.equals(StorePaths.CLUSTER_ID)) {
                write(path, present.get(path), node, ops);
            }
        });
        StoredNode id = present.get(StorePaths.CLUSTER_ID);
        if (id != null && ops.isEmpty()) {
            return List.of();
        } else if (id != null) {
            ops.add(0, new StoreOp.Delete(StorePaths.CLUSTER_ID, id.version()));
        }
        ops.add(StoreOp.create(
                StorePaths.CLUSTER_ID,
                Objects.requireNonNull(wanted.get(StorePaths.CLUSTER_ID)).data()));
        return TransactionSize.split(ops);
    }

    private static boolean mayHaveUnreadChildren(String path) {
        return StoreTree.NOTIFICATIONS.stream().anyMatch(parent -> (parent + "/").startsWith(path + "/"));
    }

    private static void write(String path, @Nullable StoredNode present, StoredNode wanted, List<StoreOp> ops) {
        int version = present == null ? 0 : present.version();
        if (present == null) {
            ops.add(StoreOp.create(path, wanted.data()));
        } else if (!Arrays.equals(present.data(), wanted.data())) {
            ops.add(StoreOp.set(path, wanted.data(), version++));
        }
        // Only this version means something to stopped brokers: it counts their generated ids.
        while (path.equals(StorePaths.BROKER_SEQUENCE) && version < wanted.version()) {
            ops.add(StoreOp.set(path, wanted.data(), version++));
        }
    }
}
