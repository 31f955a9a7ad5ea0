package io.moldau.controller.store;

import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimStore;
import io.moldau.sim.store.SimZooKeeper;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

class SteadyStoreTest extends MetadataStoreContract {

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("store");
    private final SimZooKeeper zooKeeper = new SimZooKeeper(scheduler);
    private final List<SessionEvent> events = new ArrayList<>();
    private final SimStore store = started(events);
    private final SimStore other = started(new ArrayList<>());

    private SimStore started(List<SessionEvent> seen) {
        SimStore started = zooKeeper.connect(loop);
        started.start(seen::add);
        scheduler.runReady();
        return started;
    }

    @Override
    protected MetadataStore store() {
        return store;
    }

    @Override
    protected MetadataStore otherStore() {
        return other;
    }

    @Override
    protected void onLoop(Runnable action) {
        loop.call(action);
    }

    @Override
    protected void await(BooleanSupplier condition) {
        scheduler.advanceUntil(condition, 100);
    }

    @Override
    protected void expireSession() {
        store.expire();
        store.reconnect();
        scheduler.runReady();
    }

    @Override
    protected void close(MetadataStore closing) {
        onLoop(closing::close);
    }

    @Override
    protected void breakConnection() {
        store.suspend();
        loop.schedule(1, store::reconnect);
    }

    @Override
    protected List<SessionEvent> sessionEvents() {
        return events;
    }
}
