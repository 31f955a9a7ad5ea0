package io.moldau.http;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import io.moldau.http.MetricsWriter.Family;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.util.List;

/** Writes the state of this JVM, with the names of Prometheus' own client for Java. */
final class JvmMetrics {

    private static final double MS_PER_SECOND = 1e3;
    private static final double NS_PER_SECOND = 1e9;

    private JvmMetrics() {}

    static void write(MetricsWriter out) {
        memory(out);
        collections(out);
        out.family("jvm_threads_current", Family.GAUGE, "Threads");
        out.sample("jvm_threads_current")
                .value(ManagementFactory.getThreadMXBean().getThreadCount());
        process(out);
    }

    private static void memory(MetricsWriter out) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        MemoryUsage heap = memory.getHeapMemoryUsage();
        MemoryUsage other = memory.getNonHeapMemoryUsage();
        out.family("jvm_memory_used_bytes", Family.GAUGE, "Used memory");
        out.sample("jvm_memory_used_bytes").label("area", "heap").value(heap.getUsed());
        out.sample("jvm_memory_used_bytes").label("area", "nonheap").value(other.getUsed());
        out.family("jvm_memory_max_bytes", Family.GAUGE, "Limit of the memory; -1 if there is none");
        out.sample("jvm_memory_max_bytes").label("area", "heap").value(heap.getMax());
        out.sample("jvm_memory_max_bytes").label("area", "nonheap").value(other.getMax());
        out.family("jvm_buffer_pool_used_bytes", Family.GAUGE, "Memory of buffers outside of the heap");
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            out.sample("jvm_buffer_pool_used_bytes")
                    .label("pool", pool.getName())
                    .value(pool.getMemoryUsed());
        }
    }

    private static void collections(MetricsWriter out) {
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        out.family("jvm_gc_collection_seconds", Family.SUMMARY, "Time spent in garbage collections");
        for (GarbageCollectorMXBean collector : collectors) {
            out.sample("jvm_gc_collection_seconds_count")
                    .label("gc", collector.getName())
                    .value(collector.getCollectionCount());
            out.sample("jvm_gc_collection_seconds_sum")
                    .label("gc", collector.getName())
                    .value(collector.getCollectionTime() / MS_PER_SECOND);
        }
    }

    private static void process(MetricsWriter out) {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        out.family("process_start_time_seconds", Family.GAUGE, "When the process started, in seconds since 1970");
        out.sample("process_start_time_seconds").value(runtime.getStartTime() / MS_PER_SECOND);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
            out.family("process_cpu_seconds_total", Family.COUNTER, "CPU time of all threads");
            out.sample("process_cpu_seconds_total").value(system.getProcessCpuTime() / NS_PER_SECOND);
        }
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            out.family("process_open_fds", Family.GAUGE, "Open file descriptors");
            out.sample("process_open_fds").value(unix.getOpenFileDescriptorCount());
            out.family("process_max_fds", Family.GAUGE, "Limit of open file descriptors");
            out.sample("process_max_fds").value(unix.getMaxFileDescriptorCount());
        }
    }
}
