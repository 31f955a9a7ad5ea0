package io.moldau.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Processor time of processes on Linux. */
public final class CpuTime {

    /** Linux reports in hundredths of a second on every supported platform. */
    private static final double TICKS_PER_SECOND = 100;

    /** Positions of user and system time among the fields that follow the command's name. */
    private static final int USER = 11;

    private static final int SYSTEM = 12;

    private CpuTime() {}

    /** Seconds that a JVM has used so far, without its compiler threads. */
    public static double secondsWithoutCompilers(long pid) throws IOException {
        long nanos = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
                    nanos += Long.parseLong(
                            Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
                }
            }
        }
        return secondsOf(List.of(pid)) - nanos / 1e9;
    }

    /** Seconds that these processes have used so far, in user and system mode. */
    public static double secondsOf(Collection<Long> pids) throws IOException {
        long ticks = 0;
        for (long pid : pids) {
            String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            // The name is in parentheses and may hold blanks and parentheses itself.
            List<String> fields =
                    List.of(stat.substring(stat.lastIndexOf(')') + 2).split(" "));
            ticks += Long.parseLong(fields.get(USER)) + Long.parseLong(fields.get(SYSTEM));
        }
        return ticks / TICKS_PER_SECOND;
    }
}
