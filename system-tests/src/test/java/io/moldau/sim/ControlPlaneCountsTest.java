package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.control.DerivedRequests;
import io.moldau.broker.metadata.HeldTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.wire.WireWriter;
import io.moldau.sim.check.MetadataRules;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Counts what the death of the controller costs. Brokers 1 and 2 have real controllers, and broker 2 a real image; the
 * others answer as broker 2 does. No broker has logs. {@code -Dsim.replicas=10000} sets the replicas of each broker.
 */
@ExtendWith(QuietLog.class)
class ControlPlaneCountsTest {

    private static final int REPLICAS_PER_BROKER = Integer.getInteger("sim.replicas", 120);
    private static final int TOPICS = 20;
    private static final String LISTENER = "PLAINTEXT";

    /** @param bytes of the requests to broker 2; with facts, of the one from which broker 3 derives them */
    private record Counts(int partitions, int reads, int writtenStates, long bytes) {}

    @Test
    void tenTimesThePartitionsCostNoMoreIfAsManyChange() {
        Counts small = new Cluster(10).killController();
        Counts large = new Cluster(100).killController();
        System.out.println("ControlPlaneCountsTest: 10 brokers " + small + ", 100 brokers " + large);

        assertThat(large.partitions()).isEqualTo(10 * small.partitions());
        assertThat(large.writtenStates()).isEqualTo(small.writtenStates()).isPositive();
        assertThat(large.reads())
                .as("one for each topic")
                .isEqualTo(small.reads())
                .isEqualTo(TOPICS);
        assertThat(large.bytes()).isPositive().isLessThanOrEqualTo(small.bytes());
    }

    @Test
    void oneFactStandsForAllChangesAtAnySize() {
        Counts small = new Cluster(10).withFacts().killController();
        Counts large = new Cluster(100).withFacts().killController();
        System.out.println("ControlPlaneCountsTest: with facts, 10 brokers " + small + ", 100 brokers " + large);

        assertThat(large.writtenStates()).isZero();
        assertThat(large.bytes()).isPositive().isEqualTo(small.bytes());
    }

    private static final class Cluster implements BrokerChannel {
        private final Timeline timeline = new Timeline();
        private final SimZooKeeper zooKeeper = new SimZooKeeper(timeline);
        private final SimLoop loop = timeline.loop("controllers");
        private final MetadataCache metadata = new MetadataCache(loop);
        private final SimStore ofFirst = zooKeeper.connect(loop);
        private List<Long> digest = List.of();
        private int factPartitions;
        private int reads;
        private long bytes;
        private long factBytes;

        Cluster(int brokers) {
            SimStore ofOthers = zooKeeper.connect(loop);
            Controller first = start(1, ofFirst);
            Controller second = start(2, ofOthers);
            for (int id = 1; id <= brokers; id++) {
                var node = new BrokerNode(
                        List.of(new Endpoint(LISTENER, SecurityProtocol.PLAINTEXT, "b" + id, 9092)), null, -1, 0);
                zooKeeper
                        .tree()
                        .commit(
                                List.of(StoreOp.createEphemeral(StorePaths.broker(id), node.encode())),
                                (id == 1 ? ofFirst : ofOthers).sessionId());
            }
            run(first::join);
            run(second::join);
            int partitions = Math.round(REPLICAS_PER_BROKER / (3f * TOPICS)) * brokers;
            for (int topic = 0; topic < TOPICS; topic++) {
                NewTopic wanted = new NewTopic("topic-" + topic, partitions, 3, Map.of(), Map.of());
                run(() -> first.createTopics(List.of(wanted), false, created -> {}));
            }
        }

        private Controller start(int id, SimStore store) {
            Controller controller = new Controller(new ControllerContext(
                    counting(store),
                    loop,
                    timeline.clock(),
                    new Random(id),
                    new Publisher(this, LISTENER),
                    id,
                    "cluster",
                    LeaderPolicy.NO_AUTO_REBALANCE,
                    Map.of(),
                    new Alarms(),
                    topic -> false,
                    false,
                    new HeldTopics(metadata),
                    () -> factPartitions));
            run(() -> store.start(controller::onSession));
            run(() -> StoreLayout.create(store, Outcome::value));
            return controller;
        }

        private MetadataStore counting(SimStore store) {
            return (MetadataStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {MetadataStore.class}, (proxy, method, args) -> {
                        if (method.isDefault()) {
                            return InvocationHandler.invokeDefault(proxy, method, args);
                        }
                        reads += args != null
                                        && args[0] instanceof String path
                                        && path.startsWith(StorePaths.TOPICS + "/")
                                ? 1
                                : 0;
                        return method.invoke(store, args);
                    });
        }

        private void run(Runnable task) {
            loop.call(task);
            timeline.runReady();
        }

        Cluster withFacts() {
            factPartitions = 1;
            return this;
        }

        Counts killController() {
            digest = new HeldTopics(metadata).digest().sums();
            bytes = 0;
            reads = 0;

            ofFirst.expire();
            timeline.runReady();

            assertThat(MetadataRules.difference(zooKeeper.tree(), metadata.image()))
                    .isEmpty();
            int written = zooKeeper.tree().paths().stream()
                    .filter(StorePaths::isPartitionState)
                    .mapToInt(path ->
                            zooKeeper.tree().read(path, null).orElseThrow().version())
                    .sum();
            return new Counts(
                    metadata.image().partitionCount(), reads, written, factPartitions > 0 ? factBytes : bytes);
        }

        @Override
        public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {
            if (request instanceof UpdateMetadataRequest update) {
                if (brokerId == 3 && !update.fact().isEmpty()) {
                    assertThat(DerivedRequests.of(update, metadata.image(), brokerId))
                            .isPresent();
                    factBytes += sizeOf(UpdateMetadataRequest.builder()
                            .fact(update.fact())
                            .digestAfterFact(update.digestAfterFact())
                            .build());
                } else if (brokerId == 2) {
                    metadata.apply(update);
                    bytes += sizeOf(UpdateMetadataRequest.builder()
                            .topicStates(update.topicStates())
                            .build());
                }
                loop.execute(() -> onResponse.accept(
                        UpdateMetadataResponse.builder().digest(digest).build()));
            } else if (brokerId == 2 && request instanceof LeaderAndIsrRequest roles) {
                bytes += sizeOf(LeaderAndIsrRequest.builder()
                        .topicStates(roles.topicStates())
                        .build());
            }
        }

        /** The callers leave out the lists of brokers, which grow with those. */
        private static int sizeOf(ApiMessage request) {
            WireWriter out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 1_024);
            request.write(out, request.apiKey().highestVersion());
            int size = out.size();
            out.release();
            return size;
        }

        @Override
        public void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused) {}

        @Override
        public void probe(BrokerRegistration broker, Consumer<ProbeResult> onResult) {
            loop.execute(() -> onResult.accept(ProbeResult.REFUSED));
        }
    }
}
