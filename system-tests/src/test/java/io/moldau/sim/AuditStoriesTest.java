package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.WholeFile;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.client.SimReader;
import io.moldau.sim.client.SimWriter;
import io.moldau.sim.client.SimWriter.Acks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers find and repair damaged segments by themselves. */
@ExtendWith(QuietLog.class)
class AuditStoriesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long LIMIT_MS = 120_000;

    private final World world = new World(Long.getLong("sim.seed", 1));

    private void write(Map<String, String> settings) {
        world.invariants().expectDamage();
        fillSegments(settings);
    }

    private void fillSegments(Map<String, String> settings) {
        world.addBrokers(3, settings);
        SimWriter writer = world.writer(ORDERS.topic(), 1, Acks.ALL);
        world.runUntil(
                () -> world.brokers().stream().allMatch(node -> segments(node).size() > 3), LIMIT_MS, "some segments");
        writer.finish();
        world.runFor(6_000);
    }

    private SimNode replica(boolean leads) {
        return world.brokers().stream()
                .filter(node -> world.replicas().isLatestLeader(node.id(), ORDERS) == leads)
                .findFirst()
                .orElseThrow();
    }

    private static List<String> segments(SimNode node) {
        return node.disk().paths().stream()
                .filter(path -> path.startsWith(ORDERS + "/") && path.endsWith(".log"))
                .sorted()
                .toList();
    }

    private static ByteBuffer content(SimNode node, String path) {
        try {
            return node.disk().exists(path) ? WholeFile.read(node.disk(), path) : ByteBuffer.allocate(0);
        } catch (IOException | MalformedFileException e) {
            throw new AssertionError(e);
        }
    }

    private void readAll() {
        SimReader reader = world.reader(ORDERS.topic(), 1);
        world.runUntil(() -> reader.nextOffset(0) == world.endOffset(ORDERS.topic(), 0), LIMIT_MS, "every record");
        world.reviewEnd();
    }

    @ParameterizedTest(name = "leader: {0}")
    @ValueSource(booleans = {true, false})
    void thePeriodicAuditRepairsAFlippedBit(boolean leads) throws IOException {
        write(Map.of("moldau.audit.interval.ms", "5000"));
        SimNode node = replica(leads);
        String path = segments(node).get(1);
        ByteBuffer original = content(node, path);
        node.disk().rot(path, new SplittableRandom(world.seed()));
        assertThat(content(node, path)).isNotEqualTo(original);
        world.runUntil(() -> content(node, path).equals(original), LIMIT_MS, "the repair");
        readAll();
    }

    @Test
    void aQuarantineBreaksARuleInOtherStories() throws IOException {
        fillSegments(Map.of("moldau.audit.interval.ms", "5000"));
        world.broker(1).disk().delete(segments(world.broker(1)).get(1));
        assertThatThrownBy(() -> world.runFor(LIMIT_MS))
                .isInstanceOf(BrokenRuleError.class)
                .hasMessageContaining("in quarantine");
    }

    @Test
    void aConsumerThatMeetsAShortSegmentWaitsForItsRepair() throws IOException {
        write(Map.of());
        SimNode leader = replica(true);
        try (DiskFile file = leader.disk().open(segments(leader).get(1), Access.WRITE)) {
            file.truncate(file.size() / 2);
        }
        readAll();
    }

    @Test
    void aStartFindsAMissingFileAndTheRepairOutlastsACrashAndAFailover() throws IOException {
        write(Map.of("moldau.audit.repair.bytes.per.second", "4096"));
        SimNode leader = replica(true);
        SimNode node = replica(false);
        String path = segments(node).get(1);
        ByteBuffer original = content(node, path);
        node.kill();
        node.disk().delete(path);
        node.start();
        world.runUntil(
                () -> node.disk().paths().stream().anyMatch(name -> name.endsWith(".cleaned")), LIMIT_MS, "a draft");
        node.crash();
        leader.kill();
        node.ensureRunning();
        world.runUntil(() -> content(node, path).equals(original), LIMIT_MS, "the repair");
        leader.ensureRunning();
        readAll();
    }
}
