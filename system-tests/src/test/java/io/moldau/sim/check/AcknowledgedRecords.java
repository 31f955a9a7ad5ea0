package io.moldau.sim.check;

import io.moldau.chaos.history.Value;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The records that brokers have acknowledged with acks=all, and the rule that each is still on some disk unless a user
 * has ordered its deletion or a fault has removed its last copy. It learns the orders from the user and the records
 * from the files: it believes neither the store nor a broker.
 */
public final class AcknowledgedRecords {

    private final Supplier<List<SimDisk>> disks;
    private final Set<String> topics = new HashSet<>();

    /** The offset of each record that must stay. */
    private final Map<Stored.Id, Long> owed = new LinkedHashMap<>();

    /** Records of which a fault has removed the last copy, perhaps before their acknowledgement arrived. */
    private final Set<Stored.Id> destroyed = new HashSet<>();

    /** For each topic: until when a write may have gone to a log that a user has ordered deleted. */
    private final Map<String, Long> deletedUntilNs = new HashMap<>();

    private final Map<TopicPartition, Long> deletedBefore = new HashMap<>();
    private final List<SimObjectStore> buckets = new ArrayList<>();

    /** @param disks those of all machines */
    public AcknowledgedRecords(Supplier<List<SimDisk>> disks) {
        this.disks = disks;
    }

    /** Counts the segments that this bucket's manifests list or have set aside, like those on a disk. */
    public void include(SimObjectStore tier) {
        buckets.add(tier);
    }

    /** The offset below which a user has ordered the records of a partition deleted. */
    public long deletedBefore(TopicPartition partition) {
        return deletedBefore.getOrDefault(partition, 0L);
    }

    /** The user wants the records of this topic kept for ever, from now on. The rule holds for no other topic. */
    public void keep(String topic) {
        topics.add(topic);
    }

    /** A writer has received the acknowledgement of a write that it began at {@code invokedNs}. */
    public void onAcknowledged(TopicPartition partition, Value value, long offset, long invokedNs) {
        if (topics.contains(partition.topic())
                && invokedNs > deletedUntilNs.getOrDefault(partition.topic(), -1L)
                && offset >= deletedBefore.getOrDefault(partition, -1L)) {
            owed.put(new Stored.Id(partition, value), offset);
        }
    }

    /** The user orders a topic deleted: that covers each write that begins before {@link #onTopicDeleted}. */
    public void onTopicDeletion(String topic) {
        deletedUntilNs.put(topic, Long.MAX_VALUE);
        owed.keySet().removeIf(id -> id.partition().topic().equals(topic));
    }

    /** The user has learnt that the topic is deleted. */
    public void onTopicDeleted(String topic, long nowNs) {
        deletedUntilNs.put(topic, nowNs);
        deletedBefore.keySet().removeIf(partition -> partition.topic().equals(topic));
    }

    /** The user orders the records before an offset deleted. */
    public void onRecordDeletion(TopicPartition partition, long beforeOffset) {
        deletedBefore.merge(partition, beforeOffset, Math::max);
        release(partition, beforeOffset);
    }

    /** The same while no write is under way: the order covers no later record, whichever offset that gets. */
    public void release(TopicPartition partition, long beforeOffset) {
        owed.entrySet()
                .removeIf(entry -> entry.getKey().partition().equals(partition) && entry.getValue() < beforeOffset);
    }

    /** An order of the user covers this record. */
    public void release(Owed record) {
        owed.remove(new Stored.Id(record.partition(), record.value()));
    }

    /** The user orders retention or compaction, which may delete any record of the topic from now on. */
    public void onRetention(String topic) {
        topics.remove(topic);
        owed.keySet().removeIf(id -> id.partition().topic().equals(topic));
    }

    /** Runs a fault that removes, replaces or tears files, and releases the records whose last copy it removes. */
    public void whileRemoving(Runnable fault) {
        Set<Stored.Id> before = found(log -> true, Stored.Log::values);
        requireAmong(before);
        fault.run();
        destroyed.addAll(before);
        // A backup may also bring a record back, which is then owed again.
        destroyed.removeAll(found(log -> true, Stored.Log::values));
    }

