package io.moldau.bench;

import io.moldau.process.Limits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Members of one share group with the client's defaults, each on a thread of its own, which accept every record. */
final class QueueMembers implements AutoCloseable {
    /** What a member does with the records of a poll. */
    enum Work {
        /** Commits and pauses, so that the backlog lasts until all have joined. */
        SLOW,
        /** Acknowledges them with its next fetch. */
        DRAIN,
        /** Commits, and notes the latencies. A value begins with the {@code nanoTime} of its send. */
        TIMED,
        /** Keeps them. */
        HOLD
    }

    final AtomicLong acknowledged = new AtomicLong();
    final AtomicLong refused = new AtomicLong();
    final Queue<Long> deliveryNs = new ConcurrentLinkedQueue<>();
    final Queue<Long> commitNs = new ConcurrentLinkedQueue<>();
    volatile Work work;

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger served = new AtomicInteger();
    private volatile boolean isClosing;
    private volatile @Nullable Exception failure;

    QueueMembers(String bootstrap, String group, String topic, int count, Work work) {
        this.work = work;
        for (int i = 0; i < count; i++) {
            var consumer = new KafkaShareConsumer<>(
                    Map.<String, Object>of(
                            "bootstrap.servers", bootstrap, "group.id", group, "enable.metrics.push", false),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer());
            consumer.setAcknowledgementCommitCallback((offsets, error) ->
                    offsets.values().forEach(each -> (error == null ? acknowledged : refused).addAndGet(each.size())));
            consumer.subscribe(List.of(topic));
            threads.add(new Thread(() -> run(consumer), "member-" + i));
        }
        threads.forEach(Thread::start);
    }

    /** Waits until so many members have got a record. */
    void awaitServed(int members) {
        Awaitility.await().atMost(Limits.HANG).until(() -> failure != null || served.get() >= members);
    }

    private void run(KafkaShareConsumer<byte[], byte[]> consumer) {
        boolean isServed = false;
        try (consumer) {
            while (!isClosing) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(200));
                if (!records.isEmpty()) {
                    served.addAndGet(isServed ? 0 : 1);
                    isServed = true;
                    work(consumer, records);
                }
            }
        } catch (InterruptedException | RuntimeException e) {
            failure = e;
        }
    }

    private void work(KafkaShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
            throws InterruptedException {
        if (work == Work.SLOW) {
            consumer.commitSync();
            Thread.sleep(200);
        } else if (work == Work.TIMED) {
            long nowNs = System.nanoTime();
            for (ConsumerRecord<byte[], byte[]> record : records) {
                deliveryNs.add(nowNs - ByteBuffer.wrap(record.value()).getLong());
            }
            consumer.commitSync();
            commitNs.add(System.nanoTime() - nowNs);
        }
        while (work == Work.HOLD && !isClosing) {
            Thread.sleep(100);
        }
    }

    @Override
    public void close() {
        isClosing = true;
        Awaitility.await().atMost(Limits.HANG).until(() -> threads.stream().noneMatch(Thread::isAlive));
        if (failure != null) {
            throw new IllegalStateException("a member has failed", failure);
        }
    }
}
