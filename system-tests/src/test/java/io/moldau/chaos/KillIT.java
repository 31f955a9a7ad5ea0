package io.moldau.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.chaos.history.Checker;
import io.moldau.chaos.history.History;
import io.moldau.chaos.traffic.Reader;
import io.moldau.chaos.traffic.Writer;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * kill -9 under load, several times, each after a random number of acknowledged records. The page cache survives: every
 * acknowledged record must be in the log at the end, in order, once.
 */
class KillIT {

    private static final int KILLS = Integer.getInteger("moldau.kills", 2);
    private static final long SEED = TestSeed.get();
    private static final String TOPIC = "killed";
    private static final int PARTITIONS = 3;
    private static final int MAX_RECORDS_BETWEEN_KILLS = 3_000;
    private static final Pattern RECOVERY = Pattern.compile("recovered " + TOPIC + "-\\d");

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.underTest(BrokerProcess::withQuickRestarts);

    @Test
    void noAcknowledgedRecordIsLost() throws Exception {
        Random chance = new Random(SEED);
        createTopic();
        History history = new History();
        List<Writer> writers = List.of(writer(1, "all", history), writer(2, "all", history), writer(3, "1", history));
        Reader live = new Reader(1, BROKER.bootstrap(), TOPIC, PARTITIONS, history).start();
        for (int kill = 0; kill < KILLS; kill++) {
            awaitRecords(writers, 1 + chance.nextInt(MAX_RECORDS_BETWEEN_KILLS));
            BROKER.broker().kill9();
            BROKER.broker().start();
        }
        awaitRecords(writers, 1);
        for (Writer writer : writers) {
            writer.finish();
        }
        live.finish();
        new Reader(2, BROKER.bootstrap(), TOPIC, PARTITIONS, history).readToEnd();

        assertThat(new Checker(history, 2).check()).as("seed " + SEED).isEmpty();
        assertThat(RECOVERY.matcher(BROKER.broker().output()).results().count())
                .as("recovered partitions in the broker's log")
                .isEqualTo((long) KILLS * PARTITIONS);
        System.out.printf(
                "KillIT: %d kills, %d writes, %d reads, no anomaly%n",
                KILLS, history.writes().size(), history.reads().size());
    }

    /** With an id that outlasts a boot, a broker takes a power cut for a kill, and leads without the lost records. */
    @Test
    @EnabledOnOs(OS.LINUX)
    @EnabledIfSystemProperty(named = "moldau.broker.under.test", matches = "moldau")
    void theLogDirectoryNamesTheBootOfTheKernel() throws IOException {
        String bootId = Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
        Path stored = BROKER.broker().data().resolve(ShutdownMarker.BOOT_NAME);

        Awaitility.await("a boot id").atMost(Limits.HANG).until(() -> Files.exists(stored));
        assertThat(stored).hasContent(bootId);
    }

    private static Writer writer(int id, String acks, History history) {
        return new Writer(id, BROKER.bootstrap(), TOPIC, PARTITIONS, acks, history, SEED + id).start();
    }

    /** Waits until this many more records have been acknowledged, and every writer has made progress. */
    private static void awaitRecords(List<Writer> writers, long count) {
        long[] before = writers.stream().mapToLong(Writer::acknowledged).toArray();
        Awaitility.await("progress")
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    long total = 0;
                    boolean all = true;
                    for (int i = 0; i < before.length; i++) {
                        long progress = writers.get(i).acknowledged() - before[i];
                        total += progress;
                        all &= progress > 0;
                    }
                    return all && total >= count;
                });
    }

    /** Small segments, so that some kills hit the roll of a segment. */
    private static void createTopic() throws Exception {
        try (Admin admin = BROKER.admin()) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, PARTITIONS, (short) 1).configs(Map.of("segment.bytes", "1000000"))))
                    .all()
                    .get();
        }
    }
}
