package io.moldau.controller.policy;

import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Adds topics found in the store to the image and completes them: brokers create topics by writing the assignment
 * alone, old ones without a topic id, and a controller may have died before it elected the leaders. Old tools
 * also rewrite the nodes of topics in use. The states of the partitions then show what the node lacks.
 */
public final class TopicAdoption {

    private static final Assignment UNASSIGNED = Assignment.of(List.of());

    private TopicAdoption() {}

    /**
     * The answer is whether a topic was added that has had leaders: its partitions may have none now.
     *
     * @param ids for topics that {@link StoredTopic#mayHaveLostId may have lost their id}; the others of that kind are
     *     left out
     */
    public static Decision<Boolean> decide(
            ClusterImage image, List<StoredTopic> found, Map<String, Uuid> ids, RandomGenerator random) {
        Decision.Builder builder = draft(image, found, ids, random);
        Set<String> used = found.stream()
                .filter(stored -> image.topic(stored.name()) == null
                        && !stored.leaderships().isEmpty())
                .filter(stored -> !stored.mayHaveLostId() || ids.containsKey(stored.name()))
                .map(StoredTopic::name)
                .collect(Collectors.toSet());
        if (!used.isEmpty()) {
            // Brokers have come and gone while these topics were left out.
            ClusterImage next = builder.appliedTo(image);
            for (BrokerRegistration broker : image.brokers().values()) {
                if (broker.lostWrites()) {
                    next = ReelectAll.removeFromIsrs(builder, next, broker.id(), used::contains, new ArrayList<>());
                }
            }
            ReelectAll.admit(builder, next, image.brokers().values(), used::contains);
        }
        return builder.answer(!used.isEmpty());
    }

    static Decision.Builder draft(
            ClusterImage image, List<StoredTopic> found, Map<String, Uuid> ids, RandomGenerator random) {
        Decision.Builder builder = new Decision.Builder();
        for (StoredTopic stored : found) {
            TopicImage known = image.topic(stored.name());
            if (known == null) {
                boolean isDeleted = image.deleting().contains(stored.name());
                Uuid id = stored.node().id() == null
                        ? ids.get(stored.name())
                        : stored.node().id();
                if (id == null && stored.mayHaveLostId() && !isDeleted) {
                    continue;
                }
                TopicImage added = add(
                        builder,
                        stored,
                        new TopicNode(id == null ? TopicCreation.newTopicId(random) : id, completed(stored)));
                if (!added.newPartitions().isEmpty() && !isDeleted) {
                    if (stored.partitionNodes().isEmpty()) {
                        builder.write(StoreOp.create(StorePaths.partitions(stored.name()), StoreOp.NO_DATA));
                    }
                    elect(builder, image, added, stored);
                }
            } else if (!image.deleting().contains(stored.name()) && isSame(known, stored)) {
                // The image may be newer than what was read, so only partitions without any leader are touched.
                elect(builder, image, known, stored);
            }
        }
        return builder;
    }

    private static boolean isSame(TopicImage known, StoredTopic stored) {
        return stored.node().id() == null || known.id().equals(stored.node().id());
    }

    /**
     * The stored assignments, with every partition that has a state and every replica that is in sync: without them
     * brokers would delete the logs that have the records.
     */
    private static Map<Integer, Assignment> completed(StoredTopic stored) {
        Map<Integer, Assignment> named = stored.node().assignments();
        Map<Integer, Assignment> amended = new TreeMap<>();
        stored.leaderships().forEach((number, state) -> {
            Assignment assignment = named.getOrDefault(number, UNASSIGNED);
            if (!state.isr().isEmpty() && assignment.replicas().containsAll(state.isr())) {
                return;
            }
            Set<Integer> replicas = new LinkedHashSet<>(assignment.replicas());
            replicas.addAll(state.isr());
            if (state.isr().isEmpty() && state.lastInSync().stream().noneMatch(replicas::contains)) {
                replicas.addAll(state.lastInSync());
            }
            if (!named.containsKey(number)) {
                fillUp(replicas, named.values());
            }
            amended.put(number, new Assignment(List.copyOf(replicas), assignment.adding(), assignment.removing()));
        });
        if (amended.isEmpty()) {
            return named;
        }
        named.forEach(amended::putIfAbsent);
        return amended;
    }

    /** Adds brokers of the other partitions, up to their replication factor: no state names a replica that lags. */
    private static void fillUp(Set<Integer> replicas, Collection<Assignment> others) {
        int factor = others.iterator().next().replicas().size();
        Iterator<Integer> brokers =
                others.stream().flatMap(other -> other.replicas().stream()).iterator();
        while (replicas.size() < factor && brokers.hasNext()) {
            replicas.add(brokers.next());
        }
    }

    private static TopicImage add(Decision.Builder builder, StoredTopic stored, TopicNode node) {
        Uuid id = Objects.requireNonNull(node.id());
        int version = stored.version();
        if (!node.equals(stored.node())) {
            builder.write(StoreOp.set(StorePaths.topic(stored.name()), node.encode(), version));
            version++;
        }
        TopicImage topic = TopicImage.of(stored.name(), id, version, node.assignments(), stored.leaderships());
        builder.change(new TopicSet(topic));
        return topic;
    }

    private static void elect(Decision.Builder builder, ClusterImage image, TopicImage topic, StoredTopic stored) {
        // An earlier controller may have begun to restore the topic: its leaders have to look into the bucket.
        boolean isTiered = Boolean.parseBoolean(
                image.config(ConfigEntity.topic(topic.name())).get(TopicTiering.ENABLE));
        PartitionWrites.create(
                builder,
                image,
                topic.name(),
                topic.newPartitions(),
                stored.partitionNodes().orElse(Set.of()),
                isTiered ? 1 : 0);
    }
}
