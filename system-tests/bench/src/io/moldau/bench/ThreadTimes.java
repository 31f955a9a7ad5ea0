package io.moldau.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The processor time of each thread of some JVMs, from Linux's scheduler. The time of a whole process has steps of 10 ms,
 * which is too coarse for short runs. A thread that has ended is missing; brokers keep theirs while a load runs.
 *
 * @param nanos by the name and the id of a thread
 */
record ThreadTimes(Map<String, Long> nanos) {
    static final Pattern COMPILERS = Pattern.compile("^C. CompilerThre");
    static final Pattern COLLECTOR = Pattern.compile("^(GC Thread|G1 |VM Thread)");

    static ThreadTimes of(Collection<Long> pids) throws IOException {
        Map<String, Long> nanos = new HashMap<>();
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
                for (Path thread : threads.toList()) {
                    try {
                        nanos.put(
                                Files.readString(thread.resolve("comm")) + thread.getFileName(),
                                Long.parseLong(Files.readString(thread.resolve("schedstat"))
                                        .split(" ", 2)[0]));
                    } catch (IOException e) {
                        if (Files.exists(thread)) {
                            throw e;
                        }
                    }
                }
            }
        }
        return new ThreadTimes(nanos);
    }

    ThreadTimes since(ThreadTimes before) {
        Map<String, Long> used = new HashMap<>(nanos);
        used.replaceAll((thread, time) -> time - before.nanos.getOrDefault(thread, 0L));
        return new ThreadTimes(used);
    }

    double seconds() {
        return nanos.values().stream().mapToLong(Long::longValue).sum() / 1e9;
    }

    double secondsOf(Pattern names) {
        return nanos.entrySet().stream()
                        .filter(thread -> names.matcher(thread.getKey()).find())
                        .mapToLong(Map.Entry::getValue)
                        .sum()
                / 1e9;
    }
}
