package io.moldau.protocol.runtime.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers the priority of a thread. On Linux the JVM ignores {@link Thread#setPriority}, so this class runs {@code
 * renice}.
 */
public final class ThreadPriority {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadPriority.class);

    /**
     * About a tenth of a normal thread's share of a busy core. A thread with an even smaller share would take long to
     * reach a safepoint, and all loops wait for that at each garbage collection.
     */
    private static final String NICENESS = "10";

    private ThreadPriority() {}

    /** Makes threads that yield the processor to all others. Each takes a few milliseconds before its first work. */
    public static ThreadFactory low(ThreadFactory threads) {
        return worker -> threads.newThread(() -> {
            lower();
            worker.run();
        });
    }

    /**
     * Lowers the priority of the calling thread for good, where the system allows it. Blocks for a few milliseconds.
     */
    private static void lower() {
        try {
            String threadId = String.valueOf(
                    Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
            int exitCode = new ProcessBuilder("renice", "-n", NICENESS, "-p", threadId)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
            if (exitCode != 0) {
                throw new IOException("renice exits with " + exitCode);
            }
        } catch (IOException e) {
            LOG.info(
                    "thread {} may keep its normal priority: {}",
                    Thread.currentThread().getName(),
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
