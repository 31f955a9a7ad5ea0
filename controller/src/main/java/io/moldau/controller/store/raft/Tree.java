package io.moldau.controller.store.raft;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.quorum.NodeData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the store, with ZooKeeper's rules for names, versions, sequence numbers and ephemeral nodes.
 * Deterministic.
 */
final class Tree {
    private static final String ROOT = "/";
    private static final int NO_VERSION = -1;
    private static final Pattern SEQUENTIAL = Pattern.compile("[01]\\d{9}$");

    /** The children of nearly every second node: those of partitions share this set. */
    private static final Set<String> ONLY_STATE = Set.of("state");

    private final Watches watches;
    /** In the order of creation, so that parents come first. A failed transaction leaves the order alone. */
    private final Map<String, Node> nodes = new LinkedHashMap<>();

    private final Map<String, Set<String>> children = new HashMap<>();
    private final Set<String> ephemeral = new TreeSet<>();
    /** Of the last transaction that created a node. */
    private long czxid;

    /** @param created the number of children ever created: the next sequence number */
    private record Node(StoredNode stored, int childCount, int created) {}

    /** A tree that has only its root. */
    Tree(Watches watches, long czxid) {
        this.watches = watches;
        this.czxid = czxid;
        nodes.put(ROOT, new Node(new StoredNode(StoreOp.NO_DATA, 0, 0, 0, 0), 0, 0));
    }

    long czxid() {
        return czxid;
    }

    Optional<StoredNode> read(String path) {
        return Optional.ofNullable(nodes.get(path)).map(Node::stored);
    }

    Outcome<List<String>> children(String path) {
        return nodes.containsKey(path)
                ? Outcome.done(List.copyOf(children.getOrDefault(path, Set.of())))
                : Outcome.refused(StoreError.NO_NODE, "list " + path);
    }

    SortedMap<String, StoredNode> persistentNodes() {
        SortedMap<String, StoredNode> persistent = new TreeMap<>();
        nodes.forEach((path, node) -> persistent.put(path, node.stored()));
        persistent.keySet().removeAll(ephemeral);
        persistent.remove(ROOT);
        return Collections.unmodifiableSortedMap(persistent);
    }

    /** A tree of the persistent ones among the given nodes, whose sequence numbers continue those of this one. */
    Tree successor(Map<String, StoredNode> given, long nextCzxid, long wallMs) {
        Tree next = new Tree(new Watches(), nextCzxid);
        StoredNode emptyParent = new StoredNode(StoreOp.NO_DATA, 0, nextCzxid, wallMs, 0);
        new TreeMap<>(given).forEach((path, node) -> {
            if (node.ephemeralOwner() == 0 && !path.equals(ROOT)) {
                next.insert(path, node, emptyParent);
            }
        });
        next.nodes.replaceAll((path, node) -> new Node(
                node.stored(),
                node.childCount(),
                Math.max(node.created(), nodes.getOrDefault(path, node).created())));
        return next;
    }

    private void insert(String path, StoredNode node, StoredNode emptyParent) {
        if (!isValidPath(path)) {
            throw new IllegalArgumentException("no node can have the path " + path);
        } else if (!nodes.containsKey(parentOf(path))) {
            insert(parentOf(path), emptyParent, emptyParent);
        }
        Node parent = Objects.requireNonNull(nodes.get(parentOf(path)));
        Matcher sequential = SEQUENTIAL.matcher(path);
        int last = Math.max(parent.created(), sequential.find() ? Integer.parseInt(sequential.group()) : 0);
        put(parentOf(path), new Node(parent.stored(), parent.childCount() + 1, last + 1));
        put(path, new Node(node, 0, 0));
    }

    private static boolean isValidPath(String path) {
        return path.startsWith("/") && StorePaths.isValidName(nameOf(path)) && !path.contains("//");
    }

