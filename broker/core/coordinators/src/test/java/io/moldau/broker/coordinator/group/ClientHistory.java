package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.record.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What all clients of a test have received: the owner of each partition by generation, and acknowledged offsets. */
final class ClientHistory {

    static final int PARTITIONS = 12;

    private record Assignment(int generation, int partition) {}

    private final Map<Assignment, String> owners = new HashMap<>();
    private final Map<Integer, Long> acknowledged = new HashMap<>();
    private final List<Reply<?>> requests = new ArrayList<>();
    private long lastCommit;

    /** Remembers a request that has to be answered. */
    <T> Reply<T> await(Reply<T> reply) {
        requests.add(reply);
        return reply;
    }

    long unanswered() {
        return requests.stream().filter(reply -> !reply.isReceived()).count();
    }

    /** The owner has received the partition as part of its assignment. */
    void claim(int generation, int partition, String owner) {
        String other = owners.putIfAbsent(new Assignment(generation, partition), owner);
        assertThat(other == null ? owner : other)
                .as("owner of partition %d in generation %d", partition, generation)
                .isEqualTo(owner);
    }

    long ownedIn(int generation) {
        return owners.keySet().stream()
                .filter(assignment -> assignment.generation() == generation)
                .count();
    }

    /** Offsets only increase, so that a later commit covers the earlier ones. */
    long nextOffset() {
        return ++lastCommit;
    }

    void acknowledge(int partition, long offset) {
        acknowledged.merge(partition, offset, Math::max);
    }

    void checkCommits(GroupFixture fixture) {
        acknowledged.forEach((partition, offset) -> {
            CommittedOffset found = fixture.state.offsets(GroupFixture.GROUP).get("orders", partition);
            assertThat(found == null ? -1 : found.offset())
                    .as("partition %d", partition)
                    .isGreaterThanOrEqualTo(offset);
        });
    }
}
