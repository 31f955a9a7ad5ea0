package io.moldau.http;

import io.moldau.report.GroupLag;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks up the lag of the groups that one broker coordinates. Other brokers lead some of their partitions, and one that
 * hangs must not hold up a scrape of this one: readers share one lookup, and wait for it only briefly.
 * Groups that are behind in thousands of partitions take longer than that; readers then get the previous result.
 */
final class GroupLagReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupLagReader.class);

    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    /** How old the lag may be when the next answer is late. */
    private static final Duration MAX_AGE_IF_LATE = Duration.ofMinutes(1);

    private record CachedLag(Instant at, List<GroupLag> lags) {}

    private final Function<Instant, List<GroupLag>> lookup;
    private final Duration maxWait;
    private final InstantSource clock;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
        Thread created = new Thread(task, "http-lag");
        created.setDaemon(true);
        return created;
    });

    private volatile CachedLag cache = new CachedLag(Instant.EPOCH, List.of());
    private Instant lastLookup = Instant.EPOCH;
    private CompletableFuture<List<GroupLag>> answer = CompletableFuture.completedFuture(List.of());

    /**
     * @param lookup asks for the lag as of a moment; may take long
     * @param maxWait how long {@link #read} may take
     */
    GroupLagReader(Function<Instant, List<GroupLag>> lookup, Duration maxWait, InstantSource clock) {
        this.lookup = lookup;
        this.maxWait = maxWait;
        this.clock = clock;
    }

    /**
     * The lag as of at most a second ago; if the brokers do not respond in time, as of at most a minute ago, or else
     * none. Any thread.
     */
    List<GroupLag> read() {
        try {
            return latest().get(maxWait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException e) {
            CachedLag last = cache;
            if (last.at().isAfter(clock.instant().minus(MAX_AGE_IF_LATE))) {
                return last.lags();
            }
            LOG.warn("the lag of groups is missing in the metrics: other brokers have not answered within {}", maxWait);
        } catch (ExecutionException e) {
            LOG.warn("the lag of groups is missing in the metrics: {}", String.valueOf(e.getCause()));
        }
        return List.of();
    }

    private synchronized CompletableFuture<List<GroupLag>> latest() {
        Instant now = clock.instant();
        if (answer.isDone() && lastLookup.isBefore(now.minus(MAX_AGE))) {
            lastLookup = now;
            answer = CompletableFuture.supplyAsync(
                    () -> {
                        cache = new CachedLag(now, lookup.apply(now));
                        return cache.lags();
                    },
                    thread);
        }
        return answer;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
