package io.moldau.chaos.suite;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.function.Supplier;

/** Decides when each class starts, and which runs again. Used once, by one thread. */
final class Schedule {

    /** No class has its first start later. */
    static final Duration LAST_START = Duration.ofMinutes(70);

    /** CI ends a run after 90 minutes, without a summary. */
    static final Duration END = Duration.ofMinutes(88);

    private static final Duration CLASS_LIMIT = Duration.ofMinutes(15);

    interface Runner {
        /** Returns when the class has ended, or after {@code limit}. The first attempt is 1. */
        Outcome run(Entry entry, int attempt, Duration limit) throws IOException, InterruptedException;
    }

    /**
     * What a run has done.
     *
     * @param outcomes of the last attempt of each class that has run
     * @param left the classes that have not started
     */
    record Result(Map<Entry, Outcome> outcomes, List<Entry> repeated, List<Entry> left) {

        List<Entry> failed() {
            return outcomes.keySet().stream()
                    .filter(entry -> outcomes.get(entry) != Outcome.PASSED)
                    .toList();
        }
    }

    private final int cores;
    private final Supplier<Duration> elapsed;
    private final Runner runner;
    private final CompletionService<Map.Entry<Entry, Outcome>> ends;
    private final List<Entry> waiting = new ArrayList<>();
    private final List<Entry> running = new ArrayList<>();

    /** {@code elapsed} counts from the start of the whole check, which includes the build. */
    Schedule(int cores, Supplier<Duration> elapsed, Executor threads, Runner runner) {
        this.cores = cores;
        this.elapsed = elapsed;
        this.ends = new ExecutorCompletionService<>(threads);
        this.runner = runner;
    }

    /** The classes that the last run has left come first. For a machine without a last run, {@code turn} rotates the parts. */
    static List<Entry> ordered(List<Entry> entries, Collection<String> leftLast, int turn) {
        List<String> parts =
                new ArrayList<>(entries.stream().map(Entry::part).distinct().toList());
        Collections.rotate(parts, turn);
        return entries.stream()
                .sorted(Comparator.comparing((Entry entry) -> !leftLast.contains(entry.name()))
                        .thenComparing(entry -> parts.indexOf(entry.part())))
                .toList();
    }

    Result run(List<Entry> entries) throws IOException, InterruptedException, ExecutionException {
        waiting.addAll(entries);
        Map<Entry, Outcome> outcomes = new LinkedHashMap<>();
        for (startWhatFits(); !running.isEmpty(); startWhatFits()) {
            Map.Entry<Entry, Outcome> ended = ends.take().get();
            running.remove(ended.getKey());
            outcomes.put(ended.getKey(), ended.getValue());
        }
        List<Entry> repeated = new ArrayList<>();
        for (Entry entry : entries) {
            if (outcomes.get(entry) == Outcome.OUT_OF_TIME && elapsed.get().compareTo(END) < 0) {
                repeated.add(entry);
                outcomes.put(entry, runner.run(entry, 2, limit(entry)));
            }
        }
        return new Result(outcomes, repeated, waiting);
    }

    private void startWhatFits() {
        for (Entry entry : List.copyOf(waiting)) {
            if (elapsed.get().compareTo(LAST_START) < 0 && fits(entry)) {
                waiting.remove(entry);
                running.add(entry);
                Duration limit = limit(entry);
                var unused = ends.submit(() -> Map.entry(entry, runner.run(entry, 1, limit)));
            }
        }
    }

    /** Tests with processes wait much of their time, and the simulations take the cores meanwhile. */
    private boolean fits(Entry entry) {
        if (entry.isTimed() || running.stream().anyMatch(Entry::isTimed)) {
            return running.isEmpty();
        }
        long alike = running.stream()
                .filter(other -> other.isSimulated() == entry.isSimulated())
                .count();
        return alike < (entry.isSimulated() ? cores : cores + 1);
    }

    /** A simulation gets only idle time, so its duration says nothing. */
    private Duration limit(Entry entry) {
        Duration rest = END.minus(elapsed.get());
        return entry.isSimulated() || rest.compareTo(CLASS_LIMIT) < 0 ? rest : CLASS_LIMIT;
    }
}
