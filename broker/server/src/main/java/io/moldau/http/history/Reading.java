package io.moldau.http.history;

import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.inspect.relations.Fragment;
import io.moldau.broker.inspect.relations.Gathered;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns the relations of all brokers into samples. A rate needs two readings of the brokers' counters. For one thread. */
final class Reading {

    private static final String TRAFFIC = "traffic";
    private static final String REPLICAS = "replicas";
    private static final String OFFSETS = "offsets";
    private static final String SHARE_OFFSETS = "share_offsets";

    /** The relations and columns that a sample needs. */
    static final Map<String, List<String>> COLUMNS = Map.of(
            TRAFFIC, List.of("topic", "records_in", "bytes_in"),
            REPLICAS, List.of("topic", "partition", "role", "high_watermark", "size_bytes"),
            OFFSETS, List.of("topic", "partition", "group_id", "committed_offset"),
            SHARE_OFFSETS, List.of("topic", "partition", "group_id", "start_offset", "done"));

    private static final List<Measure> RATES = List.of(Measure.RECORDS_PER_SECOND, Measure.BYTES_PER_SECOND);
    private static final List<Measure> OF_LOGS =
            List.of(Measure.RECORDS_PER_SECOND, Measure.BYTES_PER_SECOND, Measure.DISK_BYTES);

    /**
     * The counters of one broker.
     *
     * @param atMs by that broker's clock
     * @param written the records and bytes of each topic that has any
     */
    private record Counters(long atMs, Map<String, Row> written) {}

    private @Nullable MetadataImage earlier;
    private Map<Integer, Counters> counted = Map.of();

    Sample next(long nowMs, MetadataImage image, Gathered gathered) {
        Map<Series, Double> values = new LinkedHashMap<>();
        for (int broker : image.brokerIds()) {
            OF_LOGS.forEach(measure -> values.put(Series.ofBroker(measure, broker), 0.0));
        }
        for (String topic : image.topics().keySet()) {
            OF_LOGS.forEach(measure -> values.put(Series.ofTopic(measure, topic), 0.0));
        }
        addRates(image, answers(gathered, TRAFFIC), values);
        Map<Integer, Fragment> replicas = answers(gathered, REPLICAS);
        addSizes(image, replicas, values);
        Map<Integer, Fragment> offsets = answers(gathered, OFFSETS);
        addLags(image, replicas, offsets, answers(gathered, SHARE_OFFSETS), values);
        earlier = image;
        TopicMetadata stored = image.topic(GroupCoordinatorKind.TOPIC);
        return new Sample(
                nowMs,
                values,
                stored == null
                        || stored.partitions().values().stream().allMatch(each -> offsets.containsKey(each.leader())));
    }

    /** The complete fragments of a relation, by broker. */
    private static Map<Integer, Fragment> answers(Gathered gathered, String relation) {
        Map<Integer, Fragment> answers = new HashMap<>();
        gathered.fragments().stream()
                .filter(fragment -> fragment.relation().equals(relation) && fragment.failure() == null)
                .forEach(fragment -> answers.put(fragment.broker(), fragment));
        return answers;
    }

    private void addRates(MetadataImage image, Map<Integer, Fragment> answers, Map<Series, Double> values) {
        Map<Integer, Counters> latest = new HashMap<>();
        answers.forEach((broker, fragment) -> {
            Map<String, Row> written = new HashMap<>();
            fragment.rows().stream().filter(row -> number(row, 1) > 0).forEach(row -> written.put(text(row, 0), row));
            latest.put(broker, new Counters(fragment.capturedAtMs(), written));
        });
        MetadataImage before = earlier;
        Set<Integer> unknown = new HashSet<>();
        for (int broker : image.brokerIds()) {
            Counters from = counted.get(broker);
            Counters to = latest.get(broker);
            if (from != null && to != null && to.atMs() > from.atMs()) {
                addRates(broker, from, to, values);
            } else {
                RATES.forEach(measure -> values.put(Series.ofBroker(measure, broker), Double.NaN));
                // A broker that has been down all the time has taken no records, so the others have counted all.
                if (before == null || before.isLive(broker) || image.isLive(broker)) {
                    unknown.add(broker);
                }
            }
        }
        for (TopicMetadata topic : image.topics().values()) {
            TopicMetadata known = before == null ? null : before.topic(topic.name());
            if (isOn(topic, unknown) || (known != null && (!known.id().equals(topic.id()) || isOn(known, unknown)))) {
                RATES.forEach(measure -> values.put(Series.ofTopic(measure, topic.name()), Double.NaN));
            }
        }
        counted = latest;
    }

