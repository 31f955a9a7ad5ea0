package io.moldau.controller.migration;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that takes effect only while its store is in a given state. A store does not say which operation has
 * failed, so a read of the state follows the transaction at once: callbacks then keep the order of their requests.
 */
final class FencedCommit {
    private final MigrationState state;
    private final Consumer<Outcome<List<OpResult>>> done;
    private final Runnable onFenced;
    private @Nullable Outcome<List<OpResult>> conflict;
    private @Nullable Outcome<Optional<StoredNode>> stateAfter;

    /** @param onFenced runs in place of {@code done} if the transaction has failed and the state may be the reason */
    FencedCommit(MigrationState state, Consumer<Outcome<List<OpResult>>> done, Runnable onFenced) {
        this.state = state;
        this.done = done;
        this.onFenced = onFenced;
    }

    void send(MetadataStore store, List<StoreOp> ops) {
        store.commit(Stream.concat(Stream.of(state.fence()), ops.stream()).toList(), outcome -> {
            if (outcome.failedWith(StoreError.BAD_VERSION)) {
                conflict = outcome;
                maybeReportConflict();
            } else {
                done.accept(outcome.map(results -> results.subList(1, results.size())));
            }
        });
        store.read(StorePaths.MIGRATION, read -> {
            stateAfter = read;
            maybeReportConflict();
        });
    }

    private void maybeReportConflict() {
        if (conflict == null || stateAfter == null) {
            return;
        }
        if (stateAfter.isDone()
                && stateAfter
                        .value()
                        .filter(node -> node.version() == state.version())
                        .isPresent()) {
            done.accept(conflict);
        } else {
            onFenced.run();
        }
    }
}
