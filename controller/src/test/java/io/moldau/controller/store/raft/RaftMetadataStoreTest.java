package io.moldau.controller.store.raft;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.MetadataStoreContract;
import io.moldau.controller.store.SessionEvent;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Nested;

/** The contract of the store, for each role that a broker has in the quorum. */
class RaftMetadataStoreTest {
    private static final int OBSERVER = 4;

    @Nested
    class OnTheLeader extends OnQuorum {
        OnTheLeader() {
            super(leader -> leader);
        }
    }

    @Nested
    class OnAFollower extends OnQuorum {
        OnAFollower() {
            super(leader -> (leader + 1) % 3 + 1);
        }
    }

    @Nested
    class OnAnObserver extends OnQuorum {
        OnAnObserver() {
            super(leader -> OBSERVER);
        }
    }

    abstract static class OnQuorum extends MetadataStoreContract {
        private final QuorumScene scene = new QuorumScene();
        private final int id;
        private final int otherId;

        OnQuorum(IntUnaryOperator byLeader) {
            scene.start(1, 2, 3, OBSERVER);
            int leader = scene.quorum(1).view().leaderId();
            id = byLeader.applyAsInt(leader);
            otherId = leader % 3 + 1;
        }

        @Override
        protected MetadataStore store() {
            return scene.store(id);
        }

        @Override
        protected MetadataStore otherStore() {
            return scene.store(otherId);
        }

        @Override
        protected void onLoop(Runnable action) {
            scene.loop.call(action);
        }

        @Override
        protected void await(BooleanSupplier condition) {
            scene.await(condition);
        }

        @Override
        protected void expireSession() {
            long before = store().sessionId();
            scene.isolated.add(id);
            await(() -> sessionEvents().contains(new SessionEvent.Lost()));
            scene.isolated.clear();
            await(() -> store().sessionId() != before);
        }

        @Override
        protected void close(MetadataStore closing) {
            onLoop(closing::close);
        }

        @Override
        protected void breakConnection() {
            scene.isolated.add(id);
            scene.loop.schedule(QuorumScene.SESSION_TIMEOUT_MS * 4 / 5, scene.isolated::clear);
        }

        @Override
        protected List<SessionEvent> sessionEvents() {
            return scene.events(id);
        }
    }
}
