package io.moldau.broker.log.file;

import com.sun.management.UnixOperatingSystemMXBean;
import io.moldau.broker.log.disk.OpenLogs;
import java.lang.management.ManagementFactory;

/** How this process shares the descriptors that the operating system allows it; read at the first use. Any thread. */
public final class ProcessLimits {
    /** The active segment and its two indexes. */
    private static final int FILES_PER_LOG = 3;

    /** Each maps two indexes, and Linux allows a process 65,530 mappings by default. */
    private static final int MAX_MAPPED_LOGS = 20_000;

    /** For the connections that a broker opens itself, its HTTP port, and plug-ins; an eighth of a lower limit. */
    private static final int MAX_OTHERS = 1024;

    /** Without those that the JVM has open already, and those for other uses. */
    private static final int SHARED = shared();

    /**
     * The active logs get half of the descriptors. Their mapped indexes, a third of all, do not count as open files, and
     * readers stop at five twelfths. That leaves a quarter to connections.
     */
    static final OpenLogs OPEN_LOGS =
            new OpenLogs(Math.min(MAX_MAPPED_LOGS, SHARED / 2 / FILES_PER_LOG), ChannelFile.OPEN::get, SHARED / 3);

    private ProcessLimits() {}

    /** How many connections a broker's listeners may have; at least 1. */
    public static int connections() {
        return Math.max(1, SHARED / 4);
    }

    private static int shared() {
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                && unix.getMaxFileDescriptorCount() > 0) {
            long limit = Math.min(Integer.MAX_VALUE, unix.getMaxFileDescriptorCount());
            return (int)
                    Math.max(limit / 4, limit - unix.getOpenFileDescriptorCount() - Math.min(MAX_OTHERS, limit / 8));
        }
        return Integer.MAX_VALUE;
    }
}
