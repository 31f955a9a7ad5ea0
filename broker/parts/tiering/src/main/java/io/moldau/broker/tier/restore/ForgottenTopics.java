package io.moldau.broker.tier.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Raises an alarm for the topics that this cluster has uploaded, and neither has nor has deleted: its metadata has lost
 * them. It lists the bucket once in a controller's term. On the controller loop.
 */
public final class ForgottenTopics {
    public static final String ALARM = "topics-only-in-bucket";

    private final RemoteTopics topics;
    private final TopicRestore.Cluster cluster;
    private final Alarms alarms;

    /** The directories of such topics; null before the listing. */
    private @Nullable List<String> found;

    public ForgottenTopics(RemoteTopics topics, TopicRestore.Cluster cluster, Alarms alarms) {
        this.topics = topics;
        this.cluster = cluster;
        this.alarms = alarms;
    }

    /** Ends the term. */
    void reset() {
        found = null;
        alarms.clear(ALARM);
    }

    /** Brings the alarm up to date. After the first success it sends requests only while the alarm lasts. */
    CompletableFuture<?> check() {
        return (found == null ? topics.directories() : completedFuture(found))
                .thenCompose(all -> Steps.each(
                        all,
                        each -> isForgotten(each).thenApply(is -> is ? Optional.of(each) : Optional.<String>empty())))
                .thenAccept(all -> report(all.stream().flatMap(Optional::stream).toList()));
    }

    /** A deletion is noted until its objects are gone, so the bucket is read last. */
    private CompletableFuture<Boolean> isForgotten(String directory) {
        return RemoteTopics.withTopicOf(directory, (name, id) -> {
            TopicImage known = cluster.image().topic(name);
            return known != null && known.id().equals(id)
                    ? completedFuture(false)
                    : cluster.hasDeleted(id)
                            .thenCompose(
                                    deleted -> deleted ? completedFuture(false) : isOwn(Bucket.directoryOf(name, id)));
        });
    }

    private CompletableFuture<Boolean> isOwn(String prefix) {
        return TopicFile.read(topics.bucket(), prefix)
                .thenCompose(
                        stored -> stored != null && stored.file().clusterId().equals(cluster.id())
                                ? topics.names(prefix).thenApply(names -> !names.contains(Bucket.DELETED))
                                : completedFuture(false));
    }

    private void report(List<String> directories) {
        found = directories;
        if (directories.isEmpty()) {
            alarms.clear(ALARM);
            return;
        }
        alarms.raise(
                ALARM,
                Alarm.Level.WARNING,
                "the bucket has topics of this cluster that its metadata lacks: " + Bucket.TOPICS + directories.get(0)
                        + (directories.size() == 1 ? "" : " and " + (directories.size() - 1) + " more"),
                "Bring each back with moldau remote restore <topic>. To give one up, remove its directory from the bucket.");
    }
}
