package io.moldau.sim;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.ReadRules;
import io.moldau.sim.check.Restarts;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.runtime.SimClock;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A topic that clients write and read while an operator deletes its oldest records, and sometimes the whole topic. Its
 * reader may miss deleted records, and no others.
 */
final class ChangingTopic implements ReadRules.Gaps {

    static final String TOPIC = "events";

    private static final long READ_LIMIT_MS = 60_000;

    private final World world;
    private final SimWriter writer;
    private final SimReader reader;

    private final Restarts restarts;

    /** Creates the topic with these settings, and starts a writer and a reader. */
    ChangingTopic(World world, int replicas, Map<String, String> settings) {
        this.world = world;
        this.restarts = new Restarts(() -> world.invariants().creations(TOPIC), new SimClock(world.timeline())::wallMs);
        world.operator().createTopic(TOPIC, Simulation.PARTITIONS, replicas, settings);
        this.writer =
                world.writer(TOPIC, Simulation.PARTITIONS, SimWriter.Acks.ALL).unchecked();
        this.reader = world.reader(
                        TOPIC,
                        Simulation.PARTITIONS,
                        Map.of("auto.offset.reset", "earliest"),
                        this,
                        (pass, record) -> restarts.onRead(record.partition(), record.timestampMs()))
                .restless();
    }

    /**
     * The reader may skip deleted records, and may start again once with each topic of this name. Until it does, it may
     * return fetched records of the earlier topic, and the rules no longer know which of them were deleted.
     */
    @Override
    public boolean allow(TopicPartition partition, long expected, long offset) {
        if (offset > expected) {
            return offset <= world.invariants().highestStart(partition)
                    || world.invariants().isDeleted(partition.topic())
                    || restarts.mayReadEarlierTopic(partition);
        }
        return restarts.tryRestart(partition);
    }

    /** Waits until the reader returns records that are written after this call. */
    void awaitReader() {
        reader.calm();
        for (int partition = 0; partition < Simulation.PARTITIONS; partition++) {
            TopicPartition id = new TopicPartition(TOPIC, partition);
            BooleanSupplier isStranded = () -> world.lostWrites().isStranded(id);
            world.runUntil(
                    () -> world.replicas().endOffset(id) != Long.MAX_VALUE || isStranded.getAsBoolean(),
                    READ_LIMIT_MS,
                    id + " has a leader");
            long end = world.replicas().endOffset(id);
            world.runUntil(
                    () -> reader.nextOffset(id.partition()) > end || isStranded.getAsBoolean(),
                    READ_LIMIT_MS,
                    "the reader of " + TOPIC + "-" + partition + " returns the record after offset " + end);
        }
        writer.finish();
    }
}
