package io.moldau.controller.store;

import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A store that counts its sessions and measures how long its requests take. */
public final class MeasuredStore implements MetadataStore {

    private final MetadataStore store;
    private final Clock clock;
    private final StoreMetrics metrics;

    public MeasuredStore(MetadataStore store, Clock clock, StoreMetrics metrics) {
        this.store = store;
        this.clock = clock;
        this.metrics = metrics;
    }

    private <T> Consumer<T> measured(Consumer<T> done) {
        long sentNs = clock.nanos();
        return outcome -> {
            metrics.latencies().record((clock.nanos() - sentNs) / 1_000);
            done.accept(outcome);
        };
    }

    @Override
    public void start(Consumer<SessionEvent> listener) {
        store.start(event -> {
            metrics.onSession(event);
            listener.accept(event);
        });
    }

    @Override
    public long sessionId() {
        return store.sessionId();
    }

    @Override
    public void read(String path, Runnable watch, Consumer<Outcome<Optional<StoredNode>>> done) {
        store.read(path, watch, measured(done));
    }

    @Override
    public void readAll(List<String> paths, Consumer<Outcome<Map<String, StoredNode>>> done) {
        store.readAll(paths, measured(done));
    }

    @Override
    public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
        store.children(path, watch, measured(done));
    }

    @Override
    public boolean readsLocally() {
        return store.readsLocally();
    }

    @Override
    public void commit(List<StoreOp> ops, Consumer<Outcome<List<OpResult>>> done) {
        store.commit(ops, measured(done));
    }

    @Override
    public void close() {
        store.close();
    }
}
