package io.moldau.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.MeasuredCluster.Run;
import io.moldau.process.Limits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * A consumer that reads a topic of one broker from its disk, as fast as it can. It has a process of its own, which gets
 * the processor only when nothing else wants it, as if it ran on another machine. Needs Linux. Used by one thread.
 */
final class OldRecordsReader implements AutoCloseable {

    /** What the broker has read from its disk during a run. */
    record Result(Run run, long diskBytes) {}

    private final long brokerPid;
    private final Path data;
    private final String topic;
    private final Workload written;
    private final Process process;
    private final BufferedReader answers;

    /** Writes the topic, starts the consumer, and lets it read a quarter of the topic, for its compiler. */
    OldRecordsReader(MeasuredCluster cluster, Workload written) throws Exception {
        int broker = cluster.brokers().ids().get(0);
        this.brokerPid = cluster.brokers().pid(broker);
        this.data = cluster.brokers().data(broker);
        this.written = written;
        this.topic = cluster.createTopic(written.partitions(), Map.of());
        cluster.produce(topic, written);
        this.process = new ProcessBuilder(
                        "chrt",
                        "--idle",
                        "0",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-Dlogback.configurationFile=logback-clients.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OldRecordsReader.class.getName(),
                        cluster.brokers().bootstrap(),
                        topic,
                        Integer.toString(written.partitions()),
                        Integer.toString(written.records() / 4))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        this.answers = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8));
        answer();
    }

    /** Evicts the topic from the page cache, and makes a run while the consumer reads it from its start. */
    Result beside(Callable<Run> trial) throws Exception {
        evict();
        long diskBefore = diskBytes();
        toggle();
        Run run = trial.call();
        long records = toggle();
        var result = new Result(run, diskBytes() - diskBefore);
        assertThat(records).as("records read: some, and not all").isBetween(1L, written.records() - 1L);
        assertThat(result.diskBytes())
                .as("bytes from the disk")
                .isGreaterThan(records * written.recordBytes() * 9 / 10);
        return result;
    }

    private void evict() throws IOException, InterruptedException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(data)) {
            files = all.filter(file -> data.relativize(file).toString().startsWith(topic + "-"))
                    .filter(Files::isRegularFile)
                    .toList();
        }
        for (Path file : files) {
            try (FileChannel channel = FileChannel.open(file)) {
                channel.force(true);
            }
            Process dd = new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0", "status=none")
                    .inheritIO()
                    .start();
            assertThat(dd.waitFor()).as("the exit code of dd").isZero();
        }
    }

    private long diskBytes() throws IOException {
        return Files.readAllLines(Path.of("/proc/" + brokerPid + "/io")).stream()
                .filter(line -> line.startsWith("read_bytes: "))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                .sum();
    }

    /** Starts or stops the consumer; returns the records that it has read since its start. */
    private long toggle() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return answer();
    }

    private long answer() throws IOException {
        return Long.parseLong(Objects.requireNonNull(answers.readLine(), "the consumer has ended"));
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Arguments: bootstrap servers, topic, partitions, records of the first pass. Each byte of the input starts or stops the reading. */
    public static void main(String[] args) throws IOException {
        List<TopicPartition> partitions = IntStream.range(0, Integer.parseInt(args[2]))
                .mapToObj(partition -> new TopicPartition(args[1], partition))
                .toList();
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "fetch.max.wait.ms", 5);
        try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            for (int left = Integer.parseInt(args[3]); left > 0; ) {
                left -= consumer.poll(Limits.HANG).count();
            }
            System.out.println(0);
            while (System.in.read() >= 0) {
                consumer.seekToBeginning(partitions);
                long records = consumer.poll(Limits.HANG).count();
                System.out.println(records);
                while (System.in.available() == 0) {
                    records += consumer.poll(Duration.ofMillis(10)).count();
                }
                int unused = System.in.read();
                System.out.println(records);
            }
        }
    }
}
