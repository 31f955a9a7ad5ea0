package io.moldau.broker.maintenance.recover;

import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicCreationConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Corrects the nodes of one topic by its logs. Used once. */
final class TopicRecovery {

    /**
     * Running clients ignore a leader whose epoch is below one that they have seen, and elections in which no log was
     * written leave no trace on a disk.
     */
    private static final int EPOCH_GAP = 1_000;

    /** How many more partitions than the disks show an internal topic is assumed to have had at most. */
    private static final int MAX_LOST_PARTITIONS = 1_000;

    /** A directory such as {@code backup-20240101} must not make a topic of twenty million partitions. */
    private static final int MAX_GAP = 10_000;

    private static final String UNCLEAN = "unclean.leader.election.enable";

    private final TreeCorrection input;
    private final Draft draft;
    private final Placement placement;
    private final String name;
    private final List<Copy> copies;

    /** The logs that are not set aside. */
    private final List<Copy> inUse;

    private final @Nullable TopicNode stored;
    private final TopicCreationConfig.@Nullable Internal internal;

    TopicRecovery(TreeCorrection input, Draft draft, Placement placement, String name, List<Copy> copies) {
        this.input = input;
        this.draft = draft;
        this.placement = placement;
        this.name = name;
        this.copies = copies;
        this.inUse = copies.stream().filter(copy -> !copy.log().stray()).toList();
        this.stored = Draft.read(draft.nodes, StorePaths.topic(name), node -> TopicNode.decode(name, node.data()))
                .filter(node -> !node.assignments().isEmpty())
                .orElse(null);
        TopicCreationConfig creation = input.config().topicCreation();
        this.internal = !InternalTopics.contains(name)
                ? null
                : name.equals(InternalTopics.OFFSETS) ? creation.offsets() : creation.transactions();
    }

    /** Empty if the topic does not come back. */
    Optional<Plan.Topic> run(Map<String, StoredNode> present, int controllerEpoch) {
        if (stored == null && inUse.isEmpty()) {
            Draft.below(draft.nodes, StorePaths.topic(name)).clear();
            draft.nodes.remove(StorePaths.topic(name));
            note(
                    copies.isEmpty()
                            ? "its node is malformed and no disk has a log of it, so it is left out."
                            : "all its logs are set aside, so it is left out. To use them, create the topic and run"
                                    + " moldau log adopt.");
            return Optional.empty();
        }
        Uuid id = chooseId();
        boolean isStored = stored != null && (stored.id() == null || id.equals(stored.id()));
        Map<Integer, Assignment> before = stored != null && isStored ? stored.assignments() : Map.of();
        NavigableMap<Integer, List<Copy>> logs =
                byPartition(inUse.stream().filter(copy -> copy.isOf(id)).toList());
        Map<Integer, List<Copy>> all = byPartition(copies);
        int count = partitionCount(before, logs);
        int replicas = replicationFactor(logs);

        SortedMap<Integer, Assignment> after = new TreeMap<>();
        List<Integer> adoptable = new ArrayList<>();
        long endOffsets = 0;
        for (int partition = 0; partition < count; partition++) {
            List<Copy> held = logs.getOrDefault(partition, List.of());
            List<Copy> longest = longest(held);
            Assignment old = before.get(partition);
            List<Integer> assigned = old == null || old.replicas().isEmpty()
                    ? placement.place(Copy.brokers(held), Copy.brokers(longest), replicas)
                    : placement.correct(old, Copy.brokers(held));
            after.put(partition, Assignment.of(assigned));
            List<Copy> named = all.getOrDefault(partition, List.of());
            writeState(partition, inSync(partition, assigned, longest), named, present, controllerEpoch);
            endOffsets += longest.isEmpty() ? 0 : longest.get(0).log().endOffset();
            if (hasLongerStray(named, id)) {
                adoptable.add(partition);
            }
        }
        dropPartitionsFrom(count);
        Uuid known = id.equals(Uuid.ZERO) ? null : id;
        draft.put(StorePaths.topic(name), new TopicNode(known, after).encode());
        int fewest = after.values().stream()
                .mapToInt(assignment -> assignment.replicas().size())
                .min()
                .orElseThrow();
        if (stored != null && !isStored) {
            dropEarlierSettings(present, id);
        }
        writeSettings(fewest);
        explain(before, after, logs, adoptable);
        Plan.Change change = isStored
                ? (after.equals(before) ? Plan.Change.KEPT : Plan.Change.REASSIGNED)
                : (stored == null ? Plan.Change.ADDED : Plan.Change.REPLACED);
        return Optional.of(new Plan.Topic(name, known, count, fewest, endOffsets, change));
    }

