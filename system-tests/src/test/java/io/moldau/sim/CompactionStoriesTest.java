package io.moldau.sim;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.Retained;
import io.moldau.sim.client.SimCommitter;
import io.moldau.sim.client.SimWeakReader;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.SimProcess;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Every client reads a compacted topic. */
@ExtendWith(QuietLog.class)
class CompactionStoriesTest {

    @Test
    void aReaderThatAdvancesByRecordsOnlyReadsACompactedTopicToItsEnd() {
        World world = new World(1);
        world.addBrokers(
                3,
                Map.of(
                        "log.cleaner.enable", "true",
                        "log.cleaner.backoff.ms", "3000",
                        "log.cleaner.dedupe.buffer.size", "1048576",
                        "offsets.topic.segment.bytes", "1000"));
        world.invariants().expect(GroupCoordinatorKind.TOPIC, Retained.LAST_OF_EACH_KEY);
        world.operator().createTopic("orders", 1, Map.of());
        SimCommitter committer = world.committer("clerks", new TopicPartition("orders", 0), 20);
        world.runUntil(() -> committer.acknowledged() > 100, 60_000, "several segments of commits");
        committer.finish();
        world.runFor(7_000);

        for (int i = 0; i < 4 * World.OFFSET_PARTITIONS; i++) {
            var process = new SimProcess("weak" + i, world.timeline(), new SimClock(world.timeline()));
            var partition = new TopicPartition(GroupCoordinatorKind.TOPIC, i % World.OFFSET_PARTITIONS);
            SimWeakReader reader = new SimWeakReader(world, process, partition).start();
            world.runUntil(reader::isDone, 10_000, reader);
        }
    }
}
