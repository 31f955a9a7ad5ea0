package io.moldau.chaos.share;

import static io.moldau.chaos.share.WorkQueue.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.share.Deliveries.Letter;
import io.moldau.chaos.share.Deliveries.Place;
import io.moldau.chaos.share.WorkQueue.Client;
import io.moldau.config.RemoteConfig;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Other people's share consumers on one broker, with each kind of topic as their queue. */
class ShareConsumersIT {
    private static final int LIMIT = 3;
    private static final int LOCK_MS = 30_000;
    private static final List<String> SCRIPTS = List.of("a", "a", "la", "j", "a", "l", "lj");
    private static final Map<String, Object> COMPRESSED = Map.of("compression.type", "lz4", "linger.ms", 50);

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(BrokerKind.MOLDAU, ShareConsumersIT::configure);

    private final Map<Place, String> due = new HashMap<>();

    private static void configure(BrokerProcess broker) {
        try {
            Path bucket = Files.createDirectories(broker.directory().resolve("bucket"));
            ShareFailoverIT.withShareGroups(broker)
                    .with("errors.deadletterqueue.auto.create.topics.enable", "true")
                    .with(RemoteConfig.ENABLE, "true")
                    .with(RemoteConfig.URL, "file://" + bucket.toAbsolutePath())
                    .with("remote.log.manager.task.interval.ms", "100")
                    .with("moldau.remote.cache.chunk.bytes", "100000")
                    .with("log.cleaner.backoff.ms", "200")
                    .with("offsets.topic.num.partitions", "1")
                    .with("transaction.state.log.num.partitions", "1");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void kafkasShareConsumerAcceptsReleasesAndRejects() throws Exception {
        try (WorkQueue queue = queue("plain", Map.of(), Map.of());
                var producer = queue.producer(COMPRESSED)) {
            queue.start("java", Client.JAVA_4_4, 0);
            due.putAll(send(producer, "plain", 0, SCRIPTS.size(), ""));
            check(queue, "plain");

            assertThat(queue.deliveries(LOCK_MS).counts(new Place("plain-0", 5)))
                    .containsExactly(1, 2, 3);
            assertThat(queue.letters("dlq.plain"))
                    .containsExactlyInAnyOrder(
                            new Letter(new Place("plain-0", 3), 1, true, "j 3"),
                            new Letter(new Place("plain-0", 5), LIMIT, false, "l 5"),
                            new Letter(new Place("plain-0", 6), 2, true, "lj 6"));
        }
    }

    @Test
    @Tag("chaos")
    void aCompactedTopicIsAQueue() throws Exception {
        var topic = Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
        try (WorkQueue queue = queue("compacted", topic, Map.of());
                var producer = queue.producer(COMPRESSED)) {
            for (int first = 0; first < 600; first += 50) {
                send(producer, "compacted", first, 50, "");
            }
            // Gaps at the start, over whole batches, within one, and at the end of one.
            for (int[] again : new int[][] {{0, 10}, {100, 300}, {410, 5}, {420, 1}, {490, 10}}) {
                send(producer, "compacted", again[0], again[1], "");
            }
            int[] keys = {600};
            await().until(() -> {
                send(producer, "compacted", keys[0]++, 1, "");
                return queue.read("compacted").size() == keys[0];
            });
            queue.read("compacted")
                    .forEach(record -> due.put(new Place("compacted-0", record.offset()), record.value()));
            startAll(queue);
            check(queue, "compacted");
        }
    }

    @Test
    @Tag("chaos")
    void committedRecordsAreAQueue() throws Exception {
        transactions("committed", Map.of(), "read_committed", "");
    }

    @Test
    @Tag("chaos")
    void abortedRecordsAreInTheQueueOfAGroupThatReadsThem() throws Exception {
        transactions("uncommitted", Map.of(), "read_uncommitted", "");
    }

    @Test
    @Tag("chaos")
    void aTieredTopicIsAQueue() throws Exception {
        var topic = Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "1");
        transactions("tiered", topic, "read_committed", " " + "x".repeat(10_000));
    }

    /** Two producers whose transactions overlap; the last record of the log is the marker of an aborted one. */
    private void transactions(String name, Map<String, String> topic, String isolation, String padding)
            throws Exception {
        try (WorkQueue queue = queue(name, topic, Map.of("share.isolation.level", isolation));
                var committing = queue.producer(Map.of("transactional.id", name + "-1", "batch.size", 100_000));
                var aborting = queue.producer(Map.of("transactional.id", name + "-2"))) {
            committing.initTransactions();
            aborting.initTransactions();
            for (int first = 0; first < 600; first += 100) {
                committing.beginTransaction();
                aborting.beginTransaction();
                due.putAll(send(committing, name, first, 30, padding));
                Map<Place, String> aborted = send(aborting, name, first + 30, 40, padding);
                due.putAll(isolation.equals("read_committed") ? Map.of() : aborted);
                due.putAll(send(committing, name, first + 70, 30, padding));
                committing.commitTransaction();
                aborting.abortTransaction();
            }
            if (!topic.isEmpty()) {
                var partition = new TopicPartition(name, 0);
                await().until(() -> queue.admin()
                                .listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                                .partitionResult(partition)
                                .get()
                                .offset()
                        > 400);
            }
            startAll(queue);
            check(queue, name);
        }
    }

    private static WorkQueue queue(String name, Map<String, String> topic, Map<String, String> group) {
        var queue = new WorkQueue(Map.of("bootstrap.servers", BROKER.bootstrap()), name, name);
        queue.create(name, 1, 1, topic);
        Map<String, String> settings = new HashMap<>(group);
        settings.put("share.delivery.count.limit", Integer.toString(LIMIT));
        settings.put("share.partition.max.record.locks", "100");
        queue.configure("dlq." + name, settings);
        return queue;
    }

    private static void startAll(WorkQueue queue) {
        queue.startProcess("native", Client.LIBRDKAFKA, 0);
        queue.start("java-4.3", Client.JAVA_4_3, 0);
        queue.start("java-4.4", Client.JAVA_4_4, 0);
    }

    /** Sends numbered records, whose numbers are also their keys. */
    private static Map<Place, String> send(
            KafkaProducer<String, String> producer, String topic, int first, int count, String padding)
            throws Exception {
        Map<String, Future<RecordMetadata>> sent = new HashMap<>();
        for (int number = first; number < first + count; number++) {
            String value = SCRIPTS.get(number % SCRIPTS.size()) + " " + number + padding;
            sent.put(value, producer.send(new ProducerRecord<>(topic, Integer.toString(number), value)));
        }
        producer.flush();
        Map<Place, String> stored = new HashMap<>();
        for (var each : sent.entrySet()) {
            stored.put(WorkQueue.place(each.getValue().get()), each.getKey());
        }
        return stored;
    }

    private void check(WorkQueue queue, String name) {
        queue.awaitDrained(1);
        assertThat(queue.deliveries(LOCK_MS).violations(due, queue.letters("dlq." + name), LIMIT, List.of()))
                .isEmpty();
    }
}