    private static NavigableMap<Integer, List<Copy>> byPartition(List<Copy> logs) {
        return logs.stream()
                .collect(Collectors.groupingBy(copy -> copy.log().partition(), TreeMap::new, Collectors.toList()));
    }

    /**
     * The id of the logs that were created last: a topic of the same name can only be created after the earlier one is
     * gone. {@link Uuid#ZERO} if nothing has an id.
     */
    private Uuid chooseId() {
        Uuid storedId = stored == null || stored.id() == null ? Uuid.ZERO : stored.id();
        SortedMap<Uuid, List<Copy>> byId = inUse.stream()
                .filter(copy -> !copy.log().topicId().equals(Uuid.ZERO))
                .collect(Collectors.groupingBy(copy -> copy.log().topicId(), TreeMap::new, Collectors.toList()));
        Uuid wanted = input.topicIds().get(name);
        if (wanted != null && !byId.containsKey(wanted) && !wanted.equals(storedId)) {
            throw new RecoveryException(
                    "no log of " + name + " that is in use has the id " + wanted + "; they have " + byId.keySet());
        }
        Uuid id = wanted != null
                ? wanted
                : byId.entrySet().stream()
                        .max(Comparator.comparingLong((Map.Entry<Uuid, List<Copy>> each) -> createdMs(each.getValue()))
                                .thenComparing(each -> each.getKey().equals(storedId))
                                .thenComparingInt(each -> each.getValue().size()))
                        .map(Map.Entry::getKey)
                        .orElse(storedId);
        byId.forEach((other, logs) -> {
            if (!other.equals(id)) {
                note("its id is %s, %s. The logs with the id %s (%d bytes on brokers %s, created %s) stay on disk;"
                                .formatted(
                                        id,
                                        wanted == null ? "that of the logs that were created last" : "as chosen",
                                        other,
                                        logs.stream()
                                                .mapToLong(copy -> copy.log().bytes())
                                                .sum(),
                                        Copy.brokers(logs),
                                        Instant.ofEpochMilli(createdMs(logs)))
                        + " --topic-id %s=%s takes them instead.".formatted(name, other));
            }
        });
        return id;
    }

    private static long createdMs(List<Copy> logs) {
        return logs.stream().map(copy -> copy.log().createdMs()).reduce(0L, Math::max);
    }

    /**
     * A coordinator finds a group or a transactional id by its hash and the number of partitions, so for an internal
     * topic whose last partitions may be lost, that number is the first that explains where the records are.
     */
    private int partitionCount(Map<Integer, Assignment> before, NavigableMap<Integer, List<Copy>> logs) {
        int seen = 1
                + Stream.concat(before.keySet().stream(), logs.keySet().stream())
                        .reduce(0, Math::max);
        if (seen > logs.size() + before.size() + MAX_GAP) {
            throw new RecoveryException("a directory is named like partition " + (seen - 1) + " of " + name
                    + ", but that topic has far fewer logs: move the directory out of log.dirs");
        } else if (internal == null || !before.isEmpty()) {
            return seen;
        }
        int configured = Math.max(seen, internal.partitions());
        List<Copy> owned = logs.values().stream()
                .flatMap(List::stream)
                .filter(copy -> copy.log().firstOwner() != null)
                .toList();
        return IntStream.concat(
                        IntStream.of(logs.size() == seen ? seen : configured, configured),
                        IntStream.range(seen, seen + MAX_LOST_PARTITIONS))
                .filter(count -> owned.stream()
                        .allMatch(copy -> copy.log().partition()
                                == GroupIds.partitionOf(
                                        Objects.requireNonNull(copy.log().firstOwner()), count)))
                .findFirst()
                .orElse(seen);
    }

