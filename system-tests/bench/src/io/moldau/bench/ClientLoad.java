package io.moldau.bench;

import io.moldau.process.CpuTime;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The process of one client library in {@link ClientCost}. It runs the load that each line of its input names, and
 * answers with the seconds that passed and the processor seconds of the whole process, each per million records.
 */
final class ClientLoad {
    static final int PARTITIONS = 6;
    private static final int DISTINCT_RECORDS = 1 << 10;
    /** Reading is several times as fast as writing; one pass would be too short to measure. */
    private static final int READ_PASSES = 3;

    /** The records of one run. */
    enum Workload {
        SMALL("100 B", 100, 1_000_000, false),
        KEYED("100 B, keyed", 100, 1_000_000, true),
        LARGE("1 KB", 1_000, 200_000, false);

        final String label;
        private final int valueBytes;
        private final int records;
        private final boolean keyed;

        Workload(String label, int valueBytes, int records, boolean keyed) {
            this.label = label;
            this.valueBytes = valueBytes;
            this.records = records * Integer.getInteger("moldau.scale", 1);
            this.keyed = keyed;
        }
    }

    enum Direction {
        PRODUCE,
        CONSUME
    }

    private ClientLoad() {}

    /** Arguments: the {@link ClientLibrary}, the bootstrap servers. Input: lines of direction, workload and topic. */
    public static void main(String[] args) throws Exception {
        ClientLibrary library = ClientLibrary.valueOf(args[0]);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ", -1);
            Workload workload = Workload.valueOf(words[1]);
            if (Direction.valueOf(words[0]) == Direction.PRODUCE) {
                produce(library, args[1], words[2], workload);
            } else {
                consume(library, args[1], words[2], workload);
            }
        }
    }

    private static void produce(ClientLibrary library, String bootstrap, String topic, Workload workload)
            throws Exception {
        byte[][] keys = randomBytes(Long.BYTES);
        byte[][] values = randomBytes(workload.valueBytes);
        AtomicLong acknowledged = new AtomicLong();
        try (ClientLibrary.Writer writer = library.writer(bootstrap, topic, acknowledged::incrementAndGet)) {
            // Connects, and gets metadata and a producer id, before the measurement.
            writer.send(null, values[0]);
            writer.flush();
            acknowledged.set(0);
            measure(() -> {
                for (int sent = 0; sent < workload.records; sent += DISTINCT_RECORDS) {
                    send(writer, workload.keyed, keys, values, Math.min(DISTINCT_RECORDS, workload.records - sent));
                }
                writer.flush();
                if (acknowledged.get() != workload.records) {
                    throw new IllegalStateException("only " + acknowledged + " records were acknowledged");
                }
                return acknowledged.get();
            });
        }
    }

    private static void send(ClientLibrary.Writer writer, boolean keyed, byte[][] keys, byte[][] values, int count) {
        for (int i = 0; i < count; i++) {
            writer.send(keyed ? keys[i] : null, values[i]);
        }
    }

    /** Reads half of the topic, which both libraries have written: a fetch at its end would wait for more records. */
    private static void consume(ClientLibrary library, String bootstrap, String topic, Workload workload)
            throws Exception {
        long wantedBytes = (long) workload.records * workload.valueBytes;
        try (ClientLibrary.Reader reader = library.reader(bootstrap, topic)) {
            reader.rewind();
            read(reader, 1);
            measure(() -> {
                long bytes = 0;
                for (int pass = 0; pass < READ_PASSES; pass++) {
                    reader.rewind();
                    bytes += read(reader, wantedBytes);
                }
                return bytes / workload.valueBytes;
            });
        }
    }

    private static long read(ClientLibrary.Reader reader, long wantedBytes) {
        long bytes = 0;
        while (bytes < wantedBytes) {
            long polled = reader.poll();
            if (polled == 0) {
                throw new IllegalStateException("the topic has only " + bytes + " bytes of values");
            }
            bytes += polled;
        }
        return bytes;
    }

    /** @param load returns its number of records */
    private static void measure(Callable<Long> load) throws Exception {
        List<Long> self = List.of(ProcessHandle.current().pid());
        double cpuBefore = CpuTime.secondsOf(self);
        long startNs = System.nanoTime();
        double millions = load.call() / 1e6;
        double seconds = (System.nanoTime() - startNs) / 1e9;
        System.out.println(seconds / millions + " " + (CpuTime.secondsOf(self) - cpuBefore) / millions);
    }

    private static byte[][] randomBytes(int size) {
        byte[][] all = new byte[DISTINCT_RECORDS][size];
        Arrays.stream(all).forEach(new SplittableRandom(size)::nextBytes);
        return all;
    }
}
