package io.moldau.chaos.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Host;
import io.moldau.process.HostNetwork;
import io.moldau.process.LoopVolume;
import io.moldau.protocol.runtime.TestSeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The store on a quorum of real brokers stays linearizable while they fail; {@code -Dmoldau.failures=40} makes the
 * tests longer.
 */
@Tag("chaos")
@EnabledIfSystemProperty(named = "moldau.broker.under.test", matches = "moldau")
class LinearizabilityIT {
    private static final long SEED = TestSeed.get();
    private static final int FAILURES = Integer.getInteger("moldau.failures", 8);
    private static final int[] VOTERS = {11, 12, 13};
    private static final int CLIENTS = 4;
    private static final int COMMITS_PER_STEP = 5;

    private enum Failure {
        KILL,
        ISOLATION,
        PAUSE,
        HEARS_NO_VOTER
    }

    private final RandomGenerator chance = new SplittableRandom(SEED);

    @Test
    void underKillsPausesAndNetworkPartitions() {
        Assumptions.assumeTrue(HostNetwork.isAvailable(), "network namespaces need Linux, root and iproute2");
        try (var network = new HostNetwork(IntStream.of(VOTERS).boxed().toList());
                Cluster cluster = Cluster.start(
                        StoreKind.QUORUM, network, "Linearizability", LinearizabilityIT::settings, VOTERS);
                var clients = new ObserverClients(CLIENTS, network.host(HostNetwork.HERE), cluster.voters(), SEED)) {
            clients.awaitCommits(COMMITS_PER_STEP);
            for (int i = 0; i < FAILURES; i++) {
                Runnable repair =
                        inject(Failure.values()[i % Failure.values().length], victim(clients), cluster, network);
                clients.awaitCommits(COMMITS_PER_STEP);
                repair.run();
                clients.awaitCommits(COMMITS_PER_STEP);
            }
            clients.addClient();
            clients.awaitCommits(COMMITS_PER_STEP);
            System.out.printf(
                    "LinearizabilityIT: %d kills, pauses and partitions: %s%n", FAILURES, clients.checkHistory());
        }
    }

    /**
     * The page cache is really lost. After a power loss on all, the two voters that return first must have everything.
     */
    @Test
    void underPowerLossOnOneVoterAndOnAll() {
        Assumptions.assumeTrue(LoopVolume.isAvailable(), "loop devices need Linux, root and e2fsprogs");
        Map<BrokerProcess, LoopVolume> volumes = new HashMap<>();
        Consumer<BrokerProcess> setup = broker -> volumes.put(settings(broker), new LoopVolume(broker.data()));
        try (Cluster cluster = Cluster.start(StoreKind.QUORUM, "QuorumPowerLoss", setup, VOTERS);
                var clients = new ObserverClients(CLIENTS, Host.LOCAL, cluster.voters(), SEED)) {
            clients.awaitCommits(COMMITS_PER_STEP);
            for (int i = 0; i < FAILURES / 2; i++) {
                BrokerProcess last = cluster.broker(victim(clients));
                Set<BrokerProcess> dark = i % 2 == 0 ? Set.of(last) : volumes.keySet();
                dark.forEach(BrokerProcess::pause);
                dark.forEach(broker -> losePower(broker, Objects.requireNonNull(volumes.get(broker))));
                dark.stream().filter(broker -> broker != last).forEach(BrokerProcess::launch);
                clients.addClient();
                clients.awaitCommits(COMMITS_PER_STEP);
                last.start();
            }
            System.out.printf("LinearizabilityIT: %d power losses: %s%n", FAILURES / 2, clients.checkHistory());
        } finally {
            volumes.values().forEach(LoopVolume::close);
        }
    }

    private static void losePower(BrokerProcess broker, LoopVolume volume) {
        broker.kill9();
        Path unforced = broker.data().resolve("unforced");
        assertDoesNotThrow(() -> Files.writeString(unforced, "in the page cache"));
        volume.losePower();
        assertThat(unforced).doesNotExist();
    }

    /** Returns what ends the failure. */
    private static Runnable inject(Failure failure, int id, Cluster cluster, HostNetwork network) {
        BrokerProcess broker = cluster.broker(id);
        return switch (failure) {
            case KILL -> {
                broker.kill9();
                yield broker::start;
            }
            case PAUSE -> {
                broker.pause();
                yield broker::resume;
            }
            case ISOLATION -> {
                network.isolate(id);
                yield network::healAll;
            }
            case HEARS_NO_VOTER -> {
                IntStream.of(VOTERS).filter(other -> other != id).forEach(other -> network.cut(other, id));
                yield network::healAll;
            }
        };
    }

    /** Mostly the leader. */
    private int victim(ObserverClients clients) {
        return chance.nextInt(3) == 0 ? VOTERS[chance.nextInt(VOTERS.length)] : clients.leader();
    }

    private static BrokerProcess settings(BrokerProcess broker) {
        return broker.with("moldau.quorum.snapshot.entries", "100");
    }
}
