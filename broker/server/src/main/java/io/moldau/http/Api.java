package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.admin.TopicDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.ClusterReport;
import io.moldau.report.ConfigReport;
import io.moldau.report.Format;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupLag;
import io.moldau.report.GroupReport;
import io.moldau.report.Listing;
import io.moldau.report.LogDirReport;
import io.moldau.report.LogRange;
import io.moldau.report.Pause;
import io.moldau.report.QueryReport;
import io.moldau.report.SchemaReport;
import io.moldau.report.TopicFinder;
import io.moldau.report.TopicReport;
import io.moldau.report.health.HealthReport;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster as JSON, below {@code /api/v1}: the reports that the command line prints with {@code --format json}. The
 * header {@code Moldau-Missing-Brokers} names the brokers whose part of a list is missing, as they did not answer. New
 * versions add fields and never remove any.
 */
final class Api implements Resource {

    private static final Logger LOG = LoggerFactory.getLogger(Api.class);

    static final List<String> PATH = List.of("api", "v1");

    /** The path of a topic's records. */
    static final List<String> MESSAGES_PATH = List.of("api", "v1", "topics", Site.ANY, "messages");

    /** The path of SQL queries. */
    static final List<String> QUERY_PATH = List.of("api", "v1", "query");

    /** The answer to a query shares the heap with the broker. */
    private static final int MAX_ANSWER_BYTES = 2 << 20;

    private final Resource messages;
    private final InstantSource clock;

    Api(Resource messages, InstantSource clock) {
        this.messages = messages;
        this.clock = clock;
    }

    @Override
    public Reply get(Query query) {
        List<String> path = query.path().subList(PATH.size(), query.path().size());
        String what = path.isEmpty() ? "" : path.get(0);
        if (path.isEmpty()) {
            return Reply.json(index().maps());
        }
        if (!isListed(query)) {
            throw nothingAt(query);
        }
        if (path.size() == 1) {
            return all(what, query);
        }
        String name = path.get(1);
        String part = path.size() == 2 ? "" : path.get(2);
        return switch (what) {
            case "brokers" -> broker(name, part, query);
            case "topics" -> topic(name, part, query);
            case "groups" -> group(name, part, query);
            default -> throw nothingAt(query);
        };
    }

    /** Only what the index lists is answered: the index is how programs and the comparison of releases find a route. */
    private static boolean isListed(Query query) {
        List<String> path = query.path();
        return index().maps().stream()
                .map(row -> String.valueOf(row.get("path")).substring(1).split("/", -1))
                .anyMatch(listed -> listed.length == path.size()
                        && IntStream.range(0, listed.length)
                                .allMatch(i -> listed[i].startsWith("{") || listed[i].equals(path.get(i))));
    }

    private static Listing index() {
        return new Listing("path", "content")
                .row("/api/v1/cluster", "The brokers, the controller, and the health of the partitions")
                .row("/api/v1/health", "Whether the cluster is healthy, and if not, why and what to do")
                .row("/api/v1/brokers", "The brokers")
                .row("/api/v1/brokers/{id}/config", "The configuration of a broker")
                .row("/api/v1/log-dirs", "The log directories and their disks")
                .row("/api/v1/topics", "The topics; with ?internal=true also internal ones")
                .row("/api/v1/topics/{topic}", "A topic with its partitions and the settings that it overrides")
                .row("/api/v1/topics/{topic}/config", "All settings in force for a topic")
                .row(
                        "/api/v1/topics/{topic}/messages",
                        "Records; ?from= latest, beginning, end, end-5, an offset, a time or the next of another page,"
                                + " &partition=0,1 &limit=50 &filter=text. Of a key or value of more than 64 KiB the"
                                + " first part, with key_bytes or value_bytes")
                .row(
                        "/api/v1/partitions",
                        "The partitions of all topics; with ?unhealthy=true those without a leader or with a replica"
                                + " that is not in sync")
                .row("/api/v1/offsets", "The first and the next offset of each partition; of one topic with ?topic=")
                .row("/api/v1/groups", "The groups")
                .row(
                        "/api/v1/groups/{group}",
                        "A group with its members, and its lag in each partition; also at /api/v1/groups?group=, for"
                                + " names such as .. that mean something else in a path")
                .row(
                        "/api/v1/history",
                        "The last hours of throughput, lag and disk use; of one topic, group or broker with ?topic=, ?group= or ?broker=")
                .row("/api/v1/rates", "What producers write to each topic, as of the latest sample of the history")
                .row("/api/v1/schema", "The relations that queries read")
                .row(
                        "/api/v1/query",
                        "The answer to the SQL query in ?sql=; &format=csv for spreadsheets, csv-raw for programs")
                .row("/api/v1/lag", "The lag of all groups, in records and in seconds");
    }

