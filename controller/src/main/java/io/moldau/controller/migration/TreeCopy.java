package io.moldau.controller.migration;

import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TransactionSize;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives the target the persistent nodes of the source with their data and versions, by writing the differences.
 * Versions matter: they are the partition epochs, and count the generated broker ids. ZooKeeper cannot set a version,
 * so a node is written as often as its version says. Lives on the stores' loop, for one migration.
 */
final class TreeCopy {
    private final WatchedStore source;
    private final WatchedStore target;
    private final StoreOp fence;

    /** The nodes of the target after the last pass; null before the first. */
    private @Nullable NavigableMap<String, StoredNode> copied;

    /** @param fence fails each write to the target once another migration has begun */
    TreeCopy(WatchedStore source, WatchedStore target, StoreOp fence) {
        this.source = source;
        this.target = target;
        this.fence = fence;
    }

    /** How many nodes the last pass has found. */
    int size() {
        return copied == null ? 0 : copied.size();
    }

    /** Copies once. The copy is exact if the source does not change meanwhile. No pass may follow one that failed. */
    CompletableFuture<Void> pass() {
        CompletableFuture<NavigableMap<String, StoredNode>> inTarget =
                copied == null ? read(target, Set.of()) : CompletableFuture.completedFuture(copied);
        return inTarget.thenCompose(present -> read(source, StoreTree.NOTIFICATIONS)
                .thenCompose(wanted -> {
                    wanted.values().removeIf(node -> node.ephemeralOwner() != 0);
                    wanted.replaceAll(TreeCopy::withNeededVersion);
                    copied = wanted;
                    return write(differences(present, wanted));
                }));
    }

    private static CompletableFuture<NavigableMap<String, StoredNode>> read(WatchedStore from, Set<String> leaves) {
        return from.request(done -> StoreTree.read(from.store(), StoreTree.ROOTS, leaves, done));
    }

    /** The version of an offset counts its commits, which may be millions, and no client depends on it. */
    private static StoredNode withNeededVersion(String path, StoredNode node) {
        return path.startsWith(StorePaths.CONSUMERS + "/") ? StoreTree.node(node.data(), 0) : node;
    }

    /** The writes in their order, in lists whose repeated elements take no memory. */
    private static Deque<List<StoreOp>> differences(
            NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        Deque<List<StoreOp>> writes = new ArrayDeque<>();
        Set<String> deleted = new HashSet<>();
        present.forEach((path, node) -> {
            if (deleted.contains(StoreTree.parentOf(path)) || !canBecome(node, wanted.get(path))) {
                deleted.add(path);
                writes.addFirst(List.of(MigrationOps.delete(path))); // children before their parents
            }
        });
        wanted.forEach((path, node) -> {
            StoredNode kept = deleted.contains(path) ? null : present.get(path);
            if (kept == null) {
                writes.add(List.of(StoreOp.create(path, node.data())));
            }
            int missing = node.version() - (kept == null ? 0 : kept.version());
            if (missing > 0) {
                writes.add(Collections.nCopies(missing - 1, StoreOp.set(path, StoreOp.NO_DATA, StoreOp.ANY_VERSION)));
                writes.add(List.of(StoreOp.set(path, node.data(), node.version() - 1)));
            }
        });
        return writes;
    }

    private static boolean canBecome(StoredNode present, @Nullable StoredNode wanted) {
        return wanted != null
                && present.ephemeralOwner() == 0
                && (present.version() < wanted.version()
                        || (present.version() == wanted.version() && Arrays.equals(present.data(), wanted.data())));
    }

    private CompletableFuture<Void> write(Deque<List<StoreOp>> writes) {
        if (writes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        List<StoreOp> next = writes.stream()
                .flatMap(List::stream)
                .limit(TransactionSize.MAX_OPS)
                .toList();
        List<StoreOp> transaction = TransactionSize.split(next).get(0);
        for (int left = transaction.size(); left > 0; ) {
            List<StoreOp> first = writes.remove();
            if (first.size() > left) {
                writes.addFirst(first.subList(left, first.size()));
            }
            left -= first.size();
        }
        return target.commit(fence, transaction).thenCompose(committed -> write(writes));
    }
}
