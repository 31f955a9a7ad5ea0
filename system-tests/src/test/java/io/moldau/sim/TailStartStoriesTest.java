package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine crashes soon after its replica has begun where the bucket ends. */
@NullUnmarked
@ExtendWith(QuietLog.class)
class TailStartStoriesTest {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    private World world;
    private SimWriter writer;

    /** The bucket alone has the records of two leader epochs. */
    private void tierTwoEpochs() {
        world = new World(1);
        world.addTieredBrokers(
                3, Map.of("log.segment.bytes", "1024", "log.flush.offset.checkpoint.interval.ms", "60000"));
        world.createTieredTopic(TOPIC, 1, Map.of());
        writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL);
        untilRemote(40);
        leader().restart();
        world.runFor(8_000);
        untilRemote(writer.acknowledgedEnd(0) + 40);
        writer.finish();
        world.runFor(1_000);
    }

    private void untilRemote(long offset) {
        until(() -> world.brokers().stream()
                .map(this::log)
                .allMatch(log -> log != null && log.localStartOffset() > offset));
    }

    private void until(BooleanSupplier condition) {
        world.runUntil(condition, 60_000, "the next step");
    }

    private Log log(SimNode node) {
        return world.timeline().observe(() -> {
            Broker broker = node.broker();
            Partition found = broker == null
                    ? null
                    : broker.partitions().shardOf(PARTITION).find(PARTITION);
            return found == null ? null : found.log();
        });
    }

    private SimNode leader() {
        return world.brokers().stream()
                .filter(node -> world.replicas().isLatestLeader(node.id(), PARTITION))
                .findFirst()
                .orElseThrow();
    }

    private void crashAndCompare(SimNode node) {
        node.crash();
        node.ensureRunning();
        world.runFor(10_000);
        Log leader = log(leader());
        assertThat(log(node).endOffset()).isEqualTo(leader.endOffset());
        for (long offset = 0; offset < leader.endOffset(); offset++) {
            assertThat(log(node).epochs().epochFor(offset))
                    .as("epoch of " + offset)
                    .isEqualTo(leader.epochs().epochFor(offset));
        }
    }

    @Test
    void aFollowerThatHasLostASegmentBetweenTwoOthersBeginsWhereTheBucketEnds() {
        world = new World(1);
        world.invariants().suspend();
        world.addTieredBrokers(3, Map.of("log.segment.bytes", "1024"));
        world.createTieredTopic(TOPIC, 1, Map.of("local.retention.bytes", "5000"));
        writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL);
        untilRemote(40);
        SimNode node = world.broker(leader().id() % 3 + 1);
        node.hold();
        List<Long> bases = Operations.segments(node);
        node.disk().remove("orders-0/%020d.log".formatted(bases.get(bases.size() - 2)));
        long end = writer.acknowledgedEnd(0);
        until(() -> log(leader()).localStartOffset() > end + 100);
        writer.finish();

        node.start();

        until(() -> world.store().inSync(PARTITION).contains(node.id()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 500})
    void theEpochsOfTheBucketsRecordsOutliveACrash(int afterMs) {
        tierTwoEpochs();
        SimNode node = world.broker(leader().id() % 3 + 1);
        node.kill();
        node.loseDisk(0);
        world.runFor(8_000);
        node.ensureRunning();
        until(() -> log(node) != null && log(node).localStartOffset() > 0);
        world.runFor(afterMs);
        crashAndCompare(node);
    }
}
