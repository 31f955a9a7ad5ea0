package io.moldau.chaos.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Sends random reads, listings and transactions on a few nodes through a {@link MetadataStore}, several at a time, and
 * notes them in a history. Each transaction expects a version, so that one without an answer fits few places of the
 * history. Runs on the store's loop.
 */
public final class StoreClient {
    private static final List<String> PATHS = List.of("/a", "/b");
    private static final int MAX_IN_FLIGHT = 3;

    private final MetadataStore store;
    private final Loop loop;
    private final RandomGenerator chance;
    private final StoreHistory history;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private int inFlight;

    public StoreClient(MetadataStore store, Loop loop, RandomGenerator chance, StoreHistory history) {
        this.store = store;
        this.loop = loop;
        this.chance = chance;
        this.history = history;
    }

    /** Sends requests to the started store from now on, with pauses below {@code maxPauseMs}. */
    public void run(int maxPauseMs) {
        if (inFlight < MAX_IN_FLIGHT && store.sessionId() != 0) {
            String path = anyPath();
            switch (chance.nextInt(5)) {
                case 0 -> store.read(path, counted(history.read(path)));
                case 1 -> store.children(path, counted(history.children(path)));
                default -> update(path);
            }
        }
        loop.schedule(chance.nextInt(maxPauseMs), () -> run(maxPauseMs));
    }

    /** The number of successful transactions; any thread may call. */
    public int acknowledged() {
        return acknowledged.get();
    }

    private void update(String path) {
        store.read(path, counted(history.read(path)).andThen(read -> {
            if (read.isDone()) {
                commit(read.value()
                        .map(node -> transaction(path, node.version()))
                        .orElseGet(() -> List.of(StoreOp.create(path, newData()))));
            }
        }));
    }

    private List<StoreOp> transaction(String path, int version) {
        StoreOp first = StoreOp.set(path, newData(), version);
        return switch (chance.nextInt(6)) {
            case 0 -> List.of(first, StoreOp.set(anyPath(), newData(), StoreOp.ANY_VERSION));
            case 1 -> List.of(first, StoreOp.create(anyPath() + anyPath(), newData()));
            case 2 -> List.of(first, new StoreOp.Delete(anyPath() + anyPath(), 0));
            default -> List.of(first);
        };
    }

    private void commit(List<StoreOp> ops) {
        store.commit(
                ops, counted(history.commit(ops)).andThen(outcome -> acknowledged.addAndGet(outcome.isDone() ? 1 : 0)));
    }

    private <T> Consumer<Outcome<T>> counted(Consumer<Outcome<T>> done) {
        inFlight++;
        return done.andThen(outcome -> inFlight--);
    }

    private String anyPath() {
        return PATHS.get(chance.nextInt(PATHS.size()));
    }

    private byte[] newData() {
        return Integer.toHexString(chance.nextInt()).getBytes(UTF_8);
    }
}
