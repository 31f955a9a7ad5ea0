package io.moldau.http.history;

import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.inspect.relations.Gatherer;
import io.moldau.broker.metadata.MetadataImage;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Samples the whole cluster, as brokers do for queries: on the inter-broker listener, and without a check of ACLs.
 * A reader of the table must leave out what a visitor may not see.
 */
public final class History {

    static final int MIN_INTERVAL_MS = 5_000;
    static final int MAX_INTERVAL_MS = 60_000;

    private static final int TIMEOUT_MS = 4_000;

    private final Catalog catalog;
    private final Gatherer gatherer;
    private final Supplier<MetadataImage> metadata;
    private final InstantSource clock;
    private final Timer timer;
    private final Reading reading = new Reading();
    private final SeriesTable table = new SeriesTable(SeriesTable.MAX_VALUE_BYTES, SeriesTable.MAX_NAME_BYTES);
    private volatile int intervalMs = MIN_INTERVAL_MS;

    /** Runs tasks one after the other, on a thread that owns the history and is none of the broker's loops. */
    @FunctionalInterface
    public interface Timer {
        /** Runs a task after a delay. Any thread. */
        void schedule(long delayMs, Runnable task);
    }

    /** A history that is empty until {@link #start}. */
    public History(
            Catalog catalog, Gatherer gatherer, Supplier<MetadataImage> metadata, InstantSource clock, Timer timer) {
        this.catalog = catalog;
        this.gatherer = gatherer;
        this.metadata = metadata;
        this.clock = clock;
        this.timer = timer;
    }

    /** Takes samples from now on, until the timer stops. */
    public void start() {
        timer.schedule(0, this::sample);
    }

    private void sample() {
        gatherer.gather(
                catalog.relations().stream()
                        .filter(relation -> Reading.COLUMNS.containsKey(relation.name()))
                        .map(relation -> relation.select(Reading.COLUMNS.getOrDefault(relation.name(), List.of())))
                        .toList(),
                TIMEOUT_MS,
                gathered -> timer.schedule(0, () -> add(gathered)));
    }

    private void add(Gathered gathered) {
        try {
            table.add(reading.next(clock.millis(), metadata.get(), gathered));
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(History.class).warn("the history of the console lacks a sample", e);
        }
        // A row a millisecond: a large cluster is sampled less often, and pays no more.
        int rows = gathered.fragments().stream()
                .mapToInt(fragment -> fragment.rows().size())
                .sum();
        intervalMs = Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, rows));
        timer.schedule(intervalMs, this::sample);
    }

    /** The time until the next sample, in milliseconds. Any thread. */
    public int intervalMs() {
        return intervalMs;
    }

    /** Computes something of the table, on its thread. Any thread. */
    public <T> CompletableFuture<T> read(Function<SeriesTable, T> reader) {
        return CompletableFuture.supplyAsync(() -> reader.apply(table), task -> timer.schedule(0, task));
    }
}
