package io.moldau.consumer.group;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ConsumerGroupHeartbeatRequest;
import io.moldau.protocol.message.ConsumerGroupHeartbeatResponse;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.wire.Uuid;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of a member of the consumer protocol, from one join until it is out of the group. On the loop only.
 *
 * <p>The coordinator passes a partition on as soon as a heartbeat omits it. So a partition counts as held from the
 * response that assigns it, even while its topic's name is unknown, until the user's thread has caught up with an
 * assignment that lacks it.
 */
final class Holdings {

    private final SortedMap<Uuid, SortedSet<Integer>> assigned = new TreeMap<>();
    private final SortedMap<Uuid, SortedSet<Integer>> held = new TreeMap<>();

    /** The last assignment for the user's thread; null before the first. */
    private @Nullable Set<TopicPartition> announced;

    /** Assignments on which the user's thread has not acted. */
    private int unconfirmed;

    /** Takes the coordinator's assignment. */
    void assign(ConsumerGroupHeartbeatResponse.Assignment assignment) {
        assigned.clear();
        for (var topic : assignment.topicPartitions()) {
            if (!topic.partitions().isEmpty()) {
                assigned.computeIfAbsent(topic.topicId(), id -> new TreeSet<>()).addAll(topic.partitions());
                held.computeIfAbsent(topic.topicId(), id -> new TreeSet<>()).addAll(topic.partitions());
            }
        }
    }

    /** The topics of the assignment. */
    Set<Uuid> topics() {
        return assigned.keySet();
    }

    /** The assigned partitions whose topics have names, for the user's thread; null if it has been told of them. */
    @Nullable
    Set<TopicPartition> announce(Function<Uuid, @Nullable String> names) {
        Set<TopicPartition> named = new LinkedHashSet<>();
        assigned.forEach((id, partitions) -> {
            String name = names.apply(id);
            if (name != null) {
                partitions.forEach(partition -> named.add(new TopicPartition(name, partition)));
            }
        });
        if (named.equals(announced)) {
            releaseIfConfirmed();
            return null;
        }
        unconfirmed++;
        announced = Ordered.copyOf(named);
        return announced;
    }

    /** The user's thread has acted on the oldest announcement. */
    void confirm() {
        unconfirmed--;
        releaseIfConfirmed();
    }

    private void releaseIfConfirmed() {
        if (unconfirmed == 0) {
            held.clear();
            assigned.forEach((id, partitions) -> held.put(id, new TreeSet<>(partitions)));
        }
    }

    /** What a heartbeat reports as owned. */
    List<ConsumerGroupHeartbeatRequest.TopicPartitions> held() {
        return held.entrySet().stream().map(Holdings::topic).toList();
    }

    private static ConsumerGroupHeartbeatRequest.TopicPartitions topic(Map.Entry<Uuid, SortedSet<Integer>> topic) {
        return new ConsumerGroupHeartbeatRequest.TopicPartitions(topic.getKey(), List.copyOf(topic.getValue()));
    }
}
