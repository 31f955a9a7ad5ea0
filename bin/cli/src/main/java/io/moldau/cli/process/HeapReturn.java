package io.moldau.cli.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Gives the free part of the heap back to the operating system once a burst is over, for the page cache. G1 shrinks the
 * heap only in a marking cycle, which an idle broker never reaches, and leaves up to 70 % of it free. Its own periodic
 * cycles would mark all replicas again and again. Owned by a thread of its own.
 */
final class HeapReturn {
    /** More than the young generation, which any steady load touches again after a return. */
    static final long MIN_GAIN_BYTES = 96L << 20;

    private static final long INTERVAL_SECONDS = 5;
    private static final Path STATUS = Path.of("/proc/self/status");
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";

    /** The least resident memory since the last return. */
    private long lowestBytes;

    private long collections;

    HeapReturn(long residentBytes) {
        this.lowestBytes = residentBytes;
    }

    /** Watches this process from now on. Does nothing but on Linux, with G1, and with cycles that do not stop it. */
    static void start() {
        Thread thread = new Thread(HeapReturn::watch, "heap-return");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Takes the readings of one interval.
     *
     * @param spareBytes how far the heap could shrink
     * @param collectionsNow the collections since the start
     * @return whether to shrink the heap now
     */
    boolean isDue(long residentBytes, long spareBytes, long collectionsNow) {
        boolean isCalm = collectionsNow - collections <= 1;
        collections = collectionsNow;
        boolean isDue = isCalm && spareBytes >= MIN_GAIN_BYTES && residentBytes - lowestBytes >= MIN_GAIN_BYTES;
        lowestBytes = isDue ? Long.MAX_VALUE : Math.min(lowestBytes, residentBytes);
        return isDue;
    }

    private static void watch() {
        try {
            var state = new HeapReturn(residentBytes());
            TimeUnit.SECONDS.sleep(INTERVAL_SECONDS);
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            while (jvm != null && isWanted(jvm)) {
                MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
                long spareBytes = heap.getCommitted() - Math.max(heap.getUsed(), heap.getInit());
                if (state.isDue(residentBytes(), spareBytes, collections())) {
                    shrink(jvm);
                }
                TimeUnit.SECONDS.sleep(INTERVAL_SECONDS);
            }
        } catch (IOException | IllegalArgumentException | InterruptedException e) {
            LoggerFactory.getLogger(HeapReturn.class).debug("the heap is left to the JVM: {}", e.toString());
        }
    }

    /** An operator who sets one of the ratios has chosen how the heap shrinks. */
    private static boolean isWanted(HotSpotDiagnosticMXBean jvm) {
        return Stream.of("UseG1GC", "ExplicitGCInvokesConcurrent")
                        .allMatch(name ->
                                Boolean.parseBoolean(jvm.getVMOption(name).getValue()))
                && Stream.of(MIN_FREE, MAX_FREE)
                        .map(name -> jvm.getVMOption(name).getOrigin())
                        .allMatch(origin -> origin == VMOption.Origin.DEFAULT || origin == VMOption.Origin.MANAGEMENT);
    }

    /** The low ratios hold for one cycle only: in so tight a heap G1 would begin a cycle at every collection. */
    private static void shrink(HotSpotDiagnosticMXBean jvm) {
        String min = jvm.getVMOption(MIN_FREE).getValue();
        String max = jvm.getVMOption(MAX_FREE).getValue();
        jvm.setVMOption(MIN_FREE, "0");
        jvm.setVMOption(MAX_FREE, "10");
        System.gc();
        jvm.setVMOption(MAX_FREE, max);
        jvm.setVMOption(MIN_FREE, min);
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    private static long residentBytes() throws IOException {
        for (String line : Files.readAllLines(STATUS)) {
            if (line.startsWith("VmRSS:")) {
                return Long.parseLong(line.replaceAll("\\D", "")) << 10;
            }
        }
        throw new IOException(STATUS + " has no VmRSS");
    }
}
