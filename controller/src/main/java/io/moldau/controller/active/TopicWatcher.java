package io.moldau.controller.active;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.IsrChange;
import io.moldau.controller.policy.LostTopicId;
import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.policy.TopicAdoption;
import io.moldau.controller.policy.TopicRewrite;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreReads;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the nodes of topics, which other brokers create and old tools rewrite: adopts new topics, restores what a
 * rewrite has dropped, and raises an alarm for the nodes that it cannot use. Lives on the controller's loop, for one
 * controller epoch.
 */
final class TopicWatcher {

    private static final Logger LOG = LoggerFactory.getLogger(TopicWatcher.class);

    /** How long a broker that does not answer delays the topics that have lost their id. */
    static final long ID_WAIT_MS = 5_000;

    private static final int MAX_NAMED_TOPICS = 10;

    /** What is wrong with the node of a topic. */
    private enum Defect {
        NO_ID(
                "topic-without-id",
                "the controller leaves out topics whose node has lost its topic_id, and no in-sync replica can name it",
                "Start the brokers that have their replicas, or write the id from a replica's partition.metadata into the node below "
                        + StorePaths.TOPICS
                        + ". If Kafka's brokers run with an inter.broker.protocol.version below 2.8, give Moldau's the same."),
        MALFORMED(
                "malformed-topic",
                "the controller leaves out topics that have a malformed node, and the brokers keep their logs",
                "Correct the nodes below " + StorePaths.TOPICS
                        + "; the controller's log says what is wrong with them."),
        DELETED(
                "topic-node-deleted",
                "the nodes of topics in use were deleted by hand: the next controller will not know them, and the brokers keep their logs",
                "Restore the nodes from a backup or with moldau recover; to delete such a topic, use moldau topic delete.");

        private final String alarm;
        private final String problem;
        private final String remedy;

        Defect(String alarm, String problem, String remedy) {
            this.alarm = alarm;
            this.problem = problem;
            this.remedy = remedy;
        }
    }

    private final ControllerContext context;
    private final EpochReads reads;
    private final Decisions decisions;
    private final LogEndRequests requests;
    private final Runnable onAdopted;
    private final Runnable reload;
    /** The topics whose node has a pending watch. */
    private final Set<String> watched = new HashSet<>();

    private final Map<String, Defect> defects = new TreeMap<>();

    /** The topics in use that had no id when the epoch began, and that the image still lacks. */
    private final Set<String> leftOut = new HashSet<>();

    /** The same for the topics that had a malformed node. */
    private final Set<String> malformed = new HashSet<>();

    /** The topics with which the epoch began, until their nodes are read: they may come from this broker's image. */
    private final Set<String> unread = new HashSet<>();

    /**
     * @param onAdopted runs when topics were added whose partitions may have no leader
     * @param reload ends the epoch, so that the next one reads everything
     */
    TopicWatcher(
            ControllerContext context,
            EpochReads reads,
            Decisions decisions,
            LogEndRequests requests,
            Runnable onAdopted,
            Runnable reload) {
        this.context = context;
        this.reads = reads;
        this.decisions = decisions;
        this.requests = requests;
        this.onAdopted = onAdopted;
        this.reload = reload;
    }

    /** Notes the topics with which the epoch begins, and those that its first decisions leave out. */
    void expect(List<String> names, List<StoredTopic> stored) {
        stored.forEach(topic -> unread.add(topic.name()));
        names.stream().filter(name -> !unread.contains(name)).forEach(malformed::add);
        stored.stream()
                .filter(StoredTopic::mayHaveLostId)
                .map(StoredTopic::name)
                .forEach(leftOut::add);
    }

    boolean hasUnusableNodes() {
        return !leftOut.isEmpty() || !malformed.isEmpty() || !defects.isEmpty();
    }

    Set<String> leftOut() {
        return leftOut;
    }

    /** Handles the topics in the store, and each change that follows. */
    void watch() {
        reads.store().children(StorePaths.TOPICS, reads.lifetime().bind(this::watch), reads.then(this::watchNodes));
    }

