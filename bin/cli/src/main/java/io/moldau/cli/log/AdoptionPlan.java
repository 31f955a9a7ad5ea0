package io.moldau.cli.log;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.NewTopic;
import io.moldau.admin.StoredLog;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.cli.common.Failure;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.LogInventory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks that adoptions can be carried out, and says what they do. Changes nothing. */
final class AdoptionPlan {

    private static final int MAX_NAMED_GROUPS = 10;

    private final LogInventory inventory;
    private final List<Adoption> adoptions;

    /** @throws Failure if one of them is impossible */
    AdoptionPlan(LogInventory inventory, List<Adoption> adoptions) {
        this.inventory = inventory;
        this.adoptions = adoptions;
        Map<TopicPartition, String> names = new HashMap<>();
        for (Adoption adoption : adoptions) {
            String other = names.put(adoption.target(), adoption.name());
            if (other != null) {
                throw new Failure(
                        "%s has one log: choose either %s or %s".formatted(adoption.target(), other, adoption.name()));
            }
            check(adoption);
        }
    }

    private void check(Adoption adoption) {
        TopicPartition target = adoption.target();
        Optional<TopicDescription> topic = inventory.topic(target.topic());
        StoredLog log = adoption.log();
        if (leavesBucket(adoption) && (log.bytes() == 0 || (topic.isEmpty() && target.equals(log.partition())))) {
            throw new Failure("%s has its offsets %d to %d in the bucket, under the topic id %s: %s"
                    .formatted(
                            adoption.name(),
                            log.startOffset(),
                            log.remoteEndOffset() - 1,
                            log.topicId(),
                            Boolean.TRUE.equals(
                                            inventory.hasIdOf(log.partition().topic(), log))
                                    ? "adopt it without --topic"
                                    : "moldau remote restore " + log.partition().topic()
                                            + " brings them back. Then look for the log with moldau log strays again"));
        } else if (log.bytes() == 0 && !log.continuesInBucket()) {
            throw new Failure(adoption.name() + " has no records to adopt; moldau log discard removes it");
        } else if (topic.isEmpty() && InternalTopics.contains(target.topic())) {
            throw new Failure("there is no topic " + target.topic() + ", and only brokers create it: start a "
                    + (target.topic().equals(InternalTopics.OFFSETS)
                            ? "consumer with a group"
                            : "transactional producer")
                    + " once, and look for the log with moldau log strays again");
        } else if (topic.isPresent() && inventory.partition(target).isEmpty()) {
            throw new Failure(
                    topic.get().internal()
                            ? "there is no partition " + target
                                    + ": the log is from a cluster that spread its keys over more partitions"
                            : "there is no partition %s: add it with moldau topic alter %s --partitions %d, and look for the log with moldau log strays again"
                                    .formatted(target, target.topic(), target.partition() + 1));
        }
        requireReachable(
                inventory.cluster().controller(), "the controller has to take the leader of " + target + " away");
        for (int broker : replicas(target)) {
            requireReachable(broker, "every replica of " + target + " has to set its log aside");
            if (inventory.offline().containsKey(broker)
                    && inventory.replica(target, broker).isEmpty()) {
                throw new Failure(
                        "every replica of %s has to set its log aside, but broker %d cannot read %s: restart it with the disk repaired or replaced"
                                .formatted(
                                        target,
                                        broker,
                                        String.join(", ", inventory.offline().get(broker))));
            }
        }
    }

    /** Whether the log's oldest records are in the bucket of another topic id than it is to get. */
    private boolean leavesBucket(Adoption adoption) {
        return adoption.log().continuesInBucket()
                && !adoption.log().topicId().equals(Uuid.ZERO)
                && !Boolean.TRUE.equals(inventory.hasIdOf(adoption.target().topic(), adoption.log()));
    }

    private void requireReachable(int broker, String need) {
        String reason = inventory.unknown().get(broker);
        if (reason != null) {
            throw new Failure(need + ", but " + reason + "\nRun this release of Moldau as broker " + broker
                    + ", on an empty disk if its own is lost");
        }
    }

    private List<Integer> replicas(TopicPartition target) {
        return inventory.partition(target).map(PartitionDescription::replicas).orElseGet(() -> placement(target));
    }

    /** The topics of the adoptions, by name. */
    List<String> topics() {
        return adoptions.stream()
                .map(adoption -> adoption.target().topic())
                .distinct()
                .toList();
    }

    /** The topic to create, with as many partitions and replicas as its strays show; empty if it exists. */
    Optional<NewTopic> creation(String topic) {
        if (inventory.topic(topic).isPresent()) {
            return Optional.empty();
        }
        int last = relatives(topic)
                .mapToInt(log -> log.partition().partition())
                .max()
                .orElseThrow();
        List<List<Integer>> assignment = IntStream.rangeClosed(0, last)
                .mapToObj(partition -> placement(new TopicPartition(topic, partition)))
                .toList();
        return Optional.of(
                new NewTopic(topic, -1, (short) -1, assignment, Map.of(TopicConfig.UNCONFIRMED, "true"), false));
    }

    /** The logs that are adopted into a topic, and the other strays of the topics that they come from. */
    private Stream<StoredLog> relatives(String topic) {
        List<StoredLog> adopted = adoptions.stream()
                .filter(adoption -> adoption.target().topic().equals(topic))
                .map(Adoption::log)
                .toList();
        return Stream.concat(
                adopted.stream(),
                inventory.strays().stream()
                        .filter(log -> adopted.stream()
                                .anyMatch(one -> one.topicId().equals(log.topicId())
                                        && one.partition()
                                                .topic()
                                                .equals(log.partition().topic()))));
    }