    private Reply all(String what, Query query) {
        Admin admin = query.visitor().admin();
        return switch (what) {
            case "cluster" -> Reply.json(ClusterReport.of(admin).document());
            case "health" ->
                Reply.json(HealthReport.of(admin, clock, Pause::real, gap -> LOG.debug("health: {}", gap))
                        .document());
            case "brokers" -> rows(ClusterReport.of(admin).brokers());
            case "log-dirs" -> found(Futures.await(admin.logs().directories()), LogDirReport::list);
            case "topics" ->
                rows(TopicReport.list(
                        Futures.await(admin.topics()),
                        query.parameter("internal").orElse("").equals("true")));
            case "partitions" ->
                rows(TopicReport.partitions(
                        Futures.await(admin.topics()),
                        query.parameter("unhealthy").orElse("").equals("true")));
            case "offsets" ->
                found(
                        LogRange.of(
                                admin.logs(),
                                partitions(admin, query.parameter("topic").orElse(""))),
                        LogRange::list);
            case "groups" ->
                query.parameters().containsKey("group")
                        ? group(query.parameters().get("group"), "", query)
                        : found(Futures.await(admin.groups().list()), GroupReport::listWithTypes);
            case "schema" ->
                rows(SchemaReport.list(Futures.await(admin.queries().schema())));

            case "lag" ->
                found(GroupLag.of(admin, Futures.await(admin.groups().list()), clock.instant()), GroupLag::list);
            default -> throw nothingAt(query);
        };
    }

    /** Answers at {@link #QUERY_PATH}. */
    static Reply sql(Admin admin, Query query) {
        String sql = query.parameter("sql").orElseThrow(() -> HttpException.badRequest("?sql= must hold a query"));
        Function<QueryReport, Reply> format =
                QueryAnswers.in(query.parameter("format").orElse("json"));
        QueryReport report = QueryReport.of(admin, sql, MAX_ANSWER_BYTES);
        return format.apply(report).without(report.answer().missing().keySet());
    }

    private Reply broker(String id, String part, Query query) {
        if (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE || !part.equals("config")) {
            throw nothingAt(query);
        }
        int broker = Integer.parseInt(id);
        if (Futures.await(query.visitor().admin().cluster()).brokers().stream()
                .noneMatch(live -> live.id() == broker)) {
            throw HttpException.notFound("there is no live broker " + broker + "; /api/v1/brokers lists them");
        }
        return config(ConfigResource.broker(broker), query);
    }

    private Reply topic(String name, String part, Query query) {
        return switch (part) {
            case "" ->
                Reply.json(TopicReport.of(query.visitor().admin(), name, false).document());
            case "config" -> {
                TopicFinder.find(query.visitor().admin(), name);
                yield config(ConfigResource.topic(name), query);
            }
            case "messages" -> messages.get(query);
            default -> throw nothingAt(query);
        };
    }

    private Reply group(String name, String part, Query query) {
        if (!part.isEmpty()) {
            throw nothingAt(query);
        }
        Admin admin = query.visitor().admin();
        return Reply.json(GroupReport.of(admin, GroupFinder.find(admin, name), clock.instant())
                .document());
    }

    private Reply config(ConfigResource resource, Query query) {
        return rows(ConfigReport.list(
                Futures.await(query.visitor().admin().configs().describe(resource)), Format.JSON));
    }

    /** @param only a topic, or empty for all */
    private static List<TopicPartition> partitions(Admin admin, String only) {
        List<TopicDescription> topics =
                only.isEmpty() ? Futures.await(admin.topics()) : List.of(TopicFinder.find(admin, only));
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }

    private static <T> Reply found(PartialResult<T> answers, Function<T, Listing> list) {
        return rows(list.apply(answers.found())).without(answers.missing().keySet());
    }

    private static Reply rows(Listing listing) {
        return Reply.json(listing.maps());
    }

    private static HttpException nothingAt(Query query) {
        return HttpException.notFound("there is nothing at " + query.shown() + "; /api/v1 lists what there is");
    }
}