    /** To be called when brokers have come: they may lead new partitions, or know a lost id. */
    void recheck() {
        Set<String> names = new TreeSet<>(defects.keySet());
        decisions.image().topics().values().stream()
                .filter(topic -> !topic.newPartitions().isEmpty())
                .forEach(topic -> names.add(topic.name()));
        adopt(names);
    }

    /** Clears the alarms of the topics that were deleted. */
    void advance(ClusterImage image) {
        leftOut.removeIf(name -> image.topic(name) != null);
        malformed.removeIf(name -> image.topic(name) != null);
        if (defects.entrySet()
                .removeIf(defect -> defect.getValue() == Defect.DELETED && image.topic(defect.getKey()) == null)) {
            report();
        }
    }

    void end() {
        defects.clear();
        report();
    }

    private void watchNodes(List<String> names) {
        ClusterImage before = decisions.image();
        List<String> unwatched = names.stream().filter(watched::add).toList();
        BulkRead.nodes(
                new WatchingReads(), unwatched.stream().map(StorePaths::topic).toList(), reads.then(nodes -> {
                    List<String> unknown = new ArrayList<>();
                    for (String name : unwatched) {
                        TopicImage known = before.topic(name);
                        StoredNode node = nodes.get(StorePaths.topic(name));
                        boolean isFirstRead = unread.remove(name);
                        if (node != null && known == null) {
                            unknown.add(name);
                        } else if (node != null && known != null && !TopicRewrite.isKnown(known, node)) {
                            if (isFirstRead && TopicRewrite.hasOtherId(known, node)) {
                                onReplaced(name);
                                return;
                            }
                            onRewritten(known, node);
                        }
                    }
                    adopt(unknown);
                }));
    }

    /** Reads without a watch first: one on the node of a deleted topic would stay for ever. */
    private void onChange(String name) {
        watched.remove(name);
        TopicImage before = decisions.image().topic(name);
        reads.store().read(StorePaths.topic(name), reads.then(node -> {
            ClusterImage image = decisions.image();
            if (node.isEmpty()) {
                leftOut.remove(name);
                malformed.remove(name);
            }
            if (node.isPresent()) {
                watchNodes(List.of(name));
            } else if (before != null
                    && image.topic(before.id()) != null
                    && !image.deleting().contains(name)) {
                defects.put(name, Defect.DELETED);
                report();
            } else if (defects.remove(name) != null) {
                report();
            }
        }));
    }

    private void onRewritten(TopicImage before, StoredNode node) {
        decisions.request(
                ControllerEvent.TOPIC_CHANGE,
                "the node of topic " + before.name(),
                image -> TopicRewrite.decide(image, before, node),
                verdict -> {
                    if (verdict.equals(Optional.of(TopicRewrite.Verdict.RESTORED))) {
                        LOG.warn(
                                "a tool has rewritten the node of topic {}: restores its id and its replicas; moldau partition reassign moves replicas",
                                before.name());
                    } else if (verdict.equals(Optional.of(TopicRewrite.Verdict.REPLACED))) {
                        onReplaced(before.name());
                    }
                });
    }

    private void onReplaced(String name) {
        LOG.warn("a tool has replaced the nodes of topic {}", name);
        reload.run();
    }

    private void adopt(Collection<String> names) {
        if (names.isEmpty()) {
            return;
        }
        TopicReader.read(reads.store(), names, reads.then(found -> {
            submit(found, Map.of());
            List<StoredTopic> withoutId = found.stream()
                    .filter(topic -> topic.mayHaveLostId() && decisions.image().topic(topic.name()) == null)
                    .toList();
            if (!withoutId.isEmpty()) {
                askForIds(withoutId);
            }
            Set<String> usable = found.stream().map(StoredTopic::name).collect(Collectors.toSet());
            names.stream().filter(name -> !usable.contains(name)).forEach(this::onLeftOut);
        }));
    }

    private void onLeftOut(String name) {
        reads.store().read(StorePaths.topic(name), reads.then(node -> {
            if (node.isPresent() && decisions.image().topic(name) == null) {
                defects.put(name, Defect.MALFORMED);
                report();
            }
        }));
    }

