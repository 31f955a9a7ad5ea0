package io.moldau.broker.snapshot;

import io.moldau.broker.metadata.MetadataEvent;
import io.moldau.broker.metadata.MetadataHistory;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.relations.Row;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.BrokerRow;
import io.moldau.protocol.relations.ConfigRow;
import io.moldau.protocol.relations.PartitionRow;
import io.moldau.protocol.relations.TopicRow;
import io.moldau.protocol.relations.View;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The relations over the cluster's metadata. Any thread. */
public final class MetadataRelations {
    private record ListenerRow(int broker, Endpoint endpoint) {}

    private static final View<ListenerRow> LISTENERS = View.<ListenerRow>named(
                    "listeners", "An advertised listener of a live broker")
            .integer("broker", "The id of the broker", ListenerRow::broker)
            .text("listener", "The name of the listener", row -> row.endpoint().listener())
            .text(
                    "security_protocol",
                    "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                    row -> row.endpoint().security())
            .text("host", "The advertised host", row -> row.endpoint().host())
            .integer("port", "The advertised port", row -> row.endpoint().port());

    private static final View<ClusterImage> CONTROLLERS = View.<ClusterImage>named(
                    "controllers", "A broker that acts as the controller, by its own account")
            .integer("broker", "The id of the broker", ClusterImage::controllerId)
            .integer("epoch", "The controller epoch of its election", ClusterImage::controllerEpoch);

    private static final View<MetadataEvent> EVENTS = View.<MetadataEvent>named(
                    "events",
                    "One of the last " + MetadataHistory.MAX_EVENTS
                            + " state changes that the answering broker has seen")
            .timestamp("time", "When that broker learned of it", MetadataEvent::atMs)
            .text(
                    "kind",
                    "One of "
                            + Arrays.stream(MetadataEvent.Kind.values())
                                    .map(Object::toString)
                                    .collect(Collectors.joining(", ")),
                    MetadataEvent::kind)
            .text("topic", "The topic that changed, if one did", MetadataEvent::topic)
            .integer("partition", "The partition that changed, if one did", MetadataEvent::partition)
            .integers("before", "The brokers in that role before the change", MetadataEvent::before)
            .integers("after", "The brokers in that role after it", MetadataEvent::after);

    /** The columns of partitions that the invariants read; they depend on the image alone. */
    private static final List<String> CACHED_COLUMNS =
            List.of("topic", "partition", "leader", "leader_epoch", "replicas", "isr");

    private record CachedPartitions(MetadataImage image, List<Row> rows) {}

    private volatile CachedPartitions cached = new CachedPartitions(MetadataImage.EMPTY, List.of());

    private final Supplier<MetadataImage> metadata;
    private final TopicConfigs configs;
    private final MetadataHistory history;
    private final Supplier<Optional<ClusterImage>> cluster;
    private final Predicate<String> isInternal;

    /** @param cluster the state of the cluster, if this broker is its controller; called on the controller loop */
    public MetadataRelations(
            Supplier<MetadataImage> metadata,
            TopicConfigs configs,
            MetadataHistory history,
            Supplier<Optional<ClusterImage>> cluster,
            Predicate<String> isInternal) {
        this.metadata = metadata;
        this.configs = configs;
        this.history = history;
        this.cluster = cluster;
        this.isInternal = isInternal;
    }

    /** The sources, for the catalog. */
    public List<Source<?>> sources() {
        return List.of(
                ofImage(BrokerRow.VIEW, MetadataRelations::brokers),
                new Source<>(
                        CONTROLLERS,
                        Scope.EACH_BROKER,
                        () -> CompletableFuture.completedFuture(
                                cluster.get().stream().toList())),
                ofImage(LISTENERS, MetadataRelations::listeners),
                ofImage(TopicRow.VIEW, image -> image.topics().values().stream().map(this::topic)),
                ofImage(
                                ConfigRow.VIEW,
                                image -> image.topics().keySet().stream().flatMap(this::settings))
                        .requiring(Permission.DESCRIBE_TOPIC_CONFIGS),
                ofImage(
                                PartitionRow.VIEW,
                                image -> image.topics().values().stream().flatMap(this::partitions))
                        .caching(
                                CACHED_COLUMNS,
                                () -> completeImage()
                                        .<Iterable<Row>>thenApply(image ->
                                                () -> cachedPartitions(image).iterator())),
                new Source<>(EVENTS, Scope.ANY_BROKER, () -> CompletableFuture.completedFuture(history.events())));
    }

    private <T> Source<T> ofImage(View<T> view, Function<MetadataImage, Stream<T>> rows) {
        return Source.derived(view, Scope.ANY_BROKER, this::completeImage, rows);
    }

    private CompletableFuture<MetadataImage> completeImage() {
        MetadataImage image = metadata.get();
        return image.isComplete()
                ? CompletableFuture.completedFuture(image)
                : CompletableFuture.failedFuture(new ApiException(
                        ErrorCode.BROKER_NOT_AVAILABLE, "it has not received the cluster's metadata yet"));
    }

    private static Stream<BrokerRow> brokers(MetadataImage image) {
        Map<Integer, Long> leads = new HashMap<>();
        Map<Integer, Long> replicas = new HashMap<>();
        for (TopicMetadata topic : image.topics().values()) {
            for (PartitionMetadata partition : topic.partitions().values()) {
                leads.merge(partition.leader(), 1L, Long::sum);
                partition.replicas().forEach(broker -> replicas.merge(broker, 1L, Long::sum));
            }
        }
        return image.brokerIds().stream().map(id -> {
            BrokerRegistration live = image.brokers().get(id);
            return new BrokerRow(
                    id,
                    live == null || live.endpoints().isEmpty()
                            ? null
                            : live.endpoints().get(0).hostAndPort(),
                    live == null ? null : live.rack(),
                    live != null,
                    id == image.controllerId(),
                    leads.getOrDefault(id, 0L),
                    replicas.getOrDefault(id, 0L));
        });
    }

    private static Stream<ListenerRow> listeners(MetadataImage image) {
        return image.brokers().values().stream()
                .flatMap(broker -> broker.endpoints().stream().map(endpoint -> new ListenerRow(broker.id(), endpoint)));
    }

    private TopicRow topic(TopicMetadata topic) {
        PartitionMetadata first = topic.partitions().values().iterator().next();
        return new TopicRow(
                topic.name(),
                topic.id(),
                isInternal.test(topic.name()),
                topic.partitions().size(),
                first.replicas().size());
    }

    private Stream<ConfigRow> settings(String topic) {
        return configs.of(topic).settings().entries().stream()
                .map(entry -> new ConfigRow(topic, entry.key().name(), entry.value(), entry.source()));
    }

    @SuppressWarnings("ReferenceEquality") // equals would compare every partition
    private List<Row> cachedPartitions(MetadataImage image) {
        CachedPartitions known = cached;
        if (known.image() != image) {
            known = new CachedPartitions(
                    image,
                    image.topics().values().stream()
                            .flatMap(this::partitions)
                            .map(PartitionRow.VIEW.projection(CACHED_COLUMNS))
                            .toList());
            cached = known;
        }
        return known.rows();
    }

    private Stream<PartitionRow> partitions(TopicMetadata topic) {
        int minInSync = configs.of(topic.name()).minInSyncReplicas();
        return topic.partitions().values().stream()
                .map(each -> new PartitionRow(
                        new TopicPartition(topic.name(), each.partition()),
                        topic.id(),
                        each.leader(),
                        each.leaderEpoch(),
                        each.replicas(),
                        each.isr(),
                        minInSync));
    }
}
