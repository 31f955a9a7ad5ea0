package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.function.Supplier;

/** A limit on work that does not depend on how busy the machine is. */
public final class ProcessorTime {

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private ProcessorTime() {}

    /** Returns the result of {@code work}; fails if this thread needs more processor time for it than {@code limit}. */
    public static <T> T within(Duration limit, Supplier<T> work) {
        long beforeNs = THREADS.getCurrentThreadCpuTime();
        T result = work.get();
        assertThat(Duration.ofNanos(THREADS.getCurrentThreadCpuTime() - beforeNs))
                .as("processor time")
                .isLessThan(limit);
        return result;
    }
}
