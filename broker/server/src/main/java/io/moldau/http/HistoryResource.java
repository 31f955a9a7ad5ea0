package io.moldau.http;

import static io.netty.handler.codec.http.HttpResponseStatus.FORBIDDEN;
import static io.netty.handler.codec.http.HttpResponseStatus.SERVICE_UNAVAILABLE;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.TopicDescription;
import io.moldau.broker.Broker;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.http.history.History;
import io.moldau.http.history.Measure;
import io.moldau.http.history.Series;
import io.moldau.http.history.SeriesTable;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Listing;
import io.moldau.report.TopicFinder;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers {@code /api/v1/history} and {@code /api/v1/rates}. The broker samples everything; each request asks the cluster
 * what its visitor may describe, and adds up only that.
 */
final class HistoryResource implements Resource, AutoCloseable {

    private static final String RATES = "/api/v1/rates";
    private static final Set<String> PATHS = Set.of("/api/v1/history", RATES);
    private static final int MAX_CONCURRENT_LOOKUPS = 100;
    private static final int MAX_WAIT_S = 10;

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread created = new Thread(task, "http-history");
                created.setDaemon(true);
                return created;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    private volatile @Nullable History history;

    /** Samples the cluster of a broker from now on. */
    void start(Broker broker, InstantSource clock) {
        start(new History(
                broker.part(RelationGraph.class).catalog(),
                broker.part(RelationGraph.class).gatherer(),
                broker::image,
                clock,
                (delayMs, task) -> {
                    var unused = thread.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                }));
    }

    void start(History created) {
        history = created;
        created.start();
    }

    /** This resource for its addresses, and the other for the rest of the API. */
    Resource before(Resource api) {
        return query ->
                (query.path().size() == Api.PATH.size() + 1 && PATHS.contains(query.shown()) ? this : api).get(query);
    }

    @Override
    public Reply get(Query query) {
        Admin admin = query.visitor().admin();
        if (query.shown().equals(RATES)) {
            return rates(admin);
        }
        if (Stream.of("topic", "group", "broker")
                        .filter(query.parameters()::containsKey)
                        .count()
                > 1) {
            throw HttpException.badRequest("a history is that of one topic, group or broker; give only one of them");
        }
        String topic = query.parameters().get("topic");
        String group = query.parameters().get("group");
        if (topic != null) {
            return ofTopic(admin, topic);
        }
        if (group != null) {
            return ofGroup(admin, group);
        }
        return query.parameters().containsKey("broker")
                ? ofBroker(admin, query.number("broker", 0, Integer.MAX_VALUE, -1))
                : ofCluster(admin);
    }

    private Reply rates(Admin admin) {
        List<String> topics = topics(admin).stream().sorted().toList();
        return Reply.json(await(history().read(table -> {
                    Listing listing = new Listing("topic", "records_per_second", "bytes_per_second");
                    topics.forEach(topic -> listing.row(
                            topic,
                            shown(Measure.RECORDS_PER_SECOND, table.latest(Measure.RECORDS_PER_SECOND, topic)),
                            shown(Measure.BYTES_PER_SECOND, table.latest(Measure.BYTES_PER_SECOND, topic))));
                    return listing;
                }))
                .maps());
    }

    private Reply ofCluster(Admin admin) {
        List<TopicDescription> described = Futures.await(admin.topics());
        Set<String> topics = names(described.stream());
        Set<String> written = names(described.stream().filter(topic -> !topic.internal()));
        Set<String> groups = groups(admin, series -> topics.contains(series.topic()));
        return reply(
                List.of(Measure.values()),
                (table, measure) -> measure == Measure.LAG
                        ? lag(table, groups, topics)
                        : table.sum(measure, series -> (measure.isRate() ? written : topics).contains(series.topic())));
    }

    private Reply ofTopic(Admin admin, String name) {
        String topic = TopicFinder.find(admin, name).name();
        Set<String> groups = groups(admin, series -> series.topic().equals(topic));
        return reply(
                List.of(Measure.values()),
                (table, measure) ->
                        measure == Measure.LAG ? lag(table, groups, Set.of(topic)) : table.of(measure, topic, -1));
    }

    private Reply ofGroup(Admin admin, String group) {
        // The coordinator refuses a hidden group, and leaves out the offsets of hidden topics.
        Set<TopicPartition> partitions =
                Futures.await(admin.groups().committed(group)).keySet();
        if (partitions.isEmpty()) {
            partitions = Futures.await(admin.groups().shares().offsets(group)).keySet();
        }
        Set<String> topics =
                partitions.stream().map(partition -> partition.topic()).collect(Collectors.toSet());
        return reply(List.of(Measure.LAG), (table, measure) -> table.lagOf(group, topics));
    }

