package io.moldau.compat.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.compat.PrometheusText;
import io.moldau.compat.tools.ToolRun;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Apache's tools of version 4.3.1 and Moldau's own, in the life of one share group. */
@Tag("chaos")
class ShareToolsIT {
    private static final int HTTP_PORT = Ports.free();
    private static final String SHARE = "kafka-share-groups ";
    private static final String CONSUME = "kafka-console-share-consumer --topic jobs --group workers ";
    private static final String CONFIGS = "kafka-configs --entity-type groups --entity-name workers ";

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(
            BrokerKind.MOLDAU,
            broker -> broker.with("moldau.share.version", "1")
                    .with("moldau.http.port", Integer.toString(HTTP_PORT))
                    .with("group.share.max.record.lock.duration.ms", "600000"));

    /** Steps for Apache's tools, each with patterns for lines of its output. */
    private final List<Map.Entry<String, List<String>>> script = new ArrayList<>();

    private int runs;

    @Test
    void aQueueIsConsumedWatchedResetAndDeleted() throws Exception {
        moldau("topic create jobs --partitions 1");
        try (var producer = KafkaClients.at(BROKER.bootstrap()).producer()) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("jobs", "job-" + i)).get();
            }
        }
        moldau("group reset readers --topic jobs --to beginning --execute");
        consume();
        Path release = BROKER.directory().resolve("release");
        ToolRun holder = start(List.of(CONSUME + "--max-messages 1 --command-property client.id=slow --formatter "
                + HoldingFormatter.class.getName() + " --formatter-property until=" + release));
        try {
            await().atMost(Limits.HANG)
                    .until(() -> moldau("group describe workers").contains("(client slow"));
            watchWithApachesTools();
            watchWithOurs();
        } finally {
            Files.createFile(release);
            assertThat(holder.results().get(0).exitCode()).isZero();
        }
        resetWithOurs();
        resetWithApachesTools();
        listWithoutTheFeature();
    }

    private static void listWithoutTheFeature() {
        moldau("group reset left --share --topic jobs --to beginning --execute");
        moldau("feature lower share.version");
        assertThat(moldau("top --interval 1")).contains("left Empty", "readers Empty 5");
    }

    private void consume() throws IOException {
        expect(
                CONFIGS
                        + "--alter --add-config share.auto.offset.reset=earliest,share.record.lock.duration.ms=600000,share.delivery.count.limit=9",
                "Completed updating config for group workers.");
        expect(
                CONFIGS + "--alter --delete-config share.delivery.count.limit",
                "Completed updating config for group workers.");
        expect(CONFIGS + "--alter --add-config share.auto.offset.reset=soon", "exit 1");
        expect(CONFIGS + "--describe", "share.auto.offset.reset=earliest .*");
        expect(CONFIGS + "--describe --all", "share.delivery.count.limit=5 .*");
        // The tool fetches all records at once, and releases the rest when it ends.
        String one =
                "--max-messages 1 --command-property share.acquire.mode=record_limit --command-property max.poll.records=1 ";
        expect(CONSUME + one + "--formatter-property print.offset=true", "Offset:0 job-0");
        expect(CONSUME + one + "--reject", "job-1");
        expect(CONSUME + one + "--release --formatter-property print.delivery=true", "Delivery:\\d job-2");
        run();
    }

    private void watchWithApachesTools() throws IOException {
        expect("kafka-groups --list", "readers Classic", "workers Share share");
        expect("kafka-groups --list --share", "workers Share share");
        expect("kafka-groups --list --group-type share", "workers Share share");
        expect("kafka-groups --list --protocol share", "workers Share share");
        expect("kafka-groups --list --consumer", "readers Classic");
        expect("kafka-consumer-groups --describe --all-groups", "readers jobs 0 0 5 5 .*");
        expect(SHARE + "--list", "workers");
        expect(SHARE + "--list --state stable", "workers Stable");
        expect(SHARE + "--describe --group workers", "workers jobs 0 2 3");
        expect(SHARE + "--describe --all-groups --offsets --verbose", "workers jobs 0 0 2 3");
        expect(SHARE + "--describe --group workers --members", "workers \\S+ /127.0.0.1 slow 1 jobs:0");
        expect(SHARE + "--describe --group workers --members --verbose", "workers \\S+ /127.0.0.1 slow 1 \\d+ jobs:0");
        expect(SHARE + "--describe --group workers --state", "workers \\S+ \\(\\d\\) Stable 1");
        expect(SHARE + "--describe --group workers --state --verbose", "workers \\S+ \\(\\d\\) Stable \\d+ \\d+ 1");
        expect(SHARE + "--describe --group readers", ".*readers is not a share group.*");
        expect(
                SHARE + "--reset-offsets --group workers --topic jobs --to-earliest --execute",
                ".*'workers' is not empty.*");
        expect(SHARE + "--delete-offsets --group workers --topic jobs", "jobs Error: .*has members.*");
        expect(SHARE + "--delete --group workers", ".*not (EMPTY|empty).*");
        run();
    }

    private void watchWithOurs() throws Exception {
        assertThat(moldau("group list")).contains("workers Stable share");
        assertThat(moldau("group describe workers"))
                .containsPattern("jobs 0 2 5 3 \\d+ 3\n")
                .containsPattern(
                        "jobs-0 is at offset 2, delivered \\d times: member \\S+ \\(client slow at /127.0.0.1\\) has held it for");
        assertThat(moldau("top --interval 1")).contains("workers Stable 3 0");
        assertThat(moldau("kafka-consumer-groups --describe --all-groups"))
                .contains("readers")
                .doesNotContain("workers");
        assertThat(moldau("kafka-configs --entity-type groups --describe"))
                .contains("share.auto.offset.reset=earliest");
        assertThat(moldau("invariants")).contains("invariants hold");
        assertThat(
                        query(
                                "select g.type, m.type, client_id, s.topic, a.partition, l.locks from groups g"
                                        + " join members m on m.group_id = g.group_id join subscriptions s on s.member_id = m.member_id"
                                        + " join share_assignments a on a.member_id = m.member_id join share_locks l on l.member_id = m.member_id"))
                .endsWith("share,share,slow,jobs,0,3");
        assertThat(query("select o.start_offset, done, lag, locks, oldest_state, oldest_left_ms > 0"
                        + " from share_offsets o join share_partitions p on p.start_offset = o.start_offset"))
                .endsWith("2,0,3,3,acquired,true");
        assertThat(query("select count(*) from assignments")).endsWith("\n0");
        await().atMost(Limits.HANG)
                .untilAsserted(() -> assertThat(PrometheusText.fetch(HTTP_PORT))
                        .containsPattern("kafka_consumergroup_lag\\{consumergroup=\"workers\".*} 3")
                        .containsPattern("(?i)inflightmessagecount\\{.*workers.*} 3")
                        .containsPattern("(?i)recordacknowledgements.*Reject.*} 1")
                        .containsPattern("group_count\\{protocol=\"share\"} 1"));
    }

    private void resetWithOurs() {
        moldau("group reset workers --to 1 --execute");
        assertThat(moldau("group describe workers")).contains("no members", "jobs 0 1 5 4 ");
        moldau("group reset fresh --share --topic jobs --to end --execute");
        assertThat(moldau("group list --type share")).contains("fresh Empty share");
        moldau("group delete fresh --topic jobs");
        assertThat(moldau("group describe fresh")).contains("has not begun");
        moldau("group delete fresh");
        assertThat(moldau("coordinator log --group workers"))
                .contains("share/workers/epoch epoch=", " client=slow topics=jobs ")
                .containsPattern("share/workers/state/\\S+:0 topic=jobs .* start=2 ranges=2-\\d:available:");
    }

    private void resetWithApachesTools() throws IOException {
        String reset = SHARE + "--reset-offsets --group workers ";
        expect(reset + "--topic jobs --to-earliest --dry-run", "workers jobs 0 0");
        expect(SHARE + "--describe --group workers", "workers jobs 0 1 4");
        expect(reset + "--all-topics --to-latest --execute", "workers jobs 0 5");
        expect(SHARE + "--describe --group workers", "workers jobs 0 5 0");
        expect(reset + "--topic jobs:0 --to-datetime 2020-01-01T00:00:00.000 --execute", "workers jobs 0 0");
        expect(
                CONSUME + "--max-messages 5 --timeout-ms 60000 --formatter-property print.delivery=true",
                "Delivery:1 job-0",
                "Delivery:1 job-4");
        expect(SHARE + "--delete-offsets --group workers --topic jobs", "jobs Successful");
        expect(SHARE + "--describe --group workers", ".*has no offset information.*");
        expect(SHARE + "--reset-offsets --group other --topic jobs --to-earliest --execute", "other jobs 0 0");
        expect(SHARE + "--delete --group workers", ".*\\('workers'\\) was successful.*");
        expect(SHARE + "--delete --all-groups", ".*\\('other'\\) was successful.*");
        run();
        assertThat(moldau("group list")).contains("readers").doesNotContain("share");
    }

    private void expect(String line, String... patterns) {
        script.add(Map.entry(line, List.of(patterns)));
    }

    /** Runs the expected lines in one JVM. */
    private void run() throws IOException {
        List<ToolRun.Result> results =
                start(script.stream().map(Map.Entry::getKey).toList()).results();
        SoftAssertions.assertSoftly(softly -> {
            for (int i = 0; i < script.size(); i++) {
                ToolRun.Result result = results.get(i);
                String output = words(String.join("\n", result.output())) + "\nexit " + result.exitCode();
                for (String line : script.get(i).getValue()) {
                    softly.assertThat(output).as(result.step()).containsPattern("(?m)^" + line + "$");
                }
            }
        });
        script.clear();
    }

    private ToolRun start(List<String> lines) throws IOException {
        runs++;
        return ToolRun.start(
                "4.3.1",
                BROKER.directory(),
                "tools-" + runs,
                lines.stream()
                        .map(line -> line + " --bootstrap-server " + BROKER.bootstrap())
                        .toList());
    }

    private static String moldau(String command) {
        return words(MoldauCommand.run(BROKER.bootstrap(), 0, command.split(" ", -1)));
    }

    private static String query(String sql) {
        return words(MoldauCommand.run(BROKER.bootstrap(), 0, "query", sql, "--format", "csv"));
    }

    private static String words(String output) {
        return output.lines().map(line -> line.strip().replaceAll("\\s+", " ")).collect(Collectors.joining("\n"));
    }
}
