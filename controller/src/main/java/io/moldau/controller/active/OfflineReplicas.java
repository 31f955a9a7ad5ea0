package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.OfflineReplicaChange;
import io.moldau.controller.store.LogDirEventNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrPartitionError;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrTopicError;
import io.moldau.protocol.message.StopReplicaResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the replicas of live brokers that are offline because their log directory failed. A broker with such a failure
 * writes a notification to the store; the controller sends it LeaderAndIsr for all its replicas, and the broker answers
 * with a storage error for those that are offline. Lives on the controller's loop, for one controller epoch.
 */
final class OfflineReplicas {

    private static final Logger LOG = LoggerFactory.getLogger(OfflineReplicas.class);

    private final EpochReads reads;
    private final Decisions decisions;

    private final Runnable onOffline;

    /** @param onOffline runs when further replicas have gone offline */
    OfflineReplicas(EpochReads reads, Decisions decisions, Runnable onOffline) {
        this.reads = reads;
        this.decisions = decisions;

        this.onOffline = onOffline;
    }

    /** Handles the notifications in the store and each that follows. */
    void watch() {
        reads.watchNotifications(StorePaths.LOG_DIR_EVENTS, this::onNotifications);
    }

    private void onNotifications(Map<String, StoredNode> notifications) {
        Set<Integer> brokers = new TreeSet<>();
        notifications.forEach((path, node) -> {
            try {
                brokers.add(LogDirEventNode.decode(node.data()));
            } catch (MalformedNodeException e) {
                LOG.error("{} ignored: {}", path, e.getMessage());
            }
        });
        LOG.warn("a log directory failed on brokers {}", brokers);
        decisions.submit(
                ControllerEvent.LOG_DIR_CHANGE,
                "failed log directories",
                image -> OfflineReplicaChange.onLogDirFailures(brokers, notifications.keySet()));
    }

    /**
     * Evaluates the answer to LeaderAndIsr: a replica without a storage error is online, whatever other error it has.
     */
    void onReplicaResponse(BrokerRegistration broker, LeaderAndIsrResponse response) {
        ClusterImage image = decisions.image();
        List<TopicPartition> failed = new ArrayList<>(0);
        List<TopicPartition> working = new ArrayList<>(0);
        boolean anyOffline = !image.offlineOn(broker.id()).isEmpty();
        for (LeaderAndIsrTopicError topicResponse : response.topics()) {
            TopicImage topic = image.topic(topicResponse.topicId());
            for (LeaderAndIsrPartitionError partition : topicResponse.partitionErrors()) {
                boolean isFailed = isStorageError(partition.errorCode());
                if (topic != null && (isFailed || anyOffline)) {
                    (isFailed ? failed : working).add(new TopicPartition(topic.name(), partition.partitionIndex()));
                }
            }
        }
        report(broker, failed, working);
    }

    /** Evaluates the answer to StopReplica with deletion. */
    void onReplicaResponse(BrokerRegistration broker, StopReplicaResponse response) {
        report(
                broker,
                response.partitionErrors().stream()
                        .filter(partition -> isStorageError(partition.errorCode()))
                        .map(partition -> new TopicPartition(partition.topicName(), partition.partitionIndex()))
                        .toList(),
                List.of());
    }

    private static boolean isStorageError(short errorCode) {
        return errorCode == ErrorCode.KAFKA_STORAGE_ERROR.code();
    }

    private void report(BrokerRegistration broker, List<TopicPartition> failed, List<TopicPartition> working) {
        if (!failed.isEmpty() || !working.isEmpty()) {
            decisions.submit(
                    ControllerEvent.LEADER_AND_ISR_RESPONSE,
                    "replicas of broker " + broker.id(),
                    image -> OfflineReplicaChange.decide(image, broker, failed, working),
                    done -> done.filter(lost -> !lost.isEmpty()).ifPresent(lost -> {
                        LOG.warn(
                                "{} replicas of broker {} are offline, their log directory failed: {}",
                                lost.size(),
                                broker.id(),
                                lost);
                        onOffline.run();
                    }));
        }
    }
}
