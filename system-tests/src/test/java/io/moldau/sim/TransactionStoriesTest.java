package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.Feature;
import io.moldau.sim.check.CommittedTransactions;
import io.moldau.sim.client.SimFeatures;
import io.moldau.sim.client.SimTransactions;
import io.moldau.sim.plant.RepeatsMarkers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactions, while their coordinators and the leaders of their partitions are lost. The reader objects to any record
 * that is not the next committed one.
 */
@ExtendWith(QuietLog.class)
class TransactionStoriesTest {

    private static final String TOPIC = "sales";
    private static final int PARTITIONS = 2;
    private static final int SOME = 12;
    private static final Map<String, String> SETTINGS = Map.of("num.partitions", Integer.toString(PARTITIONS));

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void committedRecordsAreReadOnceAcrossLeaderChanges(long seed) {
        World world = new World(seed);
        world.addBrokers(3, SETTINGS);
        SimTransactions transactions = world.transactions(TOPIC, PARTITIONS);
        world.runUntil(() -> transactions.count() > SOME, 60_000, "some transactions");
        CommittedTransactions reader = world.committedReader(TOPIC, PARTITIONS);
        for (SimNode broker : world.brokers()) {
            int before = transactions.count();
            if (broker.id() == 2) {
                broker.crash();
            } else {
                broker.kill();
            }
            world.runUntil(() -> transactions.count() > before + SOME, 60_000, "more without broker " + broker.id());
            broker.ensureRunning();
            int after = transactions.count();
            world.runUntil(() -> transactions.count() > after + SOME, 60_000, "more with broker " + broker.id());
        }
        int last = transactions.count();
        world.runUntil(() -> reader.hasAllBefore(last), 60_000, "all committed transactions are read");
        CommittedTransactions second = world.committedReader(TOPIC, PARTITIONS);
        world.runUntil(() -> second.hasAllBefore(last), 60_000, "a second reader reads all committed transactions");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void theLevelRisesAndFallsUnderAProducer(long seed) {
        World world = new World(seed);
        world.addBrokers(3, SETTINGS);
        SimTransactions transactions = world.transactions(TOPIC, PARTITIONS).preferringEpochs();
        CommittedTransactions reader = world.committedReader(TOPIC, PARTITIONS);
        SimFeatures features = world.features(List.of(Feature.TRANSACTIONS));
        world.runUntil(() -> transactions.switches() >= 3, 60_000, "transactions that change their version");
        assertThat(features.changes()).isGreaterThanOrEqualTo(5);
        int last = transactions.count() + 2;
        world.runUntil(() -> reader.hasAllBefore(last), 60_000, "all committed transactions are read");
    }

    /** Partitions know them from the markers of the next transactions (KIP-1228). */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void lateMarkersChangeNothing(long seed) {
        World world = new World(seed);
        new RepeatsMarkers(false).sow(world);
        world.addBrokers(3, SETTINGS);
        SimTransactions transactions = world.transactions(TOPIC, PARTITIONS);
        CommittedTransactions reader = world.committedReader(TOPIC, PARTITIONS);
        world.runUntil(() -> transactions.count() > 2 * SOME, 60_000, "some transactions");
        world.runUntil(() -> reader.hasAllBefore(2 * SOME), 60_000, "all committed transactions are read");
    }

    /** The producer has its answer, and no partition can have its marker yet. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anotherCoordinatorEndsWhatIsDecided(long seed) {
        World world = new World(seed);
        world.addBrokers(3, SETTINGS);
        SimTransactions transactions = world.transactions(TOPIC, PARTITIONS);
        world.runUntil(() -> transactions.count() > SOME, 60_000, "some transactions");
        CommittedTransactions reader = world.committedReader(TOPIC, PARTITIONS);
        for (int i = 0; i < 3; i++) {
            int before = transactions.count();
            world.runUntil(() -> transactions.count() > before, 60_000, "a decision");
            SimNode coordinator = world.broker(transactions.coordinator());
            coordinator.kill();
            int decided = transactions.count();
            world.runUntil(() -> reader.hasAllBefore(decided), 60_000, "the decided transactions are read");
            world.runUntil(() -> transactions.count() > decided + SOME, 60_000, "more with another coordinator");
            coordinator.ensureRunning();
        }
    }
}