    /** Applies all operations or none. */
    Outcome<List<OpResult>> commit(List<StoreOp> ops, long sessionId, long wallMs) {
        Transaction transaction = new Transaction(sessionId, wallMs);
        List<OpResult> results = new ArrayList<>(ops.size());
        for (StoreOp op : ops) {
            Outcome<OpResult> result = transaction.prepare(op);
            if (!result.isDone()) {
                return result.refusal();
            }
            results.add(result.value());
        }
        transaction.effects.forEach(Runnable::run);
        return Outcome.done(Collections.unmodifiableList(results));
    }

    void deleteEphemeralNodes(long sessionId) {
        commit(
                ephemeral.stream()
                        .filter(path -> read(path).orElseThrow().ephemeralOwner() == sessionId)
                        .<StoreOp>map(path -> new StoreOp.Delete(path, StoreOp.ANY_VERSION))
                        .toList(),
                sessionId,
                0);
    }

    /** All nodes. Equal logs give equal chunks, so a member may get the chunks of one snapshot from several leaders. */
    List<byte[]> chunks(int chunkBytes) {
        List<byte[]> chunks = new ArrayList<>();
        Iterator<Map.Entry<String, Node>> rest = nodes.entrySet().iterator();
        while (rest.hasNext()) {
            List<NodeData> chunk = new ArrayList<>();
            int bytes = Byte.BYTES; // the version
            do {
                NodeData node = data(rest.next());
                chunk.add(node);
                bytes += node.size(Codec.VERSION);
            } while (rest.hasNext() && bytes < chunkBytes);
            chunks.add(Codec.encode(chunk));
        }
        return chunks;
    }

    private static NodeData data(Map.Entry<String, Node> entry) {
        Node node = entry.getValue();
        StoredNode stored = node.stored();
        return new NodeData(
                entry.getKey(),
                stored.data(),
                stored.version(),
                stored.czxid(),
                stored.createdMs(),
                stored.ephemeralOwner(),
                node.childCount(),
                node.created());
    }

    /** Adds the nodes of the next chunk. */
    void load(byte[] chunk) {
        Codec.decode(chunk, (in, version) -> {
            while (in.remaining() > 0) {
                NodeData node = NodeData.read(in, version);
                StoredNode stored = new StoredNode(
                        node.data(), node.version(), node.czxid(), node.createdMs(), node.ephemeralOwner());
                put(node.path(), new Node(stored, node.childCount(), node.created()));
            }
            return this;
        });
    }

    private void put(String path, Node node) {
        if (nodes.put(path, node) == null) {
            String name = nameOf(path);
            if (!ONLY_STATE.contains(name) || children.putIfAbsent(parentOf(path), ONLY_STATE) != null) {
                ownChildren(parentOf(path)).add(name);
            }
            if (node.stored().ephemeralOwner() != 0) {
                ephemeral.add(path);
            }
            watches.onData(path);
            watches.onChildren(parentOf(path));
        }
    }

    private Set<String> ownChildren(String parent) {
        return children.compute(
                parent,
                (path, names) ->
                        names instanceof TreeSet ? names : new TreeSet<>(Objects.requireNonNullElse(names, Set.of())));
    }

    private void remove(String path) {
        nodes.remove(path);
        children.remove(path);
        ephemeral.remove(path);
        ownChildren(parentOf(path)).remove(nameOf(path));
        watches.onData(path);
        watches.onChildren(path);
        watches.onChildren(parentOf(path));
    }

    private static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? ROOT : path.substring(0, slash);
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static Outcome<OpResult> refused(StoreError error, StoreOp op) {
        return Outcome.refused(error, op.getClass().getSimpleName() + " " + op.path());
    }

    /** Checks each operation against the tree as the earlier ones would leave it, and changes nothing. */
    private final class Transaction {
        private final long sessionId;
        private final long wallMs;
        private final Map<String, Optional<Node>> staged = new HashMap<>();
        private final List<Runnable> effects = new ArrayList<>();

