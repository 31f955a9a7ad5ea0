package io.moldau.broker.tier.restore;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.inspect.relations.Gatherer;
import io.moldau.broker.quota.StoredQuotas;
import io.moldau.broker.relations.Row;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.QuotaEntity;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.store.ClientSettings;
import io.moldau.controller.store.MetadataStore;
import io.moldau.protocol.relations.Relation;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.acl.AclBinding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a {@link ClusterFile} says. Remembers nothing; on the controller loop.
 *
 * @param acls those that the broker itself keeps; a plug-in has its own store
 * @param groups the settings of groups
 * @param levels the stored levels of features
 */
public record ClusterState(
        TopicFiles topics,
        Supplier<List<AclBinding>> acls,
        Supplier<Map<String, Map<String, String>>> groups,
        Supplier<Map<String, Integer>> levels,
        MetadataStore store,
        Catalog catalog,
        Gatherer gatherer,
        Clock clock) {

    private static final String OFFSETS = "offsets";
    private static final String SHARE_OFFSETS = "share_offsets";
    private static final int TIMEOUT_MS = 10_000;

    /**
     * How long an offset stays that no coordinator reports: the coordinator may be loading, or have lost its disks, and
     * then this file has the only copy.
     */
    private static final long KEEP_MS = Duration.ofDays(7).toMillis();

    private record Place(String group, String topic, int partition) {
        static final Comparator<Place> ORDER =
                Comparator.comparing(Place::group).thenComparing(Place::topic).thenComparingInt(Place::partition);
    }

    /** The current state, which follows {@code before} in the bucket. */
    CompletableFuture<ClusterFile> collect(ClusterFile before) {
        return quotas().thenCombine(committed(), (quotas, committed) -> {
            Map<String, TopicFile> earlier = new HashMap<>();
            before.topics().forEach(topic -> earlier.put(topic.id(), topic));
            List<TopicFile> all = topics.describe(topic -> !InternalTopics.contains(topic.name())).stream()
                    .map(topic -> topic.after(earlier.get(topic.id())))
                    .toList();
            Set<String> same = all.stream()
                    .filter(topic -> earlier.containsKey(topic.id()))
                    .map(TopicFile::name)
                    .collect(Collectors.toSet());
            List<ClusterFile.Acl> entries = acls.get().stream()
                    .sorted(Comparator.comparing(AclBinding::toString))
                    .map(ClusterState::acl)
                    .toList();
            return new ClusterFile(
                    ClusterFile.VERSION,
                    all,
                    entries,
                    quotas,
                    offsets(before.offsets(), same, committed.rows(OFFSETS)),
                    offsets(before.shareOffsets(), same, committed.rows(SHARE_OFFSETS)),
                    groups.get(),
                    levels.get());
        });
    }

    private static ClusterFile.Acl acl(AclBinding acl) {
        return new ClusterFile.Acl(
                acl.pattern().type().code(),
                acl.pattern().name(),
                acl.pattern().patternType().code(),
                acl.entry().principal(),
                acl.entry().host(),
                acl.entry().operation().code(),
                acl.entry().permission().code());
    }

    /** @param same the topics that have had their ids before */
    private List<ClusterFile.Offset> offsets(List<ClusterFile.Offset> before, Set<String> same, List<Row> reported) {
        long oldestMs = clock.wallMs() - KEEP_MS;
        Map<Place, ClusterFile.Offset> offsets = new TreeMap<>(Place.ORDER);
        Stream.concat(
                        before.stream().filter(each -> same.contains(each.topic()) && each.committedMs() > oldestMs),
                        reported.stream().map(ClusterState::offset).filter(each -> each.offset() >= 0))
                .forEach(each -> offsets.put(new Place(each.group(), each.topic(), each.partition()), each));
        return List.copyOf(offsets.values());
    }

    private CompletableFuture<Gathered> committed() {
        CompletableFuture<Gathered> gathered = new CompletableFuture<>();
        gatherer.gather(
                List.of(
                        relation(OFFSETS, "committed_offset", "committed_at"),
                        relation(SHARE_OFFSETS, "start_offset", "stored_at")),
                TIMEOUT_MS,
                gathered::complete);
        return gathered;
    }

    private Relation relation(String name, String offset, String time) {
        return Objects.requireNonNull(catalog.sources().get(name))
                .relation()
                .select(List.of("group_id", "topic", "partition", offset, time));
    }

    private static ClusterFile.Offset offset(Row row) {
        return new ClusterFile.Offset(
                String.valueOf(row.get(0)),
                String.valueOf(row.get(1)),
                (int) number(row, 2),
                number(row, 3),
                number(row, 4));
    }

    private static long number(Row row, int column) {
        return row.get(column) instanceof Number number ? number.longValue() : -1;
    }

    private CompletableFuture<List<ClusterFile.Quota>> quotas() {
        CompletableFuture<Map<ConfigEntity, Map<String, String>>> stored = new CompletableFuture<>();
        ClientSettings.read(store, read -> {
            if (read.isDone()) {
                stored.complete(read.value());
            } else {
                stored.completeExceptionally(new IOException("the quotas cannot be read: " + read));
            }
        });
        return stored.thenApply(all -> {
            Map<QuotaEntity, Map<String, String>> sorted = new TreeMap<>();
            all.forEach((node, settings) -> StoredQuotas.quotaEntity(node).ifPresent(e -> sorted.put(e, settings)));
            List<ClusterFile.Quota> quotas = new ArrayList<>();
            // Only these keys: the same nodes have the credentials of users.
            sorted.forEach((entity, settings) -> entity.quotaTypes().forEach(type -> {
                double value = parse(settings.get(type.key()));
                if (Double.isFinite(value)) {
                    quotas.add(new ClusterFile.Quota(entity.names(), type.key(), value));
                }
            }));
            return quotas;
        });
    }

    private static double parse(@Nullable String text) {
        try {
            return text == null ? Double.NaN : Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
