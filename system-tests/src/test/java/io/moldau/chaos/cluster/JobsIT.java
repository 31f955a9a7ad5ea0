package io.moldau.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.cli.Moldau;
import io.moldau.cli.common.Console;
import io.moldau.process.BrokerKind;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands for scans and jobs, on three Moldau brokers and one of Apache Kafka. */
@Tag("chaos")
class JobsIT {
    private static final int KAFKA = 0;
    private static final int RECORDS = 20_000;

    private static Cluster cluster;

    @BeforeAll
    static void start() {
        cluster = Cluster.start("JobsIT", broker -> {}, 1, 2, 3);
        cluster.add(BrokerKind.KAFKA, KAFKA, broker -> {});
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String moldau(int status, String command) {
        return MoldauCommand.run(cluster.broker(2).bootstrap(), status, command.split(" ", -1));
    }

    /** Some values are large matches. */
    private static String value(int number) {
        return "order=" + number + ";" + "x".repeat(number % 3_000 == 1 ? 700_000 : 1_000);
    }

    /** Each record has its number as timestamp, and one of a hundred keys. */
    private static void fill(String topic, List<Integer> replicas, String codec, int records) throws Exception {
        try (Admin admin = cluster.admin();
                var producer = KafkaClients.at(cluster.bootstrap())
                        .with("compression.type", codec)
                        .with("batch.size", 200_000)
                        .with("linger.ms", 50)
                        .with("max.in.flight.requests.per.connection", 1)
                        .producer()) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))
                            .configs(Map.of("segment.bytes", "3000000", "retention.ms", "-1"))))
                    .all()
                    .get();
            for (var sent : IntStream.range(0, records)
                    .mapToObj(i -> producer.send(new ProducerRecord<>(topic, 0, (long) i, "key" + i % 100, value(i))))
                    .toList()) {
                sent.get();
            }
        }
    }

    @Test
    void aFollowerScansForAKafkaLeader() throws Exception {
        fill("shared", List.of(KAFKA, 2), "zstd", 3_000);
        await().atMost(Limits.HANG).until(() -> moldau(0, "topic count shared").equals("3000\n"));
        assertThat(moldau(0, "topic grep shared -i ORDER=4[23];").lines()).containsExactly(value(42), value(43));
        assertThat(moldau(0, "topic grep shared -c --in key ^key7$ --since 1970-01-01T00:00:02Z"))
                .isEqualTo("10\n");
        assertThat(moldau(2, "topic grep shared (")).contains("missing closing )");

        fill("foreign", List.of(KAFKA), "none", 1);
        assertThat(moldau(1, "topic count foreign")).contains("only on brokers that cannot scan");
    }

    @Test
    void aCompactedTopicHasWhatAConsumerReads() throws Exception {
        fill("compacted", List.of(2, 3), "none", 6_000);
        moldau(0, "topic alter compacted --config cleanup.policy=compact");
        await().atMost(Limits.HANG)
                .until(() -> moldau(0, "job list --all").matches("(?s).*compaction-2-\\d+ +succeeded.*"));
        String consumed = moldau(0, "consume compacted --from beginning --exit --verbose");
        assertThat(moldau(0, "topic grep compacted order --verbose")).isEqualTo(consumed);
        assertThat(Long.parseLong(moldau(0, "topic count compacted").strip()))
                .isEqualTo(consumed.lines().count())
                .isLessThan(6_000);
    }

    @Test
    void aScanSurvivesTheBrokerThatRunsIt() throws Exception {
        fill("orders", List.of(1, 2, 3), "none", RECORDS);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream killing = new PrintStream(output, true, UTF_8) {
            @Override
            public boolean checkError() {
                if (output.size() > 2_000_000 && cluster.broker(1).isAlive()) {
                    assertThat(moldau(0, "job list")).containsPattern("scan-1-\\d+ +running");
                    cluster.broker(1).kill9();
                }
                return super.checkError();
            }
        };
        Console console = new Console(InputStream.nullInputStream(), killing, System.err, Map.of(), false, false);
        assertThat(Moldau.run(console, "topic", "grep", "orders", "order", "--bootstrap", cluster.bootstrap()))
                .isZero();
        assertThat(cluster.broker(1).isAlive()).isFalse();
        cluster.broker(1).start();
        assertThat(output.toString(UTF_8).lines().map(String::hashCode).toList())
                .isEqualTo(IntStream.range(0, RECORDS)
                        .mapToObj(i -> value(i).hashCode())
                        .toList());
    }

    @Test
    void aReassignmentShowsItsProgressAndCanBeCancelled() throws Exception {
        fill("moving", List.of(2), "none", RECORDS);
        moldau(0, "partition reassign moving --to 3 --throttle 100000 --no-wait");
        String job = await().atMost(Limits.HANG)
                .until(
                        () -> Pattern.compile("reassignment-2-\\d+(?= +running +[1-9])")
                                .matcher(moldau(0, "job list")),
                        Matcher::find)
                .group();
        assertThat(moldau(0, "job show " + job)).contains("moving-0", "copy to broker 3");
        moldau(0, "job cancel " + job);
        await().atMost(Limits.HANG).until(() -> moldau(0, "job show " + job).contains("removed a new replica"));
        assertThat(moldau(1, "job cancel " + job)).contains("already ended");
    }
}
