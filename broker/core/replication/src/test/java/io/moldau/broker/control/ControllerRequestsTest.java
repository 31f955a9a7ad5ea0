package io.moldau.broker.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ControllerRequestsTest {

    private final PartitionFixture broker = new PartitionFixture(1);
    private final MetadataCache metadata = new MetadataCache(broker.controllerLoop);
    private final SimZooKeeper zooKeeper = new SimZooKeeper(broker.scheduler);
    private final SimStore controller = zooKeeper.connect(broker.controllerLoop);
    private final LaggingStore store = new LaggingStore(zooKeeper.connect(broker.controllerLoop));
    private final ControllerRequests requests =
            new ControllerRequests(PartitionFixture.BROKER, broker.controllerLoop, store, metadata, broker.replicas());
    private final List<ErrorCode> answers = new ArrayList<>();

    @BeforeEach
    void registerAndElect() {
        controller.start(event -> {});
        store.server.start(event -> {});
        broker.scheduler.runReady();
        broker.controllerLoop.call(() -> StoreLayout.create(controller, created -> {}));
        broker.scheduler.runReady();
        commit(StoreOp.create(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(1)));
        broker.controllerLoop.call(store::catchUp);
        broker.scheduler.runReady();
        broker.controllerLoop.call(requests::onRegistered);
    }

    private void commit(StoreOp op) {
        broker.controllerLoop.call(() -> controller.commit(List.of(op), outcome -> outcome.value()));
        broker.scheduler.runReady();
    }

    private void updateMetadata(int controllerEpoch, int liveBroker) {
        requests.handle(
                UpdateMetadataRequest.builder()
                        .controllerEpoch(controllerEpoch)
                        .liveBrokers(List.of(
                                UpdateMetadataBroker.builder().id(liveBroker).build()))
                        .build(),
                response -> answers.add(ErrorCode.of(((UpdateMetadataResponse) response).errorCode())));
        broker.scheduler.runReady();
    }

    /** Any process that can connect to the inter-broker listener can send such a request. */
    @Test
    void aRequestThatFailsIsAnsweredAndTheNextOneIsHandled() {
        metadata.listen(image -> {
            if (image.isLive(13)) {
                throw new IllegalStateException("a defect");
            }
        });
        updateMetadata(1, 13);
        updateMetadata(1, 1);
        assertThat(answers).containsExactly(ErrorCode.UNKNOWN_SERVER_ERROR, ErrorCode.NONE);
    }

    @Test
    void aForgedControllerEpochDoesNotLockTheControllerOut() {
        updateMetadata(Integer.MAX_VALUE, 1);
        updateMetadata(1, 1);
        assertThat(answers).containsExactly(ErrorCode.STALE_CONTROLLER_EPOCH, ErrorCode.NONE);
    }

    @Test
    void aNewControllerIsAcceptedAlthoughTheZooKeeperServerLags() {
        commit(StoreOp.set(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(2), 0));
        updateMetadata(2, 1);
        updateMetadata(1, 1);
        assertThat(answers).containsExactly(ErrorCode.NONE, ErrorCode.STALE_CONTROLLER_EPOCH);
    }

    @Test
    void aNewControllerWaitsUntilItsEpochCanBeRead() {
        commit(StoreOp.set(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(2), 0));
        store.server.suspend();
        updateMetadata(2, 1);
        broker.scheduler.advance(10_000);
        assertThat(answers).isEmpty();
        store.server.reconnect();
        broker.scheduler.advance(1_000);
        assertThat(answers).containsExactly(ErrorCode.NONE);
    }

    /**
     * A session with a ZooKeeper server that applies other sessions' writes only together with a write of its own
     * session.
     */
    private static final class LaggingStore implements MetadataStore {
        private final SimStore server;
        private Optional<StoredNode> epoch = Optional.empty();

        LaggingStore(SimStore server) {
            this.server = server;
        }

        void catchUp() {
            server.read(StorePaths.CONTROLLER_EPOCH, read -> epoch = read.value());
        }

        @Override
        public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
            server.read(path, watch, read -> done.accept(read.map(node -> epoch)));
        }

        @Override
        public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
            server.commit(ops, outcome -> {
                if (outcome.isDone()) {
                    server.read(StorePaths.CONTROLLER_EPOCH, read -> {
                        epoch = read.value();
                        done.accept(outcome);
                    });
                } else {
                    done.accept(outcome);
                }
            });
        }

        @Override
        public void start(Consumer<SessionEvent> listener) {
            server.start(listener);
        }

        @Override
        public long sessionId() {
            return server.sessionId();
        }

        @Override
        public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
            server.children(path, watch, done);
        }

        @Override
        public void close() {
            server.close();
        }
    }
}
