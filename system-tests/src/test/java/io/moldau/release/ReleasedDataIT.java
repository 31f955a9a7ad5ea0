package io.moldau.release;

import static io.moldau.release.Orders.ORDERS;
import static io.moldau.release.Orders.PAYMENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A broker starts on all that a broker of each release has left on its disk, the nodes of its embedded ZooKeeper
 * included, and serves all of it without a warning.
 */
class ReleasedDataIT {

    private static final String SAMPLE = "data.zip";
    private static final String BACKUP = "data.backup";

    /** Any error, and a warning of what reads stored data; others warn of a busy machine, too. */
    private static final String COMPLAINT = ".*] (ERROR .*|WARN .*\\(io\\.moldau\\.broker\\.(log|coordinator)\\..*)";

    private final BrokerProcess broker = new BrokerProcess(
                    BrokerKind.MOLDAU, BrokerFixture.freshDirectory("ReleasedData"))
            .with("offsets.retention.minutes", Integer.toString(Integer.MAX_VALUE));
    private final Operator operator = new Operator(broker);

    ReleasedDataIT() throws IOException {
        Orders.configure(broker);
    }

    @AfterEach
    void stop() {
        broker.close();
        broker.assertNoDefect();
    }

    @Test
    @EnabledIfSystemProperty(named = "moldau.release", matches = ".+")
    void recordsTheSampleOfThisRelease() throws Exception {
        broker.start();
        operator.run("topic create", Orders.inSmallSegments(ORDERS));
        Orders.write(broker);
        operator.run("topic create", Orders.inSmallSegments(PAYMENTS));
        Orders.transact(broker);
        operator.fillStore();
        awaitCheckpoints();
        broker.stop();
        Orders.leaveStray(broker);
        broker.start();
        operator.run("topic create", "gone");
        operator.json("-stray", "log strays");
        operator.run("metadata backup", broker.directory().resolve(BACKUP).toString());
        awaitCheckpoints();
        broker.stop();
        Path sample = Releases.recording().orElseThrow().resolve(SAMPLE);
        pack(sample);
        assertThat(sample).isNotEmptyFile();
    }

