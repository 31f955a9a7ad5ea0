package io.moldau.controller.active;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.membership.BrokerRegistrar;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.TopicReference;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.SessionEvent;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** Controllers of several brokers over one tree in memory, in virtual time. */
abstract class ControllerScene {

    final Timeline scheduler = new Timeline();
    final SimZooKeeper zooKeeper = new SimZooKeeper(scheduler);
    final MemoryTree tree = zooKeeper.tree();
    boolean kafkaHasNoIds;
    boolean hasBucket;

    /** One broker with its controller and its registration. */
    final class Node {
        final SimLoop loop;
        final SimStore store;
        final FakeBrokers brokers;
        final Alarms alarms = new Alarms();
        final Controller controller;
        final BrokerRegistrar registrar;
        final ConfigFeed configs;

        Node(int id) {
            this(id, false);
        }

        Node(int id, boolean lostWrites) {
            this.loop = scheduler.loop("controller-" + id);
            this.store = zooKeeper.connect(loop);
            this.brokers = new FakeBrokers(loop);
            this.controller = new Controller(new ControllerContext(
                    store,
                    loop,
                    scheduler.clock(),
                    new Random(id),
                    new Publisher(brokers, "PLAINTEXT"),
                    id,
                    "cluster",
                    LeaderPolicy.NO_AUTO_REBALANCE,
                    Map.of("grown", 3),
                    alarms,
                    topic -> kafkaHasNoIds,
                    hasBucket,
                    StandbyTopics.NONE,
                    () -> 0));
            this.configs = new ConfigFeed(store, controller::onConfig);
            BrokerNode node = new BrokerNode(
                    List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, "host" + id, 9092)),
                    null,
                    -1,
                    0,
                    lostWrites);
            this.registrar = new BrokerRegistrar(store, loop, id, node, 7_000, new Alarms());
        }

        Node start() {
            loop.call(() -> store.start(this::onSession));
            scheduler.runReady();
            return this;
        }

        private void onSession(SessionEvent event) {
            controller.onSession(event);
            if (event instanceof SessionEvent.Established) {
                StoreLayout.create(
                        store,
                        created -> configs.start(read -> registrar.register(registered -> {
                            assertThat(registered.isDone()).isTrue();
                            controller.join();
                        })));
            }
        }

        boolean isController() {
            List<Boolean> answer = new ArrayList<>();
            loop.call(() -> answer.add(controller.image().isPresent()));
            return answer.get(0);
        }

        Optional<List<Result<TopicImage>>> create(NewTopic... topics) {
            List<Optional<List<Result<TopicImage>>>> answers = new ArrayList<>();
            controller.createTopics(List.of(topics), false, answers::add);
            scheduler.runReady();
            assertThat(answers).hasSize(1);
            return answers.get(0);
        }

        List<Result<String>> delete(String... names) {
            List<Optional<List<Result<String>>>> answers = new ArrayList<>();
            controller.deleteTopics(references(names), answers::add);
            scheduler.runReady();
            return answers.get(0).orElseThrow();
        }

        void write(StoreOp... ops) {
            loop.call(() -> store.commit(List.of(ops), outcome -> outcome.value()));
            scheduler.runReady();
        }
    }

    static NewTopic topic(String name, int partitions, int replicationFactor) {
        return new NewTopic(name, partitions, replicationFactor, Map.of(), Map.of());
    }

    static List<TopicReference> references(String... names) {
        return Stream.of(names).map(name -> new TopicReference(name, Uuid.ZERO)).toList();
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