    private static void addRates(int broker, Counters from, Counters to, Map<Series, Double> values) {
        Set<String> topics = new HashSet<>(from.written().keySet());
        topics.addAll(to.written().keySet());
        for (String topic : topics) {
            for (int column = 1; column <= RATES.size(); column++) {
                long added = number(to.written().get(topic), column)
                        - number(from.written().get(topic), column);
                // A counter begins again when its broker starts, and when the topic leaves the broker.
                double rate = added < 0 ? Double.NaN : added * 1000.0 / (to.atMs() - from.atMs());
                Measure measure = RATES.get(column - 1);
                if (add(values, Series.ofTopic(measure, topic), rate) && !InternalTopics.contains(topic)) {
                    add(values, Series.ofBroker(measure, broker), rate);
                }
            }
        }
    }

    private static void addSizes(MetadataImage image, Map<Integer, Fragment> answers, Map<Series, Double> values) {
        answers.forEach((broker, fragment) -> fragment.rows().forEach(row -> {
            add(values, Series.ofTopic(Measure.DISK_BYTES, text(row, 0)), (double) number(row, 4));
            add(values, Series.ofBroker(Measure.DISK_BYTES, broker), (double) number(row, 4));
        }));
        Set<Integer> unknown = new HashSet<>(image.brokerIds());
        unknown.removeAll(answers.keySet());
        unknown.forEach(broker -> values.put(Series.ofBroker(Measure.DISK_BYTES, broker), Double.NaN));
        image.topics().values().stream()
                .filter(topic -> isOn(topic, unknown))
                .forEach(topic -> values.put(Series.ofTopic(Measure.DISK_BYTES, topic.name()), Double.NaN));
    }

    private static void addLags(
            MetadataImage image,
            Map<Integer, Fragment> replicas,
            Map<Integer, Fragment> offsets,
            Map<Integer, Fragment> shareOffsets,
            Map<Series, Double> values) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        replicas.values().stream()
                .flatMap(fragment -> fragment.rows().stream())
                .filter(row -> text(row, 2).equals("leader"))
                .forEach(row -> ends.merge(partition(row), number(row, 3), Math::max));
        // While a group moves, two coordinators may report it.
        Map<Map.Entry<String, TopicPartition>, Long> committed = new HashMap<>();
        offsets.values().stream()
                .flatMap(fragment -> fragment.rows().stream())
                .filter(row -> number(row, 3) >= 0)
                .forEach(row -> committed.merge(Map.entry(text(row, 2), partition(row)), number(row, 3), Math::max));
        shareOffsets.values().stream()
                .flatMap(fragment -> fragment.rows().stream())
                .filter(row -> row.get(3) != null)
                .forEach(row -> committed.merge(
                        Map.entry(text(row, 2), partition(row)), number(row, 3) + number(row, 4), Math::max));
        committed.forEach((key, offset) -> {
            TopicPartition partition = key.getValue();
            if (image.partition(partition.topic(), partition.partition()) != null) {
                Long end = ends.get(partition);
                values.merge(
                        Series.ofGroup(key.getKey(), partition.topic()),
                        end == null ? Double.NaN : (double) Math.max(0, end - offset),
                        Double::sum);
            }
        });
    }

    /** Adds to a series, unless the metadata lacks its topic or broker. */
    private static boolean add(Map<Series, Double> values, Series series, double value) {
        return values.computeIfPresent(series, (same, sum) -> sum + value) != null;
    }

    private static boolean isOn(TopicMetadata topic, Set<Integer> brokers) {
        return !brokers.isEmpty()
                && topic.partitions().values().stream()
                        .map(PartitionMetadata::replicas)
                        .flatMap(List::stream)
                        .anyMatch(brokers::contains);
    }

    private static TopicPartition partition(Row row) {
        return new TopicPartition(text(row, 0), (int) number(row, 1));
    }

    private static String text(Row row, int column) {
        return (String) Objects.requireNonNull(row.get(column));
    }

    private static long number(@Nullable Row row, int column) {
        return row != null && row.get(column) instanceof Long number ? number : 0;
    }
}
