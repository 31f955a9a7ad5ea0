package io.moldau.controller.store;

import java.util.List;
import java.util.function.Consumer;

/** Creates the parents of all other nodes, in a store that may be new. */
public final class StoreLayout {

    private final Consumer<Outcome<Boolean>> done;
    private int unanswered;
    private boolean failed;

    private StoreLayout(int paths, Consumer<Outcome<Boolean>> done) {
        this.unanswered = paths;
        this.done = done;
    }

    /** Creates the missing parent nodes; {@code done} receives true. */
    public static void create(MetadataStore store, Consumer<Outcome<Boolean>> done) {
        create(store, StorePaths.PERSISTENT, done);
    }

    /** Creates the missing nodes of an optional feature: at least one path, parents first. */
    public static void create(MetadataStore store, List<String> paths, Consumer<Outcome<Boolean>> done) {
        StoreLayout layout = new StoreLayout(paths.size(), done);
        // Without waiting for each: the store handles requests in order, so that parents come first.
        for (String path : paths) {
            store.commit(List.of(StoreOp.create(path, StoreOp.NO_DATA)), layout::onCreated);
        }
    }

    private void onCreated(Outcome<List<OpResult>> outcome) {
        unanswered--;
        if (failed) {
            return;
        }
        if (!outcome.isDone() && !outcome.failedWith(StoreError.NODE_EXISTS)) {
            failed = true;
            done.accept(outcome.refusal());
        } else if (unanswered == 0) {
            done.accept(Outcome.done(true));
        }
    }
}
