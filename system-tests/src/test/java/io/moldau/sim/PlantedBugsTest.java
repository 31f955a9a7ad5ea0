package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.Disaster.Halt;
import io.moldau.sim.DisasterSimulation.LastChange;
import io.moldau.sim.DiskMistake.Kind;
import io.moldau.sim.DiskMistake.Target;
import io.moldau.sim.Variant.Activity;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.plant.AcknowledgesEarly;
import io.moldau.sim.plant.CommitsAborted;
import io.moldau.sim.plant.CommitsTooFar;
import io.moldau.sim.plant.CountsOldEpochs;
import io.moldau.sim.plant.CutsAtHighWatermark;
import io.moldau.sim.plant.DeletesWithoutProof;
import io.moldau.sim.plant.FailsOpen;
import io.moldau.sim.plant.ForgetsBrokerEpochs;
import io.moldau.sim.plant.ForgetsDirectories;
import io.moldau.sim.plant.HidesAborted;
import io.moldau.sim.plant.HidesLostWrites;
import io.moldau.sim.plant.JoinsBelowEpochStart;
import io.moldau.sim.plant.MisleadsMembers;
import io.moldau.sim.plant.MisnumbersMessages;
import io.moldau.sim.plant.MisstatesLogEnds;
import io.moldau.sim.plant.MixesOutcomes;
import io.moldau.sim.plant.ObeysAnyController;
import io.moldau.sim.plant.Plant;
import io.moldau.sim.plant.ReadsUncommitted;
import io.moldau.sim.plant.RepeatsMarkers;
import io.moldau.sim.plant.ReusesSequences;
import io.moldau.sim.plant.SkipsTheJournal;
import io.moldau.sim.plant.SpoilsMoves;
import io.moldau.sim.plant.SpoilsTheBucket;
import io.moldau.sim.plant.TrustsAnEmptyStore;
import io.moldau.sim.plant.TrustsOlderBatches;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The simulation finds each of these bugs; the test prints after how many seeds. {@code -Dsim.from} sets the first
 * seed.
 */
@ExtendWith(QuietLog.class)
class PlantedBugsTest {

    private static final long FROM = Long.getLong("sim.from", 1);

    @Test
    void cuttingAtTheHighWatermark() {
        assertFound(CutsAtHighWatermark::new, 200);
    }

    @Test
    @Tag("chaos") // found after some fifty runs
    void countingOldEpochs() {
        assertFound(CountsOldEpochs::new, 1_000);
    }

    @Test
    void allowingWhatAPluginThrowsOn() {
        assertFound(5, FailsOpen::new, seed -> new Simulation(seed * Variant.PLUGIN_EVERY));
    }

    @Test
    void joiningBelowTheStartOfTheEpoch() {
        assertFound(JoinsBelowEpochStart::new, 1_000);
    }

    @Test
    @Tag("chaos") // found after some twenty long runs
    void obeyingAnyController() {
        assertFound(
                ObeysAnyController::new,
                300,
                seed -> FocusedSchedule.handovers(new SplittableRandom(seed), Simulation.BROKERS));
    }

    @Test
    void acknowledgingEarly() {
        assertFound(AcknowledgesEarly::new, 100);
    }

    @Test
    @Tag("chaos") // found after some thirty runs
    void hidingLostWrites() {
        assertFound(HidesLostWrites::new, 200);
    }

    @Test
    @Tag("chaos") // found after some ten long runs
    void forgettingBrokerEpochs() {
        assertFound(
                ForgetsBrokerEpochs::new,
                300,
                seed -> FocusedSchedule.quickRestarts(new SplittableRandom(seed), Simulation.BROKERS));
    }

    @Test
    void reusingSequences() {
        assertFound(ReusesSequences::new, 100);
    }

    @Test
    void misnumberingConvertedMessages() {
        assertFound(3, MisnumbersMessages::new, OldFormatSimulation::new);
    }

