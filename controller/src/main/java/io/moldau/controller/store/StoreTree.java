package io.moldau.controller.store;

import io.moldau.protocol.security.acl.PatternType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads all nodes of a cluster, level by level. Lives on the store's loop, for one use. */
public final class StoreTree {

    /**
     * The parents of sequential nodes. A copy leaves their children out: each store numbers its own, and brokers and
     * the controller read everything again when they come to a store.
     */
    public static final Set<String> NOTIFICATIONS = Set.of(
            StorePaths.CONFIG_CHANGES,
            StorePaths.ISR_CHANGES,
            StorePaths.LOG_DIR_EVENTS,
            StorePaths.TOKEN_CHANGES,
            AclChangeNode.directory(PatternType.LITERAL),
            AclChangeNode.directory(PatternType.PREFIXED));

    /** The top nodes of a cluster, except that of its id. Other nodes of an ensemble may belong to other applications. */
    public static final List<String> ROOTS = Stream.of(
                    StorePaths.PERSISTENT,
                    AclNode.layout(),
                    List.of(StorePaths.CONTROLLER_EPOCH, StorePaths.TOKEN_ROOT, "/feature", "/moldau"))
            .flatMap(List::stream)
            .filter(path -> parentOf(path).isEmpty() && !path.equals(parentOf(StorePaths.CLUSTER_ID)))
            .distinct()
            .toList();

    private static final Pattern PARTITION = Pattern.compile(StorePaths.partitions("[^/]+") + "/[0-9]+");

    private final StoreReads store;
    private final Set<String> leaves;
    private final Consumer<Outcome<NavigableMap<String, StoredNode>>> done;
    private final NavigableMap<String, StoredNode> tree = new TreeMap<>();

    private StoreTree(StoreReads store, Set<String> leaves, Consumer<Outcome<NavigableMap<String, StoredNode>>> done) {
        this.store = store;
        this.leaves = leaves;
        this.done = done;
    }

    /**
     * Reads these nodes and all below them, by path. The result is exact if the store does not change meanwhile.
     *
     * @param leaves nodes whose children are left out
     */
    public static void read(
            StoreReads store,
            List<String> roots,
            Set<String> leaves,
            Consumer<Outcome<NavigableMap<String, StoredNode>>> done) {
        new StoreTree(store, leaves, done).read(roots);
    }

    /** Reads the nodes of a cluster with its id and its ephemeral nodes, but without notifications. */
    public static void readCluster(StoreReads store, Consumer<Outcome<NavigableMap<String, StoredNode>>> done) {
        List<String> roots = new ArrayList<>(ROOTS);
        roots.add(parentOf(StorePaths.CLUSTER_ID));
        roots.add(StorePaths.MIGRATION);
        read(store, roots, NOTIFICATIONS, done);
    }

    /** What of a tree outlives its store: no ephemeral nodes, notifications, or state of a migration. A new map. */
    public static NavigableMap<String, StoredNode> portable(Map<String, StoredNode> tree) {
        NavigableMap<String, StoredNode> kept = new TreeMap<>(tree);
        kept.keySet().removeIf(path -> (path + "/").startsWith(StorePaths.MIGRATION + "/"));
        kept.entrySet()
                .removeIf(node ->
                        node.getValue().ephemeralOwner() != 0 || NOTIFICATIONS.contains(parentOf(node.getKey())));
        return kept;
    }

    /** A persistent node that is in no store. */
    public static StoredNode node(byte[] data, int version) {
        return new StoredNode(data, version, 0, 0, 0);
    }

    /** The path of a node's parent; empty for a top node. */
    public static String parentOf(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private void read(List<String> level) {
        if (level.isEmpty()) {
            done.accept(Outcome.done(tree));
        } else {
            BulkRead.nodes(store, level, unlessRefused(this::onLevel));
        }
    }

    private void onLevel(Map<String, StoredNode> nodes) {
        tree.putAll(nodes);
        List<String> next = new ArrayList<>();
        List<String> parents = new ArrayList<>();
        for (String path : nodes.keySet()) {
            // Most nodes belong to partitions, whose only child has a known name and no children.
            if (PARTITION.matcher(path).matches()) {
                next.add(path + "/state");
            } else if (!leaves.contains(path)
                    && !PARTITION.matcher(parentOf(path)).matches()) {
                parents.add(path);
            }
        }
        BulkRead.children(store, parents, unlessRefused(children -> {
            children.forEach((parent, names) -> names.forEach(name -> next.add(parent + "/" + name)));
            read(next);
        }));
    }

    private <T> Consumer<Outcome<T>> unlessRefused(Consumer<T> next) {
        return outcome -> {
            if (outcome.isDone()) {
                next.accept(outcome.value());
            } else {
                done.accept(outcome.refusal());
            }
        };
    }
}
