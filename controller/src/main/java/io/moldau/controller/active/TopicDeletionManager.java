package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.TopicDeletion;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the topics that are marked for deletion: first all replicas, then the topic's nodes. The deletion waits while
 * a broker with a replica is dead or the replica's log directory has failed: the replica would otherwise come back as
 * an orphan. Lives on the controller's loop, for one controller epoch.
 */
final class TopicDeletionManager {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDeletionManager.class);

    private static final long RETRY_MS = 1_000;

    private final EpochReads reads;
    private final Loop loop;
    private final Publisher publisher;
    private final Decisions decisions;
    private final DeletionWaiters waiters;
    private final Map<String, Attempt> attempts = new HashMap<>();

    /** The nodes of topics whose replicas are deleted. While there are any, a decision to delete them is under way. */
    private final Map<String, List<String>> withoutReplicas = new HashMap<>();

    /** Topics whose deletion waits for a broker or log directory, so that each is logged once. */
    private final Set<String> suspended = new HashSet<>();

    TopicDeletionManager(
            EpochReads reads, Loop loop, Publisher publisher, Decisions decisions, DeletionWaiters waiters) {
        this.reads = reads;
        this.loop = loop;
        this.publisher = publisher;
        this.decisions = decisions;
        this.waiters = waiters;
    }

    /** The requests to delete the replicas of one topic, sent to the brokers as they were registered at that time. */
    private static final class Attempt {
        private final Map<Integer, Long> epochs = new HashMap<>();
        private final Set<Integer> unanswered = new HashSet<>();
    }

    /** Begins the deletions that other brokers and tools mark in the store, from now on. */
    void watch() {
        reads.store().children(StorePaths.DELETE_TOPICS, reads.lifetime().bind(this::watch), reads.then(this::onMarks));
    }

    private void onMarks(List<String> marks) {
        ClusterImage listed = decisions.image();
        decisions.submit(
                ControllerEvent.TOPIC_DELETION,
                "marked topics",
                image -> TopicDeletion.adopt(image, marks, listed),
                certain -> {
                    if (!certain.orElse(true)) {
                        reads.store().children(StorePaths.DELETE_TOPICS, reads.then(this::onMarks));
                    }
                });
    }

    /** Begins the deletions that are possible now, and abandons those with a broker that died. */
    void advance(ClusterImage image) {
        waiters.recheck(image);
        attempts.entrySet().removeIf(entry -> isStale(image, entry.getKey(), entry.getValue()));
        suspended.removeIf(name -> !image.deleting().contains(name));
        for (String name : image.deleting()) {
            TopicImage topic = image.topic(name);
            if (topic != null && !attempts.containsKey(name)) {
                if (TopicDeletion.isPossible(image, topic)) {
                    begin(image, topic);
                } else if (suspended.add(name)) {
                    LOG.info(
                            "deletion of topic {} waits until all its replicas on {} are online", name, brokers(topic));
                }
            }
        }
    }

    /** Runs {@code onDeleted} when the topic is deleted; at once when it is not marked for deletion. */
    void await(String topic, Runnable onDeleted) {
        if (!decisions.image().deleting().contains(topic)) {
            onDeleted.run();
        } else {
            waiters.add(topic, onDeleted);
        }
    }

    private static boolean isStale(ClusterImage image, String name, Attempt attempt) {
        return !image.deleting().contains(name)
                || !attempt.epochs.entrySet().stream().allMatch(entry -> {
                    BrokerRegistration broker = image.brokers().get(entry.getKey());
                    return broker != null && broker.epoch() == entry.getValue();
                });
    }

    private static Set<Integer> brokers(TopicImage topic) {
        Set<Integer> brokers = new TreeSet<>();
        topic.partitions().values().forEach(partition -> brokers.addAll(partition.replicas()));
        return brokers;
    }

    private void begin(ClusterImage image, TopicImage topic) {
        Attempt attempt = new Attempt();
        attempts.put(topic.name(), attempt);
        List<BrokerRegistration> brokers = brokers(topic).stream()
                .map(id -> Objects.requireNonNull(image.brokers().get(id)))
                .toList();
        for (BrokerRegistration broker : brokers) {
            attempt.epochs.put(broker.id(), broker.epoch());
            attempt.unanswered.add(broker.id());
        }
        for (BrokerRegistration broker : brokers) {
            publisher.deleteReplicas(
                    image,
                    broker,
                    topic,
                    reads.lifetime().bind(deleted -> onReplicaResponse(topic.name(), attempt, broker.id(), deleted)));
        }
        if (brokers.isEmpty()) {
            deleteNodes(topic.name(), attempt);
        }
    }

    private void onReplicaResponse(String name, Attempt attempt, int brokerId, boolean deleted) {
        if (attempts.get(name) != attempt) {
            return;
        }
        if (!deleted) {
            LOG.warn("broker {} did not delete its replicas of topic {}: tries again", brokerId, name);
            retry(name);
        } else if (attempt.unanswered.remove(brokerId) && attempt.unanswered.isEmpty()) {
            deleteNodes(name, attempt);
        }
    }

    private void deleteNodes(String name, Attempt attempt) {
        TopicTree.list(reads.store(), name, reads.lifetime().bind(nodes -> {
            if (attempts.get(name) != attempt) {
                return;
            } else if (!nodes.isDone()) {
                retry(name);
                return;
            }
            boolean submitted = !withoutReplicas.isEmpty();
            withoutReplicas.put(name, nodes.value());
            if (!submitted) {
                submitNodes();
            }
        }));
    }

    /**
     * Deletes the nodes of all topics whose replicas are gone, in one decision: many writes take no longer than one.
     */
    private void submitNodes() {
        decisions.submit(
                ControllerEvent.TOPIC_DELETION,
                "delete the nodes of topics",
                image -> TopicDeletion.complete(image, withoutReplicas),
                answer -> answer.ifPresent(this::onNodesDeleted));
    }

    private void onNodesDeleted(Map<String, Boolean> deleted) {
        withoutReplicas.keySet().removeAll(deleted.keySet());
        deleted.forEach((name, isDeleted) -> {
            if (!isDeleted) {
                retry(name);
            }
        });
        if (!withoutReplicas.isEmpty()) {
            submitNodes();
        }
    }

    private void retry(String name) {
        attempts.remove(name);
        loop.schedule(RETRY_MS, reads.lifetime().bind(() -> advance(decisions.image())));
    }
}