    @Test
    void committingTooFar() {
        assertFound(CommitsTooFar::new, 30);
    }

    @Test
    void committingWhatIsAborted() {
        assertFoundInTransactions(CommitsAborted::new, 10);
    }

    @Test
    @Tag("chaos") // found in the second run
    void mixingOutcomes() {
        assertFoundInTransactions(MixesOutcomes::new, 10);
    }

    @Test
    void readingWhatIsNotCommitted() {
        assertFoundInTransactions(ReadsUncommitted::new, 10);
    }

    @Test
    void hidingAbortedTransactions() {
        assertFoundInTransactions(HidesAborted::new, 10);
    }

    @Test
    @Tag("chaos") // found in the second run
    void takingALateMarkerForTheNext() {
        assertFoundInTransactions(() -> new RepeatsMarkers(true), 20);
    }

    @Test
    @Tag("chaos") // needs a producer that changes its version
    void trustingTheLastBatchOfALoweredTransaction() {
        assertFoundInTransactions(TrustsOlderBatches::new, 100);
    }

    @Test
    void trustingAnEmptyStore() {
        assertFoundInDisaster(
                TrustsAnEmptyStore::new, Halt.NONE, () -> new Disaster.Undone(new Mistake.WrongStore(false)));
    }

    @Test
    void deletingTheLogOfAnotherTopic() {
        assertFoundInDisaster(DeletesWithoutProof::ofAnotherTopic, Halt.KILL, Disaster.StoreLost::new);
    }

    @Test
    void deletingALogThatARestoredStoreGivesToOthers() {
        assertFound(
                100,
                DeletesWithoutProof::ofOtherBrokers,
                seed -> disaster(seed, Halt.KILL, new Disaster.StoreRestored()).after(LastChange.MOVE));
    }

    @Test
    void electingTheFirstReplica() {
        assertFoundInDisaster(MisstatesLogEnds::withoutLengths, Halt.POWER_CUT, () -> new Disaster.BrokerGone(1));
    }

    @Test
    void comparingTheLogsOfDifferentTopics() {
        assertFound(
                100,
                MisstatesLogEnds::withoutTopicIds,
                seed -> disaster(seed, Halt.POWER_CUT, withFiles(Kind.RESTORED, Target.PARTITION))
                        .after(LastChange.RECREATION));
    }

    @Test
    void forgettingADirectory() {
        assertFoundInDisaster(
                ForgetsDirectories::new, Halt.SHUTDOWN, () -> withFiles(Kind.FORGOTTEN, Target.LOG_DIRECTORY));
    }

    @Test
    void movingALogWithoutItsSnapshots() {
        assertFoundInMoves(SpoilsMoves::withoutSnapshots);
    }

    @Test
    @Tag("chaos") // waits a minute of virtual time for the end of the move
    void keepingTheOldLogOfAMove() {
        assertFoundInMoves(SpoilsMoves::keepingTheOldLog);
    }

    @Test
    void takingAHeartbeatForARevocation() {
        assertFoundInMixedGroups(MisleadsMembers::confirmingAtOnce);
    }

    @Test
    @Tag("chaos") // like the one before
    void handingOutHeldPartitions() {
        assertFoundInMixedGroups(MisleadsMembers::handingOutHeldPartitions);
    }

    @Test
    @Tag("chaos") // needs cooperative members
    void overlookingWhatAClassicMemberOwns() {
        assertFoundInMixedGroups(MisleadsMembers::overlookingOwnedPartitions);
    }

    @Test
    @Tag("chaos") // looks at the coordinator after each event
    void freeingPartitionsInMemoryAlone() {
        assertFoundInMixedGroups(SkipsTheJournal::whenItFreesPartitions);
    }

    @Test
    @Tag("chaos") // likewise
    void droppingATargetInMemoryAlone() {
        assertFoundInMixedGroups(SkipsTheJournal::whenItDropsATarget);
    }

