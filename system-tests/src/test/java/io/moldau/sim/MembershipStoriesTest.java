package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.Broker;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.sim.client.SimWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers keep their place in the cluster where they can, and raise an alarm where they cannot. */
class MembershipStoriesTest {

    private static final int PARTITIONS = 6;

    private final World world = new World(1);
    private final SimWriter writer;

    MembershipStoriesTest() {
        world.addBrokers(3, Map.of("num.partitions", Integer.toString(PARTITIONS)));
        writer = world.writer("orders", PARTITIONS, SimWriter.Acks.ALL);
        writeMore();
        world.runFor(2_000);
    }

    private void writeMore() {
        long before = writer.acknowledged();
        world.runUntil(() -> writer.acknowledged() > before + 20, 60_000, "more records");
    }

    private Broker broker(int id) {
        return Objects.requireNonNull(world.broker(id).broker());
    }

    private List<String> alarms(int id) {
        return broker(id).monitoring().alarms().raised().stream()
                .map(Alarm::name)
                .toList();
    }

    /** A state has the leader, its epoch and the ISR. */
    private List<String> states() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition ->
                        world.zooKeeper().tree().text("/brokers/topics/orders/partitions/" + partition + "/state"))
                .map(Objects::requireNonNull)
                .toList();
    }

    private void commit(StoreOp... ops) {
        assertThat(world.zooKeeper().tree().commit(List.of(ops), 0).isDone()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 60_000})
    void anOutageOfZooKeeperRaisesAnAlarmAndMovesNoLeader(int outageMs) {
        List<String> before = states();

        world.zooKeeper().stop();
        world.runFor(outageMs);
        IntStream.of(1, 2, 3).forEach(id -> assertThat(alarms(id)).containsExactly("no-store-session"));
        writeMore();
        world.zooKeeper().start();
        world.runFor(20_000);

        assertThat(states()).isEqualTo(before);
        IntStream.of(1, 2, 3).forEach(id -> assertThat(alarms(id)).isEmpty());
        writeMore();
    }

    @Test
    void aCloneIsRefusedAndMovesNoLeader() {
        List<String> before = states();

        SimNode clone = world.duplicate(2, true, true);
        world.runUntil(() -> !clone.refusals().isEmpty(), 60_000, "the refusal of the clone");
        clone.retire();

        assertThat(clone.refusals().get(0)).contains("broker id 2 is taken by a live broker");
        assertThat(states()).isEqualTo(before);
        assertThat(alarms(2)).isEmpty();
        writeMore();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerWhoseRegistrationIsDeletedReturns(int id) {
        commit(new StoreOp.Delete(StorePaths.broker(id), StoreOp.ANY_VERSION));

        world.runUntil(() -> alarms(id).contains("not-registered"), 1_000, "the alarm");
        world.runUntil(
                () -> alarms(id).isEmpty()
                        && states().stream().allMatch(state -> state.matches(".*\"isr\":\\[\\d,\\d,\\d].*")),
                30_000,
                "the broker in every ISR");

        assertThat(world.zooKeeper().tree().text(StorePaths.broker(id))).isNotNull();
        writeMore();
    }

    @Test
    void everyBrokerSaysThatNoControllerIsElected() {
        world.invariants().suspend();
        String epoch = Objects.requireNonNull(world.zooKeeper().tree().text(StorePaths.CONTROLLER_EPOCH));
        commit(epoch("no number"), new StoreOp.Delete(StorePaths.CONTROLLER, StoreOp.ANY_VERSION));

        world.runFor(20_000);
        IntStream.of(1, 2, 3).forEach(id -> assertThat(alarms(id)).containsExactly("no-controller"));

        commit(epoch(epoch));
        world.runFor(5_000);
        IntStream.of(1, 2, 3).forEach(id -> assertThat(alarms(id)).isEmpty());
    }

    private static StoreOp epoch(String text) {
        return StoreOp.set(StorePaths.CONTROLLER_EPOCH, text.getBytes(StandardCharsets.UTF_8), StoreOp.ANY_VERSION);
    }
}