    private void askForIds(List<StoredTopic> topics) {
        ClusterImage asked = decisions.image();
        Map<Integer, List<TopicPartition>> toAsk = LostTopicId.logsToAsk(asked, topics);
        requests.await(toAsk, ID_WAIT_MS, reads.lifetime().bind(logs -> {
            Map<String, Uuid> ids = new TreeMap<>();
            List<String> unknown = new ArrayList<>();
            for (StoredTopic topic : topics) {
                if (decisions.image().topic(topic.name()) == null) {
                    LostTopicId.find(topic, logs, id -> keepsNoId(id, topic.name()), context.random())
                            .ifPresentOrElse(id -> ids.put(topic.name(), id), () -> unknown.add(topic.name()));
                }
            }
            if (!ids.isEmpty()) {
                LOG.warn(
                        "the nodes of topics have no id: writes the id of their replicas, or a new one if these have none: {}",
                        ids);
                submit(topics, ids);
            }
            unknown.forEach(name -> defects.put(name, Defect.NO_ID));
            report();
            // A broker that has come meanwhile found no defect to recheck.
            if (!toAsk.keySet().stream().allMatch(logs::hasAnswerOf)
                    || !asked.brokers().equals(decisions.image().brokers())) {
                adopt(unknown);
            }
        }));
    }

    private boolean keepsNoId(int brokerId, String topic) {
        ClusterImage image = decisions.image();
        return image.isLive(brokerId)
                && !image.isMoldau(brokerId)
                && context.kafkaHasNoId().test(topic);
    }

    private void submit(List<StoredTopic> found, Map<String, Uuid> ids) {
        decisions.submit(
                ControllerEvent.TOPIC_CHANGE,
                found.size() + " topics in the store",
                image -> TopicAdoption.decide(image, found, ids, context.random()),
                stored -> stored.ifPresent(hadLeaders -> {
                    found.stream()
                            .map(StoredTopic::name)
                            .filter(name -> decisions.image().topic(name) != null)
                            .forEach(defects::remove);
                    report();
                    if (!ids.isEmpty()) {
                        readIsrsAgain(ids.keySet());
                    }
                    if (hadLeaders) {
                        onAdopted.run();
                    }
                }));
    }

    /** A leader may have written its ISR, and reported that, while its topic was left out. */
    private void readIsrsAgain(Set<String> names) {
        TopicReader.read(
                reads.store(),
                names,
                reads.then(found -> decisions.submit(
                        ControllerEvent.ISR_CHANGE,
                        "ISRs of topics that had no id",
                        image -> IsrChange.adopt(image, found, List.of()))));
    }

    private void report() {
        for (Defect defect : Defect.values()) {
            List<String> topics = defects.entrySet().stream()
                    .filter(entry -> entry.getValue() == defect)
                    .map(Map.Entry::getKey)
                    .toList();
            if (topics.isEmpty()) {
                context.alarms().clear(defect.alarm);
            } else {
                String named = topics.stream().limit(MAX_NAMED_TOPICS).collect(Collectors.joining(", "));
                String more =
                        topics.size() > MAX_NAMED_TOPICS ? " and " + (topics.size() - MAX_NAMED_TOPICS) + " more" : "";
                context.alarms()
                        .raise(defect.alarm, Alarm.Level.WARNING, defect.problem + ": " + named + more, defect.remedy);
            }
        }
    }

    /** Leaves a watch on the node of each topic that is read through it. */
    private final class WatchingReads implements StoreReads {

        @Override
        public void read(String path, Runnable none, Consumer<Outcome<Optional<StoredNode>>> done) {
            String name = StorePaths.topicOf(path).orElseThrow();
            reads.store().read(path, reads.lifetime().bind(() -> onChange(name)), done);
        }

        @Override
        public void children(String path, Runnable watch, Consumer<Outcome<List<String>>> done) {
            reads.store().children(path, watch, done);
        }

        @Override
        public boolean readsLocally() {
            return reads.store().readsLocally();
        }
    }
}
