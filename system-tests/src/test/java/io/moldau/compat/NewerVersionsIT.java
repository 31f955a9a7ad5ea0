package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.log.Batches;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeClusterRequest;
import io.moldau.protocol.message.DescribeGroupsRequest;
import io.moldau.protocol.message.DescribeLogDirsRequest;
import io.moldau.protocol.message.DescribeTopicPartitionsRequest;
import io.moldau.protocol.message.DescribeTopicPartitionsRequest.Cursor;
import io.moldau.protocol.message.DescribeTopicPartitionsRequest.TopicRequest;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListTransactionsRequest;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.UpdateFeaturesRequest;
import io.moldau.protocol.message.UpdateFeaturesRequest.FeatureUpdateKey;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The versions that Kafka 3.9 lacks get the same answers as from Kafka 4.3.1, for right and wrong requests. */
@Tag("chaos")
class NewerVersionsIT {

    private static final String PAGE_LIMIT = "max.request.partition.size.limit";
    private static final Uuid UNKNOWN = new Uuid(7, 7);

    @RegisterExtension
    static final BrokerFixture MOLDAU = BrokerFixture.of(
            BrokerKind.MOLDAU, broker -> broker.with(PAGE_LIMIT, "4").with("moldau.group.version", "1"));

    private static final List<KraftBroker> STARTED = new ArrayList<>();

    /** Kafka, then Moldau. */
    private static final List<Side> SIDES = new ArrayList<>();

    private final SoftAssertions softly = new SoftAssertions();

    /** A broker, and the ids that it has given its topics. */
    private record Side(int port, Map<String, Uuid> ids) {

        /** The name {@code zero} stands for no id, and any other that no topic has for an unknown one. */
        Uuid id(String topic) {
            return topic.equals("zero") ? Uuid.ZERO : ids.getOrDefault(topic, UNKNOWN);
        }

        /** The response as text, without what belongs to one installation or is in a broker's own words. */
        String ask(int version, ApiMessage request) {
            String text = exchange(version, request).toString();
            for (Map.Entry<String, Uuid> topic : ids.entrySet()) {
                text = text.replace(topic.getValue().toString(), "id of " + topic.getKey());
            }
            return text.replaceAll("\\b(port|clusterId|logDir|totalBytes|usableBytes|producerId)=[^,\\]]*", "$1")
                    .replaceAll("errorMessage=.*?(?=, [a-z]\\w+=|, [A-Z]\\w+\\[|$)", "errorMessage")
                    // For a partition that has failed, Kafka sends an empty list and Moldau none.
                    .replace("abortedTransactions=[]", "abortedTransactions=null");
        }

        private ApiMessage exchange(int version, ApiMessage request) {
            try (RawConnection connection = new RawConnection(port)) {
                return connection.exchange(version, request);
            }
        }
    }

