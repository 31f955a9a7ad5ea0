package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.client.SimWriter;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A follower loses power after its older records have left its disk. */
@ExtendWith(QuietLog.class)
class TierCrashStoriesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int LIMIT_MS = 30_000;

    private final World world = new World(1);

    private SimNode crashFollower() {
        world.addTieredBrokers(3, Map.of());
        world.createTieredTopic(ORDERS.topic(), 1, Map.of());
        SimWriter writer = world.writer(ORDERS.topic(), 1, SimWriter.Acks.ALL);
        world.runUntil(() -> writer.acknowledged() > 50, LIMIT_MS, "some records");
        writer.finish();
        world.runFor(1_000);
        SimNode follower = world.broker(world.store().leader(ORDERS) % 3 + 1);
        follower.crash();
        return follower;
    }

    /** The checkpoint of the recovery point is older than the deletion, and no batch is left to name these epochs. */
    @Test
    void itKeepsTheEpochsOfTheRecordsInTheBucket() {
        SimNode follower = crashFollower();
        follower.ensureRunning();
        world.runUntil(() -> follower.broker() != null, LIMIT_MS, "the follower serves");
        world.runFor(1_000);

        world.observe(() -> {
            var shard = Objects.requireNonNull(follower.broker()).partitions().shardOf(ORDERS);
            var log = Objects.requireNonNull(shard.find(ORDERS)).log();
            assertThat(log.localStartOffset()).isPositive();
            assertThat(log.epochs().epochFor(0)).isZero();
        });
    }

    @Test
    void tieringEndsAlthoughItHasLostThoseEpochs() {
        SimNode follower = crashFollower();
        follower.disk().put(ORDERS + "/" + LeaderEpochFile.NAME, new byte[0]);
        follower.ensureRunning();
        world.operator().configure(ORDERS.topic(), TopicTiering.ENABLE, "false");

        world.runUntil(
                () -> world.bucket().keys().stream().noneMatch(key -> key.endsWith(".log")),
                LIMIT_MS,
                "the objects are gone");
    }
}