    static List<Path> samples() throws IOException {
        return Releases.files(SAMPLE);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void opensTheSampleOf(Path sample) throws Exception {
        boolean isFirst = sample.endsWith("0.1.0/" + SAMPLE); // without transactions, ACLs, users, quotas and rules
        unpack(sample);
        SortedMap<Path, byte[]> logs = files(".*/(orders|payments)-0/\\d+\\.(log|index|timeindex|txnindex)");
        assertThat(logs).hasSizeGreaterThanOrEqualTo(6);
        operator.run("log verify", broker.data().toString());
        if (Files.exists(broker.directory().resolve(BACKUP))) {
            checkBackup();
        }

        broker.start();
        checkOrders();
        checkRecovery(isFirst);
        if (!isFirst) {
            checkTransactions();
            checkStore();
        }
        broker.stop();

        assertThat(broker.output().lines().filter(line -> line.matches(COMPLAINT)))
                .allMatch(line -> line.contains("stray"));
        logs.forEach((file, content) -> assertThat(file).hasBinaryContent(content));
    }

    private void checkBackup() throws IOException {
        Path file = broker.directory().resolve(BACKUP);
        var backup = RecoveryFile.BACKUP.decode(BACKUP, Files.readAllBytes(file));
        assertThat(RecoveryFile.treeOf(backup))
                .containsKeys(
                        "/brokers/topics/orders", "/config/users/alice", "/kafka-acl/Topic/orders", "/moldau/rules");
        assertThat(file).hasBinaryContent(RecoveryFile.BACKUP.encode(backup));
    }

    private void checkOrders() {
        assertThat(operator.json("orders", "topic describe", "orders"))
                .contains("\"segment.bytes\":\"1024\"", "\"retention.ms\":\"-1\"", "\"in_sync\":[1]");
        try (var consumer = Orders.consumer(broker, "billing")) {
            assertThat(consumer.committed(Set.of(ORDERS))).containsEntry(ORDERS, Orders.BILLED);
            List<ConsumerRecord<byte[], byte[]>> read = read(consumer, ORDERS);
            assertThat(read).hasSameSizeAs(Orders.RECORDS);
            for (int offset = 0; offset < read.size(); offset++) {
                ProducerRecord<byte[], byte[]> written = Orders.RECORDS.get(offset);
                assertThat(read.get(offset))
                        .returns((long) offset, ConsumerRecord::offset)
                        .returns(written.timestamp(), ConsumerRecord::timestamp)
                        .returns(written.key(), ConsumerRecord::key)
                        .returns(written.value(), ConsumerRecord::value)
                        .returns(written.headers(), ConsumerRecord::headers);
                assertThat(consumer.offsetsForTimes(Map.of(ORDERS, written.timestamp())))
                        .extractingByKey(ORDERS)
                        .returns((long) offset, found -> found.offset());
            }
        }
    }

    /** A checkpoint of format 3 spares its coordinator the log; one of format 2 gives way to a new one. */
    private void checkRecovery(boolean hasFormat2) throws IOException {
        for (JsonNode coordinator : awaitCheckpoints()) {
            assertThat(coordinator.path("replayed").asLong(-1))
                    .as("the records replayed by %s", coordinator)
                    .isEqualTo(hasFormat2 ? coordinator.path("end").asLong() : 0);
        }
    }

    /** Waits until checkpoints cover the logs of the coordinators, and returns their descriptions. */
    private JsonNode awaitCheckpoints() {
        return await().atMost(Limits.HANG)
                .pollInSameThread()
                .until(
                        () -> new JsonMapper().readTree(operator.json("active", "coordinator describe")),
                        all -> all.findValues("tail").stream().allMatch(tail -> tail.asLong(-1) == 0));
    }

    private void checkTransactions() {
        try (var consumer = Orders.consumer(broker, "paying")) {
            assertThat(consumer.committed(Set.of(ORDERS))).containsEntry(ORDERS, Orders.PAID);
            assertThat(read(consumer, PAYMENTS))
                    .extracting(record -> new String(record.value(), UTF_8))
                    .containsExactly("good");
        }
        assertThat(operator.json("till", "txn list")).contains("\"state\":\"CompleteAbort\"");
    }

    private void checkStore() {
        assertThat(operator.json("", "acl list")).contains("\"orders\"", "\"billing\"", "\"shop-\"", "User:alice");
        assertThat(operator.json("", "quota list")).contains("\"shop\"", ":1000000}", "\"192.0.2.1\"", ":50}");
        assertThat(operator.json("", "user list")).contains("alice", "SCRAM-SHA-256", "SCRAM-SHA-512");
        assertThat(operator.json("replicated", "rules list")).contains("shop.rules");
        if (Files.exists(broker.directory().resolve(BACKUP))) { // the release that brought backups brought strays
            assertThat(operator.json("", "log strays"))
                    .contains("\"topic\":\"gone\"", "\"end_offset\":1,", "\"in_place\":false");
        }
    }

    private static List<ConsumerRecord<byte[], byte[]>> read(
            KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
        consumer.assign(Set.of(partition));
        consumer.seekToBeginning(Set.of(partition));
        long end = consumer.endOffsets(Set.of(partition)).getOrDefault(partition, -1L);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        await().atMost(Limits.HANG).pollInSameThread().until(() -> {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            return consumer.position(partition) == end;
        });
        return records;
    }

    /** The files whose paths below the broker's directory match. */
    private SortedMap<Path, byte[]> files(String pattern) throws IOException {
        SortedMap<Path, byte[]> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(broker.directory())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (broker.directory().relativize(file).toString().matches(pattern)) {
                    found.put(file, Files.readAllBytes(file));
                }
            }
        }
        return found;
    }

    private void pack(Path sample) throws IOException {
        Files.createDirectories(sample.getParent());
        try (var zip = new ZipOutputStream(Files.newOutputStream(sample))) {
            // ZooKeeper's configuration has absolute paths, and each start writes another.
            for (var file : files("data(?!.*zookeeper\\.configuration).*").entrySet()) {
                ZipEntry entry = new ZipEntry(
                        broker.directory().relativize(file.getKey()).toString());
                entry.setTimeLocal(LocalDateTime.of(2000, 1, 1, 0, 0));
                zip.putNextEntry(entry);
                zip.write(file.getValue());
            }
        }
    }

    private void unpack(Path sample) throws IOException {
        try (var zip = new ZipInputStream(Files.newInputStream(sample))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = broker.directory().resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
