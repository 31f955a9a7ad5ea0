package io.moldau.sim;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.Retained;
import io.moldau.sim.client.SimWriter;
import java.util.Map;

/** A topic without a reader, whose partitions get a record now and then, or none: faults meet its replicas at rest. */
final class QuietTopic {
    private static final String TOPIC = "quiet";
    private static final int PARTITIONS = 6;
    private static final int USED_PARTITIONS = 5;
    private static final long LIMIT_MS = 120_000;

    private final World world;
    private final SimWriter writer;

    QuietTopic(World world) {
        this.world = world;
        world.invariants().expect(TOPIC, Retained.ALL);
        world.records().keep(TOPIC);
        world.operator().createTopic(TOPIC, PARTITIONS, Map.of("retention.ms", "-1", "cleanup.policy", "delete"));
        world.runUntil(world.operator()::isDone, LIMIT_MS, TOPIC + " is created");
        this.writer = world.writer(TOPIC, USED_PARTITIONS, SimWriter.Acks.ALL)
                .unchecked()
                .seldom();
    }

    /** Waits until each partition has taken a record after the faults, also the one that was never used. */
    void awaitWrites() {
        writer.finish();
        SimWriter last = world.writer(TOPIC, PARTITIONS, SimWriter.Acks.ALL).unchecked();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var id = new TopicPartition(TOPIC, partition);
            world.runUntil(
                    () -> last.acknowledged(id.partition()) > 0
                            || world.lostWrites().isStranded(id),
                    LIMIT_MS,
                    id + " accepts writes");
        }
        last.finish();
    }
}
