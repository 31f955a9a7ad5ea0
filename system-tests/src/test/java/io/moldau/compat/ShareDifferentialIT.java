package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.log.Batches;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.KafkaClients;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteGroupsRequest;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeGroupsRequest;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ProduceRequest;
import io.moldau.protocol.message.ProduceRequest.PartitionProduceData;
import io.moldau.protocol.message.ProduceRequest.TopicProduceData;
import io.moldau.protocol.message.ShareAcknowledgeRequest;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgePartition;
import io.moldau.protocol.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import io.moldau.protocol.message.ShareFetchRequest;
import io.moldau.protocol.message.ShareFetchRequest.AcknowledgementBatch;
import io.moldau.protocol.message.ShareFetchRequest.FetchPartition;
import io.moldau.protocol.message.ShareFetchRequest.FetchTopic;
import io.moldau.protocol.message.ShareFetchRequest.ForgottenTopic;
import io.moldau.protocol.message.ShareGroupDescribeRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatRequest;
import io.moldau.protocol.message.ShareGroupHeartbeatResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.wire.Uuid;
import io.netty.buffer.Unpooled;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The requests of share groups get the same answers as from Kafka 4.3.1, right and wrong ones. Each call of {@link
 * #differs} is a known difference, with its reason. Not compared: the words of error messages, the order of lists, and
 * epochs of groups and members, which Kafka also raises for the initialisation of its share coordinator.
 */
@Tag("chaos")
class ShareDifferentialIT {

    private static final int GAP = 0;
    private static final int ACCEPT = 1;
    private static final int RELEASE = 2;
    private static final int REJECT = 3;
    private static final int RENEW = 4;
    private static final int FINAL = -1;
    private static final Uuid UNKNOWN = new Uuid(7, 7);
    private static final Set<String> NOT_COMPARED =
            Set.of("errorMessage", "acknowledgeErrorMessage", "groupEpoch", "assignmentEpoch", "port");

    @RegisterExtension
    static final BrokerFixture MOLDAU =
            BrokerFixture.of(BrokerKind.MOLDAU, broker -> broker.with("moldau.share.version", "1"));

    private static final List<KraftBroker> STARTED = new ArrayList<>();

    /** Kafka, then Moldau. */
    private static final List<Side> SIDES = new ArrayList<>();

    private final SoftAssertions softly = new SoftAssertions();

    /** Of this test's group, and of its topic. */
    private String name = "";

    /** A broker, with a connection for each member: a session ends with its connection. */
    private static final class Side {
        final Admin admin;
        final int port;
        final Map<String, RawConnection> connections = new HashMap<>();
        final Map<String, Integer> memberEpochs = new HashMap<>();
        Uuid topic = UNKNOWN;

        Side(String bootstrap) {
            admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
            port = Integer.parseInt(bootstrap.substring(bootstrap.indexOf(':') + 1));
        }

        String ask(@Nullable String member, int version, ApiMessage request) {
            ApiMessage response = connections
                    .computeIfAbsent(String.valueOf(member), first -> new RawConnection(port))
                    .exchange(version, request);
            if (response instanceof ShareGroupHeartbeatResponse beat && beat.errorCode() == 0) {
                memberEpochs.put(String.valueOf(member), beat.memberEpoch());
            }
            return text(response)
                    .replace(topic.toString(), "the topic")
                    .replaceAll("memberEpoch=[1-9]\\d*", "memberEpoch>0");
        }

        void disconnect() {
            connections.values().forEach(RawConnection::close);
            connections.clear();
        }
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Records records) {
            return records.sizeInBytes() + " bytes";
        } else if (value instanceof List<?> list) {
            return list.stream()
                    .map(ShareDifferentialIT::text)
                    .sorted()
                    .toList()
                    .toString();
        } else if (value instanceof Record && !(value instanceof Uuid)) {
            return Stream.of(value.getClass().getRecordComponents())
                    .filter(field -> !NOT_COMPARED.contains(field.getName()))
                    .map(field -> field.getName() + "=" + text(valueOf(field, value)))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        return String.valueOf(value);
    }

    private static @Nullable Object valueOf(RecordComponent field, Object record) {
        try {
            return field.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(field.getName(), e);
        }
    }

    @BeforeAll
    static void start() throws Exception {
        STARTED.add(KraftBroker.start(
                BrokerFixture.freshDirectory("ShareDifferentialKafka"),
                Map.of(
                        "share.coordinator.state.topic.replication.factor", "1",
                        "share.coordinator.state.topic.min.isr", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.share.assignment.interval.ms", "0")));
        for (String bootstrap : List.of(STARTED.get(0).bootstrap(), MOLDAU.bootstrap())) {
            SIDES.add(new Side(bootstrap));
        }
    }

    @AfterAll
    static void stop() {
        SIDES.forEach(side -> side.admin.close());
        STARTED.forEach(KraftBroker::close);
    }

    /** A topic with one partition and no records, and a group that will begin at its start. */
    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        for (Side side : SIDES) {
            side.topic = Uuid.parse(side.admin
                    .createTopics(List.of(new NewTopic(name, 1, (short) 1)))
                    .topicId(name)
                    .get()
                    .toString());
            side.admin.listConsumerGroupOffsets(name).all().get();
        }
        configure("share.auto.offset.reset", "earliest");
    }

    @AfterEach
    void allWereTheSame() {
        SIDES.forEach(Side::disconnect);
        softly.assertAll();
    }

    private void configure(String key, String value) {
        byte group = 32;
        var change = new IncrementalAlterConfigsRequest.AlterConfigsResource(
                group, name, List.of(new IncrementalAlterConfigsRequest.AlterableConfig(key, (byte) 0, value)));
        assertThat(same(1, new IncrementalAlterConfigsRequest(List.of(change), false)))
                .contains(error(ErrorCode.NONE));
        var resource = new DescribeConfigsRequest.DescribeConfigsResource(group, name, List.of(key));
        until(
                "admin",
                4,
                side -> DescribeConfigsRequest.builder()
                        .resources(List.of(resource))
                        .build(),
                "value=" + value);
    }

    private List<String> answers(@Nullable String member, int version, Function<Side, ApiMessage> request) {
        return SIDES.stream()
                .map(side -> side.ask(member, version, request.apply(side)))
                .toList();
    }

    /** Returns Moldau's answer. */
    private String same(@Nullable String member, int version, Function<Side, ApiMessage> request) {
        List<String> answers = answers(member, version, request);
        softly.assertThat(answers.get(1))
                .as("version %d of %s", version, request.apply(SIDES.get(1)))
                .isEqualTo(answers.get(0));
        return answers.get(1);
    }

    private String same(int version, ApiMessage request) {
        return same("admin", version, side -> request);
    }

    private void differs(String reason, List<String> answers, String ofKafka, String ofMoldau) {
        softly.assertThat(answers.get(0)).as(reason).contains(ofKafka).doesNotContain(ofMoldau);
        softly.assertThat(answers.get(1)).as(reason).contains(ofMoldau);
    }

    /** For what a broker does after it has answered. */
    private void until(String member, int version, Function<Side, ApiMessage> request, String expected) {
        for (Side side : SIDES) {
            await().atMost(Limits.HANG)
                    .untilAsserted(() -> assertThat(side.ask(member, version, request.apply(side)))
                            .contains(expected));
        }
    }

    private void produce(int... batches) {
        for (int count : batches) {
            until("admin", 13, side -> produce(side.topic, count), "errorCode=0");
        }
    }

    private static ApiMessage produce(Uuid topic, int count) {
        var records = new MemoryRecords(Unpooled.wrappedBuffer(
                Batches.of(count, System.currentTimeMillis()).buffer()));
        return ProduceRequest.builder()
                .acks((short) -1)
                .timeoutMs(Limits.HANG_MS)
                .topicData(List.of(new TopicProduceData("", topic, List.of(new PartitionProduceData(0, records)))))
                .build();
    }

    /** Joins, and waits until the member has the partition. */
    private void join(String member) {
        SIDES.forEach(side -> side.memberEpochs.remove(member));
        until(
                member,
                1,
                side -> new ShareGroupHeartbeatRequest(
                        name, member, side.memberEpochs.getOrDefault(member, 0), "rack", List.of(name)),
                "partitions=[0]");
    }

    private String heartbeat(String group, String member, int epoch, @Nullable List<String> topics) {
        return same(member, 1, side -> new ShareGroupHeartbeatRequest(group, member, epoch, null, topics));
    }

    private static AcknowledgementBatch batch(long first, long last, int... types) {
        return new AcknowledgementBatch(
                first, last, IntStream.of(types).mapToObj(type -> (byte) type).toList());
    }

    private static List<FetchTopic> topics(Uuid topic, int partition, AcknowledgementBatch... batches) {
        return List.of(new FetchTopic(topic, List.of(new FetchPartition(partition, List.of(batches)))));
    }

    /** A fetch of the partition that waits for records. */
    private ShareFetchRequest.Builder fetchOf(
            Side side, @Nullable String member, int epoch, AcknowledgementBatch... batches) {
        return ShareFetchRequest.builder()
                .groupId(name)
                .memberId(member)
                .shareSessionEpoch(epoch)
                .maxWaitMs(10_000)
                .minBytes(1)
                .maxBytes(1 << 20)
                .maxRecords(500)
                .batchSize(500)
                .topics(topics(side.topic, 0, batches));
    }

    private String fetch(String member, int epoch, AcknowledgementBatch... batches) {
        return fetch(member, epoch, request -> request, batches);
    }

    private String fetch(
            @Nullable String member,
            int epoch,
            UnaryOperator<ShareFetchRequest.Builder> change,
            AcknowledgementBatch... batches) {
        return same(
                member,
                2,
                side -> change.apply(fetchOf(side, member, epoch, batches)).build());
    }

    private static ShareFetchRequest.Builder briefly(ShareFetchRequest.Builder request) {
        return request.maxWaitMs(100);
    }

    private static ShareFetchRequest.Builder renewing(ShareFetchRequest.Builder request) {
        return request.isRenewAck(true).maxWaitMs(0).minBytes(0).maxBytes(0).maxRecords(0);
    }

    private ShareAcknowledgeRequest.Builder acknowledgementOf(
            Uuid topic, int partition, @Nullable String member, int epoch, AcknowledgementBatch... batches) {
        var converted = Stream.of(batches)
                .map(batch -> new ShareAcknowledgeRequest.AcknowledgementBatch(
                        batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                .toList();
        return ShareAcknowledgeRequest.builder()
                .groupId(name)
                .memberId(member)
                .shareSessionEpoch(epoch)
                .topics(List.of(new AcknowledgeTopic(topic, List.of(new AcknowledgePartition(partition, converted)))));
    }

    private String acknowledge(@Nullable String member, int epoch, AcknowledgementBatch... batches) {
        return same(
                member,
                2,
                side -> acknowledgementOf(side.topic, 0, member, epoch, batches).build());
    }

    private static String error(ErrorCode error) {
        return "Code=" + error.code() + ",";
    }

    private static String acquired(long first, long last, int deliveries) {
        return "{firstOffset=%d, lastOffset=%d, deliveryCount=%d}".formatted(first, last, deliveries);
    }

    @Test
    void sessions() {
        join("a");
        produce(2);
        for (int epoch : new int[] {1, FINAL, -2}) {
            assertThat(fetch("a", epoch)).contains(error(ErrorCode.SHARE_SESSION_NOT_FOUND));
            acknowledge("a", epoch);
        }
        acknowledge("a", 0);
        fetch("a", 0, batch(0, 0, ACCEPT));
        for (String member : Arrays.asList(null, "", "m".repeat(37))) {
            fetch(member, 0, ShareDifferentialIT::briefly);
            acknowledge(member, 1);
        }
        fetch("a", 0, request -> request.groupId(null));
        same(
                "a",
                2,
                side -> acknowledgementOf(side.topic, 0, "a", 1).groupId(null).build());

        assertThat(fetch("a", 0)).contains(acquired(0, 1, 1));
        for (int epoch : new int[] {2, -2}) {
            assertThat(fetch("a", epoch)).contains(error(ErrorCode.INVALID_SHARE_SESSION_EPOCH));
            acknowledge("a", epoch);
        }
        fetch("a", 1, ShareDifferentialIT::briefly);
        acknowledge("a", 2);
        produce(1);
        same(
                "a",
                1,
                side -> fetchOf(side, "a", 3)
                        .forgottenTopicsData(List.of(new ForgottenTopic(side.topic, List.of(0))))
                        .build());
        // A member keeps the records of a partition that it has forgotten, and those of a session that it replaces.
        acknowledge("a", 4, batch(0, 0, ACCEPT));
        assertThat(fetch("a", 5)).contains(acquired(2, 2, 1));
        fetch("a", 0, ShareDifferentialIT::briefly);
        fetch("a", 1, request -> briefly(request).topics(List.of()));
        fetch("a", FINAL, batch(1, 1, ACCEPT));
        fetch("a", 2);
        assertThat(fetch("b", 0)).contains(acquired(2, 2, 2));
        acknowledge("b", FINAL);
        assertThat(fetch("c", 0)).contains(acquired(2, 2, 3));
        SIDES.forEach(
                side -> Objects.requireNonNull(side.connections.remove("c")).close());
        assertThat(fetch("d", 0)).contains(acquired(2, 2, 4));
        fetch("c", 1);
    }

    @Test
    void unknownPartitions() {
        join("a");
        for (Uuid topic : List.of(UNKNOWN, Uuid.ZERO)) {
            differs(
                    "Kafka fails the whole fetch with an internal error",
                    answers(
                            "a",
                            2,
                            side -> fetchOf(side, "a", 0)
                                    .topics(topics(topic, 0))
                                    .build()),
                    error(ErrorCode.UNKNOWN_SERVER_ERROR),
                    error(ErrorCode.UNKNOWN_TOPIC_ID));
            same(
                    "a",
                    2,
                    side -> acknowledgementOf(topic, 0, "a", 1, batch(0, 0, ACCEPT))
                            .build());
        }
        for (int partition : new int[] {-1, 1}) {
            same(
                    "b",
                    2,
                    side -> fetchOf(side, "b", 0)
                            .topics(topics(side.topic, partition))
                            .build());
            same(
                    "b",
                    2,
                    side -> fetchOf(side, "b", 1)
                            .topics(topics(side.topic, partition, batch(0, 0, ACCEPT)))
                            .build());
            same(
                    "b",
                    2,
                    side -> acknowledgementOf(side.topic, partition, "b", 2, batch(0, 0, ACCEPT))
                            .build());
        }
        // No member has fetched from the partition.
        acknowledge("b", 3, batch(0, 0, ACCEPT));
        fetch("c", 0, request -> request.topics(List.of()));
        fetch("d", 0, request -> request.groupId("none").maxWaitMs(5_000));
    }

    @Test
    void acknowledgements() {
        join("a");
        produce(10);
        fetch("a", 0);
        fetch("b", 0, ShareDifferentialIT::briefly);
        int epoch = 1;
        for (AcknowledgementBatch wrong : List.of(
                batch(3, 2, ACCEPT),
                batch(-2, 2, ACCEPT),
                batch(0, 1),
                batch(0, 2, ACCEPT, ACCEPT),
                batch(0, 0, 5),
                batch(0, 0, -1),
                batch(0, 0, RENEW),
                batch(9, 10, ACCEPT),
                batch(10, 11, ACCEPT),
                batch(0, Long.MAX_VALUE, ACCEPT))) {
            acknowledge("a", epoch++, wrong);
            fetch("a", epoch++, ShareDifferentialIT::briefly, wrong);
        }
        acknowledge("a", epoch++, batch(4, 5, ACCEPT), batch(0, 1, ACCEPT));
        acknowledge("a", epoch++, batch(0, 1, ACCEPT), batch(1, 2, ACCEPT));
        assertThat(acknowledge("b", 1, batch(0, 0, ACCEPT))).contains(error(ErrorCode.INVALID_RECORD_STATE));
        acknowledge("a", epoch++, batch(1, 4, ACCEPT, RELEASE, REJECT, GAP));
        acknowledge("a", epoch++, batch(1, 1, ACCEPT));
        acknowledge("a", epoch++, batch(2, 2, ACCEPT));
        // All or nothing.
        acknowledge("a", epoch++, batch(0, 0, RELEASE), batch(3, 3, ACCEPT));
        assertThat(fetch("b", 2)).contains(acquired(2, 2, 2));
        acknowledge("a", epoch++, batch(0, 0, ACCEPT));
        // Below the start offset.
        acknowledge("a", epoch++, batch(0, 0, ACCEPT));
        // Kafka would give the released records to this very fetch only at the end of its wait.
        fetch("a", epoch++, request -> request.maxRecords(0), batch(5, 6, RELEASE), batch(7, 9, ACCEPT));
        assertThat(fetch("a", epoch++)).contains(acquired(5, 6, 2));
        int last = epoch;
        same(
                "a",
                1,
                side -> acknowledgementOf(side.topic, 0, "a", last, batch(5, 5, RENEW))
                        .build());
        same(
                "a",
                1,
                side -> acknowledgementOf(side.topic, 0, "a", last + 1, batch(5, 5, ACCEPT))
                        .build());
        same(1, offsetsOf(name, null));
    }

    @Test
    void renewals() {
        join("a");
        produce(3);
        fetch("a", 0);
        produce(1);
        fetch("a", 1, request -> request.isRenewAck(true), batch(0, 0, RENEW));
        fetch("a", 1, request -> renewing(request).minBytes(1), batch(0, 0, RENEW));
        fetch("a", 1, ShareDifferentialIT::renewing, batch(0, 1, RENEW, ACCEPT));
        fetch("a", 2, ShareDifferentialIT::renewing, batch(1, 1, RENEW));
        fetch("a", 3, ShareDifferentialIT::renewing);
        same(
                "a",
                2,
                side -> acknowledgementOf(side.topic, 0, "a", 4, batch(2, 2, RENEW))
                        .isRenewAck(true)
                        .build());
        configure("share.renew.acknowledge.enable", "false");
        configure("share.record.lock.duration.ms", "45000");
        assertThat(fetch("a", 5, ShareDifferentialIT::renewing, batch(0, 0, RENEW)))
                .contains("TimeoutMs=45000");
    }

    @Test
    void limits() {
        configure("share.delivery.count.limit", "2");
        join("a");
        produce(4, 4, 4, 4, 4, 4);
        assertThat(fetch("a", 0, request -> request.maxRecords(1))).contains(acquired(0, 3, 1));
        fetch("a", 1, request -> request.maxRecords(0));
        fetch("a", 2, request -> request.maxBytes(0));
        fetch("a", 3, request -> request.maxBytes(1));
        fetch("a", 4, request -> request.maxRecords(2).shareAcquireMode((byte) 1));
        fetch("a", 5, request -> request.maxRecords(2).shareAcquireMode((byte) 1));
        fetch("a", 6, request -> request.maxRecords(8).batchSize(4));
        // The same records, although Moldau does not wait for more.
        fetch("a", 7, request -> briefly(request).minBytes(100_000));
        fetch("a", 8, request -> request.maxWaitMs(-1));
        fetch("a", 9, request -> briefly(request).maxRecords(-1));
        acknowledge("a", 10, batch(0, 0, RELEASE));
        assertThat(fetch("a", 11)).contains(acquired(0, 0, 2));
        acknowledge("a", 12, batch(0, 0, RELEASE));
        fetch("a", 13, ShareDifferentialIT::briefly);
        differs(
                "Kafka answers with an internal error",
                answers(
                        "a",
                        2,
                        side -> briefly(fetchOf(side, "a", 14)).maxBytes(-1).build()),
                error(ErrorCode.UNKNOWN_SERVER_ERROR),
                "responses=[]");
        differs(
                "Kafka answers with an internal error",
                answers(
                        "a",
                        2,
                        side -> briefly(fetchOf(side, "a", 15))
                                .shareAcquireMode((byte) 2)
                                .build()),
                error(ErrorCode.UNKNOWN_SERVER_ERROR),
                error(ErrorCode.INVALID_REQUEST));
    }

    @Test
    void committedRecords() throws Exception {
        configure("share.isolation.level", "read_committed");
        join("a");
        for (Side side : SIDES) {
            try (var producer = KafkaClients.at("127.0.0.1:" + side.port)
                    .with("transactional.id", name)
                    .producer()) {
                producer.initTransactions();
                for (Runnable end : List.<Runnable>of(
                        producer::abortTransaction, producer::commitTransaction, producer::commitTransaction)) {
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(name, "job")).get();
                    end.run();
                }
            }
        }
        var end =
                ListOffsetsRequest.ListOffsetsPartition.builder().timestamp(-1).build();
        var topic = new ListOffsetsRequest.ListOffsetsTopic(name, List.of(end));
        until(
                "admin",
                7,
                side -> ListOffsetsRequest.builder()
                        .replicaId(-1)
                        .isolationLevel((byte) 1)
                        .topics(List.of(topic))
                        .build(),
                "offset=6");
        differs(
                "Kafka leaves the markers of transactions for the member to acknowledge as gaps",
                answers("a", 2, side -> fetchOf(side, "a", 0).build()),
                "[" + acquired(1, 5, 1) + "]",
                "[" + acquired(2, 2, 1) + ", " + acquired(4, 4, 1) + "]");
        acknowledge("a", 1, batch(2, 4, ACCEPT, GAP, ACCEPT));
        fetch("a", 2, ShareDifferentialIT::briefly);
    }

    @Test
    void members() {
        List<String> topics = List.of(name);
        heartbeat("", "a", 0, topics);
        heartbeat(" ", "a", 0, topics);
        heartbeat(name, "", 0, topics);
        heartbeat(name, "m".repeat(37), 0, topics);
        heartbeat(name, "a", 0, null);
        heartbeat(name, "a", 0, List.of());
        same("a", 1, side -> new ShareGroupHeartbeatRequest(name, "a", 0, "", topics));
        for (int epoch : new int[] {1, -1, -2}) {
            heartbeat(name, "a", epoch, null);
        }
        join("a");
        for (int epoch : new int[] {1, -1, -2}) {
            heartbeat(name, "stranger", epoch, null);
        }
        assertThat(heartbeat(name, "a", 99, null)).contains(error(ErrorCode.FENCED_MEMBER_EPOCH));
        same(
                "a",
                1,
                side -> new ShareGroupHeartbeatRequest(name, "a", side.memberEpochs.getOrDefault("a", 0), null, null));
        assertThat(same(1, new ShareGroupDescribeRequest(List.of(name, "none", ""), true)))
                .contains("Stable");
        heartbeat(name, "a", 0, topics);
        differs(
                "a member that has no partition yet asks again sooner",
                answers("b", 1, side -> new ShareGroupHeartbeatRequest(name, "b", 0, null, List.of("unknown"))),
                "heartbeatIntervalMs=5000,",
                "heartbeatIntervalMs=500,");
        same(1, new ShareGroupDescribeRequest(List.of(name), false));
        differs(
                "a group is described once, so that a small request cannot get a huge response",
                answers("admin", 1, side -> new ShareGroupDescribeRequest(List.of("none", "none"), false)).stream()
                        .map(text -> Pattern.compile("groupId=")
                                        .matcher(text)
                                        .results()
                                        .count() + " groups")
                        .toList(),
                "2 groups",
                "1 groups");
        heartbeat(name, "a", -1, null);
        heartbeat(name, "b", -1, null);
        assertThat(same(1, new ShareGroupDescribeRequest(List.of(name), false))).contains("Empty");
        same(1, new ShareGroupDescribeRequest(List.of(), false));
    }

    @Test
    void groupsOfOtherTypes() throws Exception {
        String classic = name + "-classic";
        for (Side side : SIDES) {
            side.admin
                    .alterConsumerGroupOffsets(
                            classic,
                            Map.of(new org.apache.kafka.common.TopicPartition(name, 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        same(1, new ShareGroupDescribeRequest(List.of(classic), false));
        same(1, offsetsOf(classic, null));
        same(0, reset(classic, name, 0, 0));
        same(0, deletion(classic, name));
        heartbeat(classic, "x", 0, List.of("unknown"));

        join("a");
        for (int round = 0; round < 2; round++) {
            for (int version : new int[] {0, 4, 5}) {
                listed(version, List.of(), List.of());
            }
            listed(5, List.of("stable"), List.of("Share"));
            listed(5, List.of("Empty"), List.of());
            listed(5, List.of(), List.of("consumer", "classic"));
            same(5, new DescribeGroupsRequest(List.of(name), false));
            same(6, new DescribeGroupsRequest(List.of(name), false));
            if (round == 0) {
                assertThat(same(2, new DeleteGroupsRequest(List.of(name))))
                        .contains("=" + ErrorCode.NON_EMPTY_GROUP.code());
                heartbeat(name, "a", -1, null);
            }
        }
        same(2, new DeleteGroupsRequest(List.of(name)));
        same(2, new DeleteGroupsRequest(List.of(name)));
        same(1, new ShareGroupDescribeRequest(List.of(name), false));
        same(1, offsetsOf(name, null));
    }

    /** Compares the entry of this test's group. */
    private void listed(int version, List<String> states, List<String> types) {
        List<String> entries = answers("admin", version, side -> new ListGroupsRequest(states, types)).stream()
                .map(text -> text.replaceAll("\\{groupId=(?!" + name + ",)[^}]*}|, ", ""))
                .toList();
        softly.assertThat(entries.get(1)).as("%s %s", states, types).isEqualTo(entries.get(0));
    }

    private static ApiMessage offsetsOf(String group, @Nullable String topic, Integer... partitions) {
        return new DescribeShareGroupOffsetsRequest(List.of(new DescribeShareGroupOffsetsRequestGroup(
                group,
                topic == null
                        ? null
                        : List.of(new DescribeShareGroupOffsetsRequestTopic(topic, List.of(partitions))))));
    }

    private static ApiMessage reset(String group, String topic, int partition, long offset) {
        return new AlterShareGroupOffsetsRequest(
                group,
                List.of(new AlterShareGroupOffsetsRequestTopic(
                        topic, List.of(new AlterShareGroupOffsetsRequestPartition(partition, offset)))));
    }

    private static ApiMessage deletion(String group, String... topics) {
        return new DeleteShareGroupOffsetsRequest(
                group,
                Stream.of(topics).map(DeleteShareGroupOffsetsRequestTopic::new).toList());
    }

    @Test
    void offsets() {
        produce(5);
        for (String group : List.of(name, "")) {
            same(1, offsetsOf(group, null));
            same(0, deletion(group, name));
        }
        same(1, offsetsOf(name, name, 0));
        for (ApiMessage request : List.of(offsetsOf("", name, 0), offsetsOf(name, name))) {
            differs(
                    "Kafka answers with an internal error",
                    answers("admin", 1, side -> request),
                    "errorCode=-1",
                    "topicName=" + name);
        }
        same(0, reset("", name, 0, 0));
        join("a");
        same(1, offsetsOf(name, name, 0));
        fetch("a", 0);
        acknowledge("a", 1, batch(0, 1, ACCEPT), batch(3, 3, REJECT));
        differs(
                "Kafka stores the start offset from before an acknowledgement, and Moldau the one after it",
                answers("admin", 1, side -> offsetsOf(name, null)),
                "startOffset=0, leaderEpoch=0, lag=2",
                "startOffset=2, leaderEpoch=0, lag=2");
        acknowledge("a", 2, batch(4, 4, RELEASE));
        same(0, offsetsOf(name, null));
        assertThat(same(1, offsetsOf(name, null))).contains("startOffset=2", "lag=2");
        same(1, offsetsOf(name, name, 0, 1));
        same(1, offsetsOf(name, "unknown", 0));
        same(1, new DescribeShareGroupOffsetsRequest(List.of()));
        assertThat(same(0, reset(name, name, 0, 1))).contains(error(ErrorCode.NON_EMPTY_GROUP));
        same(0, deletion(name, name));
        acknowledge("a", FINAL);
        heartbeat(name, "a", -1, null);
        SIDES.forEach(Side::disconnect);

        same(0, reset(name, "unknown", 0, 1));
        same(0, reset(name, name, 1, 1));
        same(0, new AlterShareGroupOffsetsRequest(name, List.of()));
        same(0, reset(name, name, 0, 99));
        differs("no lag is negative", answers("admin", 1, side -> offsetsOf(name, name, 0)), "lag=-94", "lag=0");
        same(0, reset(name, name, 0, 1));
        same(1, offsetsOf(name, name, 0));
        join("b");
        assertThat(fetch("b", 0)).contains(acquired(1, 4, 1));
        acknowledge("b", FINAL, batch(1, 4, ACCEPT));
        heartbeat(name, "b", -1, null);

        same(0, deletion(name));
        same(0, deletion(name, name, "unknown"));
        same(0, deletion(name, name));
        same(1, offsetsOf(name, null));
        same(1, offsetsOf(name, name, 0));
        same(0, reset(name + "-new", name, 0, 3));
        same(1, new ShareGroupDescribeRequest(List.of(name + "-new"), false));
        same(1, offsetsOf(name + "-new", null));
    }
}
