package io.moldau.protocol.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class GatherTest {

    private final Timeline scheduler = new Timeline();
    private final SimLoop home = scheduler.loop("home");
    private final SimLoop away = scheduler.loop("away");
    private final List<List<String>> complete = new ArrayList<>();

    @Test
    void passesOnResultsInOrderOnTheHomeLoop() {
        Gather<String> gather = new Gather<>(home, 2, results -> {
            home.assertOnLoop();
            complete.add(results);
        });
        away.execute(() -> gather.put(1, "b"));
        scheduler.runReady();
        assertThat(complete).isEmpty();
        home.execute(() -> gather.put(0, "a"));
        scheduler.runReady();
        assertThat(complete).containsExactly(List.of("a", "b"));
    }

    @Test
    void completesAtOnceWithoutPlaces() {
        new Gather<String>(home, 0, complete::add);
        scheduler.runReady();
        assertThat(complete).containsExactly(List.of());
    }

    @Test
    void aSecondResultForAPlaceIsRefused() {
        Gather<String> gather = new Gather<>(home, 2, complete::add);
        home.call(() -> gather.put(0, "a"));
        assertThatThrownBy(() -> home.call(() -> gather.put(0, "b"))).hasMessageContaining("0");
        assertThat(complete).isEmpty();
    }

    @Test
    void everyItemIsProcessedAndResultsKeepTheirOrder() {
        List<Consumer<String>> steps = new ArrayList<>();
        Gather.<Integer, String>each(home, List.of(1, 2), (item, done) -> steps.add(done), complete::add);
        steps.get(1).accept("two");
        steps.get(0).accept("one");
        scheduler.runReady();
        assertThat(complete).containsExactly(List.of("one", "two"));
    }
}
