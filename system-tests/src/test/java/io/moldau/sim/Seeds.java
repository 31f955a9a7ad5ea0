package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs the seeds that the system properties name; {@link SimulationTest} lists them. */
final class Seeds {

    private static final int ONE_QUORUM_IN = Integer.getInteger("sim.quorum.every", 11);
    private static final long MINUTES = Long.getLong("sim.minutes", 0);
    static final int MAX_FAULTS = Integer.getInteger("sim.faults", Integer.MAX_VALUE);

    /** A machine may have more processors than the heap has room for clusters. */
    private static final long HEAP_BYTES_PER_RUN = 32 << 20;

    private Seeds() {}

    static boolean isOnQuorum(long seed) {
        return seed % ONE_QUORUM_IN == 0;
    }

    /** Runs the one seed that is asked for, or else so many; throws the first failure after the last run. */
    static void run(String name, int seeds, LongFunction<Run> ofSeed) throws InterruptedException, ExecutionException {
        Long seed = Long.getLong("sim.seed");
        if (seed != null) {
            ofSeed.apply(seed).run();
        } else {
            runMany(name, seeds, ofSeed);
        }
    }

    private static void runMany(String name, int seeds, LongFunction<Run> ofSeed)
            throws InterruptedException, ExecutionException {
        long from = Long.getLong("sim.from", 1);
        long startCpuMs = cpuMs();
        Runtime jvm = Runtime.getRuntime();
        int threads = (int) Math.min(jvm.availableProcessors(), jvm.maxMemory() / HEAP_BYTES_PER_RUN);
        long startNs = System.nanoTime();
        long endNs = startNs + TimeUnit.MINUTES.toNanos(MINUTES);
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        AtomicLong next = new AtomicLong(from);
        AtomicLong events = new AtomicLong();
        Queue<Long> stranded = new ConcurrentLinkedQueue<>();
        Queue<FailedRunException> failed = new ConcurrentLinkedQueue<>();
        List<Future<Integer>> results = new ArrayList<>();
        for (int thread = 0; thread < threads; thread++) {
            results.add(pool.submit(() -> {
                int runs = 0;
                for (long seed = next.getAndIncrement();
                        MINUTES > 0 ? System.nanoTime() < endNs : seed < from + seeds;
                        seed = next.getAndIncrement()) {
                    Run simulation = ofSeed.apply(seed);
                    try {
                        simulation.run();
                    } catch (FailedRunException e) {
                        failed.add(e);
                        System.out.println(name + ": " + e.summary());
                    }
                    if (simulation.isStranded()) {
                        stranded.add(seed);
                    }
                    events.addAndGet(simulation.world().timeline().steps());
                    runs++;
                }
                return runs;
            }));
        }
        pool.shutdown();
        int runs = 0;
        for (Future<Integer> result : results) {
            runs += result.get();
        }
        double minutes = (System.nanoTime() - startNs) / 60e9;
        System.out.printf(
                "%s: %d seeds from %d on, %d events,  %.0f per minute, %d ms of CPU each;"
                        + " %d runs ended early: the whole ISR of a partition had lost writes%n",
                name, runs, from, events.get(), runs / minutes, (cpuMs() - startCpuMs) / runs, stranded.size());
        if (!failed.isEmpty()) {
            throw failed.element();
        }
        assertThat(stranded)
                .as("seeds that ended before the check of the clients")
                .hasSizeLessThanOrEqualTo(runs / 20);
    }

    private static long cpuMs() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toMillis();
    }
}
