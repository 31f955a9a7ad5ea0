package io.moldau.controller.store.raft;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The quorum's tree without the quorum, in memory only, for brokers that share one process and end with it. It outlives
 * any of them, and a session ends only when it is closed.
 */
public final class SharedTree {

    private final Loop owner;
    private final Clock clock;
    private final Watches watches = new Watches();
    private final Tree tree = new Tree(watches, 0);
    private long lastSession;

    /** An empty tree, which lives on {@code owner}. */
    public SharedTree(Loop owner, Clock clock) {
        this.owner = owner;
        this.clock = clock;
    }

    /** A store that reports on {@code loop}. Any thread may call this, and may close the store. */
    public MetadataStore connect(Loop loop) {
        return new Session(loop);
    }

    /** The names below a node, none if it does not exist. On the tree's loop. */
    public List<String> children(String path) {
        Outcome<List<String>> names = tree.children(path);
        return names.isDone() ? names.value() : List.of();
    }

    private final class Session implements MetadataStore {
        private final Loop loop;
        private volatile long id;
        private volatile boolean closed;

        Session(Loop loop) {
            this.loop = loop;
        }

        @Override
        public void start(Consumer<SessionEvent> listener) {
            ask(
                    () -> {
                        id = ++lastSession;
                        return new SessionEvent.Established(id);
                    },
                    listener);
        }

        @Override
        public long sessionId() {
            return id;
        }

        @Override
        public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
            ask(
                    () -> {
                        watches.watchData(path, posting(watch));
                        return Outcome.done(tree.read(path));
                    },
                    done);
        }

        @Override
        public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
            ask(
                    () -> {
                        Outcome<List<String>> names = tree.children(path);
                        if (names.isDone()) {
                            watches.watchChildren(path, posting(watch));
                        }
                        return names;
                    },
                    done);
        }

        @Override
        public boolean readsLocally() {
            return true;
        }

        @Override
        public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
            List<StoreOp> copy = List.copyOf(ops);
            ask(() -> tree.commit(copy, id, clock.wallMs()), done);
        }

        @Override
        public void close() {
            closed = true;
            owner.execute(() -> {
                tree.deleteEphemeralNodes(id);
                watches.runDue();
            });
        }

        private <T> void ask(Supplier<T> request, Consumer<T> done) {
            owner.execute(() -> {
                if (!closed) {
                    T answer = request.get();
                    watches.runDue();
                    post(() -> done.accept(answer));
                }
            });
        }

        private Runnable posting(Runnable watch) {
            return watch.equals(NO_WATCH) ? NO_WATCH : () -> post(watch);
        }

        private void post(Runnable task) {
            loop.execute(() -> {
                if (!closed) {
                    task.run();
                }
            });
        }
    }
}
