package io.moldau.broker.log.file;

import com.sun.management.UnixOperatingSystemMXBean;
import io.moldau.broker.log.disk.OpenLogs;
import java.lang.management.ManagementFactory;

/** What the operating system allows this process; read when the first log is used. */
final class ProcessLimits {
    /** The active segment and its two indexes. */
    private static final int FILES_PER_LOG = 3;

    /** Each maps two indexes, and Linux allows a process 65,530 mappings by default. */
    private static final int MAX_MAPPED_LOGS = 20_000;

    /**
     * The active logs get half of the descriptors. Their mapped indexes, a third of all, do not count as open files, and
     * readers stop at five twelfths. That leaves a quarter to connections.
     */
    static final OpenLogs OPEN_LOGS = new OpenLogs(
            (int) Math.min(MAX_MAPPED_LOGS, descriptors() / 2 / FILES_PER_LOG), ChannelFile.OPEN::get, (int)
                    Math.min(Integer.MAX_VALUE, descriptors() / 3));

    private ProcessLimits() {}

    private static long descriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        && unix.getMaxFileDescriptorCount() > 0
                ? unix.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }
}
