package io.moldau.sim.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The names in a directory: the present ones, the synced ones, and the changes since the last sync in their order, of
 * which a crash keeps a prefix.
 */
final class Directory implements Node {

    private final TreeMap<String, Node> entries = new TreeMap<>();
    private final TreeMap<String, Node> durable = new TreeMap<>();
    private final List<Consumer<Map<String, Node>>> unsynced = new ArrayList<>();

    Map<String, Node> entries() {
        return entries;
    }

    /** The node at a path relative to this directory, or null. */
    @Nullable
    Node find(String path) {
        Map<String, Node> names = entries;
        int from = 0;
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', from)) {
            if (!(names.get(path.substring(from, slash)) instanceof Directory next)) {
                return null;
            }
            names = next.entries();
            from = slash + 1;
        }
        return names.get(path.substring(from));
    }

    /** Adds the paths of all files below this directory. */
    void collect(String prefix, List<String> into) {
        entries.forEach((child, node) -> {
            if (node instanceof Directory below) {
                below.collect(prefix + child + "/", into);
            } else {
                into.add(prefix + child);
            }
        });
    }

    /** Changes names atomically: a crash keeps all of the change or nothing. */
    void change(Consumer<Map<String, Node>> change) {
        change.accept(entries);
        unsynced.add(change);
    }

    /** Adds a name that no crash removes, and makes no other name durable. */
    void putDurably(String name, Node node) {
        if (unsynced.isEmpty()) {
            entries.put(name, node); // a recorded change would keep each replaced file in memory
        } else {
            change(names -> names.put(name, node));
        }
        durable.put(name, node);
    }

    /** Makes each {@link #change} durable. */
    void syncChanges() {
        unsynced.forEach(change -> change.accept(durable));
        unsynced.clear();
    }

    /** Makes all names durable, also those that a caller has put into the {@link #entries}. */
    void sync() {
        durable.clear();
        durable.putAll(entries);
        unsynced.clear();
    }

    @Override
    public Directory copy() {
        Directory copy = new Directory();
        entries.forEach((child, node) -> copy.entries.put(child, node.copy()));
        copy.sync();
        return copy;
    }

    @Override
    public void force() {
        sync();
        entries.values().forEach(Node::force);
    }

    @Override
    public void loseAllButAppends() {
        unsynced.clear();
        durable.values().forEach(Node::loseAllButAppends);
    }

    @Override
    public void crash(RandomGenerator chance) {
        int kept = chance.nextInt(unsynced.size() + 1);
        unsynced.subList(0, kept).forEach(change -> change.accept(durable));
        unsynced.clear();
        entries.clear();
        entries.putAll(durable);
        entries.values().forEach(node -> node.crash(chance));
    }
}
