package io.moldau.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.ConsumerConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.TestSeed;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.netty.NettyTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A consumer returns every record behind its position once and in order, whatever its user does meanwhile. */
@ExtendWith(LeakGuard.class)
@Timeout(300)
class ConsumerRandomTest {

    private static final int STEPS = 3_000;
    private static final int PARTITIONS = 3;
    private static final int MAX_BATCH = 20;

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private final NettyLoopGroup group = new NettyLoopGroup("test", 1, (where, cause) -> cause.printStackTrace());
    private final Loop loop = group.loops().get(0);
    private final BackgroundThreads background = new BackgroundThreads("dns", 1, 10);
    private final NettyTransport transport = new NettyTransport(group, background);
    private final FakeCluster cluster = new FakeCluster(transport, PARTITIONS);
    private final long[] next = new long[PARTITIONS];
    private final long[] written = new long[PARTITIONS];

    @AfterEach
    void close() {
        cluster.brokers.values().forEach(broker -> broker.stop());
        background.close();
        group.close();
    }

    @Test
    void returnsEveryRecordOnceAndInOrder() {
        try (Consumer<String, String> consumer = consumer()) {
            List<TopicPartition> all = List.of(partition(0), partition(1), partition(2));
            consumer.assign(all);
            consumer.seekToBeginning(all);
            for (int i = 0; i < STEPS; i++) {
                act(consumer, partition(random.nextInt(PARTITIONS)));
                poll(consumer);
            }
            consumer.resume(all);
            while (!isAtEnd()) {
                poll(consumer);
            }
        }
    }

    private Consumer<String, String> consumer() {
        return Consumers.on(
                new ClientRuntime(loop, SystemClock.INSTANCE, transport, new Random(seed), () -> {}),
                ConsumerConfig.of(Map.of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "auto.offset.reset",
                        "none",
                        "max.poll.records",
                        "" + (1 + random.nextInt(2 * MAX_BATCH)),
                        "fetch.max.bytes",
                        "" + (1 + random.nextInt(5_000)),
                        "retry.backoff.ms",
                        "1")),
                Deserializers.string(),
                Deserializers.string());
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition(FakeCluster.TOPIC, number);
    }

    private void act(Consumer<String, String> consumer, TopicPartition partition) {
        int number = partition.partition();
        switch (random.nextInt(8)) {
            case 0 -> consumer.pause(List.of(partition));
            case 1, 2 -> consumer.resume(consumer.paused());
            case 3 -> {
                next[number] = random.nextLong(written[number] + 1);
                consumer.seek(partition, next[number]);
            }
            case 4 -> {
                int leader = 1 + random.nextInt(2);
                loop.execute(() -> cluster.log(number).leader = leader);
            }
            default -> write(number, 1 + random.nextInt(MAX_BATCH));
        }
    }

    private void write(int partition, int count) {
        long base = written[partition];
        written[partition] += count;
        loop.execute(() -> cluster.log(partition).add(Batches.batch(base, count), base, base + count));
    }

    /** Half of the polls are woken up while they wait, at about the time that records arrive. */
    private void poll(Consumer<String, String> consumer) {
        if (random.nextBoolean()) {
            loop.execute(consumer::wakeup);
        }
        try {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(random.nextInt(2)))) {
                int number = record.partition().partition();
                assertThat(record.offset())
                        .as("partition %s; replay with -Dseed=%s", number, seed)
                        .isEqualTo(next[number]++);
                assertThat(consumer.paused()).doesNotContain(record.partition());
            }
        } catch (WakeupException e) {
            // The next poll continues where this one ended.
        }
    }

    private boolean isAtEnd() {
        for (int i = 0; i < PARTITIONS; i++) {
            if (next[i] < written[i]) {
                return false;
            }
        }
        return true;
    }
}
