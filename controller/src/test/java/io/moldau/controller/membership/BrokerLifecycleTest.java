package io.moldau.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.active.StandbyTopics;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.store.SimStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Broker 1 from one session to the next. */
class BrokerLifecycleTest extends StoreFixture {

    private static final long PATIENCE_MS = 7_000;

    private final List<Outcome<BrokerRegistration>> registrations = new ArrayList<>();
    private final SimStore session = zooKeeper.connect(loop);

    private static BrokerNode node(String host) {
        return new BrokerNode(List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, host, 9092)), null, -1, 0);
    }

    private void join() {
        BrokerLifecycle lifecycle = new BrokerLifecycle(session, loop, new Random(1));
        lifecycle.start(clusterId -> {});
        scheduler.runReady();
        lifecycle.watch(new ConfigFeed(session, (entity, config) -> {}), () -> {});
        Controller controller = new Controller(new ControllerContext(
                session,
                loop,
                scheduler.clock(),
                new Random(1),
                new Publisher(new NoBrokers(), "PLAINTEXT"),
                1,
                "cluster",
                LeaderPolicy.NO_AUTO_REBALANCE,
                Map.of(),
                new Alarms(),
                topic -> false,
                false,
                StandbyTopics.NONE,
                () -> 0));
        BrokerRegistrar registrar = new BrokerRegistrar(session, loop, 1, node("a"), PATIENCE_MS, new Alarms());
        lifecycle.join(registrar, controller, registrations::add);
        scheduler.runReady();
    }

    private void registerAnother() {
        write(other, StoreOp.createEphemeral("/brokers/ids/1", node("b").encode()));
    }

    @Test
    void aNewBrokerReportsThatItsIdIsTaken() {
        registerAnother();
        join();
        scheduler.advance(10 * PATIENCE_MS);
        assertThat(registrations)
                .singleElement()
                .satisfies(outcome -> assertThat(outcome.error()).contains(StoreError.NODE_EXISTS));
    }

    @Test
    void aBrokerWhoseIdWasTakenBetweenTwoSessionsRegistersWhenItIsFree() {
        join();
        session.expire();
        scheduler.runReady();
        registerAnother();
        session.reconnect();
        scheduler.advance(10 * PATIENCE_MS);
        assertThat(registrations).hasSize(1);

        other.expire();
        scheduler.advance(PATIENCE_MS);
        assertThat(registrations).hasSize(2).allMatch(Outcome::isDone);
    }

    private static final class NoBrokers implements BrokerChannel {
        @Override
        public void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused) {}

        @Override
        public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {}

        @Override
        public void probe(BrokerRegistration broker, Consumer<ProbeResult> reached) {}
    }
}
