package io.moldau.broker.maintenance.recover;

import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.message.BrokerInventory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** The tree that a reconciliation changes, and what it has to tell the operator. */
final class Draft {

    final NavigableMap<String, StoredNode> nodes;
    final List<String> notes = new ArrayList<>();
    final List<String> missing = new ArrayList<>();

    /** The paths of the nodes with settings that the brokers remember. */
    final Set<String> witnessed = new TreeSet<>();

    /** The topics that a disk knows as tiered. */
    final Set<String> tiered = new TreeSet<>();

    Draft(NavigableMap<String, StoredNode> nodes, List<BrokerInventory> inventories) {
        inventories.forEach(inventory -> witnessed.addAll(inventory.settings()));
        inventories.forEach(inventory -> tiered.addAll(inventory.tiered()));
        this.nodes = nodes;
    }

    /** The content of a node; empty if it is missing or malformed. */
    static <T> Optional<T> read(Map<String, StoredNode> tree, String path, Function<StoredNode, T> decoder) {
        try {
            return Optional.ofNullable(tree.get(path)).map(decoder);
        } catch (MalformedNodeException e) {
            return Optional.empty();
        }
    }

    /** The nodes below a path, at any depth; a view. */
    static NavigableMap<String, StoredNode> below(NavigableMap<String, StoredNode> tree, String path) {
        return tree.subMap(path + "/", false, path + (char) ('/' + 1), false);
    }

    /** The names of a node's children. */
    static List<String> children(NavigableMap<String, StoredNode> tree, String path) {
        return below(tree, path).keySet().stream()
                .map(child -> child.substring(path.length() + 1))
                .filter(name -> !name.contains("/"))
                .toList();
    }

    /** Writes a node, and creates its missing parents. */
    void put(String path, byte[] data) {
        ensure(StoreTree.parentOf(path));
        StoredNode old = nodes.get(path);
        nodes.put(path, StoreTree.node(data, old == null ? 0 : old.version()));
    }

    /** Creates a node without data unless it exists. */
    void ensure(String path) {
        if (!path.isEmpty() && !nodes.containsKey(path)) {
            put(path, StoreOp.NO_DATA);
        }
    }
}
