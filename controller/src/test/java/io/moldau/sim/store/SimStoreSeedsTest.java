package io.moldau.sim.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The seed alone decides a run. */
class SimStoreSeedsTest {

    @Test
    void equalSeedsGiveEqualRuns() {
        assertThat(run(42)).isEqualTo(run(42)).isNotEqualTo(run(43));
    }

    @Test
    void anyPrefixOfTheRequestsOnABreakingConnectionMayTakeEffect() {
        Set<Integer> carriedOut = new HashSet<>();
        for (long seed = 0; seed < 100; seed++) {
            Timeline timeline = new Timeline(new SplittableRandom(seed));
            SimZooKeeper zooKeeper = connectAndBreak(timeline, new ArrayList<>());
            timeline.advance(10_000);
            carriedOut.add(zooKeeper.tree().paths().size());
        }
        assertThat(carriedOut).containsExactlyInAnyOrder(0, 1, 2, 3, 4);
    }

    private static List<String> run(long seed) {
        Timeline timeline = new Timeline(new SplittableRandom(seed));
        List<Outcome<List<OpResult>>> outcomes = new ArrayList<>();
        connectAndBreak(timeline, outcomes);
        timeline.advance(10_000);
        assertThat(outcomes).hasSize(4).allMatch(o -> o.isDone() || o.failedWith(StoreError.CONNECTION_LOSS));
        return timeline.story();
    }

    private static SimZooKeeper connectAndBreak(Timeline timeline, List<Outcome<List<OpResult>>> outcomes) {
        SimZooKeeper zooKeeper = new SimZooKeeper(timeline);
        SimLoop loop = timeline.loop("one");
        SimStore store = zooKeeper.connect("one", loop, 6_000);
        List<Object> events = new ArrayList<>();
        store.start(events::add);
        timeline.advanceUntil(() -> !events.isEmpty(), 1_000);
        loop.call(() -> {
            for (int i = 0; i < 4; i++) {
                store.commit(List.of(StoreOp.create("/n" + i, StoreOp.NO_DATA)), outcomes::add);
            }
        });
        zooKeeper.breakConnection("one");
        return zooKeeper;
    }
}
