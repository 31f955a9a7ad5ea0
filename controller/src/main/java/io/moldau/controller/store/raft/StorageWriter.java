package io.moldau.controller.store.raft;

import io.moldau.protocol.message.quorum.StorageChange;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls the blocking {@link RaftStorage} in the background, one call at a time and in order. A failure ends the
 * process: a member that cannot remember must not take part. On the store's loop.
 */
public final class StorageWriter {
    private final QuorumContext context;
    /** The first one is running. */
    private final Queue<Runnable> calls = new ArrayDeque<>();

    /** Belongs to the running call. */
    private @Nullable RaftStorage storage;

    private Mark mark = Mark.NONE;

    StorageWriter(QuorumContext context) {
        this.context = context;
    }

    /** Of what is durable. */
    Mark mark() {
        return mark;
    }

    /** See {@link RaftStorage#replace}. */
    void replace(List<StorageChange> changes, Consumer<Optional<String>> done) {
        call(() -> Objects.requireNonNull(storage).replace(changes), kept -> {
            mark = Mark.NONE;
            done.accept(kept);
        });
    }

    /** Reads what is stored, including all earlier writes. */
    void open(Consumer<RaftStorage.Stored> done) {
        call(
                () -> {
                    closeStorage();
                    storage = context.storage().get();
                    return storage.open();
                },
                stored -> {
                    mark = Mark.of(stored);
                    done.accept(stored);
                });
    }

    /** Writes all changes or none, and runs {@code durable} after the fsync. */
    public void write(List<StorageChange> changes, Runnable durable) {
        call(
                () -> {
                    Objects.requireNonNull(storage).write(changes);
                    return true;
                },
                written -> {
                    changes.forEach(change -> mark = mark.after(change));
                    durable.run();
                });
    }

    void close(Runnable done) {
        call(
                () -> {
                    closeStorage();
                    return true;
                },
                closed -> done.run());
    }

    private void closeStorage() throws IOException {
        if (storage != null) {
            storage.close();
            storage = null;
        }
    }

    private <T> void call(Callable<T> work, Consumer<T> done) {
        calls.add(() -> context.background().run(work, context.loop(), (result, error) -> {
            if (result == null) {
                context.exit()
                        .accept("the log of the quorum cannot be used: "
                                + (error instanceof IOException ? error.getMessage() : error));
                return;
            }
            calls.remove();
            if (!calls.isEmpty()) {
                calls.element().run();
            }
            done.accept(result);
        }));
        if (calls.size() == 1) {
            calls.element().run();
        }
    }
}
