package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * Finds the id of a topic whose node has none (KAFKA-14190). With a new id, every replica would take its log for that
 * of an earlier topic.
 */
public final class LostTopicId {

    private LostTopicId() {}

    /** Asks every broker: one without a replica may have the id in its metadata. */
    public static Map<Integer, List<TopicPartition>> logsToAsk(ClusterImage image, List<StoredTopic> topics) {
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic ->
                        topic.leaderships().keySet().stream().map(number -> new TopicPartition(topic.name(), number)))
                .toList();
        Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
        image.brokers().values().stream()
                .filter(BrokerRegistration::isMoldau)
                .forEach(broker -> byBroker.put(broker.id(), partitions));
        return byBroker;
    }

    /**
     * The id that the topic has had, or a new one if its logs have none; empty while the answers do not decide it. A
     * replica that is not in sync may have the log of an earlier topic, and counts only when all have answered.
     *
     * @param keepsNoId whether a broker, which cannot be asked, is known to keep the topic without an id. One that is
     *     down may be Moldau, and have one
     */
    public static Optional<Uuid> find(StoredTopic topic, LogEnds logs, IntPredicate keepsNoId, RandomGenerator random) {
        List<LogEnd> inSync = new ArrayList<>();
        List<LogEnd> all = new ArrayList<>();
        boolean isComplete = true;
        boolean isInSyncWithoutId = false;
        for (Map.Entry<Integer, LeaderAndIsr> partition : topic.leaderships().entrySet()) {
            LeaderAndIsr state = partition.getValue();
            List<Integer> isr = state.isr().isEmpty() ? state.lastInSync() : state.isr();
            Set<Integer> replicas = new TreeSet<>(isr);
            replicas.addAll(topic.node()
                    .assignments()
                    .getOrDefault(partition.getKey(), Assignment.of(isr))
                    .replicas());
            for (int id : replicas) {
                LogEnd log = logs.reported(id, new TopicPartition(topic.name(), partition.getKey()));
                if (log == null || !log.tellsTopicId()) {
                    isComplete = false;
                    isInSyncWithoutId |= isr.contains(id) && keepsNoId.test(id);
                } else if (!log.equals(LogEnd.NONE)) {
                    all.add(log);
                    if (isr.contains(id)) {
                        inSync.add(log);
                    }
                }
            }
        }
        Set<Uuid> lastKnown = logs.lastKnownIds(topic.name());
        List<Uuid> trusted = ids(inSync);
        if (lastKnown.size() == 1 && (trusted.isEmpty() || trusted.containsAll(lastKnown))) {
            return lastKnown.stream().findFirst();
        } else if (!trusted.isEmpty()) {
            return majority(trusted);
        } else if (isInSyncWithoutId && lastKnown.isEmpty()) {
            return Optional.of(TopicCreation.newTopicId(random));
        } else if (!ids(all).isEmpty()) {
            return isComplete ? majority(ids(all)) : Optional.empty();
        }
        return lastKnown.isEmpty() && (isComplete || !inSync.isEmpty())
                ? Optional.of(TopicCreation.newTopicId(random))
                : Optional.empty();
    }

    private static List<Uuid> ids(List<LogEnd> logs) {
        return logs.stream()
                .map(LogEnd::topicId)
                .filter(id -> !id.equals(Uuid.ZERO))
                .toList();
    }

    private static Optional<Uuid> majority(List<Uuid> ids) {
        return ids.stream()
                .distinct()
                .filter(id -> 2 * Collections.frequency(ids, id) > ids.size())
                .findFirst();
    }
}