    /** How many records the rule protects. */
    public long count() {
        return owed.keySet().stream().filter(id -> !destroyed.contains(id)).count();
    }

    /**
     * An acknowledged record that no user has ordered deleted.
     *
     * @param isDestroyed whether a fault has removed its last copy
     * @param places the directories on disks and in buckets that have it now
     */
    public record Owed(TopicPartition partition, Value value, long offset, boolean isDestroyed, List<String> places) {}

    /** The records in the order of their acknowledgements. */
    public List<Owed> owed() {
        Map<Stored.Id, List<String>> places = new HashMap<>();
        logs(disks.get())
                .forEach(log -> log.values()
                        .forEach(value -> places.computeIfAbsent(
                                        new Stored.Id(log.partition(), value), id -> new ArrayList<>())
                                .add(log.place())));
        List<Owed> all = new ArrayList<>();
        owed.forEach((id, offset) -> all.add(new Owed(
                id.partition(), id.value(), offset, destroyed.contains(id), places.getOrDefault(id, List.of()))));
        return all;
    }

    /** Checks the rule. A log that is set aside counts, and one that waits for its deletion does not. */
    public void requireOnDisk() {
        requireAmong(found(log -> true, Stored.Log::values));
    }

    private void requireAmong(Set<Stored.Id> found) {
        require(Rule.ACKNOWLEDGED_ON_DISK, id -> !found.contains(id));
    }

    /** The protected records that the replicas on these disks have now, up to the first gap of each log. */
    public Survivors survivorsOn(List<SimDisk> chosen) {
        return new Survivors(
                found(chosen, log -> !log.isStray(), log -> log.values().subList(0, log.unbroken())));
    }

    /** Records that were on the disk of a replica at one moment. */
    public final class Survivors {
        private final Set<Stored.Id> ids;

        private Survivors(Set<Stored.Id> ids) {
            this.ids = ids;
        }

        /** Requires that those of one partition that were acknowledged are in the log on the leader's disks. */
        public void requireServed(TopicPartition partition, List<SimDisk> ofLeader) {
            Set<Stored.Id> served = found(ofLeader, log -> !log.isStray(), Stored.Log::values);
            require(
                    Rule.SURVIVORS_SERVED,
                    id -> id.partition().equals(partition) && ids.contains(id) && !served.contains(id));
        }
    }

    private void require(Rule rule, Predicate<Stored.Id> isMissing) {
        List<Stored.Id> missing = owed.keySet().stream()
                .filter(id -> isMissing.test(id) && !destroyed.contains(id))
                .toList();
        if (!missing.isEmpty()) {
            Stored.Id first = missing.get(0);
            throw rule.broken(
                    first.partition(),
                    "%d of %d records, the first at offset %d; the disks have %s"
                            .formatted(missing.size(), owed.size(), owed.get(first), describe(first)));
        }
    }

    private List<String> describe(Stored.Id missing) {
        return logs(disks.get())
                .filter(log -> log.partition().equals(missing.partition()))
                .map(log -> log.place() + ": " + log.values().size()
                        + (log.values().contains(missing.value()) ? " with it" : ""))
                .toList();
    }

    private Set<Stored.Id> found(Predicate<Stored.Log> counts, Function<Stored.Log, List<Value>> values) {
        return found(disks.get(), counts, values);
    }

    private Set<Stored.Id> found(
            List<SimDisk> on, Predicate<Stored.Log> counts, Function<Stored.Log, List<Value>> values) {
        Set<Stored.Id> found = new HashSet<>();
        logs(on).filter(counts)
                .forEach(log -> values.apply(log).forEach(value -> found.add(new Stored.Id(log.partition(), value))));
        return found;
    }

    private Stream<Stored.Log> logs(List<SimDisk> on) {
        return topics.isEmpty()
                ? Stream.of()
                : Stream.concat(
                        on.stream().flatMap(disk -> Stored.logs(disk, topics).stream()),
                        buckets.stream().flatMap(bucket -> Stored.logs(bucket, topics).stream()));
    }
}
