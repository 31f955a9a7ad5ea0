package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterChange.TopicDeleted;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides on the beginning and the end of a topic's deletion. It begins with a node that marks the topic, which
 * outlives the controller. It ends, once every replica has confirmed the deletion of its files, with the deletion of
 * all nodes of the topic, the mark last.
 */
public final class TopicDeletion {

    private TopicDeletion() {}

    /** Marks topics for deletion; a result holds the topic's name. A topic that is already marked is unknown to clients. */
    public static Decision<List<Result<String>>> request(ClusterImage image, List<TopicReference> topics) {
        Decision.Builder builder = new Decision.Builder();
        List<Result<String>> results = new ArrayList<>(topics.size());
        Set<String> marked = new HashSet<>();
        for (TopicReference reference : topics) {
            String name = reference.name();
            TopicImage topic = image.topic(name);
            if (topic == null) {
                results.add(Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic of this name"));
                continue;
            } else if (image.deleting().contains(name)) {
                results.add(
                        Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "the topic is already being deleted"));
                continue;
            } else if (!reference.refersTo(topic)) {
                results.add(Result.rejected(ErrorCode.UNKNOWN_TOPIC_ID, "the topic with this id was deleted"));
                continue;
            }
            if (marked.add(name)) {
                builder.write(StoreOp.create(StorePaths.deletion(name), StoreOp.NO_DATA))
                        .change(new DeletionRequested(name));
            }
            results.add(Result.of(name));
        }
        return builder.answer(results);
    }

    /**
     * Begins the deletion of topics that other brokers or tools marked, and deletes marks of topics that do not exist.
     * The answer is false when a topic appeared since the marks were listed: its mark may be of an earlier topic of
     * that name, so the marks have to be listed again.
     *
     * @param listed the image when the marks were listed
     */
    public static Decision<Boolean> adopt(ClusterImage image, Collection<String> marks, ClusterImage listed) {
        Decision.Builder builder = new Decision.Builder();
        boolean certain = true;
        for (String name : marks) {
            TopicImage marked = listed.topic(name);
            TopicImage now = image.topic(name);
            if (now == null) {
                builder.discard(StorePaths.deletion(name));
                if (image.deleting().contains(name)) {
                    builder.change(new TopicDeleted(name));
                }
            } else if (marked == null || !marked.id().equals(now.id())) {
                certain = false;
            } else if (!image.deleting().contains(name)) {
                builder.change(new DeletionRequested(name));
            }
        }
        return builder.answer(certain);
    }

    /** Deletes the marks of tools, for a controller that may not delete topics. */
    public static Decision<Boolean> refuse(Collection<String> marks) {
        Decision.Builder builder = new Decision.Builder();
        marks.forEach(name -> builder.discard(StorePaths.deletion(name)));
        return builder.answer(true);
    }

    /** Whether the deletion can end now: it {@link #awaitedBrokers awaits no broker}. */
    public static boolean isPossible(ClusterImage image, TopicImage topic) {
        return awaitedBrokers(image, topic).isEmpty();
    }

    /**
     * The brokers that cannot delete a replica now, in order: they are dead, or its log directory has failed. Without
     * those that an operator has {@link ClusterImage#isLost given up}.
     */
    public static Set<Integer> awaitedBrokers(ClusterImage image, TopicImage topic) {
        Set<Integer> awaited = new TreeSet<>();
        topic.partitions()
                .values()
                .forEach(partition -> partition.replicas().stream()
                        .filter(image.canServe(topic.name(), partition.partition())
                                .negate()::test)
                        .forEach(awaited::add));
        awaited.removeIf(image::isLost);
        return awaited;
    }

    /**
     * Deletes topics whose replicas have all confirmed. The result says which topics are deleted. A topic stays when a
     * log directory with one of its replicas failed in the meantime, as a broker that cannot read a directory confirms
     * without deleting its files.
     *
     * @param nodes every node of each topic, by the topic's name, children before their parents
     * @param inBucket the topics that get a {@link RemoteDeletionNode}, the proof by which the bucket's objects are
     *     deleted; its parent exists
     */
    public static Decision<Map<String, Boolean>> complete(
            ClusterImage image, Map<String, List<String>> nodes, Set<String> inBucket) {
        Decision.Builder builder = new Decision.Builder();
        Map<String, Boolean> deleted = new TreeMap<>();
        nodes.forEach((name, paths) -> {
            TopicImage topic = image.topic(name);
            boolean possible = topic != null && image.deleting().contains(name) && isPossible(image, topic);
            deleted.put(name, possible);
            if (possible) {
                if (topic != null && inBucket.contains(name)) {
                    // First: a topic with many partitions takes several transactions.
                    builder.write(StoreOp.create(RemoteDeletionNode.path(topic.id()), RemoteDeletionNode.encode(name)));
                }
                deleteNodes(builder, name, paths);
                builder.change(new TopicDeleted(name));
            }
        });
        return builder.answer(deleted);
    }

    private static void deleteNodes(Decision.Builder builder, String topic, List<String> paths) {
        ConfigEntity entity = ConfigEntity.topic(topic);
        for (String path : paths) {
            builder.write(new StoreOp.Delete(path, StoreOp.ANY_VERSION));
            if (path.equals(StorePaths.config(entity))) {
                builder.write(ConfigChangeNode.notification(entity));
            }
        }
    }
}
