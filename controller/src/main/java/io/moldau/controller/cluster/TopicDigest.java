package io.moldau.controller.cluster;

import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Checksums of the topics' ids and assignments and the partitions' states, by which two copies are compared without sending
 * either. A topic's name chooses one of {@link #SLOTS} sums, so that a difference in one topic leaves most others
 * confirmed. Topics that are being deleted do not count. Immutable.
 *
 * <p>The arithmetic is part of a stored format. Brokers that compute differently confirm nothing.
 */
public final class TopicDigest {

    public static final int SLOTS = 64;

    /** Of a cluster without topics. */
    public static final TopicDigest EMPTY = new TopicDigest(new long[SLOTS]);

    private final long[] sums;

    private TopicDigest(long[] sums) {
        this.sums = sums;
    }

    /** The digest with these {@link #sums}; empty unless there are {@link #SLOTS}. */
    public static Optional<TopicDigest> of(List<Long> sums) {
        return sums.size() == SLOTS
                ? Optional.of(
                        new TopicDigest(sums.stream().mapToLong(Long::longValue).toArray()))
                : Optional.empty();
    }

    public List<Long> sums() {
        return Arrays.stream(sums).boxed().toList();
    }

    /** Whether both copies have the same state of this topic, or both lack it. False says nothing about the topic. */
    public boolean confirms(TopicDigest other, String topic) {
        int slot = slotOf(topic);
        return sums[slot] == other.sums[slot];
    }

    /** The digest of {@code next}, where this is that of {@code before}. Takes a step for each changed partition. */
    public TopicDigest after(ClusterImage before, ClusterDelta delta, ClusterImage next) {
        Set<String> whole = new HashSet<>();
        Map<String, Set<Integer>> parts = new HashMap<>();
        for (ClusterChange change : delta.changes()) {
            if (change instanceof ClusterChange.PartitionsSet set) {
                note(parts, set.topic(), set.partitions());
            } else if (change instanceof ClusterChange.IsrSet set) {
                note(parts, set.topic(), set.partitions());
            } else if (change instanceof ClusterChange.AssignmentStored stored) {
                note(parts, stored.topic(), List.of());
            } else if (change instanceof ClusterChange.TopicSet set) {
                whole.add(set.topic().name());
            } else if (change instanceof ClusterChange.DeletionRequested requested) {
                whole.add(requested.topic());
            } else if (change instanceof ClusterChange.TopicDeleted deleted) {
                whole.add(deleted.topic());
            }
        }
        parts.keySet().removeAll(whole);
        long[] changed = sums.clone();
        whole.forEach(name -> changed[slotOf(name)] += sumOf(next, name, null) - sumOf(before, name, null));
        parts.forEach(
                (name, numbers) -> changed[slotOf(name)] += sumOf(next, name, numbers) - sumOf(before, name, numbers));
        return new TopicDigest(changed);
    }

    private static void note(Map<String, Set<Integer>> parts, String topic, List<PartitionImage> partitions) {
        Set<Integer> numbers = parts.computeIfAbsent(topic, first -> new HashSet<>());
        partitions.forEach(partition -> numbers.add(partition.partition()));
    }

    /** @param numbers the partitions that count; null for all */
    private static long sumOf(ClusterImage image, String name, @Nullable Set<Integer> numbers) {
        TopicImage topic = image.topic(name);
        if (topic == null || image.deleting().contains(name)) {
            return 0;
        }
        if (numbers == null) {
            return sumOf(topic, topic.partitions().values());
        }
        List<PartitionImage> partitions = new ArrayList<>(numbers.size());
        for (int number : numbers) {
            PartitionImage partition = topic.partition(number);
            if (partition != null) {
                partitions.add(partition);
            }
        }
        return sumOf(topic, partitions);
    }

    private static long sumOf(TopicImage topic, Iterable<PartitionImage> partitions) {
        return sumOf(topic.name(), topic.id(), topic.znodeVersion(), partitions, TopicDigest::checksumOf);
    }

    private static <P> long sumOf(
            String name, Uuid id, int znodeVersion, Iterable<P> partitions, ToLongFunction<P> checksum) {
        long seed = mix(mix(mix(0, name.hashCode()), id.mostSignificantBits()), id.leastSignificantBits());
        long sum = mix(seed, znodeVersion);
        for (P partition : partitions) {
            sum += mix(seed, checksum.applyAsLong(partition));
        }
        return sum;
    }

    /** Covers every field of the partition, and nothing of its topic. */
    public static long checksumOf(PartitionImage partition) {
        long hash = mix(0, partition.partition());
        hash = mix(hash, partition.replicas());
        hash = mix(hash, partition.assignment().adding());
        hash = mix(hash, partition.assignment().removing());
        LeaderAndIsr state = partition.leadership();
        if (state == null) {
            return hash;
        }
        hash = mix(hash, state.leader());
        hash = mix(hash, state.leaderEpoch());
        hash = mix(hash, state.isr());
        hash = mix(hash, state.recoveryState().id());
        hash = mix(hash, state.partitionEpoch());
        hash = mix(hash, state.controllerEpoch());
        hash = mix(hash, state.lastInSync());
        hash = mix(hash, state.uncleanEpoch());
        return mix(hash, state.restartEpoch());
    }

    private static long mix(long hash, List<Integer> brokers) {
        long mixed = mix(hash, brokers.size());
        for (int i = 0; i < brokers.size(); i++) {
            mixed = mix(mixed, brokers.get(i));
        }
        return mixed;
    }

    /** SplitMix64. With a linear checksum, the changes of two partitions could cancel out in the sum. */
    private static long mix(long hash, long value) {
        long bits = (hash ^ value) + 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }

    private static int slotOf(String topic) {
        return Math.floorMod(mix(0, topic.hashCode()), SLOTS);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TopicDigest digest && Arrays.equals(sums, digest.sums);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(sums);
    }

    @Override
    public String toString() {
        return Arrays.toString(sums);
    }

    /** Sums up topics in any order, each once. For one thread. */
    public static final class Builder {
        private final long[] sums = new long[SLOTS];

        public void add(TopicImage topic) {
            sums[slotOf(topic.name())] += sumOf(topic, topic.partitions().values());
        }

        /** Adds a topic in another form, whose partitions know their {@link TopicDigest#checksumOf checksums}. */
        public <P> void add(
                String name, Uuid id, int znodeVersion, Iterable<P> partitions, ToLongFunction<P> checksum) {
            sums[slotOf(name)] += sumOf(name, id, znodeVersion, partitions, checksum);
        }

        public TopicDigest build() {
            return new TopicDigest(sums.clone());
        }
    }
}