    /** Kafka shows the sizes of all logs to those who may describe the cluster, but not what is written to them. */
    private Reply ofBroker(Admin admin, int broker) {
        if (!describesCluster(admin)) {
            throw new HttpException(FORBIDDEN, "the history of a broker needs Describe on the cluster");
        }
        List<Series> all = await(history().read(SeriesTable::series));
        if (!all.isEmpty() && all.stream().noneMatch(series -> series.broker() == broker)) {
            throw HttpException.notFound("the history has no broker " + broker + "; /api/v1/brokers lists them");
        }
        Set<String> topics = topics(admin);
        boolean seesAll = all.stream()
                .allMatch(series ->
                        !series.measure().isRate() || series.broker() >= 0 || topics.contains(series.topic()));
        return reply(
                List.of(Measure.RECORDS_PER_SECOND, Measure.BYTES_PER_SECOND, Measure.DISK_BYTES),
                (table, measure) -> measure.isRate() && !seesAll ? unknown(table) : table.of(measure, "", broker));
    }

    private static List<@Nullable Double> lag(SeriesTable table, @Nullable Set<String> groups, Set<String> topics) {
        return groups == null
                ? unknown(table)
                : table.sum(Measure.LAG, series -> groups.contains(series.group()) && topics.contains(series.topic()));
    }

    private static List<@Nullable Double> unknown(SeriesTable table) {
        return Collections.<@Nullable Double>nCopies(table.times().size(), null);
    }

    /** The groups of some series that the visitor may describe; null if a coordinator does not say. */
    private @Nullable Set<String> groups(Admin admin, Predicate<Series> wanted) {
        Set<String> sampled = await(history().read(SeriesTable::series)).stream()
                .filter(series -> series.measure() == Measure.LAG && wanted.test(series))
                .map(Series::group)
                .collect(Collectors.toSet());
        if (sampled.isEmpty()) {
            return sampled;
        }
        var listed = Futures.await(admin.groups().list());
        if (!listed.missing().isEmpty()) {
            return null;
        }
        List<String> groups = listed.found().stream()
                .map(GroupListing::group)
                .filter(sampled::contains)
                .toList();
        // Those who may describe the cluster get the names of all groups, also of those that they may not describe.
        return describesCluster(admin) ? describable(admin, groups) : new HashSet<>(groups);
    }

    private static Set<String> describable(Admin admin, List<String> groups) {
        Set<String> allowed = new HashSet<>();
        for (int from = 0; from < groups.size(); from += MAX_CONCURRENT_LOOKUPS) {
            Map<String, CompletableFuture<?>> asked = new LinkedHashMap<>();
            groups.subList(from, Math.min(groups.size(), from + MAX_CONCURRENT_LOOKUPS))
                    .forEach(group -> asked.put(group, admin.groups().committed(group)));
            asked.forEach((group, answer) -> {
                if (isAllowed(answer, ErrorCode.GROUP_AUTHORIZATION_FAILED)) {
                    allowed.add(group);
                }
            });
        }
        return allowed;
    }

    private static boolean describesCluster(Admin admin) {
        return isAllowed(admin.queries().schema(), ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }

    private static boolean isAllowed(CompletableFuture<?> answer, ErrorCode refusal) {
        try {
            Futures.await(answer);
            return true;
        } catch (ApiException e) {
            if (e.error() != refusal) {
                throw e;
            }
            return false;
        }
    }

    private static Set<String> topics(Admin admin) {
        return names(Futures.await(admin.topics()).stream());
    }

    private static Set<String> names(Stream<TopicDescription> topics) {
        return topics.map(TopicDescription::name).collect(Collectors.toSet());
    }

    private Reply reply(List<Measure> measures, BiFunction<SeriesTable, Measure, List<@Nullable Double>> values) {
        History current = history();
        return Reply.json(await(current.read(table -> {
            Map<String, Object> series = new LinkedHashMap<>();
            for (Measure measure : measures) {
                List<@Nullable Number> shown = new ArrayList<>();
                values.apply(table, measure).forEach(value -> shown.add(shown(measure, value)));
                series.put(measure.name().toLowerCase(Locale.ROOT), shown);
            }
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("interval_ms", current.intervalMs());
            document.put("times", table.times());
            document.put("series", series);
            return document;
        })));
    }

    private static @Nullable Number shown(Measure measure, @Nullable Double value) {
        if (value == null) {
            return null;
        }
        if (measure.isRate()) {
            return Math.round(value * 1000) / 1000.0;
        }
        return value.longValue();
    }

    private History history() {
        History current = history;
        if (current == null) {
            throw new HttpException(SERVICE_UNAVAILABLE, "the history begins when the broker has started");
        }
        return current;
    }

    /** The thread takes no task any more once the broker stops. */
    private static <T> T await(CompletableFuture<T> read) {
        return Futures.await(read.orTimeout(MAX_WAIT_S, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
