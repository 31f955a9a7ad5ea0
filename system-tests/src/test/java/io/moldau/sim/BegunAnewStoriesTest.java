package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.sim.client.SimWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition whose only log is lost begins anew, and an alarm says so until an operator has seen it. */
@ExtendWith(QuietLog.class)
class BegunAnewStoriesTest {

    private static final String TOPIC = "orders";
    private static final String FILE = ".moldau_begun_anew";

    private final World world = new World(1);

    private SimNode startWith(int replicas) {
        world.addBrokers(replicas, Map.of("min.insync.replicas", "1"));
        world.runUntil(() -> world.brokers().stream().allMatch(node -> node.broker() != null), 30_000, "brokers");
        world.operator().createTopic(TOPIC, 1, replicas, Map.of());
        world.runUntil(world.operator()::isDone, 30_000, "the topic");
        SimWriter writer = world.writer(TOPIC, 1, SimWriter.Acks.ALL).unchecked();
        world.runUntil(() -> writer.acknowledged() > 5, 60_000, "records");
        writer.finish();
        world.runUntil(writer::isDone, 60_000, "the last record");
        return world.broker(1);
    }

    private void restart(SimNode node, Runnable meanwhile) {
        node.hold();
        world.runFor(10_000);
        meanwhile.run();
        node.start();
        world.runUntil(() -> node.broker() != null, 60_000, "the start");
        world.runFor(5_000);
    }

    private static List<Alarm> alarms(SimNode node) {
        return node.alarms().raised().stream()
                .filter(alarm -> alarm.name().equals("log-begun-anew"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theAlarmOutlivesARestartAndEndsWithItsFile(boolean wholeDisk) {
        SimNode node = startWith(1);
        world.runFor(10_000);

        world.invariants().suspend();

        restart(
                node,
                wholeDisk ? () -> node.loseDisk(0) : () -> world.diskMistakes().remove(1, 0, "orders-0"));

        assertThat(alarms(node)).singleElement().asString().contains("orders-0", "begun anew", FILE);
        assertThat(new String(node.disk().bytes(FILE), StandardCharsets.UTF_8))
                .startsWith("1\n")
                .endsWith("\norders-0\n");
        restart(node, () -> {});
        assertThat(alarms(node)).hasSize(1);
        node.disk().remove(FILE);
        world.runUntil(() -> alarms(node).isEmpty(), 10_000, "the end of the alarm");
    }

    @Test
    void theAlarmOutlivesAKillAsSoonAsTheEmptyLogExists() {
        SimNode node = startWith(1);
        world.runFor(10_000);
        world.invariants().suspend();
        node.hold();
        world.diskMistakes().remove(1, 0, "orders-0");
        node.start();
        world.runUntil(() -> node.disk().exists("orders-0"), 60_000, "the empty log");

        restart(node, () -> {});

        assertThat(alarms(node)).singleElement().asString().contains("orders-0");
    }

    @Test
    void aLogThatVanishesWithAllCheckpointsRaisesTheAlarm() {
        SimNode node = startWith(1);
        world.runFor(10_000);
        world.invariants().suspend();
        assertThat(new String(node.disk().bytes(".moldau_witness"), StandardCharsets.UTF_8))
                .contains("\nlisted=true\n");

        restart(
                node,
                () -> List.of("orders-0", "replication-offset-checkpoint", "recovery-point-offset-checkpoint")
                        .forEach(node.disk()::remove));

        assertThat(alarms(node)).singleElement().asString().contains("orders-0");
    }

    @Test
    void theAlarmEndsWithTheTopic() {
        SimNode node = startWith(1);
        world.runFor(10_000);
        restart(node, () -> world.diskMistakes().remove(1, 0, "orders-0"));
        assertThat(alarms(node)).hasSize(1);

        world.operator().deleteTopic(TOPIC);

        world.runUntil(() -> alarms(node).isEmpty() && !node.disk().exists(FILE), 30_000, "the end of the alarm");
    }

    @Test
    void theAlarmOutlivesAMoveOfThePartition() {
        SimNode node = startWith(2);
        var orders = new TopicPartition(TOPIC, 0);
        world.invariants().suspend();
        world.operator().reassign(orders, List.of(1));
        world.runFor(10_000);
        restart(node, () -> node.loseDisk(0));

        world.operator().reassign(orders, List.of(2));
        world.runUntil(() -> !node.disk().exists("orders-0"), 30_000, "the move");
        restart(node, () -> {});

        assertThat(alarms(node)).hasSize(1);
    }

    @Test
    void aReplicaThatCopiesItsRecordsAgainRaisesNone() {
        SimNode node = startWith(2);

        restart(node, () -> node.loseDisk(0));
        world.broker(2).kill();
        world.runFor(10_000);

        assertThat(alarms(node)).isEmpty();
    }

    @Test
    void aLogThatEndsBelowItsStoredHighWatermarkRaisesTheAlarm() {
        SimNode node = startWith(1);
        world.runFor(10_000);
        world.invariants().suspend();
        String last = node.disk().paths().stream()
                .filter(path -> path.startsWith("orders-0/") && path.endsWith(".log"))
                .max(String::compareTo)
                .orElseThrow();
        restart(node, () -> world.diskMistakes().remove(1, 0, last));
        assertThat(alarms(node)).singleElement().asString().contains("orders-0");
    }
}
