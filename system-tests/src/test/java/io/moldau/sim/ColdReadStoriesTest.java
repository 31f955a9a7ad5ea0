package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Consumers and a new follower read records that the page cache has lost. */
@ExtendWith(QuietLog.class)
class ColdReadStoriesTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;

    private final World world = new World(1);
    private final List<String> waitsOfLoops = new ArrayList<>();
    private int waitsOfOthers;

    @Test
    void noLoopWaitsForTheDisk() {
        readOldRecords(UnaryOperator.identity());

        requireRule();
        assertThat(waitsOfOthers).isGreaterThan(20);
    }

    @Test
    void withoutLoadingAllRecordsArriveAndTheRuleObjects() {
        readOldRecords(threads -> new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                replyTo.execute(() -> done.accept(null, new RejectedExecutionException()));
            }
        });

        assertThatThrownBy(this::requireRule).hasMessageContaining("a loop has waited for the disk");
    }

    private void requireRule() {
        if (!waitsOfLoops.isEmpty()) {
            throw Rule.FETCH_BLOCKS_NO_LOOP.broken(TOPIC, waitsOfLoops.toString());
        }
    }

    private void readOldRecords(UnaryOperator<Background> readThreads) {
        world.addBrokers(3, Map.of("log.segment.bytes", "16384"));
        world.operator().createTopic(TOPIC, PARTITIONS, 2, Map.of());
        world.runUntil(world.operator()::isDone, 30_000, "the topic");
        SimWriter writer = world.writer(TOPIC, PARTITIONS, SimWriter.Acks.ALL).upTo(1_000);
        world.runUntil(() -> writer.acknowledged() > 300, 60_000, "several segments");
        writer.finish();
        world.runUntil(writer::isDone, 30_000, "the last acknowledgement");
        // A broker presumes nothing about the records that it finds at its start.
        for (SimNode node : world.brokers()) {
            node.changeReadThreads(readThreads);
            node.stop();
            world.runUntil(() -> !node.isRunning(), 30_000, "the stop of " + node);
            node.start();
            world.runUntil(() -> node.broker() != null, 30_000, "the start of " + node);
            world.runFor(2_000);
        }

        // The limits of the first consumer cut batches, and leave no room for some partitions.
        for (Map<String, String> settings : List.of(
                Map.of("max.partition.fetch.bytes", "3000", "fetch.max.bytes", "5000"),
                Map.of("max.partition.fetch.bytes", "1"),
                Map.of("isolation.level", "read_committed"))) {
            evict();
            SimReader reader = world.reader(TOPIC, PARTITIONS, settings, ReadRules.Gaps.NONE, (pass, record) -> {});
            for (int i = 0; i < PARTITIONS; i++) {
                int partition = i;
                world.runUntil(
                        () -> reader.nextOffset(partition) >= writer.acknowledgedEnd(partition), 60_000, settings);
            }
        }
        evict();
        var moved = new TopicPartition(TOPIC, 0);
        world.operator().reassign(moved, List.of(1, 2, 3));
        world.runUntil(() -> world.store().inSync(moved).size() == 3, 30_000, "the new follower");
    }

    private void evict() {
        // A kernel keeps the pages that have just been read.
        world.runFor(6_000);
        for (SimNode node : world.brokers()) {
            node.disk().evict(TOPIC, path -> {
                if (world.timeline().isOnALoop()) {
                    waitsOfLoops.add(node + " " + path);
                } else {
                    waitsOfOthers++;
                }
            });
        }
    }
}
