package io.moldau.broker.maintenance.stray;

import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.broker.maintenance.stray.Strays.Found;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Keeps an alarm raised while this broker has strays. Owned by the store's loop. */
public final class StrayAlarm {

    public static final String NAME = "stray-logs";

    private static final long INTERVAL_MS = 5_000;

    /** A check takes a step for each log, so the interval grows beyond this number of them. */
    private static final int LOGS_PER_INTERVAL = 5_000;

    private final Strays strays;
    private final Alarms alarms;
    private final BooleanSupplier stopping;

    private boolean started;
    private Set<Found> previous = Set.of();

    /** @param stopping whether the broker stops: every closed log then looks like a stray */
    public StrayAlarm(Strays strays, Alarms alarms, BooleanSupplier stopping) {
        this.strays = strays;
        this.alarms = alarms;
        this.stopping = stopping;
    }

    /** Begins the checks, unless they run already. The logs must be open. */
    public void start() {
        if (!started) {
            started = true;
            checkRegularly();
        }
    }

    private void checkRegularly() {
        if (stopping.getAsBoolean()) {
            return;
        }
        CompletableFuture<?> unused = strays.findAll().whenComplete((found, error) -> {
            // A directory that cannot be listed is reported by the work that needs it.
            if (found != null) {
                report(found.stream().filter(this::isLasting).toList());
                previous = Set.copyOf(found);
            }
            strays.loop().schedule(intervalMs(), this::checkRegularly);
        });
    }

    private long intervalMs() {
        return INTERVAL_MS * Math.max(LOGS_PER_INTERVAL, strays.logCount()) / LOGS_PER_INTERVAL;
    }

    /** Brings the alarm up to date after an operator's decision. */
    CompletableFuture<Void> refresh() {
        return strays.findAll()
                .thenAccept(
                        found -> report(found.stream().filter(this::isLasting).toList()));
    }

    /** A log lies in place without a replica for a moment while its topic is created or deleted. */
    private boolean isLasting(Found stray) {
        return LogSummary.isStray(stray.directory()) || previous.contains(stray);
    }

    private void report(List<Found> found) {
        if (found.isEmpty()) {
            alarms.clear(NAME);
            return;
        }
        // The names of internal topics sort first, and an operator looks for the others.
        TopicPartition named = found.stream()
                .map(Found::partition)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        alarms.raise(
                NAME,
                Alarm.Level.WARNING,
                found.size() == 1
                        ? "a log of " + named + " is a stray: no replica serves its records"
                        : "a log of %s and %d more are strays: no replica serves their records"
                                .formatted(named, found.size() - 1),
                "moldau log strays says why; moldau log adopt makes a stray the log of its partition again, and"
                        + " moldau log discard removes one whose records you do not need.");
    }
}
