package io.moldau.cli.diagnosis;

import io.moldau.admin.LogDirDescription;
import io.moldau.cli.common.Failure;
import io.moldau.report.health.MachineFacts;
import io.moldau.report.health.MachineFacts.BrokerProcess;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the limits of this machine and of the brokers on it from Linux's {@code /proc}. */
final class MachineReader {

    private static final Pattern MAX_FILES = Pattern.compile("(?m)^Max open files\\s+(\\d+)");
    private static final Pattern SWAPPED = Pattern.compile("(?m)^VmSwap:\\s+(\\d+) kB");
    private static final Pattern MEMORY = Pattern.compile("(?m)^MemTotal:\\s+(\\d+) kB");
    private static final Pattern NUMBER = Pattern.compile("^(\\d+)");
    private static final Pattern CONTROL_GROUP = Pattern.compile("(?m)^\\d+:(|memory):(/.*)$");
    private static final Pattern HEAP_SHARE = Pattern.compile("-XX:MaxRAMPercentage=(\\d+(?:\\.\\d+)?)");
    private static final Pattern HEAP = Pattern.compile("-Xmx(\\d+)([kmgKMG]?)");

    /** The command lines of Kafka's and Moldau's brokers; arguments end with a zero byte. */
    private static final Pattern BROKER =
            Pattern.compile("\0(kafka\\.Kafka|io\\.moldau\\.cli\\.Moldau\0(kafka\\.Kafka|broker\0start|dev))\0");

    private final Path proc;

    MachineReader(Path proc) {
        this.proc = proc;
    }

    /**
     * Reads everything that the checks need.
     *
     * @param directories of all brokers: those that exist on this machine count
     * @throws Failure if this is not Linux
     */
    MachineFacts read(List<LogDirDescription> directories) {
        if (!Files.isReadable(proc.resolve("meminfo"))) {
            throw new Failure("--local needs Linux, whose limits are in " + proc);
        }
        List<LogDirDescription> here = directories.stream()
                .filter(directory -> Files.isDirectory(Path.of(directory.path())))
                .toList();
        String temporary = System.getProperty("java.io.tmpdir");
        return new MachineFacts(
                brokers(),
                memoryBytes(),
                number(NUMBER, "sys/vm/max_map_count", Long.MAX_VALUE / 100),
                here.stream()
                        .mapToLong(directory -> directory.replicas().size())
                        .sum(),
                here.stream()
                        .map(LogDirDescription::path)
                        .filter(path -> Path.of(path).startsWith(temporary))
                        .toList());
    }

    private long memoryBytes() {
        return number(MEMORY, "meminfo", Long.MAX_VALUE >> 12) << 10;
    }

    private List<BrokerProcess> brokers() {
        try (Stream<Path> processes = Files.list(proc)) {
            return processes
                    .map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("\\d+")
                            && BROKER.matcher(text(name + "/cmdline")).find())
                    .map(this::broker)
                    .toList();
        } catch (IOException e) {
            throw new Failure("cannot list the processes in " + proc + ": " + e.getMessage(), e);
        }
    }

    private BrokerProcess broker(String pid) {
        long limit = memoryLimit(pid);
        return new BrokerProcess(
                Long.parseLong(pid),
                openFiles(pid),
                number(MAX_FILES, pid + "/limits", Long.MAX_VALUE / 100),
                text(pid + "/maps").lines().count(),
                number(SWAPPED, pid + "/status", 0) << 10,
                heap(text(pid + "/cmdline"), Math.min(limit, memoryBytes())),
                limit);
    }

    /** The lowest limit of the process's control group and those above it, in either version of control groups. */
    private long memoryLimit(String pid) {
        long limit = Long.MAX_VALUE;
        for (Matcher line = CONTROL_GROUP.matcher(text(pid + "/cgroup")); line.find(); ) {
            boolean isUnified = line.group(1).isEmpty();
            String root = proc.resolveSibling(isUnified ? "sys/fs/cgroup" : "sys/fs/cgroup/memory")
                    .toString();
            for (Path group = Path.of(line.group(2)); group != null; group = group.getParent()) {
                String file = root + group + (isUnified ? "/memory.max" : "/memory.limit_in_bytes");
                limit = Math.min(limit, number(NUMBER, file, Long.MAX_VALUE));
            }
        }
        return limit;
    }

    private long openFiles(String pid) {
        try (Stream<Path> files = Files.list(proc.resolve(pid).resolve("fd"))) {
            return files.count();
        } catch (IOException e) {
            return 0; // a process of another user
        }
    }

    /** The last -Xmx counts, as it does for the JVM; without one, the share of the memory that containers often name. */
    private static long heap(String commandLine, long memoryBytes) {
        long bytes = 0;
        for (Matcher share = HEAP_SHARE.matcher(commandLine); share.find(); ) {
            bytes = (long) (memoryBytes * Double.parseDouble(share.group(1)) / 100);
        }
        for (Matcher matcher = HEAP.matcher(commandLine); matcher.find(); ) {
            int shift = switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
                case "k" -> 10;
                case "m" -> 20;
                case "g" -> 30;
                default -> 0;
            };
            bytes = Long.parseLong(matcher.group(1)) << shift;
        }
        return bytes;
    }

    private long number(Pattern pattern, String file, long otherwise) {
        Matcher matcher = pattern.matcher(text(file));
        return matcher.find() ? Long.parseLong(matcher.group(1)) : otherwise;
    }

    /**
     * Empty when the process has ended, or belongs to another user. The first read has to fetch the whole value: the
     * kernel returns nothing to a second one, and Files.readString begins with one byte for a file of size 0.
     */
    private String text(String file) {
        try (InputStream in = new FileInputStream(proc.resolve(file).toFile())) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }
}
