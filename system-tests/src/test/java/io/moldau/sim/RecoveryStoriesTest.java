package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.store.MemoryTree.Backup;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The store loses its data or its recent past while clients write, and an operator recovers it from the disks. */
@ExtendWith(QuietLog.class)
class RecoveryStoriesTest {

    private static final String GROUP = "shop";
    private static final TopicPartition MOVED = new TopicPartition("moved", 0);
    private static final TopicPartition NEWER = new TopicPartition("newer", 0);
    private static final long LIMIT_MS = 120_000;

    @ParameterizedTest(name = "seed {0}, empty {1}")
    @CsvSource({"1, true", "2, true", "3, false", "4, false"})
    void everyRecordAndOffsetIsBack(long seed, boolean isEmpty) throws IOException {
        World world = new World(seed);
        Backup empty = world.storeMistakes().backUp();
        world.addBrokers(3);
        world.records().keep(MOVED.topic());
        world.records().keep(NEWER.topic());
        world.operator().createTopic(MOVED.topic(), 1, 1, Map.of("retention.ms", "-1"));
        world.runUntil(world.operator()::isDone, LIMIT_MS, "a topic");
        List<SimWriter> writers = new ArrayList<>(List.of(world.writer(MOVED.topic(), 1, Acks.ALL)));
        move(world, 1, writers);
        Backup stale = world.storeMistakes().backUp();
        move(world, 3, writers);
        writers.add(world.writer(NEWER.topic(), 1, Acks.ALL));
        SimCommitter committer = world.committer(GROUP, NEWER);
        world.runUntil(() -> committer.acknowledged() > 5, LIMIT_MS, "commits");
        writeMore(world, writers);

        world.brokers().forEach(SimNode::hold);
        long committed = committer.acknowledged();
        world.storeMistakes().restore(isEmpty ? empty : stale);
        world.runFor(60_000); // the restored sessions end
        assertThat(SimRecovery.run(world).missing()).isEmpty();
        world.brokers().forEach(SimNode::start);

        writeMore(world, writers);
        world.runUntil(() -> committer.acknowledged() > committed + 5, LIMIT_MS, "more commits");
        List<SimDisk> disks = world.brokers().stream().map(SimNode::disk).toList();
        world.records().survivorsOn(disks).requireServed(MOVED, world.broker(3).disks());
        world.records().requireOnDisk();
        for (SimDisk disk : disks) {
            assertThat(disk.list("")).noneMatch(name -> name.startsWith(MOVED.topic()) && name.endsWith("-stray"));
        }
    }

    private static void move(World world, int broker, List<SimWriter> writers) {
        world.operator().reassign(MOVED, List.of(broker));
        world.runUntil(
                () -> world.operator().isDone()
                        && world.brokers().stream()
                                .allMatch(node -> node.disk().exists("moved-0") == (node.id() == broker)),
                LIMIT_MS,
                "the partition is on broker " + broker);
        writeMore(world, writers);
    }

    private static void writeMore(World world, List<SimWriter> writers) {
        for (SimWriter writer : writers) {
            long before = writer.acknowledged();
            world.runUntil(() -> writer.acknowledged() > before + 20, LIMIT_MS, "more records");
        }
    }
}
