package io.moldau.broker.coordinator.group.assignor;

import io.moldau.broker.coordinator.group.record.PartitionId;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The assignors {@code uniform} and {@code range}. The first evens out the partitions of all topics together. The
 * second evens out each topic, and gives one member the same number of all topics that have the same subscribers and
 * size, as a join of such topics needs. Both leave an assignment alone that they have computed themselves.
 */
public final class Assignors {
    private final MetadataImage image;
    private final Map<PartitionId, Share> holders = new HashMap<>();

    /** The racks that a live broker and a member have in common. */
    private final Set<String> racks = new HashSet<>();

    private final Map<List<Integer>, Optional<Set<String>>> racksOfReplicas = new HashMap<>();

    private Assignors(MetadataImage image) {
        this.image = image;
    }

    /**
     * Assigns every partition that a candidate subscribes to. Takes O(partitions × log members) steps if the members
     * have few different subscriptions.
     *
     * @param assignor {@code range}, or anything else for {@code uniform}
     * @return the partitions of each candidate, by its id
     */
    public static Map<String, SortedSet<PartitionId>> assign(
            String assignor, List<Candidate> candidates, MetadataImage image) {
        return new Assignors(image).assign(assignor.equals("range"), candidates);
    }

    private Map<String, SortedSet<PartitionId>> assign(boolean byRange, List<Candidate> candidates) {
        Map<String, SortedSet<PartitionId>> targets = new HashMap<>();
        candidates.forEach(candidate -> targets.put(candidate.id(), new TreeSet<>()));
        List<Pool> pools = new ArrayList<>();
        topicsBySubscribers(teams(candidates)).forEach((teams, topics) -> {
            if (byRange) {
                pools.addAll(ranges(teams, topics));
            } else {
                pools.add(new Pool(teams, singles(topics)));
            }
        });
        if (byRange) {
            pools.forEach(pool -> new Balancer(List.of(pool)).run());
        } else {
            new Balancer(pools).run();
        }
        for (Pool pool : pools) {
            pool.lots.forEach(
                    lot -> Objects.requireNonNull(targets.get(lot.owner().id)).addAll(lot.partitions));
        }
        return targets;
    }

    private Map<List<String>, Team> teams(List<Candidate> candidates) {
        Set<String> ofBrokers = image.brokers().values().stream()
                .map(BrokerRegistration::rack)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        Map<List<String>, Team> teams = new LinkedHashMap<>();
        for (Candidate candidate : candidates) {
            String rack = candidate.rack();
            Team team = teams.computeIfAbsent(candidate.topics(), topics -> new Team());
            Share share = new Share(
                    candidate.id(),
                    rack != null && ofBrokers.contains(rack) ? rack : Share.ANY_RACK,
                    candidate.dueInMs(),
                    team);
            team.members.add(share);
            candidate.partitions().forEach(partition -> holders.put(partition, share));
            if (share.hasRack()) {
                racks.add(share.rack);
            }
        }
        return teams;
    }

    private Map<List<Team>, List<TopicMetadata>> topicsBySubscribers(Map<List<String>, Team> teams) {
        Map<String, List<Team>> subscribers = new TreeMap<>();
        teams.forEach((topics, team) -> topics.forEach(topic ->
                subscribers.computeIfAbsent(topic, any -> new ArrayList<>(1)).add(team)));
        Map<List<Team>, List<TopicMetadata>> topics = new LinkedHashMap<>();
        subscribers.forEach((name, ofTopic) -> {
            TopicMetadata topic = image.topic(name);
            if (topic != null && !topic.id().equals(Uuid.ZERO)) {
                topics.computeIfAbsent(ofTopic, any -> new ArrayList<>()).add(topic);
            }
        });
        return topics;
    }

    private List<Lot> singles(List<TopicMetadata> topics) {
        List<Lot> lots = new ArrayList<>();
        for (TopicMetadata topic : topics) {
            List<TopicMetadata> only = List.of(topic);
            topic.partitions().keySet().forEach(number -> lots.add(lot(only, number)));
        }
        return lots;
    }

    private List<Pool> ranges(List<Team> teams, List<TopicMetadata> topics) {
        Map<Set<Integer>, List<TopicMetadata>> byNumbers = new LinkedHashMap<>();
        topics.forEach(topic -> byNumbers
                .computeIfAbsent(new TreeSet<>(topic.partitions().keySet()), any -> new ArrayList<>())
                .add(topic));
        List<Pool> pools = new ArrayList<>();
        byNumbers.forEach((numbers, alike) -> pools.add(new Pool(
                teams, numbers.stream().map(number -> lot(alike, number)).toList())));
        return pools;
    }

    private Lot lot(List<TopicMetadata> topics, int number) {
        List<PartitionId> partitions = new ArrayList<>(topics.size());
        Share holder = null;
        Set<String> near = null;
        for (TopicMetadata topic : topics) {
            PartitionId partition = new PartitionId(topic.id(), number);
            partitions.add(partition);
            holder = holder != null ? holder : holders.get(partition);
            Set<String> own = racks.isEmpty() ? null : racksOf(topic.partition(number));
            if (near == null) {
                near = own;
            } else if (own != null && !own.containsAll(near) && !Collections.disjoint(own, near)) {
                near = near.stream().filter(own::contains).collect(Collectors.toCollection(TreeSet::new));
            }
        }
        return new Lot(partitions, holder, near);
    }

    /** Null while a replica's broker is down: its rack is unknown, and its restart is no reason to move anything. */
    private @Nullable Set<String> racksOf(@Nullable PartitionMetadata partition) {
        if (partition == null) {
            return null;
        }
        return racksOfReplicas
                .computeIfAbsent(partition.replicas(), replicas -> {
                    Set<String> found = new TreeSet<>();
                    for (int replica : replicas) {
                        BrokerRegistration broker = image.brokers().get(replica);
                        if (broker == null) {
                            return Optional.empty();
                        } else if (racks.contains(broker.rack())) {
                            found.add(broker.rack());
                        }
                    }
                    return Optional.of(found);
                })
                .orElse(null);
    }
}
