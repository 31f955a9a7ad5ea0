package io.moldau.controller.migration;

import io.moldau.controller.store.AclChangeNode;
import io.moldau.controller.store.AclNode;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.security.acl.PatternType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the target the persistent nodes of the source with their data and versions, by writing the differences.
 * Versions matter: they are the partition epochs, and count the generated broker ids. ZooKeeper cannot set a version,
 * so a node is written as often as its version says. Lives on the stores' loop, for one migration.
 */
final class TreeCopy {
    /**
     * The parents of sequential nodes. Their children are not copied: the target numbers its own, and brokers and the
     * controller read everything again after the switch.
     */
    private static final Set<String> NOTIFICATIONS = Set.of(
            StorePaths.CONFIG_CHANGES,
            StorePaths.ISR_CHANGES,
            StorePaths.LOG_DIR_EVENTS,
            StorePaths.TOKEN_CHANGES,
            AclChangeNode.directory(PatternType.LITERAL),
            AclChangeNode.directory(PatternType.PREFIXED));

    /** Other nodes of an ensemble may belong to other applications. */
    private static final List<String> ROOTS = Stream.of(
                    StorePaths.PERSISTENT,
                    AclNode.layout(),
                    List.of(StorePaths.CONTROLLER_EPOCH, StorePaths.TOKEN_ROOT, "/feature", "/moldau"))
            .flatMap(List::stream)
            .filter(path -> parent(path).isEmpty() && !path.equals(parent(StorePaths.CLUSTER_ID)))
            .distinct()
            .toList();

    private static final Pattern PARTITION = Pattern.compile(StorePaths.partitions("[^/]+") + "/[0-9]+");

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
        CompletableFuture<NavigableMap<String, StoredNode>> inTarget = copied == null
                ? read(target, ROOTS, Set.of(), new TreeMap<>())
                : CompletableFuture.completedFuture(copied);
        return inTarget.thenCompose(present -> read(source, ROOTS, NOTIFICATIONS, new TreeMap<>())
                .thenCompose(wanted -> {
                    wanted.values().removeIf(node -> node.ephemeralOwner() != 0);
                    copied = wanted;
                    return write(differences(present, wanted));
                }));
    }

    /** Adds the nodes of one level and all below them to {@code tree}, except the children of {@code leaves}. */
    private static CompletableFuture<NavigableMap<String, StoredNode>> read(
            WatchedStore from, List<String> level, Set<String> leaves, NavigableMap<String, StoredNode> tree) {
        if (level.isEmpty()) {
            return CompletableFuture.completedFuture(tree);
        }
        List<String> next = new ArrayList<>();
        return from.read(level)
                .thenCompose(nodes -> {
                    tree.putAll(nodes);
                    List<String> parents = new ArrayList<>();
                    for (String path : nodes.keySet()) {
                        // Most nodes belong to partitions, whose only child has a known name and no children.
                        if (PARTITION.matcher(path).matches()) {
                            next.add(path + "/state");
                        } else if (!leaves.contains(path)
                                && !PARTITION.matcher(parent(path)).matches()) {
                            parents.add(path);
                        }
                    }
                    return from.<Map<String, List<String>>>request(
                            done -> BulkRead.children(from.store(), parents, done));
                })
                .thenCompose(children -> {
                    children.forEach((parent, names) -> names.forEach(name -> next.add(parent + "/" + name)));
                    return read(from, next, leaves, tree);
                });
    }

    /** The writes in their order, in lists whose repeated elements take no memory. */
    private static Deque<List<StoreOp>> differences(
            NavigableMap<String, StoredNode> present, NavigableMap<String, StoredNode> wanted) {
        Deque<List<StoreOp>> writes = new ArrayDeque<>();
        Set<String> deleted = new HashSet<>();
        present.forEach((path, node) -> {
            if (deleted.contains(parent(path)) || !canBecome(node, wanted.get(path))) {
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

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }
}
