package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.TopicDeletion;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the topics that are marked for deletion: first all replicas, then the topic's nodes. Live brokers delete their
 * replicas at once. The nodes stay while a broker with a replica is dead or the replica's log directory has failed: the
 * replica would otherwise come back as a stray. An alarm names these deletions.
 * Lives on the controller's loop, for one controller epoch.
 */
final class TopicDeletionManager {

    private static final Logger LOG = LoggerFactory.getLogger(TopicDeletionManager.class);

    private static final long RETRY_MS = 1_000;
    private static final String ALARM = "deletion-waiting";

    private final EpochReads reads;
    private final Loop loop;
    private final Publisher publisher;
    private final Decisions decisions;
    private final DeletionWaiters waiters;
    private final Alarms alarms;
    private final boolean isEnabled;
    private final boolean hasBucket;
    private final Map<String, Attempt> attempts = new HashMap<>();

    /** The nodes of topics whose replicas are deleted. While there are any, a decision to delete them is under way. */
    private final Map<String, List<String>> withoutReplicas = new HashMap<>();

    /** Those of these topics that need a {@link RemoteDeletionNode}, and have none. */
    private final Set<String> inBucket = new HashSet<>();

    /** Topics whose deletion waits for a broker or log directory, so that each is logged once. */
    private final Set<String> suspended = new HashSet<>();

    /** @param isEnabled whether topics may be deleted; if not, it removes the marks that tools write */
    TopicDeletionManager(
            EpochReads reads,
            Loop loop,
            Publisher publisher,
            Decisions decisions,
            DeletionWaiters waiters,
            Alarms alarms,
            boolean isEnabled,
            boolean hasBucket) {
        this.hasBucket = hasBucket;
        this.reads = reads;
        this.loop = loop;
        this.publisher = publisher;
        this.decisions = decisions;
        this.waiters = waiters;
        this.alarms = alarms;
        this.isEnabled = isEnabled;
    }

    /** The requests to delete the replicas of one topic, sent to the brokers as they were registered at that time. */
    private static final class Attempt {

        private final Map<Integer, Long> epochs;
        private final Set<Integer> unanswered;

        /** Whether all replicas were online; if not, another attempt follows when they are. */
        private final boolean isWhole;

        Attempt(Map<Integer, Long> epochs, boolean isWhole) {
            this.epochs = epochs;
            this.unanswered = new HashSet<>(epochs.keySet());
            this.isWhole = isWhole;
        }
    }

    /** Begins the deletions that other brokers and tools mark in the store, from now on. */
    void watch() {
        reads.store().children(StorePaths.DELETE_TOPICS, reads.lifetime().bind(this::watch), reads.then(this::onMarks));
    }

