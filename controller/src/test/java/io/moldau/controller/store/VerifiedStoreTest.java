package io.moldau.controller.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class VerifiedStoreTest {

    private static final long SESSION = 7;

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("store");
    private final Inner inner = new Inner();
    private final VerifiedStore store = new VerifiedStore(inner, loop, new Alarms());
    private final List<SessionEvent> events = new ArrayList<>();

    /** Has a cluster's id and nothing else, and answers reads of other nodes only when the test says so. */
    private final class Inner implements MetadataStore {
        Consumer<SessionEvent> listener = event -> {};
        String clusterId = "ours";
        final List<Runnable> held = new ArrayList<>();

        @Override
        public void start(Consumer<SessionEvent> toNotify) {
            listener = toNotify;
        }

        @Override
        public long sessionId() {
            return SESSION;
        }

        @Override
        public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
            loop.execute(() -> done.accept(Outcome.done(List.of())));
        }

        @Override
        public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
            Runnable answer = () -> done.accept(Outcome.done(Optional.of(path)
                    .filter(StorePaths.CLUSTER_ID::equals)
                    .map(found -> new StoredNode(ClusterIdNode.encode(clusterId), 0, 1, 0, 0))));
            if (path.startsWith("/config")) {
                held.add(answer);
            } else {
                loop.execute(answer);
            }
        }

        @Override
        public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
            loop.execute(() -> done.accept(Outcome.done(List.of())));
        }

        @Override
        public void close() {}
    }

    VerifiedStoreTest() {
        run(() -> {
            store.start(events::add);
            store.expect("ours", 1, () -> 0);
            inner.listener.accept(new SessionEvent.Lost());
        });
    }

    private void run(Runnable task) {
        loop.execute(task);
        scheduler.runReady();
    }

    @Test
    void watchesEndAlsoWhenTheSessionIsContinuedUnderItsId() {
        long before = store.watchEpoch();

        run(() -> inner.listener.accept(new SessionEvent.Established(SESSION)));

        assertThat(events).endsWith(new SessionEvent.Established(SESSION));
        assertThat(store.watchEpoch()).isNotEqualTo(before);
    }

    @Test
    void aReadThatWaitedForAConnectionIsNotAnsweredByAnotherClustersStore() {
        List<Outcome<Optional<StoredNode>>> answers = new ArrayList<>();
        run(() -> store.read("/config/topics/orders", answers::add));
        inner.clusterId = "theirs";

        run(() -> {
            inner.listener.accept(new SessionEvent.Established(SESSION));
            inner.held.forEach(Runnable::run);
        });

        assertThat(answers).singleElement().matches(answer -> answer.failedWith(StoreError.CONNECTION_LOSS));
        assertThat(events).containsExactly(new SessionEvent.Lost());
    }
}
