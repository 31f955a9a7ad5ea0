package io.moldau.sim.check;

import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.Replays;
import io.moldau.broker.coordinator.group.record.GroupRecordFormat;
import io.moldau.broker.coordinator.group.record.StoredGroups;
import io.moldau.broker.log.Log;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rules of one group, of either type: a partition has one owner, and the log replays to what is in memory. */
public final class OwnerRules {

    /** A client that joins under a new id may leave its former member behind, until that session ends. */
    public record Member(String client, String id) {}

    private final String group;
    private final Supplier<Optional<Set<Member>>> members;
    private final Map<TopicPartition, Set<String>> owners = new HashMap<>();
    private final Map<String, List<Member>> membersAtAssignment = new HashMap<>();

    /** @param members the members at the latest coordinator; empty while there is none */
    public OwnerRules(String group, Supplier<Optional<Set<Member>>> members) {
        this.group = group;
        this.members = members;
    }

    /** A client that the coordinator has removed may still believe in its partitions, but cannot commit for them. */
    public void onAssigned(String client, Set<TopicPartition> partitions) {
        Set<Member> live = members.get().orElse(Set.of());
        membersAtAssignment.put(
                client,
                live.stream().filter(member -> member.client().equals(client)).toList());
        for (TopicPartition partition : partitions) {
            Set<String> clients = owners.computeIfAbsent(partition, any -> new TreeSet<>());
            clients.add(client);
            if (isMember(client, live)
                    && clients.stream().filter(owner -> isMember(owner, live)).count() > 1) {
                throw Rule.ONE_OWNER.broken("group " + group, partition + " has " + clients);
            }
        }
    }

    private boolean isMember(String client, Set<Member> live) {
        return live.stream().anyMatch(member -> member.client().equals(client))
                && live.containsAll(membersAtAssignment.getOrDefault(client, List.of()));
    }

    /** A client has given partitions up, or lost them. */
    public void onRevoked(String client, Set<TopicPartition> partitions) {
        partitions.forEach(
                partition -> owners.getOrDefault(partition, new TreeSet<>()).remove(client));
    }

    /** Replays a coordinator's log as compaction has left it; on its loop. No transaction may have written to it. */
    public static void checkReplay(Log log, GroupShard coordinator) {
        GroupRecordFormat format = new GroupRecordFormat();
        StoredGroups replayed = new StoredGroups();
        new DiskLog(log)
                .forEachRecord(record -> replayed.replay(
                        Objects.requireNonNull(format.read(Objects.requireNonNull(record.key()), record.value()))));
        Map<String, Object> expected = Replays.dump(Replays.stateOf(coordinator));
        Map<String, Object> found = Replays.dump(replayed);
        for (String key : Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .toList()) {
            if (!Objects.equals(expected.get(key), found.get(key))) {
                throw Rule.REPLAY_IS_MEMORY.broken(
                        log.partition(),
                        key + " is " + expected.get(key) + " in memory and " + found.get(key) + " in the log");
            }
        }
    }
}
