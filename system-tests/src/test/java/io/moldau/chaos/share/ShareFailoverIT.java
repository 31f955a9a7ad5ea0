package io.moldau.chaos.share;

import static io.moldau.chaos.share.WorkQueue.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.share.Deliveries.Letter;
import io.moldau.chaos.share.Deliveries.Place;
import io.moldau.chaos.share.WorkQueue.Client;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three share consumers on three brokers, while members, leaders and coordinators are killed: each record is delivered
 * until it is accepted, rejected or over its limit; none is held by two members at once; no accepted one comes again; and
 * each dead letter arrives.
 */
@Tag("chaos")
class ShareFailoverIT {
    private static final String GROUP = "workers";
    private static final String TOPIC = "work";
    private static final String LETTERS = "dlq.work";
    private static final String OFFSETS = "__consumer_offsets";
    private static final int PARTITIONS = 3;
    private static final int LIMIT = 5;
    private static final int LOCK_MS = 3_000;
    private static final int STALL_MS = LOCK_MS + 1_000;
    private static final int STALL_EVERY = 1_000;
    private static final int KILLS = Integer.getInteger("moldau.kills", 4);
    private static final List<String> SCRIPTS = List.of("a", "a", "a", "la", "a", "j", "a", "a", "lla", "l", "lj");

    private final Map<Place, String> due = new ConcurrentHashMap<>();
    private final Queue<Exception> failedSends = new ConcurrentLinkedQueue<>();
    private final AtomicInteger numbers = new AtomicInteger();
    private final List<Long> killedMs = new ArrayList<>();

    static BrokerProcess withShareGroups(BrokerProcess broker) {
        return broker.with("moldau.share.version", "1")
                .with("group.share.min.heartbeat.interval.ms", "200")
                .with("group.share.heartbeat.interval.ms", "200")
                .with("group.share.assignment.interval.ms", "0");
    }

    private static void replicated(BrokerProcess broker) {
        withShareGroups(broker)
                .with("group.share.min.session.timeout.ms", "10000")
                .with("group.share.session.timeout.ms", "10000")
                .with("group.share.min.record.lock.duration.ms", Integer.toString(LOCK_MS))
                .with("group.share.record.lock.duration.ms", Integer.toString(LOCK_MS))
                .with("replica.lag.time.max.ms", "60000")
                .with("offsets.topic.replication.factor", "3")
                .with("offsets.topic.num.partitions", "1")
                .with("min.insync.replicas", "2");
    }

    @ParameterizedTest
    @MethodSource(Cluster.STORES)
    void theRulesHoldThroughCrashes(StoreKind store) throws Exception {
        assertThat(WorkQueue.nativeWorker()).isNotEmpty();
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        try (Cluster cluster = Cluster.start(store, "ShareFailover", ShareFailoverIT::replicated, 1, 2, 3);
                WorkQueue queue = new WorkQueue(Map.of("bootstrap.servers", cluster.bootstrap()), GROUP, TOPIC);
                var producer = queue.producer(Map.of("compression.type", "snappy"))) {
            queue.create(TOPIC, PARTITIONS, 3, Map.of());
            queue.create(LETTERS, 2, 3, Map.of(WorkQueue.OPT_IN, "true"));
            queue.configure(LETTERS, Map.of());
            queue.startProcess("hanging", Client.LIBRDKAFKA, Integer.MAX_VALUE);
            send(producer, 0, "sa 0");
            await().until(() -> queue.deliveries(LOCK_MS).isStalling("hanging"));
            Future<?> load = thread.scheduleWithFixedDelay(() -> send(producer), 0, 100, TimeUnit.MILLISECONDS);
            for (Client client : Client.values()) {
                queue.startProcess(client + "-0", client, STALL_MS);
            }
            awaitProgress(queue);
            queue.kill("hanging");
            for (int kill = 0; kill < KILLS; kill++) {
                String topic = List.of(OFFSETS, TOPIC, LETTERS, OFFSETS).get(kill % 4);
                BrokerProcess broker =
                        cluster.broker(partitions(queue, topic).get(0).leader().id());
                killedMs.add(System.currentTimeMillis());
                broker.kill9();
                // The next leaders and the next coordinator inherit a dead member.
                Client client = List.of(Client.values()).get(kill % 3);
                queue.kill(client + "-" + kill / 3);
                queue.startProcess(client + "-" + (kill / 3 + 1), client, STALL_MS);
                awaitProgress(queue);
                broker.start();
                awaitInSync(queue);
            }
            // Each stall so far may have ended with the death of its member or its leader.
            await().pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(
                                    queue.deliveries(LOCK_MS).outcomes().keySet())
                            .as("expired locks")
                            .containsAnyOf("s REFUSED", "s LATE"));
            assertThat(load).isNotDone();
            thread.shutdown();
            await().until(thread::isTerminated);
            producer.flush();
            assertThat(failedSends).isEmpty();
            queue.awaitDrained(PARTITIONS);

            Deliveries deliveries = queue.deliveries(LOCK_MS);
            List<Letter> letters = queue.letters(LETTERS);
            System.out.printf(
                    "ShareFailoverIT: %d records, %d letters, %s%n", due.size(), letters.size(), deliveries.outcomes());
            assertThat(deliveries.violations(due, letters, LIMIT, killedMs)).isEmpty();
            assertThat(deliveries.outcomes()).containsKeys("a CONFIRMED", "l CONFIRMED", "j CONFIRMED", "s UNSENT");
        } finally {
            thread.shutdownNow();
        }
    }

    private void send(KafkaProducer<String, String> producer) {
        for (int i = 0; i < 2 * PARTITIONS; i++) {
            int number = numbers.incrementAndGet();
            send(
                    producer,
                    number % PARTITIONS,
                    (number % STALL_EVERY == STALL_EVERY / 10 ? "sa" : SCRIPTS.get(number % SCRIPTS.size())) + " "
                            + number);
        }
    }

    private void send(KafkaProducer<String, String> producer, int partition, String value) {
        Future<?> unused = producer.send(new ProducerRecord<>(TOPIC, partition, null, value), (stored, failure) -> {
            if (failure == null) {
                due.put(WorkQueue.place(stored), value);
            } else {
                failedSends.add(failure);
            }
        });
    }

    /** Waits until each partition and each kind of client finishes a record. */
    private static void awaitProgress(WorkQueue queue) {
        long nowMs = System.currentTimeMillis();
        await().pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            Deliveries deliveries = queue.deliveries(LOCK_MS);
            assertThat(deliveries.servedSince("", nowMs)).as(queue::tails).hasSize(PARTITIONS);
            for (Client client : Client.values()) {
                assertThat(deliveries.servedSince(client.name(), nowMs))
                        .as(() -> client + "\n" + queue.tails())
                        .isNotEmpty();
            }
        });
    }

    private static List<TopicPartitionInfo> partitions(WorkQueue queue, String topic) throws Exception {
        return Objects.requireNonNull(queue.admin()
                        .describeTopics(List.of(topic))
                        .allTopicNames()
                        .get()
                        .get(topic))
                .partitions();
    }

    private static void awaitInSync(WorkQueue queue) {
        for (String topic : List.of(TOPIC, LETTERS, OFFSETS)) {
            await().ignoreExceptions()
                    .until(() -> partitions(queue, topic).stream()
                            .allMatch(each -> each.isr().size() == 3));
        }
    }
}
