package io.moldau.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.FakeSurroundings;
import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.runtime.TestSeed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullUnmarked
class AssignorsTest {
    private final FakeSurroundings cluster = new FakeSurroundings();
    private final Map<String, List<String>> subscriptions = new TreeMap<>();
    private final Map<String, String> racks = new HashMap<>();
    private Map<String, SortedSet<PartitionId>> held = Map.of();

    private void members(int count, String... topics) {
        IntStream.range(0, count).forEach(i -> subscriptions.put("m" + (100 + subscriptions.size()), List.of(topics)));
    }

    /** Assigns, and returns how many partitions have left a member that is still there. */
    private long assign(String assignor) {
        List<Candidate> candidates = new ArrayList<>();
        subscriptions.forEach((id, topics) ->
                candidates.add(new Candidate(id, topics, racks.get(id), 0, held.getOrDefault(id, new TreeSet<>()))));
        Map<String, SortedSet<PartitionId>> next = Assignors.assign(assignor, candidates, cluster.image());
        long moved = candidates.stream()
                .mapToLong(each -> each.partitions().stream()
                        .filter(partition -> !next.get(each.id()).contains(partition))
                        .count())
                .sum();
        held = next;
        return moved;
    }

    private List<Integer> sizes() {
        return held.values().stream().map(Set::size).sorted().toList();
    }

    private List<String> names(String member) {
        return held.get(member).stream().map(cluster::nameOf).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "range"})
    void aJoinOrALeaveMovesNoMoreThanItMust(String assignor) {
        cluster.topic("t", 100);
        members(9, "t");
        assign(assignor);
        members(1, "t");
        assertThat(assign(assignor)).isEqualTo(10);
        assertThat(sizes()).containsOnly(10);
        subscriptions.remove("m103");
        assertThat(assign(assignor)).isZero();
        assertThat(sizes()).containsOnly(11, 12);
    }

    @Test
    void uniformEvensOutAllTopicsAndSpreadsEachOne() {
        cluster.topic("a", 4);
        cluster.topic("b", 4);
        members(1, "a", "b");
        assign("uniform");
        members(1, "a", "b");
        assign("uniform");
        assertThat(names("m101")).containsExactly("a-2", "a-3", "b-2", "b-3");
        members(1, "a", "missing");
        assign("uniform");
        assertThat(sizes()).containsExactly(2, 3, 3);
    }

    @Test
    void rangeKeepsEqualNumbersTogetherAlsoForANewTopic() {
        cluster.topic("a", 5);
        members(3, "a", "b");
        assign("range");
        cluster.topic("b", 5);
        assertThat(assign("range")).isZero();
        for (String member : subscriptions.keySet()) {
            assertThat(held.get(member).stream()
                            .collect(Collectors.groupingBy(PartitionId::partition, Collectors.counting()))
                            .values())
                    .containsOnly(2L);
        }
    }

    @ParameterizedTest
    @CsvSource({"uniform,30", "range,30", "uniform,3", "range,3"})
    void membersGetThePartitionsOfTheirRackAndKeepThemWhileABrokerRestarts(String assignor, int partitions) {
        IntStream.range(0, 3).forEach(id -> cluster.broker(id, "rack" + id));
        cluster.topic("t", partitions, number -> List.of(number * 3 / partitions));
        for (int i = 0; i < 6; i++) {
            racks.put("m" + (100 + i), "rack" + (5 - i) % 3);
            members(1, "t");
            assign(assignor);
        }

        held.forEach((member, own) ->
                assertThat(own).allMatch(each -> racks.get(member).equals("rack" + each.partition() * 3 / partitions)));
        assertThat(sizes().get(5) - sizes().get(0)).isLessThanOrEqualTo(1);
        cluster.stopBroker(1);
        assertThat(assign(assignor)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"uniform", "range"})
    void anyGroupGetsEachPartitionOnceEvenlyAndStably(String assignor) {
        SplittableRandom chance = new SplittableRandom(TestSeed.get());
        IntStream.range(0, 4).forEach(id -> cluster.broker(id, "rack" + id % 3));
        List<String> topics = List.of("a", "b", "c", "d");
        topics.forEach(topic -> cluster.topic(topic, 1));
        for (int round = 0; round < 1_000; round++) {
            String changed = topics.get(chance.nextInt(4));
            if (chance.nextInt(4) == 0) {
                cluster.delete(changed);
                cluster.topic(changed, chance.nextInt(1, 20), number -> List.of(chance.nextInt(4)));
            }
            String member = "m" + chance.nextInt(8);
            subscriptions.put(
                    member,
                    topics.stream().filter(topic -> chance.nextInt(4) > 0).toList());
            racks.put(member, chance.nextInt(4) == 0 ? null : "rack" + chance.nextInt(4));
            subscriptions.remove("m" + chance.nextInt(20));

            assign(assignor);

            assertComplete(assignor.equals("uniform"));
            assertThat(assign(assignor)).as("moves of a second run").isZero();
        }
    }

    private void assertComplete(boolean evenAcrossTopics) {
        for (TopicMetadata topic : cluster.image().topics().values()) {
            List<String> subscribers = subscriptions.keySet().stream()
                    .filter(id -> subscriptions.get(id).contains(topic.name()))
                    .toList();
            List<Integer> numbers = new ArrayList<>();
            ToLongFunction<String> load = id -> held.get(id).stream()
                    .filter(each -> evenAcrossTopics || each.topic().equals(topic.id()))
                    .count();
            held.forEach((id, own) -> own.stream()
                    .filter(each -> each.topic().equals(topic.id()))
                    .forEach(each -> {
                        numbers.add(each.partition());
                        assertThat(subscribers)
                                .contains(id)
                                .allMatch(other -> load.applyAsLong(other) >= load.applyAsLong(id) - 1);
                    }));
            assertThat(numbers)
                    .doesNotHaveDuplicates()
                    .hasSize(subscribers.isEmpty() ? 0 : topic.partitions().size());
        }
    }
}
