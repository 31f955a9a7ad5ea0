package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.cli.AllCommands;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The listings and the search of the API, while ACLs take more and more from the visitor. */
class ListingsIT {

    private static final int HTTP_PORT = Ports.free();
    private static final JsonMapper MAPPER = new JsonMapper();
    private static final String VALUE = "{\"id\": 1234567890123456789, \"price\": 10.10}";

    @RegisterExtension
    static final BrokerFixture BROKER = BrokerFixture.of(
            BrokerKind.MOLDAU,
            broker -> broker.with("moldau.http.port", Integer.toString(HTTP_PORT))
                    .with("offsets.topic.num.partitions", "1")
                    .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                    .with("allow.everyone.if.no.acl.found", "true"));

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void whatAclsHideIsNullAndFailsNoList() throws Exception {
        fill();
        assertThat(get("/topics?details=true").get(0).path("bytes").asLong()).isPositive();
        String search = search();

        deny("--topic orders", "Read,DescribeConfigs");
        deny("--group secret", "Describe");
        await().atMost(Limits.HANG)
                .until(() -> send("GET", "/groups/secret", "").statusCode() == 403);
        assertThat(send("GET", search, "").statusCode()).isEqualTo(403);
        assertThat(send("POST", "/topics/orders/search", "{\"pattern\":\"id\"}").statusCode())
                .isEqualTo(403);
        // Who may describe the cluster sees the names of all groups.
        assertThat(texts("/lag", "lag")).containsExactly("3", "null");
        assertThat(texts("/topics/orders/groups", "lag_seconds")).containsExactly("null");
        assertThat(get("/groups/billing").findValuesAsText("lag")).containsExactly("3");
        assertThat(get("/topics/orders").path("config").isNull()).isTrue();
        assertThat(get("/cluster").path("below_min_in_sync").isNull()).isTrue();

        deny("--cluster", "Describe,DescribeConfigs,Alter");
        await().atMost(Limits.HANG).until(() -> send("GET", "/acls", "").statusCode() == 403);
        assertThat(texts("/topics?details=true", "bytes")).containsExactly("null", "null");
        assertThat(texts("/topics?details=true", "cleanup_policy")).containsExactly("null", "delete");
        assertThat(get("/topics?details=true").findValues("groups")).hasToString("[[\"billing\"], []]");
        assertThat(texts("/lag", "group")).containsExactly("billing");
        JsonNode broker = get("/brokers/" + get("/cluster").path("controller"));
        assertThat(List.of(broker.path("log_dirs"), broker.path("config"))).allMatch(JsonNode::isNull);
        assertThat(broker.findValuesAsText("topic")).contains("orders");
        assertThat(get("/health").path("health").asText()).isEqualTo("healthy");
        for (String target : List.of("/quotas", "/jobs", "/strays", "/log-dirs")) {
            assertThat(send("GET", target, "").statusCode()).as(target).isEqualTo(403);
        }
    }

    private static void fill() throws Exception {
        run("topic create", "orders");
        run("topic create", "payments");
        var text = new StringSerializer();
        try (var producer =
                new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", BROKER.bootstrap()), text, text)) {
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("orders", VALUE)).get();
            }
        }
        run("group reset", "billing --topic orders --to beginning --execute");
        run("group reset", "secret --topic orders --to beginning --execute");
    }

    /** Returns the address of a search that has ended. */
    private String search() throws Exception {
        // A busy broker may check the pattern only after its first answer.
        HttpResponse<String> invalid = send("POST", "/topics/orders/search", "{\"pattern\":\"(\"}");
        String job = MAPPER.readTree(invalid.body()).path("job").asText();
        await().atMost(Limits.HANG)
                .until(() -> (job.isEmpty() ? invalid : send("GET", "/searches/" + job, "")).statusCode() == 400);
        String started = send("POST", "/topics/orders/search", "{\"pattern\":\"6789\",\"limit\":2}")
                .body();
        String search = "/searches/" + MAPPER.readTree(started).path("job").asText();
        await().atMost(Limits.HANG)
                .until(() -> get(search).path("state").asText().equals("limit"));
        assertThat(texts(search, "value")).containsExactly(VALUE, VALUE);
        assertThat(texts(search + "?after=1", "offset")).containsExactly("1");
        return search;
    }

    /** The first ACL of a resource ends what allow.everyone.if.no.acl.found allows, so the rest is allowed first. */
    private static void deny(String resource, String operations) {
        run("acl add", "--user ANONYMOUS --operation All " + resource);
        run("acl add", "--user ANONYMOUS --deny --operation " + operations + " " + resource);
    }

    private static void run(String command, String arguments) {
        var output =
                AllCommands.run(command, List.of((arguments + " --bootstrap " + BROKER.bootstrap()).split(" ", -1)));
        assertThat(output.status()).as("%s: %s", command, output).isZero();
    }

    private List<String> texts(String target, String field) throws Exception {
        return get(target).findValuesAsText(field);
    }

    private JsonNode get(String target) throws Exception {
        HttpResponse<String> response = send("GET", target, "");
        assertThat(response.statusCode())
                .as("%s answers %s", target, response.body())
                .isEqualTo(200);
        return MAPPER.readTree(response.body());
    }

    private HttpResponse<String> send(String method, String target, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + HTTP_PORT + "/api/v1" + target));
        if (!method.equals("GET")) {
            request.method(method, BodyPublishers.ofString(body))
                    .header("Content-Type", "application/json")
                    .header("Moldau-CSRF", get("/session").path("csrf").asText());
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }
}