    /** For partitions that the tree lacks, as far as there are brokers without logs to make it up. */
    private int replicationFactor(Map<Integer, List<Copy>> logs) {
        int configured = internal != null
                ? internal.maxReplicationFactor()
                : Math.max(
                        input.config().topicCreation().replicationFactor(),
                        input.config().settings().getInt("min.insync.replicas"));
        return logs.values().stream().map(held -> Copy.brokers(held).size()).reduce(configured, Math::max);
    }

    private static List<Copy> longest(List<Copy> logs) {
        Comparator<Copy> length = Copy.byLength(logs);
        return logs.stream()
                .filter(copy -> logs.stream().allMatch(other -> length.compare(copy, other) >= 0))
                .toList();
    }

    private static boolean hasLongerStray(List<Copy> named, Uuid id) {
        List<Copy> own = named.stream().filter(copy -> copy.isOf(id)).toList();
        return own.stream()
                .filter(copy -> copy.log().stray())
                .anyMatch(stray -> stray.log().endOffset() > 0
                        && own.stream()
                                .noneMatch(copy -> !copy.log().stray()
                                        && copy.log().endOffset() >= stray.log().endOffset()));
    }

    /** The leader first. A partition without a log waits for a broker that may have one, or else begins empty. */
    private List<Integer> inSync(int partition, List<Integer> assigned, List<Copy> longest) {
        if (!longest.isEmpty()) {
            return assigned.stream().filter(Copy.brokers(longest)::contains).toList();
        }
        List<Integer> absent =
                assigned.stream().filter(placement.absent()::contains).toList();
        List<Integer> before =
                state(draft.nodes, partition).map(LeaderAndIsr::isr).orElse(List.of());
        return Stream.of(absent.stream().filter(before::contains).toList(), absent)
                .filter(candidates -> !candidates.isEmpty())
                .findFirst()
                .orElse(assigned);
    }

    private Optional<LeaderAndIsr> state(Map<String, StoredNode> tree, int partition) {
        return Draft.read(
                tree,
                StorePaths.partitionState(name, partition),
                node -> PartitionStateNode.decode(new TopicPartition(name, partition), node));
    }

    private void writeState(
            int partition, List<Integer> isr, List<Copy> named, Map<String, StoredNode> present, int controllerEpoch) {
        int inLogs = named.stream().map(copy -> copy.log().highestEpoch()).reduce(0, Math::max);
        Optional<LeaderAndIsr> now = state(present, partition);
        int inTrees = Stream.concat(now.stream(), state(draft.nodes, partition).stream())
                .map(LeaderAndIsr::leaderEpoch)
                .reduce(0, Math::max);
        boolean isRecovered = now.filter(state -> state.leaderEpoch() == inTrees
                        && inTrees - inLogs >= EPOCH_GAP
                        && state.leader() == isr.get(0)
                        && state.isr().equals(isr))
                .isPresent();
        int epoch = isRecovered ? inTrees : Math.max(inLogs, inTrees) + EPOCH_GAP;
        draft.put(
                StorePaths.partitionState(name, partition),
                PartitionStateNode.encode(
                        new LeaderAndIsr(isr.get(0), epoch, isr, LeaderRecoveryState.RECOVERED, 0, controllerEpoch)));
    }

    /** An earlier topic of this name may have had more partitions. */
    private void dropPartitionsFrom(int count) {
        for (int partition : StorePaths.numbers(Draft.children(draft.nodes, StorePaths.partitions(name)))) {
            if (partition >= count) {
                draft.nodes.remove(StorePaths.partitionState(name, partition));
                draft.nodes.remove(StorePaths.partition(name, partition));
            }
        }
    }

    /** The source has an earlier topic of this name, whose compaction or retention must not meet these records. */
    private void dropEarlierSettings(Map<String, StoredNode> present, Uuid id) {
        String path = StorePaths.config(ConfigEntity.topic(name));
        boolean isPresent = Draft.read(present, StorePaths.topic(name), node -> TopicNode.decode(name, node.data()))
                .filter(node -> id.equals(node.id()))
                .isPresent();
        StoredNode own = isPresent ? present.get(path) : null;
        if (draft.nodes.remove(path) != null && own == null) {
            note("the stored settings are those of an earlier topic of this name, and are dropped.");
        }
        if (own != null) {
            draft.put(path, own.data());
        }
    }

