package io.moldau.controller.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The reads of a {@link MetadataStore}, which describes their order and their watches. */
public interface StoreReads {
    /** For reads without a watch. */
    Runnable NO_WATCH = () -> {};

    /**
     * Reads a node; empty when it does not exist.
     *
     * @param watch runs when the node is written, deleted, or created after it did not exist; {@link #NO_WATCH} for
     *     none
     */
    void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done);

    /** Reads a node without watching it. */
    default void read(String path, Consumer<Outcome<Optional<StoredNode>>> done) {
        read(path, NO_WATCH, done);
    }

    /**
     * Lists a node's children by name, in no particular order; {@link StoreError#NO_NODE} when the node does not exist.
     *
     * @param watch runs when a child is created or deleted; {@link #NO_WATCH} for none
     */
    void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done);

    /** Lists a node's children without watching them. */
    default void children(String path, Consumer<Outcome<List<String>>> done) {
        children(path, NO_WATCH, done);
    }

    /**
     * Reads any number of small nodes without watching them, in as few requests as the store allows. The result leaves out
     * those that do not exist; any other error fails all of it.
     */
    default void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        BulkRead.nodes(this, paths, done);
    }

    /** Whether this process holds a copy of the tree, so that any number of reads in flight cost one round trip. */
    default boolean readsLocally() {
        return false;
    }
}
