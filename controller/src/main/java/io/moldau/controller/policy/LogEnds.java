package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The answers to one round of DescribeLogEnds. An answer holds only until the partition gets another leader epoch or
 * the broker registers again: the log may have changed then. Owned by the controller's loop.
 */
public final class LogEnds {

    private final ClusterImage asked;
    private final Map<Integer, Map<TopicPartition, LogEnd>> logs = new TreeMap<>();
    private final Map<String, Set<Uuid>> lastKnownIds = new HashMap<>();

    /** @param asked the image when the requests are sent */
    public LogEnds(ClusterImage asked) {
        this.asked = asked;
    }

    /** Adds the answer of a broker. A replica on a failed log directory stays unknown. */
    public void add(int brokerId, DescribeLogEndsResponse response) {
        Map<TopicPartition, LogEnd> ends = logs.computeIfAbsent(brokerId, id -> new HashMap<>());
        for (DescribeLogEndsResponse.LogEndTopicResult topic : response.topics()) {
            if (!topic.lastKnownTopicId().equals(Uuid.ZERO)) {
                lastKnownIds
                        .computeIfAbsent(topic.name(), name -> new HashSet<>())
                        .add(topic.lastKnownTopicId());
            }
            for (DescribeLogEndsResponse.LogEndPartitionResult log : topic.partitions()) {
                TopicPartition key = new TopicPartition(topic.name(), log.partition());
                if (log.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                    ends.put(key, LogEnd.NONE);
                } else if (log.errorCode() == ErrorCode.NONE.code()) {
                    ends.put(
                            key,
                            new LogEnd(
                                    log.topicId(),
                                    log.lastLeaderEpoch(),
                                    Math.max(log.lastLeaderEpoch(), log.highestLeaderEpoch()),
                                    log.endOffset(),
                                    log.highWatermark(),
                                    log.minInSyncReplicas()));
                }
            }
        }
    }

    /** Whether the broker has answered, whatever it has said. */
    public boolean hasAnswerOf(int brokerId) {
        return logs.containsKey(brokerId);
    }

    /** Whether one of the partitions still has no leader but another epoch, as after a step of a reassignment. */
    public boolean needsRepeating(ClusterImage now, Collection<TopicPartition> partitions) {
        return partitions.stream().anyMatch(key -> {
            PartitionImage partition = Reassignment.find(now, key);
            return partition != null
                    && partition.isLedBy(LeaderAndIsr.NO_LEADER)
                    && leaderEpoch(asked, key) != leaderEpoch(now, key);
        });
    }

    /** The ids under which the metadata of the brokers has a topic. */
    Set<Uuid> lastKnownIds(String topic) {
        return lastKnownIds.getOrDefault(topic, Set.of());
    }

    /** What a broker has said of a log, of whatever topic; null if nothing. */
    @Nullable
    LogEnd reported(int brokerId, TopicPartition key) {
        return logs.getOrDefault(brokerId, Map.of()).get(key);
    }

    /** The log of a replica; {@link LogEnd#NONE} if it is of another topic, null if no answer holds in {@code now}. */
    @Nullable
    LogEnd of(ClusterImage now, int brokerId, TopicPartition key) {
        LogEnd log = reported(brokerId, key);
        TopicImage topic = now.topic(key.topic());
        if (log == null || topic == null || !holds(now, brokerId, key)) {
            return null;
        }
        return log.isOf(topic.id()) ? log : LogEnd.NONE;
    }

    /** Whether the broker has answered, and the answer about this partition holds in {@code now}. */
    boolean holds(ClusterImage now, int brokerId, TopicPartition key) {
        BrokerRegistration before = asked.brokers().get(brokerId);
        BrokerRegistration broker = now.brokers().get(brokerId);
        return hasAnswerOf(brokerId)
                && before != null
                && broker != null
                && before.epoch() == broker.epoch()
                && leaderEpoch(asked, key) == leaderEpoch(now, key);
    }

    private static int leaderEpoch(ClusterImage image, TopicPartition key) {
        PartitionImage partition = Reassignment.find(image, key);
        return partition == null || partition.leadership() == null
                ? -1
                : partition.leadership().leaderEpoch();
    }
}