    private void writeSettings(int replicas) {
        ConfigEntity entity = ConfigEntity.topic(name);
        Optional<Map<String, String>> found = Draft.read(
                draft.nodes, StorePaths.config(entity), node -> ConfigNode.decode(entity.path(), node.data()));
        Map<String, String> settings = new TreeMap<>(found.orElse(Map.of()));
        if (internal == null) {
            settings.put(TopicConfig.UNCONFIRMED, "true");
            if (found.isEmpty() && draft.witnessed.contains(StorePaths.config(entity))) {
                note("it had settings of its own, which are lost.");
            }
            if (draft.tiered.contains(name)
                    && !settings.getOrDefault("cleanup.policy", "").contains("compact")
                    && settings.putIfAbsent(TopicTiering.ENABLE, "true") == null) {
                note("it was tiered, so it gets " + TopicTiering.ENABLE
                        + "=true. moldau recover confirm takes its other settings from the bucket.");
            }
            if (!settings.containsKey("cleanup.policy")
                    && inUse.stream().anyMatch(copy -> copy.log().compacted())) {
                note("it has been compacted. Unless that is the brokers' default, set cleanup.policy before you"
                        + " confirm it.");
            }
        } else if (!settings.containsKey("cleanup.policy")) {
            settings.put("cleanup.policy", "compact");
            settings.putIfAbsent("compression.type", "producer");
            settings.putIfAbsent("segment.bytes", Integer.toString(internal.segmentBytes()));
            if (internal.minIsr() > 1) {
                settings.putIfAbsent("min.insync.replicas", Integer.toString(Math.min(internal.minIsr(), replicas)));
            }
            if (name.equals(InternalTopics.TRANSACTIONS)) {
                settings.put(UNCLEAN, "false");
            }
        }
        if (Boolean.parseBoolean(settings.getOrDefault(
                UNCLEAN, Boolean.toString(input.config().settings().getBoolean(UNCLEAN))))) {
            settings.put(UNCLEAN, "false");
            note("it gets " + UNCLEAN + "=false, or the broker that starts first would lead, whatever its log.");
        }
        draft.put(StorePaths.config(entity), ConfigNode.encode(settings));
    }

    private void explain(
            Map<Integer, Assignment> before,
            Map<Integer, Assignment> after,
            Map<Integer, List<Copy>> logs,
            List<Integer> adoptable) {
        List<Integer> lacking = after.keySet().stream()
                .filter(partition -> !logs.containsKey(partition))
                .toList();
        if (logs.isEmpty()) {
            note("no given disk has a log of it. It may have been deleted since; it stays, without records.");
        } else if (!lacking.isEmpty()) {
            draft.missing.add(name + ": no given disk has the partitions " + lacking + ".");
        }
        if (!adoptable.isEmpty()) {
            note("logs that are set aside reach further than the partitions " + adoptable
                    + ": see moldau log strays and moldau log adopt.");
        }
        if (before.values().stream().anyMatch(assignment -> !assignment.isSettled())) {
            note("its reassignment is dropped; every broker with a log stays a replica.");
        }
        IntSummaryStatistics held = logs.values().stream()
                .mapToInt(each -> Copy.brokers(each).size())
                .summaryStatistics();
        int usual = after.values().stream()
                .map(assignment -> assignment.replicas().size())
                .reduce(0, Math::max);
        int expected = internal == null ? usual : Math.max(usual, internal.maxReplicationFactor());
        if (before.isEmpty() && held.getMin() < expected) {
            // Small clusters have fewer replicas than configured, and a blank broker explains the difference too.
            boolean isSuspect = !placement.hasBlankBroker() && (held.getMin() < usual || placement.hasGapInIds());
            (isSuspect ? draft.missing : draft.notes)
                    .add("%s: a partition has %d of %d expected logs. Is a broker left out, or its disk lost?"
                            .formatted(name, held.getMin(), expected));
        }
    }

    private void note(String sentence) {
        draft.notes.add(name + ": " + sentence);
    }
}