        Transaction(long sessionId, long wallMs) {
            this.sessionId = sessionId;
            this.wallMs = wallMs;
        }

        Outcome<OpResult> prepare(StoreOp op) {
            if (op instanceof StoreOp.Create create) {
                return create(create);
            }
            Node node = find(op.path());
            if (node == null) {
                return refused(StoreError.NO_NODE, op);
            }
            int expected = expectedVersion(op);
            if (expected != StoreOp.ANY_VERSION && expected != node.stored().version()) {
                return refused(StoreError.BAD_VERSION, op);
            } else if (op instanceof StoreOp.SetData set) {
                return setData(set, node);
            } else if (op instanceof StoreOp.Delete delete) {
                return delete(delete, node);
            } else if (op instanceof StoreOp.RaiseCzxid raise) {
                raiseCzxid(raise.floor());
            }
            return Outcome.done(new OpResult(op.path(), NO_VERSION));
        }

        private static int expectedVersion(StoreOp op) {
            if (op instanceof StoreOp.SetData set) {
                return set.expectedVersion();
            } else if (op instanceof StoreOp.Delete delete) {
                return delete.expectedVersion();
            }
            return op instanceof StoreOp.Check check ? check.expectedVersion() : StoreOp.ANY_VERSION;
        }

        private Outcome<OpResult> create(StoreOp.Create op) {
            Node parent = find(parentOf(op.path()));
            if (parent == null) {
                return refused(StoreError.NO_NODE, op);
            }
            String path = op.lifetime() == StoreOp.Lifetime.PERSISTENT_SEQUENTIAL
                    ? String.format(Locale.ROOT, "%s%010d", op.path(), parent.created())
                    : op.path();
            if (find(path) != null) {
                return refused(StoreError.NODE_EXISTS, op);
            } else if (parent.stored().ephemeralOwner() != 0 || !isValidPath(path)) {
                return refused(StoreError.FAILED, op);
            }
            long owner = op.lifetime() == StoreOp.Lifetime.EPHEMERAL ? sessionId : 0;
            stage(parentOf(path), new Node(parent.stored(), parent.childCount() + 1, parent.created() + 1));
            stage(path, new Node(new StoredNode(op.data(), 0, czxid + 1, wallMs, owner), 0, 0));
            raiseCzxid(czxid + 1);
            return Outcome.done(new OpResult(path, 0));
        }

        private Outcome<OpResult> setData(StoreOp.SetData op, Node node) {
            StoredNode before = node.stored();
            StoredNode after = new StoredNode(
                    op.data(), before.version() + 1, before.czxid(), before.createdMs(), before.ephemeralOwner());
            stage(op.path(), new Node(after, node.childCount(), node.created()));
            effects.add(() -> watches.onData(op.path()));
            return Outcome.done(new OpResult(op.path(), after.version()));
        }

        private Outcome<OpResult> delete(StoreOp.Delete op, Node node) {
            if (op.path().equals(ROOT)) {
                return refused(StoreError.FAILED, op);
            } else if (node.childCount() > 0) {
                return refused(StoreError.NOT_EMPTY, op);
            }
            Node parent = Objects.requireNonNull(find(parentOf(op.path())));
            stage(parentOf(op.path()), new Node(parent.stored(), parent.childCount() - 1, parent.created()));
            staged.put(op.path(), Optional.empty());
            effects.add(() -> remove(op.path()));
            return Outcome.done(new OpResult(op.path(), NO_VERSION));
        }

        private void raiseCzxid(long floor) {
            effects.add(() -> czxid = Math.max(czxid, floor));
        }

        private void stage(String path, Node node) {
            staged.put(path, Optional.of(node));
            effects.add(() -> put(path, node));
        }

        private @Nullable Node find(String path) {
            Optional<Node> changed = staged.get(path);
            return changed == null ? nodes.get(path) : changed.orElse(null);
        }
    }
}