    @BeforeAll
    static void start() throws Exception {
        STARTED.add(KraftBroker.start(BrokerFixture.freshDirectory("NewerVersionsKafka"), Map.of(PAGE_LIMIT, "4")));
        for (String bootstrap : List.of(STARTED.get(0).bootstrap(), MOLDAU.bootstrap())) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
                Map<String, Uuid> ids = new HashMap<>();
                for (Map.Entry<String, Integer> topic :
                        Map.of("a", 3, "b", 1, "c", 6, "w", 2).entrySet()) {
                    String name = topic.getKey();
                    var created = admin.createTopics(List.of(new NewTopic(name, topic.getValue(), (short) 1)));
                    ids.put(name, Uuid.parse(created.topicId(name).get().toString()));
                }
                admin.fenceProducers(List.of("job-1")).all().get();
                admin.listConsumerGroupOffsets("none").all().get();
                admin.listConsumerGroupOffsets("g").all().get();
                Side side = new Side(Integer.parseInt(bootstrap.substring(bootstrap.indexOf(':') + 1)), ids);
                await().atMost(Limits.HANG)
                        .until(() -> ids.keySet().stream()
                                .allMatch(topic ->
                                        side.ask(11, offsetAt(topic, -1)).contains("errorCode=0")));
                SIDES.add(side);
            }
        }
    }

    @AfterAll
    static void stop() {
        STARTED.forEach(KraftBroker::close);
    }

    @AfterEach
    void allWereTheSame() {
        softly.assertAll();
    }

    /** Returns Moldau's answer. */
    private String same(int version, Function<Side, ApiMessage> request) {
        List<String> answers = SIDES.stream()
                .map(side -> side.ask(version, request.apply(side)))
                .toList();
        softly.assertThat(answers.get(1))
                .as("version %d of %s", version, request.apply(SIDES.get(1)))
                .isEqualTo(answers.get(0));
        return answers.get(1);
    }

    private String same(int version, ApiMessage request) {
        return same(version, side -> request);
    }

    @Test
    void topicsComeInPages() {
        assertThat(page(100, null, "c", "a")).contains("Cursor[topicName=c, partitionIndex=1]");
        for (int limit : new int[] {-1, 0, 1, 3, 4}) {
            page(limit, null, "b", "a", "a", "aa", "c");
            page(limit, new Cursor("a", 0));
        }
        for (int partition : new int[] {-1, 2, 3, 99}) {
            page(100, new Cursor("a", partition), "a", "b");
        }
        page(100, new Cursor("b", 0), "a", "b");
        page(100, new Cursor("b", 0), "a", "c");
        page(100, new Cursor("bb", 5));
        page(100, new Cursor("z", 0));
        page(100, new Cursor("a", -1));
        page(100, null, "no such", "unknown", "b");
    }

    private String page(int limit, @Nullable Cursor cursor, String... topics) {
        return same(
                0,
                new DescribeTopicPartitionsRequest(
                        Stream.of(topics).map(TopicRequest::new).toList(), limit, cursor));
    }

    @Test
    void recordsGoToATopicId() {
        assertThat(same(13, side -> produce(side.id("w"), 0, 1))).contains("id of w", "errorCode=0");
        for (String topic : List.of("w", "unknown", "zero")) {
            for (int partition : new int[] {0, 9}) {
                same(13, side -> produce(side.id(topic), partition, -1));
                same(18, side -> fetch(side.id(topic), partition));
            }
        }
        same(13, side -> produce(UNKNOWN, 0, 5));
    }

    private static ApiMessage produce(Uuid topic, int partition, int acks) {
        var records =
                new MemoryRecords(Unpooled.wrappedBuffer(Batches.of(1, 1_000).buffer()));
        return ProduceRequest.builder()
                .acks((short) acks)
                .timeoutMs(Limits.HANG_MS)
                .topicData(
                        List.of(new TopicProduceData("", topic, List.of(new PartitionProduceData(partition, records)))))
                .build();
    }

    private static ApiMessage fetch(Uuid topic, int partition) {
        FetchPartition from = FetchPartition.builder()
                .partition(partition)
                .partitionMaxBytes(1_000)
                .highWatermark(0)
                .build();
        return FetchRequest.builder()
                .topics(List.of(new FetchTopic("", topic, List.of(from))))
                .build();
    }

    @Test
    void nothingWaitsForAnUpload() {
        assertThat(same(11, offsetAt("a", -6))).contains("errorCode=0", "offset=-1");
        for (int version = 10; version <= 11; version++) {
            for (long timestamp = -7; timestamp <= 0; timestamp++) {
                same(version, offsetAt("a", timestamp));
            }
        }
    }

    private static ApiMessage offsetAt(String topic, long timestamp) {
        return ListOffsetsRequest.builder()
                .replicaId(-1)
                .timeoutMs(1_000)
                .topics(List.of(new ListOffsetsTopic(
                        topic,
                        List.of(ListOffsetsPartition.builder()
                                .timestamp(timestamp)
                                .build()))))
                .build();
    }

    @Test
    void theClusterIsDescribed() {
        for (String topic : List.of("b", "unknown")) {
            same(
                    13,
                    MetadataRequest.builder()
                            .topics(List.of(new MetadataRequestTopic(Uuid.ZERO, topic)))
                            .build());
            same(
                    13,
                    side -> MetadataRequest.builder()
                            .topics(List.of(new MetadataRequestTopic(side.id(topic), null)))
                            .build());
        }
        assertThat(same(2, new DescribeClusterRequest(false, (byte) 1, true))).contains("isFenced=false");
        assertThat(same(5, new DescribeLogDirsRequest(List.of()))).contains("isCordoned=false");
    }

    @Test
    void aReassignmentMayForbidAnotherReplicationFactor() {
        for (boolean allows : new boolean[] {false, true}) {
            for (List<Integer> replicas : Arrays.asList(List.of(1), List.of(1, 7), List.<Integer>of(), null)) {
                var target = new ReassignableTopic("b", List.of(new ReassignablePartition(0, replicas)));
                same(1, new AlterPartitionReassignmentsRequest(Limits.HANG_MS, allows, List.of(target)));
            }
        }
    }

    @Test
    void transactionsAreListedByAPattern() {
        assertThat(same(
                        2,
                        ListTransactionsRequest.builder()
                                .transactionalIdPattern("job-\\d")
                                .build()))
                .contains("job-1");
        for (String pattern : Arrays.asList(null, "", "job", "(?i)JOB.*", "x|.*1", "(", "(j)\\1", "(?=j).*")) {
            same(
                    2,
                    ListTransactionsRequest.builder()
                            .transactionalIdPattern(pattern)
                            .build());
        }
    }

    @Test
    void offsetsBelongToATopicId() {
        assertThat(same(10, side -> commit(side, -1, 0, "a"))).contains("id of a", "errorCode=0");
        assertThat(same(10, side -> committed(side, "g", 0, "a"))).contains("id of a", "committedOffset=7");
        var all = OffsetFetchRequestGroup.builder().groupId("g").topics(null).build();
        assertThat(same(10, OffsetFetchRequest.builder().groups(List.of(all)).build()))
                .contains("id of a");
        for (String topic : List.of("b", "unknown", "zero")) {
            for (int partition : new int[] {0, 9}) {
                same(10, side -> committed(side, "g", partition, topic, "a"));
                same(10, side -> committed(side, "none", partition, topic));
                same(10, side -> commit(side, -1, partition, topic));
                same(10, side -> commit(side, 5, partition, topic));
            }
        }
        same(10, side -> commit(side, -1, 1, "unknown", "a"));
        same(10, side -> committed(side, "g", 0));
        same(10, side -> commit(side, -1, 0));

        assertThat(same(6, new DescribeGroupsRequest(List.of("none"), true))).contains("errorCode=69");
        same(6, new DescribeGroupsRequest(List.of("g"), false));
    }

    private static ApiMessage commit(Side side, int epoch, int partition, String... topics) {
        var offset = OffsetCommitRequestPartition.builder()
                .partitionIndex(partition)
                .committedOffset(7)
                .committedMetadata("m")
                .build();
        return OffsetCommitRequest.builder()
                .groupId("g")
                .generationIdOrMemberEpoch(epoch)
                .topics(Stream.of(topics)
                        .map(topic -> new OffsetCommitRequestTopic("", side.id(topic), List.of(offset)))
                        .toList())
                .build();
    }

    private static ApiMessage committed(Side side, String group, int partition, String... topics) {
        List<OffsetFetchRequestTopics> named = Stream.of(topics)
                .map(topic -> new OffsetFetchRequestTopics("", side.id(topic), List.of(partition)))
                .toList();
        return OffsetFetchRequest.builder()
                .groups(List.of(new OffsetFetchRequestGroup(group, null, -1, named)))
                .build();
    }

    @Test
    void featuresHaveOneResult() {
        assertThat(same(2, features(1, "group.version", 1))).contains("errorCode=0", "results=[]");
        same(2, features(1, "group.version", 0));
        same(2, features(1, "group.version", 9));
        same(2, features(2, "group.version", 0));
        same(2, features(2, "group.version", -1));
        same(2, features(9, "group.version", 1));
        same(2, features(1, "unknown.version", 1));
    }

    private static ApiMessage features(int type, String feature, int level) {
        return new UpdateFeaturesRequest(
                Limits.HANG_MS, List.of(new FeatureUpdateKey(feature, (short) level, false, (byte) type)), true);
    }
}
