package io.moldau.broker.coordinator.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.coordinator.group.share.SimpleAssignor.Subscriber;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

@NullUnmarked
class SimpleAssignorTest {
    private final Map<String, List<PartitionId>> topics = new TreeMap<>();
    private final Map<String, List<String>> members = new LinkedHashMap<>();
    private Map<String, SortedSet<PartitionId>> assigned = Map.of();

    private void topic(String name, int size) {
        topics.put(
                name,
                IntStream.range(0, size)
                        .mapToObj(number -> new PartitionId(new Uuid(1, name.hashCode()), number))
                        .toList());
    }

    /** Assigns, and returns how many partitions the former members have gained. */
    private long assign() {
        Map<String, SortedSet<PartitionId>> before = assigned;
        assigned = SimpleAssignor.assign(
                members.entrySet().stream()
                        .map(each -> new Subscriber(
                                each.getKey(), each.getValue(), before.getOrDefault(each.getKey(), new TreeSet<>())))
                        .toList(),
                topics);
        return members.keySet().stream()
                .filter(before::containsKey)
                .flatMap(id -> assigned.get(id).stream()
                        .filter(partition -> !before.get(id).contains(partition)))
                .count();
    }

    private long sharers(PartitionId partition) {
        return assigned.values().stream().filter(own -> own.contains(partition)).count();
    }

    @Test
    void equalSubscribersAreEvenAfterEveryChangeAndStayAsTheyAre() {
        SplittableRandom random = new SplittableRandom(1);
        topic("a", 1);
        for (int step = 0; step < 3_000; step++) {
            if (random.nextInt(4) == 0) {
                topic(random.nextBoolean() ? "a" : "b", 1 + random.nextInt(7));
            }
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                String id = "m" + random.nextInt(step / 100 + 2);
                if (members.remove(id) == null || members.isEmpty()) {
                    members.put(id, List.of("a", "b", "missing"));
                }
            }
            assign();

            List<PartitionId> all =
                    topics.values().stream().flatMap(List::stream).toList();
            assertThat(all.stream().map(this::sharers))
                    .containsOnly((long) Math.ceil(1.0 * members.size() / all.size()));
            var sizes = assigned.values().stream().mapToInt(Set::size).summaryStatistics();
            assertThat(sizes.getMin()).as("step %d", step).isPositive().isGreaterThanOrEqualTo(sizes.getMax() - 1);
            assertThat(assign()).as("step %d again", step).isZero();
        }
    }

    @Test
    void aNewMemberTakesItsPartitionsAndNoOtherMoves() {
        topic("a", 12);
        for (int i = 0; i < 12; i++) {
            members.put("m" + i, List.of("a"));
            assertThat(assign()).isZero();
        }
    }

    @Test
    void differentSubscribersGetOnlyTheirTopicsAndLeaveNoneOut() {
        topic("a", 4);
        topic("b", 1);
        members.put("both", List.of("a", "b"));
        members.put("a", List.of("a"));
        members.put("b", List.of("b"));
        members.put("none", List.of("missing"));
        assign();

        assertThat(assigned.get("both")).hasSize(3);
        assertThat(assigned.get("a")).hasSize(2).isSubsetOf(topics.get("a"));
        assertThat(assigned.get("b")).containsExactlyElementsOf(topics.get("b"));
        assertThat(assigned.get("none")).isEmpty();
        assertThat(topics.get("a").stream().map(this::sharers)).containsOnly(1L);
    }
}
