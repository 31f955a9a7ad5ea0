package io.moldau.controller.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;

/** Two sessions with a store in memory, on one loop, with the layout created. */
public abstract class StoreFixture {

    protected final Timeline scheduler = new Timeline();
    protected final SimLoop loop = scheduler.loop("store");
    protected final SimZooKeeper zooKeeper = new SimZooKeeper(scheduler);
    protected final MemoryTree tree = zooKeeper.tree();
    protected final SimStore store = connected();
    protected final SimStore other = connected();

    private SimStore connected() {
        SimStore connected = zooKeeper.connect(loop);
        connected.start(event -> {});
        scheduler.runReady();
        return connected;
    }

    @BeforeEach
    void layOut() {
        assertThat(this.<Boolean>ask(done -> StoreLayout.create(store, done)).isDone())
                .isTrue();
    }

    protected <T> Outcome<T> ask(Consumer<Consumer<Outcome<T>>> request) {
        List<Outcome<T>> answers = new ArrayList<>();
        loop.call(() -> request.accept(answers::add));
        scheduler.runReady();
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    protected void write(SimStore session, StoreOp op) {
        Outcome<List<OpResult>> written = ask(done -> session.commit(List.of(op), done));
        assertThat(written.isDone()).isTrue();
    }
}
