package io.moldau.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.DirectConnection;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.EnvelopeRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The broker under test offers every version that Apache Kafka 3.9.2 offers, and answers like Kafka in the versions that
 * current clients do not choose.
 */
class VersionsIT {

    private static final String TOPIC = "versions";

    @RegisterExtension
    static final BrokerFixture KAFKA = BrokerFixture.shared(BrokerKind.KAFKA);

    @RegisterExtension
    static final BrokerFixture TESTED = BrokerFixture.shared(BrokerKind.underTest());

    /** Partition 0 gets three segments of one record each, and partition 1 stays empty. */
    @BeforeAll
    static void fill() throws Exception {
        for (BrokerFixture broker : List.of(KAFKA, TESTED)) {
            try (Admin admin = broker.admin();
                    var producer = KafkaClients.at(broker.bootstrap()).producer()) {
                admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1).configs(Map.of("segment.bytes", "1024"))))
                        .all()
                        .get();
                for (int i = 0; i < 3; i++) {
                    producer.send(new ProducerRecord<>(TOPIC, 0, "key", "x".repeat(600)))
                            .get();
                }
                // Waits for the coordinator of the group.
                admin.listConsumerGroupOffsets(TOPIC).all().get();
            }
        }
    }

    private static AbstractResponse ask(BrokerFixture broker, int version, ApiMessage request) throws IOException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        try (var connection = new DirectConnection(Map.of("bootstrap.servers", broker.bootstrap()))) {
            return connection.send(new AbstractRequest.Builder<>(api, (short) version) {
                @Override
                public AbstractRequest build(short chosen) {
                    return AbstractRequest.parseRequest(api, chosen, MessageUtil.toByteBuffer(request, chosen)).request;
                }
            });
        }
    }

    /** Returns the common answer. */
    private static String same(int version, ApiMessage request, Function<AbstractResponse, Object> view)
            throws IOException {
        String expected = view.apply(ask(KAFKA, version, request)).toString();
        assertThat(view.apply(ask(TESTED, version, request)))
                .as("version %d of %s", version, request)
                .hasToString(expected);
        return expected;
    }

    private static String same(int version, ApiMessage request) throws IOException {
        return same(version, request, AbstractResponse::data);
    }

    private static List<String> offer(BrokerFixture broker) throws IOException {
        List<String> offer = new ArrayList<>();
        ((ApiVersionsResponseData) ask(broker, 0, new ApiVersionsRequestData()).data())
                .apiKeys().stream()
                        .filter(api -> ApiKeys.hasId(api.apiKey()))
                        .forEach(api -> IntStream.rangeClosed(api.minVersion(), api.maxVersion())
                                .forEach(version -> offer.add(ApiKeys.forId(api.apiKey()).name + " " + version)));
        return offer;
    }

    @Test
    void everyVersionOfKafkaIsOffered() throws IOException {
        List<String> missing = offer(KAFKA);
        assertThat(missing).contains("Produce 0", "ConsumerGroupDescribe 0");
        missing.removeAll(offer(TESTED));
        assertThat(missing).isEmpty();
    }

    @Test
    void listOffsets0NamesSegments() throws IOException {
        assertThat(same(0, segments(-1, -1, 10, 0))).contains("[3, 2, 1, 0]");
        for (long timestamp : new long[] {-1, -2, -3, 0, Long.MAX_VALUE}) {
            for (int most : new int[] {0, 1, 2, 10}) {
                same(0, segments(-1, timestamp, most, 0, 1, 0));
            }
        }
        same(0, segments(-2, -1, 10, 0, 1, 7));
    }

    private static ApiMessage segments(int replica, long timestamp, int most, int... partitions) {
        return new ListOffsetsRequestData()
                .setReplicaId(replica)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(TOPIC)
                        .setPartitions(IntStream.of(partitions)
                                .mapToObj(partition -> new ListOffsetsPartition()
                                        .setPartitionIndex(partition)
                                        .setTimestamp(timestamp)
                                        .setMaxNumOffsets(most))
                                .toList())));
    }

    @Test
    void offsetsOfVersion0AreSeparateFromAllOthers() throws IOException {
        same(0, fetch(0, 0));
        for (int version = 0; version <= 9; version++) {
            same(version, commit(0, 100 + version, "m"));
            same(version, commit(0, 1, "m".repeat(5_000)));
            same(version, commit(7, 1, ""));
            assertThat(same(version, fetch(version, 0))).contains("committedOffset=" + (100 + version));
            same(version, fetch(version, 1));
            same(version, fetch(version, 7));
        }
        assertThat(same(0, fetch(0, 0))).contains("committedOffset=100");
    }

    private static ApiMessage commit(int partition, long offset, String metadata) {
        return new OffsetCommitRequestData()
                .setGroupId(TOPIC)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)
                                .setCommittedMetadata(metadata)))));
    }

    private static ApiMessage fetch(int version, int partition) {
        List<Integer> partitions = List.of(partition);
        return version < 8
                ? new OffsetFetchRequestData()
                        .setGroupId(TOPIC)
                        .setTopics(List.of(
                                new OffsetFetchRequestTopic().setName(TOPIC).setPartitionIndexes(partitions)))
                : new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestGroup()
                                .setGroupId(TOPIC)
                                .setMemberId("ignored")
                                .setTopics(List.of(new OffsetFetchRequestTopics()
                                        .setName(TOPIC)
                                        .setPartitionIndexes(partitions)))));
    }

    @Test
    void metadata0DescribesATopic() throws IOException {
        ApiMessage request = new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(TOPIC)));
        assertThat(same(
                        0,
                        request,
                        response -> ((MetadataResponseData) response.data())
                                .topics().find(TOPIC).partitions().stream()
                                        .map(Object::toString)
                                        .sorted()
                                        .toList()))
                .contains("partitionIndex=1");
    }

    @Test
    void aMemberOfVersion0JoinsInOneRequest() throws IOException {
        assertThat(membership(TESTED)).isEqualTo(membership(KAFKA)).startsWith("0 1 range true 1");
    }

    /** What a member sees from its join to its leave, without its id. */
    private static List<String> membership(BrokerFixture broker) throws IOException {
        String group = TOPIC + "-member";
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(60_000)
                .setProtocolType("other");
        join.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        JoinGroupResponseData joined = await().atMost(Limits.HANG)
                .until(
                        () -> (JoinGroupResponseData) ask(broker, 0, join).data(),
                        answer -> !(Errors.forCode(answer.errorCode()).exception() instanceof RetriableException));
        String id = joined.memberId();
        List<String> seen = new ArrayList<>(List.of("%d %d %s %b %d"
                .formatted(
                        joined.errorCode(),
                        joined.generationId(),
                        joined.protocolName(),
                        joined.leader().equals(id),
                        joined.members().size())));
        for (ApiMessage request : List.of(
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setGenerationId(1)
                        .setMemberId(id)
                        .setAssignments(List.of(
                                new SyncGroupRequestAssignment().setMemberId(id).setAssignment(new byte[] {7}))),
                new HeartbeatRequestData().setGroupId(group).setGenerationId(1).setMemberId(id),
                new HeartbeatRequestData().setGroupId(group).setGenerationId(2).setMemberId(id),
                new LeaveGroupRequestData().setGroupId(group).setMemberId(id),
                new LeaveGroupRequestData().setGroupId(group).setMemberId(id))) {
            seen.add(ask(broker, 0, request).data().toString());
        }
        return seen;
    }

    @Test
    void onlyClassicGroupsHaveCoordinators() throws IOException {
        for (int version = 4; version <= 6; version++) {
            for (byte type : new byte[] {0, 2}) {
                same(
                        version,
                        new FindCoordinatorRequestData().setKeyType(type).setCoordinatorKeys(List.of(TOPIC)),
                        AbstractResponse::errorCounts);
            }
        }
        // Moldau adds a message that names the feature.
        same(
                0,
                new ConsumerGroupHeartbeatRequestData().setGroupId(TOPIC),
                response -> ((ConsumerGroupHeartbeatResponseData) response.data()).setErrorMessage(null));
        same(0, new ConsumerGroupDescribeRequestData().setGroupIds(List.of(TOPIC, "other")));
    }

    @Test
    void anEnvelopeClosesItsConnection() {
        ApiMessage envelope = new EnvelopeRequestData().setRequestData(ByteBuffer.wrap("inner".getBytes(UTF_8)));
        for (BrokerFixture broker : List.of(KAFKA, TESTED)) {
            assertThatIOException().isThrownBy(() -> ask(broker, 0, envelope)).withMessageContaining("disconnected");
        }
    }

    @Test
    void aReservedNameAndAnEmptyAssignmentAreRefused() throws IOException {
        CreateTopicsRequestData topics = new CreateTopicsRequestData();
        topics.topics()
                .add(new CreatableTopic()
                        .setName("__cluster_metadata")
                        .setNumPartitions(1)
                        .setReplicationFactor((short) 1));
        assertThat(same(7, topics, AbstractResponse::errorCounts)).contains("INVALID_REQUEST");

        CreatePartitionsRequestData partitions = new CreatePartitionsRequestData();
        partitions
                .topics()
                .add(new CreatePartitionsTopic().setName(TOPIC).setCount(3).setAssignments(List.of()));
        assertThat(same(3, partitions, AbstractResponse::errorCounts)).contains("INVALID_REPLICA_ASSIGNMENT");
    }
}
