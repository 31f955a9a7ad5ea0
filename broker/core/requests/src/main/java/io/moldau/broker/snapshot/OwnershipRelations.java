package io.moldau.broker.snapshot;

import io.moldau.broker.log.store.StrayFiles.StrayFile;
import io.moldau.broker.security.acl.Permission;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.relations.View;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The relations that tell which files belong to no partition. */
public final class OwnershipRelations {
    private static final View<TopicImage> TOPICS = View.<TopicImage>named(
                    "controller_topics", "A topic that the controller knows, even while it is being created or deleted")
            .text("topic", "The name of the topic", TopicImage::name)
            .integer(
                    "partitions",
                    "How many partitions it has",
                    topic -> topic.partitions().size());

    private OwnershipRelations() {}

    /**
     * The sources, for the catalog. Both suppliers are called on the controller loop.
     *
     * @param cluster the whole state of the cluster, if this broker is its controller
     */
    public static List<Source<?>> sources(
            int brokerId, Source.Capture<StrayFile> files, Supplier<Optional<ClusterImage>> cluster) {
        View<StrayFile> view = View.<StrayFile>named(
                        "stray_files", "A log or segment at the top of a log directory that its broker does not use")
                .integer("broker", "The broker that has it", file -> brokerId)
                .text("log_dir", "Its log directory", StrayFile::logDir)
                .text("name", "Its name there", StrayFile::name);
        return List.of(
                // The names show topics, past the ACLs that filter rows.
                new Source<>(view, Source.Scope.EACH_BROKER, files).requiring(Permission.ALTER_CLUSTER),
                new Source<>(
                        TOPICS,
                        Source.Scope.CONTROLLER,
                        () -> CompletableFuture.completedFuture(cluster.get())
                                .thenApply(OwnershipRelations::topicsOf)));
    }

    private static Collection<TopicImage> topicsOf(Optional<ClusterImage> cluster) {
        return cluster.orElseThrow(() -> new ApiException(ErrorCode.NOT_CONTROLLER, "it is not the active controller"))
                .topics()
                .values();
    }
}
