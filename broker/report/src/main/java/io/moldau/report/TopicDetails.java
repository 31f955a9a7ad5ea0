package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartialResult;
import io.moldau.admin.TopicDescription;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Topics with their size, their retention and the groups that read them. What is hidden or unknown is null. */
public final class TopicDetails {

    private static final String POLICY = "cleanup.policy";
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";

    /** In bytes: of the largest replica of each partition, and of all replicas. */
    private record Size(long oneCopy, long onDisks) {
        Size plus(Size other) {
            return new Size(oneCopy + other.oneCopy, onDisks + other.onDisks);
        }
    }

    private final Map<ConfigResource, List<ConfigValue>> settings;
    private final Format format;
    private final Map<TopicPartition, Long> largest = new HashMap<>();
    private final Map<String, Size> sizes = new HashMap<>();
    private final Map<String, Set<String>> readers = new HashMap<>();

    private TopicDetails(Map<ConfigResource, List<ConfigValue>> settings, Format format) {
        this.settings = settings;
        this.format = format;
    }

    /**
     * Asks for one row for each topic, in a few requests to each broker however many topics there are. A group reads a
     * topic if it has committed an offset in it.
     *
     * @param format as text, sizes and times have units
     */
    public static PartialResult<Listing> list(Admin admin, boolean internal, Format format) {
        var directories = Futures.ifPermitted(admin.logs().directories());
        var groups = admin.groups().list();
        var committed = groups.thenCompose(listed -> admin.groups().committedBy(listed.found()));
        List<TopicDescription> topics = Futures.await(admin.topics()).stream()
                .filter(topic -> internal || !topic.internal())
                .toList();
        var settings = admin.configs()
                .describePermitted(
                        topics.stream()
                                .map(topic -> ConfigResource.topic(topic.name()))
                                .toList(),
                        Set.of(POLICY, RETENTION_MS, RETENTION_BYTES));
        TopicDetails details = new TopicDetails(Futures.await(settings), format);
        Futures.await(committed).forEach(details::addReader);
        return Futures.await(directories)
                .orElse(PartialResult.complete(List.of()))
                .with(Futures.await(groups), (found, listed) -> {
                    details.addSizes(found);
                    return details.listing(topics);
                });
    }

    private void addReader(String group, Map<TopicPartition, Long> offsets) {
        offsets.keySet()
                .forEach(partition -> readers.computeIfAbsent(partition.topic(), any -> new TreeSet<>())
                        .add(group));
    }

    private void addSizes(List<LogDirDescription> directories) {
        directories.forEach(directory -> directory.replicas().forEach((partition, log) -> {
            largest.merge(partition, log.bytes(), Math::max);
            sizes.merge(partition.topic(), new Size(0, log.bytes()), Size::plus);
        }));
        largest.forEach((partition, bytes) -> sizes.merge(partition.topic(), new Size(bytes, 0), Size::plus));
    }

    private Listing listing(List<TopicDescription> topics) {
        return TopicReport.list(topics, true)
                .with("bytes", topics, topic -> size(topic, Size::oneCopy))
                .with("disk_bytes", topics, topic -> size(topic, Size::onDisks))
                .with("cleanup_policy", topics, topic -> setting(topic, POLICY))
                .with(
                        format == Format.JSON ? "retention_ms" : "retention",
                        topics,
                        topic -> limit(topic, RETENTION_MS, Quantity::duration))
                .with("retention_bytes", topics, topic -> limit(topic, RETENTION_BYTES, Quantity::bytes))
                .with("groups", topics, topic -> List.copyOf(readers.getOrDefault(topic.name(), Set.of())));
    }

    private @Nullable Object size(TopicDescription topic, Function<Size, Long> part) {
        Size size = sizes.get(topic.name());
        boolean lacksPartition = topic.partitions().stream()
                .anyMatch(each ->
                        each.isOffline() && !largest.containsKey(new TopicPartition(topic.name(), each.partition())));
        return size == null || lacksPartition ? null : shown(part.apply(size), Quantity::bytes);
    }

    private @Nullable Object limit(TopicDescription topic, String key, Function<Long, String> withUnit) {
        String value = setting(topic, key);
        return value == null ? null : shown(Long.parseLong(value.strip()), withUnit);
    }

    private Object shown(long amount, Function<Long, String> withUnit) {
        if (format == Format.JSON) {
            return amount;
        }
        return amount < 0 ? "unlimited" : withUnit.apply(amount);
    }

    private @Nullable String setting(TopicDescription topic, String key) {
        return settings.getOrDefault(ConfigResource.topic(topic.name()), List.of()).stream()
                .filter(value -> value.name().equals(key))
                .findFirst()
                .map(ConfigValue::value)
                .orElse(null);
    }
}