    private void onMarks(List<String> marks) {
        if (!isEnabled) {
            if (!marks.isEmpty()) {
                LOG.warn(
                        "delete.topic.enable=false: keeps the topics that are marked for deletion, and removes the marks: {}",
                        marks);
                decisions.submit(ControllerEvent.TOPIC_DELETION, "refused marks", image -> TopicDeletion.refuse(marks));
            }
            return;
        }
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

    /** Begins the deletions anew whose brokers or replicas have come or gone. */
    void advance(ClusterImage image) {
        attempts.entrySet().removeIf(entry -> isStale(image, entry.getKey(), entry.getValue()));
        suspended.removeIf(name -> !image.deleting().contains(name));
        for (String name : image.deleting()) {
            TopicImage topic = image.topic(name);
            if (topic != null && !attempts.containsKey(name)) {
                begin(image, topic);
            }
        }
        waiters.release(this::isDoneForNow);
        report(image);
    }

    /** The controller epoch has ended. */
    void end() {
        alarms.clear(ALARM);
    }

    private void report(ClusterImage image) {
        TreeSet<String> topics = new TreeSet<>();
        Set<Integer> brokers = new TreeSet<>();
        attempts.forEach((name, attempt) -> {
            if (!attempt.isWhole) {
                topics.add(name);
                brokers.addAll(TopicDeletion.awaitedBrokers(image, Objects.requireNonNull(image.topic(name))));
            }
        });
        if (topics.isEmpty()) {
            alarms.clear(ALARM);
            return;
        }
        String dead = ids(brokers.stream().filter(id -> !image.isLive(id)));
        String live = ids(brokers.stream().filter(image::isLive));
        List<String> remedies = new ArrayList<>();
        if (!dead.isEmpty()) {
            remedies.add("Start broker %s; if it is gone for good: moldau config set %s=%s --broker-defaults"
                    .formatted(dead, ClusterImage.LOST_BROKERS, dead));
        }
        if (!live.isEmpty()) {
            remedies.add("Repair or replace the failed log directory of broker " + live + ", and restart it");
        }
        alarms.raise(
                ALARM,
                Alarm.Level.WARNING,
                "the deletion of topic " + topics.first()
                        + (topics.size() == 1 ? "" : " and " + (topics.size() - 1) + " more")
                        + " waits for broker " + ids(brokers.stream()) + ", so the name stays taken",
                String.join(". ", remedies) + ".");
    }

    private static String ids(Stream<Integer> brokers) {
        return brokers.map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Runs {@code onDeleted} when the topic is deleted, or only its offline replicas are left; perhaps at once. */
    void await(String topic, Runnable onDeleted) {
        if (isDoneForNow(topic)) {
            onDeleted.run();
        } else {
            waiters.add(topic, onDeleted);
        }
    }

    private boolean isDoneForNow(String name) {
        Attempt attempt = attempts.get(name);
        return !decisions.image().deleting().contains(name)
                || (attempt != null && !attempt.isWhole && attempt.unanswered.isEmpty());
    }

    private static boolean isStale(ClusterImage image, String name, Attempt attempt) {
        TopicImage topic = image.topic(name);
        return topic == null
                || !image.deleting().contains(name)
                || !attempt.epochs.equals(liveEpochs(image, topic))
                || attempt.isWhole != TopicDeletion.isPossible(image, topic);
    }

    private static Map<Integer, Long> liveEpochs(ClusterImage image, TopicImage topic) {
        Map<Integer, Long> epochs = new TreeMap<>();
        for (int id : brokers(topic)) {
            BrokerRegistration broker = image.brokers().get(id);
            if (broker != null) {
                epochs.put(id, broker.epoch());
            }
        }
        return epochs;
    }

    private static Set<Integer> brokers(TopicImage topic) {
        Set<Integer> brokers = new TreeSet<>();
        topic.partitions().values().forEach(partition -> brokers.addAll(partition.replicas()));
        return brokers;
    }

    private void begin(ClusterImage image, TopicImage topic) {
        String name = topic.name();
        Map<Integer, Long> epochs = liveEpochs(image, topic);
        Attempt attempt = new Attempt(epochs, TopicDeletion.isPossible(image, topic));
        attempts.put(name, attempt);
        if (!attempt.isWhole && suspended.add(name)) {
            LOG.info("deletion of topic {} ends when all its replicas on {} are online", name, brokers(topic));
        }
        for (int id : epochs.keySet()) {
            publisher.deleteReplicas(
                    image,
                    Objects.requireNonNull(image.brokers().get(id)),
                    topic,
                    reads.lifetime().bind(deleted -> onReplicaResponse(name, attempt, id, deleted)));
        }
        if (attempt.isWhole && epochs.isEmpty()) {
            deleteNodes(name, attempt);
        }
    }

    private void onReplicaResponse(String name, Attempt attempt, int brokerId, boolean deleted) {
        if (attempts.get(name) != attempt) {
            return;
        }
        if (!attempt.isWhole) {
            if (attempt.unanswered.remove(brokerId) && attempt.unanswered.isEmpty()) {
                waiters.release(name::equals);
            }
        } else if (!deleted) {
            LOG.warn("broker {} did not delete its replicas of topic {}: tries again", brokerId, name);
            retry(name);
        } else if (attempt.unanswered.remove(brokerId) && attempt.unanswered.isEmpty()) {
            deleteNodes(name, attempt);
        }
    }

    private void deleteNodes(String name, Attempt attempt) {
        TopicImage topic = decisions.image().topic(name);
        if (topic == null || !mayBeInBucket(name)) {
            deleteNodes(name, attempt, false);
            return;
        }
        StoreLayout.create(
                reads.store(),
                List.of(RulesNode.PARENT, RemoteDeletionNode.PARENT),
                reads.then(created ->
                        // An earlier controller may have stored a part of its decision.
                        reads.store()
                                .read(
                                        RemoteDeletionNode.path(topic.id()),
                                        reads.then(node -> deleteNodes(name, attempt, node.isEmpty())))));
    }

    /** A topic that is no longer tiered may have left objects, and this broker alone may lack the bucket. */
    private boolean mayBeInBucket(String name) {
        String tiered = decisions.image().config(ConfigEntity.topic(name)).getOrDefault("remote.storage.enable", "");
        return hasBucket || Boolean.parseBoolean(tiered.strip());
    }

    private void deleteNodes(String name, Attempt attempt, boolean needsProof) {
        TopicTree.list(reads.store(), name, reads.lifetime().bind(nodes -> {
            if (attempts.get(name) != attempt) {
                return;
            } else if (!nodes.isDone()) {
                retry(name);
                return;
            }
            boolean submitted = !withoutReplicas.isEmpty();
            withoutReplicas.put(name, nodes.value());
            if (needsProof) {
                inBucket.add(name);
            }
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
                image -> TopicDeletion.complete(image, withoutReplicas, inBucket),
                answer -> answer.ifPresent(this::onNodesDeleted));
    }

    private void onNodesDeleted(Map<String, Boolean> deleted) {
        withoutReplicas.keySet().removeAll(deleted.keySet());
        inBucket.removeAll(deleted.keySet());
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
