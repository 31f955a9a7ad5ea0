package io.moldau.server;

import io.moldau.broker.metrics.MetricTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** How many bytes this process has read from disks and written to them, as Linux counts them. */
final class DiskTraffic {

    private static final Path COUNTERS = Path.of("/proc/self/io");

    /** Maps Kafka's metric names to Linux's counters. */
    private static final Map<String, String> NAMES =
            Map.of("linux-disk-read-bytes", "read_bytes: ", "linux-disk-write-bytes", "write_bytes: ");

    private DiskTraffic() {}

    /** Adds the two gauges; none where the counters do not exist. */
    static void register(MetricTable table) {
        if (Files.isReadable(COUNTERS)) {
            NAMES.forEach((name, counter) -> table.server("KafkaServer").gauge(name, () -> read(counter)));
        }
    }

    private static long read(String counter) {
        try {
            return Files.readAllLines(COUNTERS).stream()
                    .filter(line -> line.startsWith(counter))
                    .mapToLong(line -> Long.parseLong(line.substring(counter.length())))
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
