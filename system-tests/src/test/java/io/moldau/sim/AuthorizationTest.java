package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.security.acl.ApiPermissions;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whole brokers with an authorizer, and real requests of every API and version that they offer. */
@ExtendWith(QuietLog.class)
class AuthorizationTest {

    private static final ErrorCode TOPIC_DENIED = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    private static final Pattern OFFERED = Pattern.compile("apiKey=(\\d+), minVersion=(\\d+), maxVersion=(\\d+)");

    /** A line of api-permissions.txt. */
    record Row(ApiKey api, String versions, String settings, String needed, String others) {

        boolean covers(int version) {
            String[] range = (versions.isEmpty() ? "0-" : versions).split("-", -1);
            return version >= Integer.parseInt(range[0])
                    && (range[1].isEmpty() || version <= Integer.parseInt(range[1]));
        }
    }

    static List<Row> rows() throws IOException {
        try (InputStream in =
                Objects.requireNonNull(AuthorizationTest.class.getResourceAsStream("/api-permissions.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" *\\| *", -1))
                    .map(cells -> new Row(ApiKey.valueOf(cells[0]), cells[1], cells[2], cells[3], cells[4]))
                    .toList();
        }
    }

    private static Permission[] permissions(String names) {
        return Stream.of(names.split("[ /]"))
                .filter(name -> !name.isEmpty())
                .map(Permission::valueOf)
                .toArray(Permission[]::new);
    }

    private static Map<ApiKey, List<Integer>> offered(AuthorizingCluster cluster) {
        return OFFERED.matcher(cluster.ask(ApiKey.API_VERSIONS, 3, "clientSoftwareName=" + ClientSoftware.NAME))
                .results()
                .collect(Collectors.toMap(
                        api -> ApiKey.byId(Short.parseShort(api.group(1))),
                        api -> IntStream.rangeClosed(Integer.parseInt(api.group(2)), Integer.parseInt(api.group(3)))
                                .boxed()
                                .toList()));
    }

    AuthorizingCluster cluster(int brokers) {
        return new AuthorizingCluster(brokers);
    }

    /** One broker on which the group has committed an offset, and a transaction has a partition and the group. */
    private AuthorizingCluster inUse() {
        AuthorizingCluster cluster = cluster(1);
        assertThat(cluster.errors(ApiKey.OFFSET_COMMIT, 2, "committedOffset=42"))
                .isEmpty();
        assertThat(cluster.ask(ApiKey.INIT_PRODUCER_ID, 1, "transactionTimeoutMs=900000"))
                .contains("producerId=0,");
        assertThat(cluster.errors(ApiKey.ADD_PARTITIONS_TO_TXN, 3, "")).isEmpty();
        assertThat(cluster.errors(ApiKey.ADD_OFFSETS_TO_TXN, 3, "")).isEmpty();
        return cluster;
    }

    /** CVE-2026-41115; with the rows of Fetch and Produce also CVE-2018-1288 and CVE-2018-17196. */
    @TestFactory
    Stream<DynamicTest> everyApiNeedsWhatTheTableSays() throws IOException {
        List<Row> rows = rows();
        AuthorizingCluster shared = inUse();
        Map<ApiKey, List<Integer>> offered = offered(shared);
        assertThat(rows.stream().map(Row::api).collect(Collectors.toSet())).containsAll(offered.keySet());
        assertThat(offered).containsKey(ApiKey.DESCRIBE_BROKER);
        return rows.stream()
                .map(row -> DynamicTest.dynamicTest(row.api() + " " + row.settings(), () -> {
                    assertThat(Stream.of(Permission.values())
                                    .filter(ApiPermissions.of(row.api())::has)
                                    .collect(Collectors.toSet()))
                            .isEqualTo(rows.stream()
                                    .filter(other -> other.api() == row.api())
                                    .flatMap(other -> Stream.of(permissions(other.needed() + " " + other.others())))
                                    .collect(Collectors.toSet()));
                    boolean endsWhatOthersUse =
                            row.api().name().matches("DELETE_(TOPICS|GROUPS)|OFFSET_DELETE|END_TXN");
                    check(
                            endsWhatOthersUse ? inUse() : shared,
                            row,
                            offered.getOrDefault(row.api(), List.of()).stream()
                                    .filter(row::covers)
                                    .toList());
                }));
    }

    private static void check(AuthorizingCluster cluster, Row row, List<Integer> versions) {
        String settings = row.settings().replace("TOPIC_ID", cluster.topicId());
        for (String needed :
                row.needed().isEmpty() ? new String[0] : row.needed().split(" ", -1)) {
            Permission[] either = permissions(needed);
            cluster.allowAllBut(either);
            ErrorCode expected = row.api() == ApiKey.FETCH
                    ? TOPIC_DENIED
                    : either[either.length - 1].type().denial();
            for (int version : versions) {
                assertThat(cluster.errors(row.api(), version, settings))
                        .as("version %d without %s", version, needed)
                        .containsExactly(expected);
            }
        }
        for (String enough : new TreeSet<>(
                List.of(row.needed().replaceAll("/\\w+", ""), row.needed().replaceAll("\\w+/", "")))) {
            cluster.allowOnly(permissions(enough));
            for (int version : versions) {
                assertThat(cluster.errors(row.api(), version, settings))
                        .as("version %d with %s", version, enough)
                        .noneMatch(error -> error.name().contains("AUTHORIZATION"));
            }
        }
    }

    @Test
    void responsesShowOnlyWhatTheClientMayDescribe() {
        AuthorizingCluster cluster = inUse();
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.METADATA, 12, "topics=null", "name=t,");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.METADATA, 12, "name=null " + cluster.topicId(), "name=t,");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.METADATA, 12, "", cluster.topicId());
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.DESCRIBE_TOPIC_PARTITIONS, 0, "topics=none", "name=t,");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.DESCRIBE_TOPIC_PARTITIONS, 0, "", cluster.topicId());
        shows(
                cluster,
                "DESCRIBE_TRANSACTIONAL_ID",
                ApiKey.LIST_TRANSACTIONS,
                2,
                "transactionalIdPattern=.",
                "transactionalId=x");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.OFFSET_FETCH, 8, "topics=null", "name=t,");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.OFFSET_FETCH, 10, "topics=null memberId=null", cluster.topicId());
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.OFFSET_FETCH, 10, cluster.topicId(), "committedOffset=42");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.OFFSET_FETCH, 7, "", "committedOffset=42");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.DESCRIBE_TRANSACTIONS, 0, "", "topic=t,");
        shows(cluster, "DESCRIBE_CLUSTER/DESCRIBE_GROUP", ApiKey.LIST_GROUPS, 4, "", "groupId=g");
        shows(cluster, "DESCRIBE_TRANSACTIONAL_ID", ApiKey.LIST_TRANSACTIONS, 0, "", "transactionalId=x");
        shows(cluster, "DESCRIBE_CLUSTER", ApiKey.DESCRIBE_LOG_DIRS, 1, "", "name=t,");
        shows(
                cluster,
                "DESCRIBE_TOPIC_CONFIGS",
                ApiKey.CREATE_TOPICS,
                7,
                "name=t2 validateOnly=true numPartitions=1 replicationFactor=1 assignments=none configs=none",
                "retention.ms");
        shows(cluster, "DESCRIBE_TOPIC", ApiKey.DELETE_TOPICS, 6, "name=null " + cluster.topicId(), "name=t,");
    }

    @Test
    void theDeliveriesOfAShareGroupShowOnlyTopicsThatTheClientMayDescribe() {
        AuthorizingCluster cluster = inUse();
        assertThat(cluster.errors(ApiKey.ALTER_SHARE_GROUP_OFFSETS, 0, "groupId=gq"))
                .isEmpty();
        assertThat(
                        cluster.errors(
                                ApiKey.SHARE_FETCH,
                                1,
                                cluster.topicId()
                                        + " groupId=gq memberId=m maxWaitMs=1000 maxRecords=1 batchSize=1 maxBytes=1000 minBytes=1 acknowledgementBatches=none forgottenTopicsData=none"))
                .isEmpty();

        shows(cluster, "DESCRIBE_TOPIC", ApiKey.DESCRIBE_SHARE_DELIVERIES, 0, "groupId=gq", "topic=t,");
        assertThat(cluster.ask(ApiKey.DESCRIBE_SHARE_DELIVERIES, 0, "groupId=g"))
                .contains("partitions=[]");
    }

    private static void shows(
            AuthorizingCluster cluster, String either, ApiKey api, int version, String settings, String text) {
        cluster.allowAllBut(permissions(either));
        assertThat(cluster.ask(api, version, settings))
                .startsWith(api.apiName())
                .doesNotContain(text);
        for (Permission one : permissions(either)) {
            cluster.allowAllBut(permissions(either.replace(one.name(), "")));
            assertThat(cluster.ask(api, version, settings)).contains(text);
        }
    }

    @Test
    void aClientThatExpectsAnotherBrokerIsSentBack() {
        AuthorizingCluster cluster = cluster(1);
        String id = cluster.ask(ApiKey.DESCRIBE_CLUSTER, 2, "").replaceAll(".*(clusterId=[^,]+).*", "$1");
        assertThat(cluster.errors(ApiKey.API_VERSIONS, 5, id + " nodeId=1")).isEmpty();
        assertThat(cluster.errors(ApiKey.API_VERSIONS, 5, "clusterId=null")).isEmpty();
        assertThat(Stream.of(id + " nodeId=2", "clusterId=other nodeId=1"))
                .allSatisfy(other -> assertThat(cluster.errors(ApiKey.API_VERSIONS, 5, other))
                        .containsExactly(ErrorCode.REBOOTSTRAP_REQUIRED));
        assertThat(Stream.of(id, "clusterId=null nodeId=1"))
                .allSatisfy(half -> assertThat(cluster.errors(ApiKey.API_VERSIONS, 5, half))
                        .containsExactly(ErrorCode.INVALID_REQUEST));
    }

    @Test
    void aDenialDoesNotDiscloseWhetherATopicExists() throws IOException {
        AuthorizingCluster cluster = inUse();
        Map<ApiKey, List<Integer>> offered = offered(cluster);
        cluster.allowOnly(Permission.READ_GROUP, Permission.DELETE_GROUP, Permission.WRITE_TRANSACTIONAL_ID);
        for (Row row : rows()) {
            if (row.needed().contains("TOPIC")) {
                int version = offered.getOrDefault(row.api(), List.of()).get(0);
                assertThat(cluster.ask(row.api(), version, "name=u topic=u topicNames=u resourceName=u")
                                .replace("=u,", "=t,")
                                .replace("=u]", "=t]"))
                        .isEqualTo(cluster.ask(row.api(), version, ""));
            }
        }
    }

    @Test
    void aDeniedTopicFailsOnlyItsPartOfARequest() throws IOException {
        AuthorizingCluster cluster = inUse();
        Map<ApiKey, List<Integer>> offered = offered(cluster);
        cluster.allowAllBut(Permission.CLUSTER_ACTION, Permission.CREATE_IN_CLUSTER);
        for (Row row : rows()) {
            Set<ApiKey> onlyByIds = Set.of(ApiKey.SHARE_FETCH, ApiKey.SHARE_ACKNOWLEDGE);
            // These have one error for the whole request.
            Set<ApiKey> whole = Set.of(
                    ApiKey.INIT_PRODUCER_ID,
                    ApiKey.SCAN,
                    ApiKey.CONSUMER_GROUP_HEARTBEAT,
                    ApiKey.SHARE_GROUP_HEARTBEAT);
            if (row.needed().contains("TOPIC") && !whole.contains(row.api()) && !onlyByIds.contains(row.api())) {
                int version = offered.getOrDefault(row.api(), List.of()).get(0);
                AuthorizingCluster asked = row.api() == ApiKey.DELETE_TOPICS ? cluster(1) : cluster;
                // A share group needs an id of its own.
                String group = row.settings().startsWith("groupId=") ? row.settings() : "";
                assertThat(asked.ask(row.api(), version, "also=u " + group))
                        .containsOnlyOnce("Code=" + TOPIC_DENIED.code())
                        .containsPattern("=u\\b")
                        .containsPattern("=t\\b");
            }
        }
    }

    @Test
    void authorizedOperationsAreThoseOfTheClient() {
        AuthorizingCluster cluster = inUse();
        cluster.allowOnly(Permission.READ_TOPIC, Permission.READ_GROUP, Permission.IDEMPOTENT_WRITE);
        String all = "includeTopicAuthorizedOperations=true includeClusterAuthorizedOperations=true";
        int readAndDescribe = 1 << 3 | 1 << 8;

        assertThat(cluster.ask(ApiKey.METADATA, 9, all))
                .contains("topicAuthorizedOperations=" + readAndDescribe, "clusterAuthorizedOperations=0");
        assertThat(cluster.ask(ApiKey.DESCRIBE_GROUPS, 5, "includeAuthorizedOperations=true"))
                .contains("authorizedOperations=" + readAndDescribe);
        cluster.allowOnly(Permission.ALTER_CLUSTER);
        assertThat(cluster.ask(ApiKey.DESCRIBE_CLUSTER, 0, all)).contains("Operations=" + (1 << 7 | 1 << 8));
    }

    @Test
    void aFetchSessionLosesAndRegainsATopicWithItsAcl() {
        AuthorizingCluster cluster = cluster(1);
        String opened = cluster.ask(ApiKey.FETCH, 12, "sessionEpoch=0");
        String next =
                opened.replaceAll(".*(sessionId=\\d+).*", "$1") + " topics=none forgottenTopicsData=none sessionEpoch=";

        cluster.allowAllBut(Permission.READ_TOPIC);
        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "")).isEmpty();
        assertThat(cluster.errors(ApiKey.FETCH, 12, next + 1)).containsExactly(TOPIC_DENIED);
        assertThat(cluster.errors(ApiKey.FETCH, 12, next + 2)).containsExactly(TOPIC_DENIED);
        cluster.allowOnly(Permission.READ_TOPIC);
        assertThat(cluster.ask(ApiKey.FETCH, 12, next + 3)).contains("highWatermark=1");
    }

    @Test
    void aShareSessionLosesAndRegainsATopicWithItsAcl() {
        AuthorizingCluster cluster = cluster(1);
        String opening = cluster.topicId() + " acknowledgementBatches=none forgottenTopicsData=none";
        assertThat(cluster.errors(ApiKey.SHARE_FETCH, 2, opening)).isEmpty();
        String next = "topics=none forgottenTopicsData=none shareSessionEpoch=";

        cluster.allowAllBut(Permission.READ_TOPIC);
        assertThat(cluster.errors(ApiKey.SHARE_FETCH, 2, next + 1)).containsExactly(TOPIC_DENIED);
        cluster.allowOnly(Permission.READ_GROUP, Permission.READ_TOPIC);
        assertThat(cluster.errors(ApiKey.SHARE_FETCH, 2, next + 2)).isEmpty();
    }

    @Test
    void deniedBatchesAreNotAppended() {
        AuthorizingCluster cluster = cluster(1);
        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "records=transactional transactionalId=null"))
                .as("CVE-2018-17196")
                .containsExactly(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        cluster.allowAllBut(Permission.WRITE_TOPIC);
        assertThat(cluster.ask(ApiKey.PRODUCE, 9, "acks=0")).isEqualTo("DISCONNECTED");
        assertThat(cluster.world.endOffset("t", 0)).isZero();
    }

    @Test
    void brokersNeedOnlyClusterActionAndLendItToNoClient() {
        AuthorizingCluster cluster = cluster(2);
        cluster.broker = 3 - cluster.image().controllerId();
        cluster.world.zooKeeper().expire("b" + cluster.broker);
        cluster.allowOnly(Permission.CREATE_TOPIC, Permission.WRITE_TOPIC, Permission.DELETE_TOPIC);
        cluster.world.runFor(10_000);

        assertThat(cluster.errors(ApiKey.FIND_COORDINATOR, 3, ""))
                .containsExactly(ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(cluster.errors(ApiKey.DELETE_TOPICS, 5, "")).containsExactly(ErrorCode.NOT_CONTROLLER);
        assertThat(cluster.errors(ApiKey.METADATA, 12, "name=t2")).containsExactly(ErrorCode.LEADER_NOT_AVAILABLE);
        cluster.world.runFor(2_000);
        cluster.broker =
                Objects.requireNonNull(cluster.image().partition("t2", 0)).leader();
        assertThat(cluster.errors(ApiKey.PRODUCE, 9, "name=t2 acks=-1")).isEmpty();
        assertThat(cluster.world.store().inSync(new TopicPartition("t2", 0))).hasSize(2);
    }
}
