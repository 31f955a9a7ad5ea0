package io.moldau.release;

import static io.moldau.release.Orders.ORDERS;
import static io.moldau.release.Orders.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.cli.AllCommands.Output;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.migration.StoreKind;
import io.moldau.http.AllRoutes;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.DirectConnection;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The JSON fields, HTTP routes and SQL columns of every release still exist. The test runs each command with JSON
 * output and asks each route, in a cluster where every list has a row: with a member, a stray, a damaged segment, a
 * hanging transaction and a broker that has stopped.
 */
class ReleasedJsonIT {

    private static final JsonMapper MAPPER = new JsonMapper();

    /** In every JSON object with a field, and in no empty list. */
    private static final String ROW = "{\"";

    private final int httpPort = Ports.free();
    private final Cluster cluster = Cluster.start(StoreKind.QUORUM, "ReleasedJson", this::configure, 1);
    private final BrokerProcess broker = cluster.broker(1);
    private final HttpClient http = HttpClient.newHttpClient();
    private final Fields fields = new Fields();
    private final Set<String> commands = new HashSet<>();
    private final Set<String> routes = new HashSet<>();
    private final Set<String> listedRoutes = new HashSet<>();
    private final Set<String> columns = new HashSet<>();
    private final Operator operator = new Operator(broker);

    ReleasedJsonIT() throws IOException {}

    private void configure(BrokerProcess first) {
        Orders.configure(first);
        first.with("moldau.http.port", Integer.toString(httpPort))
                .with("moldau.http.actions.enable", "true")
                .with("group.consumer.max.session.timeout.ms", Integer.toString(Limits.HANG_MS))
                .with("group.consumer.session.timeout.ms", Integer.toString(Limits.HANG_MS))
                .with("transaction.partition.verification.enable", "false");
        Orders.leaveStray(first);
        leaveBucket(first);
    }

