package io.moldau.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartialResult;
import io.moldau.admin.QueryAdmin;
import io.moldau.admin.TopicDescription;
import io.moldau.broker.relations.Row;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.ClusterReport;
import io.moldau.report.FakeAdmin;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ApiTest {

    private final ApiScene api = new ApiScene();
    private final FakeAdmin admin = api.admin;

    @Test
    void listsTopicsWithAndWithoutInternalOnes() {
        assertThat(api.get("/topics"))
                .isEqualTo("[{\"topic\":\"orders\",\"partitions\":2,\"replication_factor\":1}]\n");
        assertThat(api.get("/topics?internal=true")).contains("__internal");
    }

    @Test
    void theLagOfAGroupIsThatOfAllItsPartitions() {
        admin.logs.log("orders", 0, 0, 10_000, 20_000, 30_000).log("orders", 1, 5, 40_000);
        admin.groups.group("billing");
        admin.groups
                .offsets("billing")
                .putAll(Map.of(new TopicPartition("orders", 0), 1L, new TopicPartition("orders", 1), 5L));

        assertThat(api.get("/lag"))
                .isEqualTo(
                        "[{\"group\":\"billing\",\"state\":\"Empty\",\"partitions\":2,\"lag\":3,\"lag_seconds\":30,\"type\":\"classic\"}]\n");
        assertThat(api.get("/groups/billing")).contains("\"committed\":1,\"end\":3,\"lag\":2,\"lag_seconds\":30");
        assertThat(api.get("/offsets")).contains("{\"topic\":\"orders\",\"partition\":1,\"start\":5,\"end\":6}");
    }

    @Test
    void theSizeOfATopicIsUnknownWhileNoBrokerReportsAnOfflinePartition() {
        TopicDescription orders = Objects.requireNonNull(admin.topics.get("orders"));
        var offline = new TopicDescription.PartitionDescription(1, -1, 0, List.of(2), List.of(2));
        admin.topics.put(
                "orders",
                new TopicDescription(
                        "orders",
                        orders.id(),
                        false,
                        List.of(orders.partitions().get(0), offline)));
        var log = new LogDirDescription.ReplicaLog(1024, 0, false);
        admin.logs.directories.add(
                new LogDirDescription(1, "/d", true, -1, -1, Map.of(new TopicPartition("orders", 0), log)));

        assertThat(api.get("/topics?details=true")).contains("\"bytes\":null,\"disk_bytes\":null");
    }

    @Test
    void theGroupsOfATopicCountOnlyTheirLagInIt() {
        admin.topic("other", 1).logs.log("orders", 0, 0, 10_000, 20_000).log("other", 0, 0, 10_000);
        admin.groups.group("billing").group("elsewhere");
        admin.groups
                .offsets("billing")
                .putAll(Map.of(new TopicPartition("orders", 0), 1L, new TopicPartition("other", 0), 0L));
        admin.groups.offsets("elsewhere").put(new TopicPartition("other", 0), 0L);

        assertThat(api.get("/topics/orders/groups"))
                .contains("\"billing\",\"state\":\"Empty\",\"partitions\":1,\"lag\":1,")
                .doesNotContain("elsewhere");
    }

    @Test
    void aKeyThatIsSetToItsDefaultSaysSo() {
        admin.override("orders", "min.insync.replicas", "1");
        admin.override("orders", "retention.ms", "1000");

        assertThat(api.get("/topics/orders/config"))
                .contains(
                        "\"1\",\"source\":\"topic\",\"is_default\":true",
                        "\"1000\",\"source\":\"topic\",\"is_default\":false");
    }

    /** A browser turns a path that ends in .. into another one. */
    @Test
    void aGroupMayHaveANameThatIsNoPath() {
        admin.groups.group("..");

        assertThat(api.get("/groups?group=..")).startsWith("{\"group\":\"..\"");
    }

    @Test
    void theAnswerToAQuerySaysWhatItLacks() throws IOException {
        admin.queries.answers.add(new PartialResult<>(
                new QueryAdmin.Answer(List.of("n"), List.of(Row.of(1L)), false, List.of()),
                new TreeMap<>(Map.of(3, "down"))));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Api.sql(admin, Query.parse("/api/v1/query?sql=select+1+n")).body().writeTo(out);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .isEqualTo("{\"columns\":[\"n\"],\"rows\":[[1]],\"complete\":false,\"warnings\":[\"down\"]}\n");
        assertThat(api.get("/schema")).contains("{\"column\":\"topic\",\"type\":\"text\",\"meaning\":\"Its name\"}");
    }

    @Test
    void aDiskOfUnknownSizeHasNone() {
        admin.logs.directories.add(new LogDirDescription(
                1,
                "/d",
                true,
                -1,
                -1,
                Map.of(new TopicPartition("orders", 0), new LogDirDescription.ReplicaLog(7, 0, false))));

        assertThat(api.get("/log-dirs"))
                .isEqualTo("[{\"broker\":1,\"path\":\"/d\",\"online\":true,\"replicas\":1,\"log_bytes\":7,"
                        + "\"disk_bytes\":null,\"disk_free_bytes\":null,\"future_replicas\":0}]\n");
    }

    @Test
    void namesTheBrokersThatDoNotAnswer() {
        admin.groups.group("billing").missing.put(2, "broker 2 does not answer: no response in time");

        for (String target : new String[] {"/groups", "/lag"}) {
            assertThat(api.get(target)).startsWith("[{\"group\":\"billing\"");
            assertThat(api.reply(target).missing()).containsExactly(2);
        }
    }

    /** The fields of {@code missing} in a group and in {@code moldau top}, which ReleasedJsonIT finds empty. */
    @Test
    void aDocumentNamesEachMissingBrokerWithItsReason() {
        var answers = new PartialResult<>(List.of(), new TreeMap<>(Map.of(3, "down")));
        assertThat(ClusterReport.missing(answers).maps()).containsExactly(Map.of("broker", 3, "reason", "down"));
    }

    /** A leader that hangs would be waited for as often. */
    @Test
    void theLagOfManyGroupsNeedsOneQuestionToEachLeader() {
        admin.logs.log("orders", 0, 0, 10_000);
        for (int i = 0; i < 250; i++) {
            admin.groups.group("g" + i).offsets("g" + i).put(new TopicPartition("orders", 0), 0L);
        }

        assertThat(api.get("/lag")).contains("\"g0\"", "\"g249\"");

        assertThat(admin.logs.endLookups).isOne();
    }

    @Test
    void everythingElseIsRefusedWithAReason() {
        for (String target : new String[] {
            "/x", "/topics/orders/x", "/topics/orders/messages/x", "/x/y", "/brokers/x", "/topics/orders/search"
        }) {
            assertThatThrownBy(() -> api.get(target)).as(target).isInstanceOf(HttpException.class);
        }
        assertThatThrownBy(() -> api.get("/brokers/9/config")).hasMessageContaining("no live broker 9");
        assertThatThrownBy(() -> api.get("/topics/order")).hasMessageContaining("did you mean orders?");
        assertThatThrownBy(() -> api.get("/topics/orders/messages?partition=2")).hasMessageContaining("0 to 1");
        assertThatThrownBy(() -> api.get("/topics/orders/messages?partition=x")).hasMessageContaining("partition=x");
        assertThatThrownBy(() -> api.get("/topics/orders/messages?limit=0")).hasMessageContaining("limit=0");
        assertThatThrownBy(() -> api.get("/topics/orders/messages?from=noon")).hasMessageContaining("'noon'");
        assertThat(Messages.refuse(Query.parse("/")).status()).isEqualTo(HttpResponseStatus.FORBIDDEN);
    }
}