    /** The replicas of a partition of a new topic: first the brokers that have its logs. */
    private List<Integer> placement(TopicPartition target) {
        Map<Integer, Set<Integer>> holders = new HashMap<>();
        relatives(target.topic())
                .forEach(log -> holders.computeIfAbsent(log.partition().partition(), number -> new LinkedHashSet<>())
                        .add(log.broker()));
        List<Integer> others = inventory.cluster().brokers().stream()
                .map(BrokerDescription::id)
                .filter(id -> !inventory.unknown().containsKey(id))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(others, -target.partition());
        return Stream.concat(holders.getOrDefault(target.partition(), Set.of()).stream(), others.stream())
                .distinct()
                .limit(holders.values().stream().mapToInt(Set::size).max().orElseThrow())
                .toList();
    }

    /** The highest leader epoch that a client or a broker may know of the partition. */
    int highestEpoch(Adoption adoption) {
        return inventory.logs().stream()
                .filter(log -> log.equals(adoption.log()) || log.partition().equals(adoption.target()))
                .mapToInt(StoredLog::highestEpoch)
                .max()
                .orElseThrow();
    }

    /** @param committed the offsets of the groups, by partition and group */
    List<String> lines(Map<TopicPartition, SortedMap<String, Long>> committed) {
        List<String> lines = new ArrayList<>();
        for (String topic : topics()) {
            creation(topic)
                    .ifPresent(created -> lines.add(
                            "Create topic %s with default settings. Partitions: %d, replicas of each: %d, as far as its strays show."
                                    .formatted(
                                            topic,
                                            created.assignment().size(),
                                            created.assignment().get(0).size())));
        }
        for (Adoption adoption : adoptions) {
            describeLogs(adoption, lines);
            describeOffsets(adoption, committed.getOrDefault(adoption.target(), Collections.emptySortedMap()), lines);
        }
        topics().forEach(topic -> lines.add("Mark the settings of " + topic
                + " as unconfirmed: retention and compaction stay off until moldau recover confirm."));
        return lines;
    }

    private void describeLogs(Adoption adoption, List<String> lines) {
        StoredLog log = adoption.log();
        TopicPartition target = adoption.target();
        lines.add("%s %s on broker %d as the log of %s: %s"
                .formatted(
                        log.isStray() ? "Adopt" : "Finish adopting",
                        adoption.name(),
                        log.broker(),
                        target,
                        LogText.content(log)));
        inventory.copiesOf(log).stream()
                .filter(copy -> copy.endOffset() > log.endOffset())
                .forEach(copy ->
                        lines.add("  Note that " + LogText.place(copy) + " ends later: " + LogText.content(copy)));
        if (log.isInBucket()) {
            lines.add("  Broker " + log.broker() + " first copies it from the bucket to its disk.");
        } else if (leavesBucket(adoption)) {
            lines.add("  Its offsets below %d are not adopted: they stay in the bucket, under the topic id %s."
                    .formatted(log.remoteEndOffset(), log.topicId()));
        }
        boolean replacesRecords = false;
        for (int broker : replicas(target)) {
            StoredLog current = inventory
                    .inPlace(target, broker)
                    .filter(each -> !each.equals(log))
                    .orElse(null);
            if (current != null) {
                boolean hasRecords = current.bytes() > 0 || current.continuesInBucket();
                replacesRecords |= hasRecords;
                lines.add("  Broker %d %s: %s"
                        .formatted(
                                broker,
                                hasRecords ? "sets its log aside" : "drops its empty log",
                                LogText.content(current)));
            }
        }
        if (replacesRecords) {
            lines.add(
                    "  The logs are not merged: consumers no longer get what only the present log has. It stays as a stray.");
        }
        lines.add("  The partition has no leader meanwhile. Then broker %d leads%s%s."
                .formatted(
                        log.broker(),
                        replicas(target).contains(log.broker()) ? "" : ", as an additional replica",
                        replicas(target).equals(List.of(log.broker())) ? "" : ", and the others copy its log"));
    }

    private static void describeOffsets(Adoption adoption, SortedMap<String, Long> committed, List<String> lines) {
        String topic = adoption.target().topic();
        if (InternalTopics.contains(topic)) {
            lines.add("  The coordinator loads this log: the %s of this partition return to the state that it has."
                    .formatted(
                            topic.equals(InternalTopics.OFFSETS)
                                    ? "groups and committed offsets"
                                    : "transactional ids"));
            return;
        }
        lines.add(
                committed.isEmpty()
                        ? "  No group has committed an offset in it."
                        : "  Committed offsets stay, and then point into the adopted log; moldau group reset moves them:");
        committed.entrySet().stream()
                .limit(MAX_NAMED_GROUPS)
                .forEach(group -> lines.add("    group %s at offset %d %s"
                        .formatted(group.getKey(), group.getValue(), effect(adoption.log(), group.getValue()))));
        if (committed.size() > MAX_NAMED_GROUPS) {
            lines.add("    and " + (committed.size() - MAX_NAMED_GROUPS) + " more groups");
        }
    }

    private static String effect(StoredLog log, long offset) {
        if (offset < log.startOffset() || offset > log.endOffset()) {
            return "is out of its range, and continues as auto.offset.reset says";
        }
        return offset == log.startOffset() ? "reads all of it" : "does not read its records before that offset";
    }
}
