package io.moldau.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreFixture;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.store.SimStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Cluster ids, broker ids, the registration of brokers and their reports. */
class RegistrationTest extends StoreFixture {

    @Test
    void theFirstBrokerCreatesTheClusterIdAndTheOthersReadIt() {
        Outcome<String> founded = ask(done -> ClusterIds.getOrCreate(store, new Random(1), done));
        Outcome<String> found = ask(done -> ClusterIds.getOrCreate(other, new Random(2), done));
        assertThat(found.value()).isEqualTo(founded.value()).hasSize(22).doesNotStartWith("-");
    }

    @Test
    void brokersThatCreateTheClusterIdAtOnceAgree() {
        List<String> ids = new ArrayList<>();
        loop.call(() -> {
            ClusterIds.getOrCreate(store, new Random(1), id -> ids.add(id.value()));
            ClusterIds.getOrCreate(other, new Random(2), id -> ids.add(id.value()));
        });
        scheduler.runReady();
        assertThat(ids).hasSize(2);
        assertThat(ids.get(0)).isEqualTo(ids.get(1));
    }

    @Test
    void aMalformedClusterIdIsAnErrorOfTheStore() {
        write(other, StoreOp.create("/cluster/id", new byte[] {'{', '}'}));
        Outcome<String> clusterId = ask(done -> ClusterIds.getOrCreate(store, new Random(1), done));
        assertThat(clusterId.error()).contains(StoreError.FAILED);
    }

    @Test
    void generatedBrokerIdsAreUnique() {
        Outcome<Integer> first = ask(done -> BrokerIds.generate(store, 1_000, done));
        Outcome<Integer> second = ask(done -> BrokerIds.generate(other, 1_000, done));
        assertThat(List.of(first.value(), second.value())).containsExactly(1_001, 1_002);
    }

    private BrokerRegistrar registrar(SimStore session, String host) {
        BrokerNode node =
                new BrokerNode(List.of(new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, host, 9092)), null, -1, 0);
        return new BrokerRegistrar(session, loop, 1, node, 7_000, new Alarms());
    }

    private Outcome<BrokerRegistration> register(SimStore session, String host) {
        return ask(done -> registrar(session, host).register(done));
    }

    @Test
    void aRegistrationHasABrokerEpoch() {
        Outcome<BrokerRegistration> registered =
                ask(done -> registrar(store, "a").register(done));
        assertThat(registered.value().epoch()).isPositive();
        assertThat(registered.value().endpoints().get(0).host()).isEqualTo("a");
    }

    @Test
    void theRegistrationOfAKilledProcessIsReplacedAtOnce() {
        Outcome<BrokerRegistration> killed = register(store, "a");
        Outcome<BrokerRegistration> restarted =
                ask(done -> registrar(other, "a").register(done));
        assertThat(restarted.value().epoch()).isGreaterThan(killed.value().epoch());
    }

    @Test
    void theRegistrarWaitsForTheEndOfAnotherRegistration() {
        register(store, "a");
        List<Outcome<BrokerRegistration>> answers = new ArrayList<>();
        loop.call(() -> registrar(other, "b").register(answers::add));
        scheduler.advance(5_000);
        assertThat(answers).isEmpty();
        store.expire();
        scheduler.runReady();
        assertThat(answers.get(0).value().endpoints().get(0).host()).isEqualTo("b");
    }

    @Test
    void aTakenIdIsReportedWithItsEndpoints() {
        register(store, "a");
        List<Outcome<BrokerRegistration>> answers = new ArrayList<>();
        loop.call(() -> registrar(other, "b").register(answers::add));
        scheduler.advance(7_000);
        assertThat(answers.get(0).error()).contains(StoreError.NODE_EXISTS);
        assertThat(answers.get(0).toString()).contains("broker id 1 is taken", "PLAINTEXT://a:9092", "broker.id");
    }

    @Test
    void aFailedLogDirectoryIsReportedAfterALongDisconnection() {
        store.suspend();
        loop.call(() -> new LogDirNotifier(store, loop, 7).onFailure());
        scheduler.advance(10_000);
        store.reconnect();
        scheduler.advance(1_000);
        assertThat(tree.text("/log_dir_event_notification/log_dir_event_0000000000"))
                .isEqualTo("{\"version\":1,\"broker\":7,\"event\":1}");
    }

    @Test
    void aMalformedRegistrationIsNotReplaced() {
        write(store, StoreOp.createEphemeral("/brokers/ids/1", new byte[] {'?'}));
        List<Outcome<BrokerRegistration>> answers = new ArrayList<>();
        loop.call(() -> registrar(other, "b").register(answers::add));
        scheduler.advance(5_000);
        assertThat(answers).isEmpty();
        store.expire();
        scheduler.runReady();
        assertThat(answers.get(0).isDone()).isTrue();
    }
}