    /** A bucket with the topic of another cluster. */
    private static void leaveBucket(BrokerProcess first) {
        Path bucket = first.directory().resolve("bucket");
        var id = new Uuid(1, 2);
        SortedMap<String, String> settings = new TreeMap<>(Map.of(TopicTiering.ENABLE, "true"));
        var topic = new TopicFile(TopicFile.VERSION, "lost", id.toString(), "other", 1, 1, settings, new TreeMap<>());
        try {
            Path directory = Files.createDirectories(bucket.resolve(Bucket.directoryOf(topic.name(), id)));
            Files.write(directory.resolve(TopicFile.NAME), BucketJson.write(topic));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        first.with(RemoteConfig.ENABLE, "true")
                .with(RemoteConfig.URL, bucket.toUri().toString());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void fieldsRoutesAndColumnsStay() throws Exception {
        topics();
        transactions();
        settings();
        try (var member = Orders.consumer(broker, "reading")) {
            member.subscribe(Set.of(ORDERS.topic()));
            await().atMost(Limits.HANG)
                    .pollInSameThread()
                    .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
            member.commitSync();
            groups();
            routes();
        }
        actions();
        heldUpGroup();
        measurements();
        damage();
        placement();
        files();

        Releases.compare("json.txt", fields.lines(), fields::has);
        Releases.compare("routes.txt", routes);
        Releases.compare("columns.txt", columns);
        assertEverythingWasAsked();
    }

    private void assertEverythingWasAsked() {
        assertThat(operator.commandsWithJson())
                .as("each command with JSON output needs a step in this test")
                .isSubsetOf(commands);
        assertThat(listedRoutes)
                .as("each route of the API needs a step in this test")
                .isSubsetOf(routes);
        for (String prefix : AllRoutes.prefixes()) {
            assertThat(routes)
                    .as("the route %s needs a step in this test", prefix)
                    .anyMatch(route -> route.replaceAll("\\{\\w+}", "*").startsWith(prefix));
        }
    }

    private void topics() throws Exception {
        command("topic create", Orders.inSmallSegments(ORDERS));
        operator.run("topic create", PAYMENTS.topic());
        Orders.write(broker);
        command("topic list");
        command("topic describe", "orders");
        command("topic explain-retention", "orders");
        command("consume", "orders", "--from", "beginning", "--max", "2");
        command("topic grep", "orders", "order");
        command("topic grep", "orders", "order", "--count");
        command("topic count", "orders");
        command("topic count", "orders", "--by-partition");
        String jobs = commandUntil("scan", "job list", "--all");
        for (JsonNode job : MAPPER.readTree(jobs)) {
            command("job show", job.path("job_id").asText());
        }
        command("remote list");
        fields.add("remote list --partitions", operator.json(ROW, "remote list", "--partitions"));
        commandUntil("restorable", "remote restore", "lost", "--take-over", "--dry-run");
        command("cluster status");
        commandUntil("remedy", "doctor");
        String file = broker.directory().resolve("server.properties").toString();
        commandUntil("\"obstacles\":[{", "preflight", file, "--back-to-kafka");
    }

    private void transactions() throws Exception {
        Orders.transact(broker);
        command("txn list");
        command("txn describe", "till");

        // No coordinator knows this producer.
        MemoryRecords batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 4711, (short) 0, 0, new SimpleRecord(1_700_000_000_000L, new byte[1]));
        var request = new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(Limits.HANG_MS)
                .setTransactionalId("lost");
        request.topicData()
                .add(new TopicProduceData()
                        .setName(PAYMENTS.topic())
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        try (var connection = new DirectConnection(Map.of("bootstrap.servers", broker.bootstrap()))) {
            assertThat(connection.send(ProduceRequest.forCurrentMagic(request)).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
        command("txn find-hanging");
    }

    private void settings() throws Exception {
        command("config set", "retention.bytes=1000000", "--unset", "flush.ms", "--topic", "orders");
        command("config get", "--topic", "orders");
        command("config explain", "retention.ms", "--topic", "orders");
        operator.fillStore();
        command("acl list");
        command("acl test", "--user", "alice", "--topic", "orders", "--operation", "Read");
        command("quota list");
        command("feature raise", "transaction.version", "--dry-run");
        command("feature lower", "transaction.version", "--dry-run");
        command("feature list");
        command("user list");
        command("rules list");
        commandUntil("violated", "invariants", "--wait", "0");
        command("query", "select broker from brokers");
        for (JsonNode relation : MAPPER.readTree(command("schema"))) {
            for (JsonNode column : relation.path("columns")) {
                columns.add(relation.path("relation").asText() + "."
                        + column.path("column").asText() + " "
                        + column.path("type").asText());
            }
        }
    }

    private void groups() throws Exception {
        command("group list");
        command("topic list", "--details");
        command("group describe", "reading");
        command("group reset", "billing", "--to", "beginning");
        commandUntil("\"checkpoint_time\":\"", "coordinator describe");
        command("coordinator log");
        command("top", "--interval", "1");
    }

    /** A group of the consumer protocol whose first member never releases what the second is to own. */
    private void heldUpGroup() throws Exception {
        operator.run("feature raise", "group.version");
        await().atMost(Limits.HANG).ignoreExceptions().until(() -> joins("first"));
        commandUntil("\"settled\"", "group describe", "moving");
        assertThat(joins("second")).isTrue();
        commandUntil("\"unreleased\":[\"", "group describe", "moving");
        route("/api/v1/groups/{group}", "moving");
        route("/api/v1/groups?group={group}", "moving");
    }

    private boolean joins(String member) throws IOException {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("moving")
                .setMemberId(member)
                .setRackId("east")
                .setRebalanceTimeoutMs(Limits.HANG_MS)
                .setSubscribedTopicNames(List.of(ORDERS.topic(), PAYMENTS.topic()))
                .setTopicPartitions(List.of());
        try (var connection = new DirectConnection(Map.of("bootstrap.servers", broker.bootstrap()))) {
            return connection
                    .send(new ConsumerGroupHeartbeatRequest.Builder(request))
                    .errorCounts()
                    .containsKey(Errors.NONE);
        }
    }

    private void routes() throws Exception {
        operator.run("topic create", "large");
        try (var producer = Orders.producer(broker, Map.of())) {
            byte[] large = new byte[70_000];
            producer.send(new ProducerRecord<>("large", 0, large, large, List.of(new RecordHeader("h", large))))
                    .get();
        }
        for (String name : "cluster brokers log-dirs topics partitions offsets groups schema lag".split(" ", -1)) {
            route("/api/v1/" + name);
        }
        for (String name : List.of("transactions", "acls", "quotas", "session")) {
            route("/api/v1/" + name);
        }
        route("/api/v1/topics?details=true");
        route("/api/v1/topics/{topic}/groups", "orders");
        route("/api/v1/brokers/{id}", "1");
        searchAndJobs();
        route("/api/v1");
        listedRoutes.addAll(MAPPER.readTree(get("/api/v1", ROW)).findValuesAsText("path"));
        route("/api/v1/brokers/{id}/config", "1");
        route("/api/v1/topics/{topic}", "orders");
        route("/api/v1/topics/{topic}/config", "orders");
        route("/api/v1/topics/{topic}/messages", "orders");
        route("/api/v1/topics/{topic}/messages", "large");
        route("/api/v1/groups/{group}", "reading");
        fields.add("/api/v1/rates", get("/api/v1/rates", "\"records_per_second\":0"));
        fields.add("/api/v1/history", get("/api/v1/history", ROW));
        routes.addAll(List.of("/api/v1/history", "/api/v1/rates"));
        route("/api/v1/groups?group={group}", "reading");
        route("/api/v1/query?sql={sql}", "select+1");
        routes.add("/api/v1/query");
        fields.add("an error", get("/api/v1/nothing", ROW));
        route("/health/live");
        operator.run("topic create", "gone");
        commandUntil("-stray", "log strays");
        route("/api/v1/strays");
        fields.add("/health/ready", get("/health/ready", "alarms"));
        routes.add("/health/ready");
        for (var page : Map.of("/metrics", "# TYPE", "/", "<html").entrySet()) {
            get(page.getKey(), page.getValue());
            routes.add(page.getKey());
        }
    }

    private void searchAndJobs() throws Exception {
        String started = send("POST", "/api/v1/topics/orders/search", "{\"pattern\":\"order\"}");
        fields.add("/api/v1/topics/{topic}/search", started);
        String search =
                "/api/v1/searches/" + MAPPER.readTree(started).path("job").asText();
        fields.add("/api/v1/searches/{job}", get(search, "\"records\":[{"));
        fields.add("DELETE /api/v1/searches/{job}", send("DELETE", search, ""));
        String jobs = get("/api/v1/jobs?all=true", "scan");
        fields.add("/api/v1/jobs", jobs);
        routes.addAll(List.of("/api/v1/topics/{topic}/search", "/api/v1/searches/{job}", "/api/v1/jobs"));
        for (JsonNode job : MAPPER.readTree(jobs)) {
            route("/api/v1/jobs/{id}", job.path("job_id").asText());
        }
    }

    private String send(String method, String target, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + httpPort + target))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json")
                .header(
                        "Moldau-CSRF",
                        MAPPER.readTree(get("/api/v1/session", ROW))
                                .path("csrf")
                                .asText())
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("%s answers %s", target, response.body())
                .isEqualTo(200);
        return response.body();
    }

    private void actions() throws Exception {
        route("/api/v1/actions");
        action(
                "create-topic",
                "{'topic': 'acted', 'partitions': 1, 'replication_factor': 1, 'configs': {'flush.ms': 5}}",
                true);
        action("configure-topic", "{'topic': 'acted', 'set': {'retention.ms': '7d'}}", true);
        action("produce", "{'topic': 'acted', 'partition': 0, 'key': 'k', 'value': 'v'}", true);
        action("reset-group", "{'group': 'billing', 'to': 'current'}", true);
        routes.addAll(List.of("/api/v1/actions/{action}", "/api/v1/actions/{action}/preview"));
    }

    /** A preview has the fields of the result, and leaves the cluster as later steps need it. */
    private void action(String name, String arguments, boolean isRun) throws Exception {
        String route = "/api/v1/actions/" + name;
        for (String target : isRun ? List.of(route + "/preview", route) : List.of(route + "/preview")) {
            String answer = send("POST", target, arguments.replace('\'', '"'));
            assertThat(answer).contains("\"changes\":[{");
            fields.add(route, answer);
            routes.add(target);
        }
    }

    private void measurements() throws Exception {
        operator.run("topic create", "load");
        command("perf produce", "load", "--records", "10");
        command("perf consume", "load", "--records", "10");
        command("perf latency", "load", "--records", "10");
    }

    private void damage() throws Exception {
        Path orders = broker.data().resolve("orders-0");
        Path segment = orders.resolve("00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes);
        command("log verify", orders.toString());
        command("log audit", "orders");
    }

    private void files() throws Exception {
        broker.stop(); // which writes the last indexes and snapshots
        for (String log : List.of("orders-0", "payments-0", "__consumer_offsets-0")) {
            try (Stream<Path> files = Files.list(broker.data().resolve(log))) {
                for (Path file : files.toList()) {
                    if (file.toString().matches(".*\\.(log|index|timeindex|txnindex|snapshot)")) {
                        dump(file);
                    }
                }
            }
        }
    }

    /** Each kind of line is a source of its own, as several kinds have fields of the same name. */
    private void dump(Path file) throws IOException {
        commands.add("log dump");
        for (String line : operator.json("", "log dump", file.toString(), "--records")
                .lines()
                .toList()) {
            String suffix = file.toString().replaceFirst(".*\\.", "");
            fields.add(
                    "log dump " + suffix + " "
                            + MAPPER.readTree(line).path("kind").asText(),
                    line);
        }
    }

    private void placement() throws Exception {
        BrokerProcess second = cluster.add(BrokerKind.MOLDAU, 2, Orders::configure);
        command("quorum status");
        commandUntil("\"from\"", "broker undrain", "2");
        commandUntil("\"from\"", "broker drain", "1");
        action("drain-broker", "{'broker': 1}", false);
        commandUntil("\"from\"", "partition reassign", "load", "--to", "2", "--dry-run");
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic("away", Map.of(0, List.of(2)))))
                    .all()
                    .get();
        }
        second.stop();
        commandUntil("away", "partition elect", "--all", "--dry-run");
        commandUntil("away", "partition elect", "--all", "--unclean", "--dry-run");
        action("elect-leaders", "{'unclean': true}", false);
        commandUntil("remedy", "cluster health");
        fields.add("/api/v1/health", get("/api/v1/health", "remedy"));
        routes.add("/api/v1/health");

        // Without a leader nothing is copied, so the move lasts.
        operator.run("partition reassign", "away:0", "--to", "1", "--no-wait");
        fields.add("partition reassign --list", operator.json(ROW, "partition reassign", "--list"));
        fields.add("partition reassign --cancel", operator.json(ROW, "partition reassign", "--cancel"));
    }

    private String command(String words, String... arguments) throws IOException {
        return commandUntil(ROW, words, arguments);
    }

    private String commandUntil(String wanted, String words, String... arguments) throws IOException {
        String json = operator.json(wanted, words, arguments);
        commands.add(words);
        fields.add(words, json);
        return json;
    }

    private void route(String route) throws IOException {
        route(route, "");
    }

    /** @param name takes the place of the part in braces */
    private void route(String route, String name) throws IOException {
        fields.add(route, get(route.replaceFirst("\\{\\w+}", name), ROW));
        routes.add(route);
    }

    private String get(String target, String wanted) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + httpPort + target))
                .build();
        return Operator.until(target, wanted, () -> {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            assertThat(response.statusCode() == 404)
                    .as("%s answers %s", target, response.body())
                    .isEqualTo(target.endsWith("/nothing"));
            boolean isBusy = response.statusCode() >= 500;
            return new Output(response.statusCode(), isBusy ? "" : response.body(), isBusy ? response.body() : "");
        });
    }
}
