package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.config.KeyTable;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.AclReport;
import io.moldau.report.BrokerReport;
import io.moldau.report.ClusterReport;
import io.moldau.report.ConfigReport;
import io.moldau.report.Format;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupLag;
import io.moldau.report.GroupReport;
import io.moldau.report.JobId;
import io.moldau.report.JobReport;
import io.moldau.report.Listing;
import io.moldau.report.LogDirReport;
import io.moldau.report.LogInventory;
import io.moldau.report.LogRange;
import io.moldau.report.Pause;
import io.moldau.report.QueryReport;
import io.moldau.report.QuotaReport;
import io.moldau.report.RefusalException;
import io.moldau.report.SchemaReport;
import io.moldau.report.TopicDetails;
import io.moldau.report.TopicFinder;
import io.moldau.report.TopicReport;
import io.moldau.report.TransactionReport;
import io.moldau.report.health.HealthReport;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

    /** For a route that the {@link Site} gives to another resource. */
    private static final Resource ELSEWHERE = query -> {
        throw nothingAt(query);
    };

    /**
     * One route, for the index and for the choice of its resource.
     *
     * @param methods separated by blanks
     * @param path below {@link #PATH}; a part in braces stands for any name
     */
    private record Endpoint(String methods, String path, Resource resource, String content) {

        boolean has(List<String> wanted) {
            String[] parts = path.split("/", -1);
            return parts.length == wanted.size()
                    && IntStream.range(0, parts.length)
                            .allMatch(i -> parts[i].startsWith("{") || parts[i].equals(wanted.get(i)));
        }

        List<String> allowed() {
            return List.of(methods.split(" ", -1));
        }
    }

    private final InstantSource clock;

    /** Only what is listed here is answered: the index is how programs and the comparison of releases find a route. */
    private final List<Endpoint> endpoints = new ArrayList<>();

    Api(Resource messages, Resource searches, InstantSource clock) {
        this.clock = clock;
        add(
                "GET POST DELETE",
                "session",
                ELSEWHERE,
                "Who the visitor is, and what this port offers; POST logs in, DELETE logs out");
        add("GET", "cluster", Api::cluster, "The brokers, the controller, and the health of the partitions");
        add("GET", "health", this::health, "Whether the cluster is healthy, and if not, why and what to do");
        add("GET", "brokers", Api::brokers, "The brokers");
        add("GET", "brokers/{id}", Api::broker, "A broker with its disks, its replicas and its settings");
        add("GET", "brokers/{id}/config", Api::brokerConfig, "The configuration of a broker");
        add("GET", "log-dirs", Api::logDirs, "The log directories and their disks");
        add(
                "GET",
                "topics",
                Api::topics,
                "The topics; with ?internal=true also internal ones; with ?details=true also their size, their"
                        + " retention and the groups that have committed offsets in them");
        add("GET", "topics/{topic}", Api::topic, "A topic with its partitions and the settings that it overrides");
        add("GET", "topics/{topic}/config", Api::topicConfig, "All settings in force for a topic");
        add("GET", "topics/{topic}/groups", this::topicGroups, "The groups that read a topic, with their lag in it");
        add(
                "GET",
                "topics/{topic}/messages",
                messages,
                "Records; ?from= latest, beginning, end, end-5, an offset, a time or the next of another page,"
                        + " &partition=0,1 &limit=50 &filter=text. Of a key or value of more than 64 KiB the"
                        + " first part, with key_bytes or value_bytes");
        add(
                "POST",
                "topics/{topic}/search",
                searches,
                "Starts a search of a whole topic on the brokers, with the arguments pattern, fixed, ignore_case,"
                        + " invert, in, partitions, since, until and limit");
        add(
                "GET DELETE",
                "searches/{job}",
                searches,
                "Carries a search on, and gives its progress and its records; with ?after= the next of"
                        + " another answer, only further records. DELETE ends it");
        add(
                "GET",
                "partitions",
                Api::partitions,
                "The partitions of all topics; with ?unhealthy=true those without a leader or with a replica"
                        + " that is not in sync");
        add(
                "GET",
                "offsets",
                Api::offsets,
                "The first and the next offset of each partition; of one topic with ?topic=");
        add("GET", "groups", this::groups, "The groups");
        add(
                "GET",
                "groups/{group}",
                query -> group(name(query), query),
                "A group with its members, and its lag in each partition; also at /api/v1/groups?group=, for"
                        + " names such as .. that mean something else in a path");
        add("GET", "lag", this::lag, "The lag of all groups, in records and in seconds");
        add("GET", "transactions", Api::transactions, "The transactional ids; with ?open=true only open ones");
        add("GET", "acls", Api::acls, "The ACLs");
        add("GET", "quotas", query -> rows(QuotaReport.list(admin(query), List.of())), "The quotas");
        add("GET", "jobs", Api::jobs, "The background work that runs; with ?all=true also what has ended recently");
        add("GET", "jobs/{id}", Api::job, "A job with its tasks and their attempts");
        add("GET", "strays", Api::strays, "The logs that no replica uses, and why");
        add(
                "GET",
                "history",
                ELSEWHERE,
                "The last hours of throughput, lag and disk use; of one topic, group or broker with ?topic=, ?group= or ?broker=");
        add("GET", "rates", ELSEWHERE, "What producers write to each topic, as of the latest sample of the history");
        add("GET", "actions", ELSEWHERE, "The actions and their arguments");
        add("POST", "actions/{action}", ELSEWHERE, "Changes the cluster; the body is an object of arguments");
        add("POST", "actions/{action}/preview", ELSEWHERE, "What the action would change, and its command");
        add("GET", "schema", Api::schema, "The relations that queries read");
        add(
                "GET",
                "query",
                ELSEWHERE,
                "The answer to the SQL query in ?sql=; &format=csv for spreadsheets, csv-raw for programs");
    }

    private void add(String methods, String path, Resource resource, String content) {
        endpoints.add(new Endpoint(methods, path, resource, content));
    }

    @Override
    public Reply get(Query query) {
        List<String> path = query.path().subList(PATH.size(), query.path().size());
        if (path.isEmpty()) {
            Listing index = new Listing("path", "methods", "content");
            endpoints.forEach(each -> index.row("/api/v1/" + each.path(), each.allowed(), each.content()));
            return rows(index);
        }
        Endpoint endpoint =
                endpoints.stream().filter(each -> each.has(path)).findFirst().orElseThrow(() -> nothingAt(query));
        if (!endpoint.allowed().contains(query.method())) {
            throw HttpException.notFound(query.shown() + " takes only " + String.join(" and ", endpoint.allowed()));
        }
        try {
            return endpoint.resource().get(query);
        } catch (RefusalException e) {
            throw HttpException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static Reply cluster(Query query) {
        return Reply.json(ClusterReport.of(admin(query)).document());
    }

    private Reply health(Query query) {
        return Reply.json(HealthReport.of(admin(query), clock, Pause::real, gap -> LOG.debug("health: {}", gap))
                .document());
    }

    private static Reply brokers(Query query) {
        return rows(ClusterReport.of(admin(query)).brokers());
    }

    private static Reply broker(Query query) {
        return Reply.json(BrokerReport.document(admin(query), brokerId(query)));
    }

    private static Reply brokerConfig(Query query) {
        int id = BrokerReport.find(Futures.await(admin(query).cluster()), brokerId(query))
                .id();
        return config(ConfigResource.broker(id), KeyTable.broker(), query);
    }

    private static int brokerId(Query query) {
        String id = name(query);
        if (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
            throw nothingAt(query);
        }
        return Integer.parseInt(id);
    }

    private static Reply logDirs(Query query) {
        return rows(Futures.await(admin(query).logs().directories()).map(LogDirReport::list));
    }

    private static Reply topics(Query query) {
        boolean internal = isSet(query, "internal");
        return isSet(query, "details")
                ? rows(TopicDetails.list(admin(query), internal, Format.JSON))
                : rows(TopicReport.list(Futures.await(admin(query).topics()), internal));
    }

    private static Reply topic(Query query) {
        return Reply.json(TopicReport.permittedDocument(admin(query), name(query)));
    }

    private static Reply topicConfig(Query query) {
        String topic = TopicFinder.find(admin(query), name(query)).name();
        return config(ConfigResource.topic(topic), KeyTable.topic(), query);
    }

    private static Reply config(ConfigResource resource, KeyTable table, Query query) {
        return rows(
                ConfigReport.withDefaults(Futures.await(admin(query).configs().describe(resource)), table));
    }

    private Reply topicGroups(Query query) {
        String topic = TopicFinder.find(admin(query), name(query)).name();
        return rows(GroupLag.inTopic(admin(query), topic, clock.instant()).map(GroupLag::list));
    }

    private static Reply partitions(Query query) {
        return rows(TopicReport.partitions(Futures.await(admin(query).topics()), isSet(query, "unhealthy")));
    }

    private static Reply offsets(Query query) {
        Admin admin = admin(query);
        List<TopicPartition> partitions = query
                .parameter("topic")
                .map(only -> List.of(TopicFinder.find(admin, only)))
                .orElseGet(() -> Futures.await(admin.topics()))
                .stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
        return rows(LogRange.of(admin.logs(), partitions).map(LogRange::list));
    }

    private Reply groups(Query query) {
        String only = query.parameters().get("group");
        return only != null
                ? group(only, query)
                : rows(Futures.await(admin(query).groups().list()).map(GroupReport::listWithTypes));
    }

    private Reply group(String name, Query query) {
        Admin admin = admin(query);
        return Reply.json(GroupReport.of(admin, GroupFinder.find(admin, name), clock.instant())
                .document());
    }

    private Reply lag(Query query) {
        Admin admin = admin(query);
        return rows(GroupLag.of(admin, Futures.await(admin.groups().list()), clock.instant())
                .map(GroupLag::list));
    }

    private static Reply transactions(Query query) {
        return rows(TransactionReport.list(admin(query), isSet(query, "open")));
    }

    private static Reply acls(Query query) {
        try {
            return rows(AclReport.list(AclReport.find(admin(query).acls(), List.of()), List.of()));
        } catch (ApiException e) {
            if (e.error() != ErrorCode.SECURITY_DISABLED) {
                throw e;
            }
            throw HttpException.notFound("this cluster has no authorizer, so every client may do everything; ACLs need"
                    + " authorizer.class.name=kafka.security.authorizer.AclAuthorizer on the brokers");
        }
    }

    private static Reply jobs(Query query) {
        var jobs = JobReport.list(admin(query), isSet(query, "all"));
        return Reply.json(jobs.found()).without(jobs.missing().keySet());
    }

    private static Reply job(Query query) {
        return Reply.json(JobId.parse(name(query)).describe(admin(query)));
    }

    private static Reply strays(Query query) {
        LogInventory inventory = LogInventory.take(admin(query), List.of());
        Set<Integer> missing = new TreeSet<>(inventory.unknown().keySet());
        missing.addAll(inventory.offline().keySet());
        return rows(inventory.list(inventory.strays())).without(missing);
    }

    private static Reply schema(Query query) {
        return rows(SchemaReport.list(Futures.await(admin(query).queries().schema())));
    }

    /** Answers at {@link #QUERY_PATH}. */
    static Reply sql(Admin admin, Query query) {
        String sql = query.parameter("sql").orElseThrow(() -> HttpException.badRequest("?sql= must hold a query"));
        Function<QueryReport, Reply> format =
                QueryAnswers.in(query.parameter("format").orElse("json"));
        QueryReport report = QueryReport.of(admin, sql, MAX_ANSWER_BYTES);
        return format.apply(report).without(report.answer().missing().keySet());
    }

    private static Admin admin(Query query) {
        return query.visitor().admin();
    }

    /** The part of the path that an endpoint has in braces. */
    private static String name(Query query) {
        return query.path().get(PATH.size() + 1);
    }

    private static boolean isSet(Query query, String parameter) {
        return query.parameter(parameter).orElse("").equals("true");
    }

    private static Reply rows(PartialResult<Listing> answers) {
        return rows(answers.found()).without(answers.missing().keySet());
    }

    private static Reply rows(Listing listing) {
        return Reply.json(listing.maps());
    }

    private static HttpException nothingAt(Query query) {
        return HttpException.notFound("there is nothing at " + query.shown() + "; /api/v1 lists what there is");
    }
}
