package io.moldau.broker.coordinator.group.consumer;

import static io.moldau.broker.coordinator.group.GroupFixture.GROUP;

import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.GroupFixture;
import io.moldau.broker.coordinator.group.Reply;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse;
import io.moldau.protocol.message.ConsumerGroupDescribeResponse.DescribedGroup;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A coordinator with the feature on, and the topic orders with six partitions. */
abstract class ConsumerFixture {
    final GroupFixture fixture = new GroupFixture();
    final FakeSurroundings cluster = fixture.cluster;
    final TestConsumer ann = new TestConsumer(fixture, "ann");
    final TestConsumer bob = new TestConsumer(fixture, "bob");

    ConsumerFixture() {
        cluster.level(1);
        cluster.topic("orders", 6);
    }

    /** Lets the members follow their assignments until nothing changes any more. */
    static void settle(TestConsumer... members) {
        for (int round = 0; round < 3; round++) {
            Stream.of(members).forEach(TestConsumer::follow);
        }
    }

    /** Lets time pass while these members send heartbeats. */
    void pass(long ms, TestConsumer... alive) {
        for (long left = ms; left > 0; left -= 1_000) {
            fixture.scheduler.advance(Math.min(left, 1_000));
            Stream.of(alive).forEach(TestConsumer::beat);
        }
    }

    DescribedGroup describe() {
        Reply<DescribedGroup> reply = new Reply<>();
        fixture.loop.call(() -> fixture.shard.consumer().describe(GROUP, reply));
        return reply.get();
    }

    List<String> members() {
        return describe().members().stream()
                .map(ConsumerGroupDescribeResponse.Member::memberId)
                .toList();
    }

    /** The type and the state in ListGroups. */
    String listed() {
        Reply<String> reply = new Reply<>();
        fixture.loop.call(() -> reply.accept(fixture.shard.list(List.of(), List.of()).stream()
                .map(group -> group.groupType() + " " + group.groupState())
                .collect(Collectors.joining())));
        return reply.get();
    }

    void configure(String key, String value) {
        cluster.settings = FakeSurroundings.settings(Map.of(key, value));
    }

    void level(int level) {
        cluster.level(level);
        fixture.loop.call(() -> fixture.shard.consumer().tidy());
    }
}