    @Test
    void losingTheEndOfAnUpload() {
        assertFoundInTiers(SpoilsTheBucket::losingTheEndOfAnUpload, 1);
    }

    @Test
    @Tag("chaos") // like the one before
    void confirmingAManifestThatIsNotWritten() {
        assertFoundInTiers(SpoilsTheBucket::keepingTheFirstManifest, 5);
    }

    @Test
    @Tag("chaos") // needs a write that arrives after a later one
    void ignoringTheConditionsOfWrites() {
        assertFoundInTiers(SpoilsTheBucket::ignoringConditions, 100);
    }

    @Test
    @Tag("chaos") // waits a minute for the objects to go
    void leavingObjectsBehind() {
        assertFoundInTiers(SpoilsTheBucket::keepingSnapshots, 10);
    }

    private static void assertFoundInTiers(Supplier<Plant> plants, int limit) {
        assertFound(limit, plants, seed -> Simulation.tiered(seed, Integer.MAX_VALUE));
    }

    private static void assertFoundInMixedGroups(Supplier<Plant> plants) {
        assertFound(50, plants, number -> new Simulation(Variant.seedWithMixedGroup(number)));
    }

    private static void assertFoundInMoves(Supplier<Plant> plants) {
        assertFound(
                10,
                plants,
                seed -> new Simulation(
                                seed, FocusedSchedule.killedMoves(new SplittableRandom(seed), Simulation.BROKERS))
                        .with("log.dirs", "/data1,/data2"));
    }

    private static Disaster withFiles(Kind kind, Target target) {
        return new Disaster.WithFiles(new DiskMistake(1, kind, target, 0));
    }

    private static DisasterSimulation disaster(long seed, Halt halt, Disaster disaster) {
        return new DisasterSimulation(seed, false, Integer.MAX_VALUE).focused(halt, disaster);
    }

    private static void assertFoundInDisaster(Supplier<Plant> plants, Halt halt, Supplier<Disaster> disasters) {
        assertFound(100, plants, seed -> disaster(seed, halt, disasters.get()));
    }

    /** With the seeds that have transactions. */
    private static void assertFoundInTransactions(Supplier<Plant> plants, int limit) {
        List<Activity> activities = List.of(Activity.values());
        int first = activities.indexOf(Activity.TRANSACTIONS);
        assertFound(limit, plants, seed -> new Simulation(seed * activities.size() + first));
    }

    private static void assertFound(Supplier<Plant> plants, int limit) {
        assertFound(limit, plants, Simulation::new);
    }

    private static void assertFound(Supplier<Plant> plants, int limit, LongFunction<Schedule> schedules) {
        assertFound(limit, plants, seed -> new Simulation(seed, schedules.apply(seed)));
    }

    static BrokenRuleError assertFound(int limit, Supplier<Plant> plants, LongFunction<Run> simulations) {
        for (int seeds = 1; seeds <= limit; seeds++) {
            Plant plant = plants.get();
            Run run = simulations.apply(FROM + seeds - 1);
            plant.sow(run.world());
            BrokenRuleError found = broken(run);
            if (found != null) {
                assertThat(broken(simulations.apply(FROM + seeds - 1)))
                        .as("the same run without the bug")
                        .isNull();
                System.out.printf(
                        "PlantedBugsTest: %s: found after %d seeds: %s%n",
                        plant.getClass().getSimpleName(), seeds, found.getMessage());
                return found;
            }
        }
        throw new AssertionError("not found in " + limit + " seeds");
    }

    /**
     * The rule that a run breaks, or null. A run that only fails to recover does not count: that does not show which
     * bug it has.
     */
    private static @Nullable BrokenRuleError broken(Run simulation) {
        try {
            simulation.run();
            return null;
        } catch (FailedRunException e) {
            return e.brokenRule().orElse(null);
        }
    }
}
