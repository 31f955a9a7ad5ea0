package io.moldau.cli.top;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.TopicDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.ClusterReport;
import io.moldau.report.Listing;
import io.moldau.report.Untrusted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What happened in a cluster between two samples: brokers, topics by rate and groups by lag, or each by name. */
record Page(Sample before, Sample now) {

    private static final int GAPS = 3;

    private record Topic(String name, int partitions, long rate) {}

    private record Group(GroupListing listing, long lag, long growth) {}

    /** The page as text, with at most {@code height} lines: the rows at the end of topics and groups are left out. */
    List<String> lines(boolean byName, int height) {
        List<String> brokers = brokers().lines();
        int room = height - brokers.size() - now.missing().size() - GAPS - 2;
        List<Group> groups = groups(byName);
        List<Topic> topics = topics(byName);
        int groupRows = Math.min(groups.size(), Math.max(room / 2, room - topics.size()));
        List<String> lines = new ArrayList<>();
        lines.add("Brokers: " + now.cluster().brokers().size() + ", partitions: "
                + now.ends().size() + ", groups: " + groups.size());
        now.missing().values().forEach(reason -> lines.add(Untrusted.visible(reason)));
        lines.addAll(brokers);
        lines.add("");
        lines.addAll(topicListing(topics.stream().limit(Math.max(0, room - groupRows)))
                .lines());
        lines.add("");
        lines.addAll(groupListing(groups.stream().limit(Math.max(0, groupRows))).lines());
        return lines.subList(0, Math.min(lines.size(), height));
    }

    /** The whole page as a JSON document. */
    Map<String, @Nullable Object> document(boolean byName) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("seconds", seconds());
        document.put("brokers", brokers().maps());
        document.put("topics", topicListing(topics(byName).stream()).maps());
        document.put("groups", groupListing(groups(byName).stream()).maps());
        document.put(
                "missing",
                ClusterReport.missing(new PartialResult<>(now, now.missing())).maps());
        return document;
    }

    private double seconds() {
        return Math.max(1, Duration.between(before.at(), now.at()).toMillis()) / 1e3;
    }

    private long rate(TopicPartition partition) {
        Long from = before.ends().get(partition);
        Long to = now.ends().get(partition);
        return from == null || to == null ? 0 : perSecond(Math.max(0, to - from));
    }

    private long perSecond(long records) {
        return Math.round(records / seconds());
    }

    private Listing brokers() {
        Map<Integer, Long> rates = new HashMap<>();
        Map<Integer, Integer> led = new HashMap<>();
        now.cluster()
                .topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    led.merge(partition.leader(), 1, Integer::sum);
                    rates.merge(
                            partition.leader(),
                            rate(new TopicPartition(topic.name(), partition.partition())),
                            Long::sum);
                }));
        Listing listing = new Listing("broker", "address", "leads", "records_per_second");
        for (BrokerDescription broker : now.cluster().brokers()) {
            listing.row(
                    broker.id(),
                    broker.host() + ":" + broker.port(),
                    led.getOrDefault(broker.id(), 0),
                    rates.getOrDefault(broker.id(), 0L));
        }
        return listing;
    }

    private List<Topic> topics(boolean byName) {
        Comparator<Topic> order = Comparator.comparing(Topic::name);
        return now.cluster().topics().stream()
                .map(this::topic)
                .sorted(
                        byName
                                ? order
                                : Comparator.comparingLong(Topic::rate)
                                        .reversed()
                                        .thenComparing(order))
                .toList();
    }

    private Topic topic(TopicDescription topic) {
        long rate = topic.partitions().stream()
                .mapToLong(partition -> rate(new TopicPartition(topic.name(), partition.partition())))
                .sum();
        return new Topic(topic.name(), topic.partitions().size(), rate);
    }

    private static Listing topicListing(Stream<Topic> topics) {
        Listing listing = new Listing("topic", "partitions", "records_per_second");
        topics.forEach(topic -> listing.row(topic.name(), topic.partitions(), topic.rate()));
        return listing;
    }

    private List<Group> groups(boolean byName) {
        Comparator<Group> order = Comparator.comparing(group -> group.listing().group());
        return now.groups().stream()
                .map(group -> new Group(group, now.lag(group.group()), growth(group.group())))
                .sorted(
                        byName
                                ? order
                                : Comparator.comparingLong(Group::lag)
                                        .reversed()
                                        .thenComparing(order))
                .toList();
    }

    private long growth(String group) {
        return before.committed().containsKey(group) ? perSecond(now.lag(group) - before.lag(group)) : 0;
    }

    private static Listing groupListing(Stream<Group> groups) {
        Listing listing = new Listing("group", "state", "lag", "lag_change_per_second");
        groups.forEach(
                group -> listing.row(group.listing().group(), group.listing().state(), group.lag(), group.growth()));
        return listing;
    }
}
