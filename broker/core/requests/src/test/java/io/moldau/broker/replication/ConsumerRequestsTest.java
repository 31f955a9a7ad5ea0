package io.moldau.broker.replication;

import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcChannel;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The responses of a leader and a follower to consumers, on the wire. */
class ConsumerRequestsTest {

    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;
    private static final int ANY_REPLICA = -2;
    private static final int WAIT_MS = 5_000;

    private final TestCluster cluster = new TestCluster(LEADER, FOLLOWER);
    private final List<String> answers = new ArrayList<>();

    ConsumerRequestsTest() {
        List<Integer> both = List.of(LEADER, FOLLOWER);
        cluster.sendLeaderAndIsr(ZERO, 0, LEADER, both, both, LEADER, FOLLOWER);
    }

    /** Appends a batch, and waits until the follower has replicated it and received the high watermark. */
    private void append(int records) {
        long timestamp = cluster.scheduler.clock().wallMs();
        cluster.broker(LEADER).append(ZERO, Batches.of(records, timestamp), 1, 0);
        cluster.scheduler.advance(1_000);
    }

    private RpcChannel connect(int broker) {
        List<RpcChannel> channel = new ArrayList<>();
        cluster.broker(broker)
                .controllerLoop
                .call(() -> channel.add(RpcChannel.open(
                        new Dialer(
                                cluster.transport,
                                cluster.scheduler.clock(),
                                cluster.broker(broker).controllerLoop,
                                new RpcOptions("test", 1_000, 1_000, 10, ConnectionOptions.defaults())),
                        new HostPort("localhost", cluster.port(broker)),
                        new RpcChannel.Listener() {
                            @Override
                            public void onReady() {}

                            @Override
                            public void onEnd(@Nullable Throwable cause) {
                                answers.add("closed");
                            }
                        })));
        cluster.scheduler.runReady();
        return channel.get(0);
    }

    private void send(RpcChannel channel, int broker, int version, ApiMessage request) {
        RpcCallback<ApiMessage> callback = new RpcCallback<>() {
            @Override
            public void onResponse(ApiMessage response, int answeredVersion) {
                answers.add(describe(response));
            }

            @Override
            public void onFailure(RpcFailure failure) {
                answers.add(failure.toString());
            }
        };
        cluster.broker(broker)
                .controllerLoop
                .call(() -> channel.send(
                        Call.of(request, ApiMessage.class, 60_000, callback).withVersions(version, version)));
        cluster.scheduler.runReady();
    }

    private static String describe(ApiMessage response) {
        if (response instanceof FetchResponse fetched) {
            PartitionData partition = fetched.responses().get(0).partitions().get(0);
            return "%s, %s, high watermark %d"
                    .formatted(
                            ErrorCode.of(partition.errorCode()),
                            Objects.requireNonNull(partition.records()).sizeInBytes() > 0 ? "records" : "nothing",
                            partition.highWatermark());
        }
        ListOffsetsPartitionResponse offset =
                ((ListOffsetsResponse) response).topics().get(0).partitions().get(0);
        return "%s, offset %d, %s"
                .formatted(ErrorCode.of(offset.errorCode()), offset.offset(), offset.oldStyleOffsets());
    }

    private static FetchRequest fetch(int replicaId, long offset, int maxWaitMs) {
        return FetchRequest.builder()
                .replicaId(replicaId)
                .maxWaitMs(maxWaitMs)
                .minBytes(1)
                .maxBytes(1 << 20)
                .sessionEpoch(-1)
                .topics(List.of(FetchTopic.builder()
                        .topic(ZERO.topic())
                        .partitions(List.of(FetchPartition.builder()
                                .partition(ZERO.partition())
                                .fetchOffset(offset)
                                .partitionMaxBytes(1 << 20)
                                .build()))
                        .build()))
                .build();
    }

    private static ListOffsetsRequest offsetAt(int replicaId, long timestamp, int maxOffsets) {
        return ListOffsetsRequest.builder()
                .replicaId(replicaId)
                .topics(List.of(new ListOffsetsTopic(
                        ZERO.topic(),
                        List.of(ListOffsetsPartition.builder()
                                .partitionIndex(ZERO.partition())
                                .timestamp(timestamp)
                                .maxNumOffsets(maxOffsets)
                                .build()))))
                .build();
    }

    private String answer(int broker, int version, ApiMessage request) {
        answers.clear();
        send(connect(broker), broker, version, request);
        cluster.scheduler.advance(100);
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    /** Kafka Streams computes the lag from its position and the end offset. */
    @Test
    void anEndOffsetRequestedAfterAFetchIsNotOlderThanTheFetchResponse() {
        RpcChannel channel = connect(LEADER);
        send(channel, LEADER, 11, fetch(-1, 0, WAIT_MS));
        send(channel, LEADER, 5, offsetAt(-1, -1, 1));
        assertThat(answers).isEmpty();
        append(1);
        assertThat(answers).containsExactly("NONE, records, high watermark 1", "NONE, offset 1, []");
    }

    @Test
    void requestsWithTheDebuggingReplicaIdMayReadFromFollowers() {
        append(3);
        for (int broker : new int[] {LEADER, FOLLOWER}) {
            for (int version : new int[] {4, 11, 12}) {
                assertThat(answer(broker, version, fetch(ANY_REPLICA, 0, 0)))
                        .isEqualTo("NONE, records, high watermark 3");
            }
            assertThat(answer(broker, 5, offsetAt(ANY_REPLICA, -1, 1))).isEqualTo("NONE, offset 3, []");
            assertThat(answer(broker, 5, offsetAt(ANY_REPLICA, -2, 1))).isEqualTo("NONE, offset 0, []");
        }
        assertThat(answer(FOLLOWER, 5, offsetAt(-1, -1, 1))).isEqualTo("NOT_LEADER_OR_FOLLOWER, offset -1, []");
    }

    @Test
    void aRefusedFetchReturnsAnErrorInEveryVersion() {
        assertThat(answer(LEADER, 4, fetch(-3, 0, 0))).isEqualTo("INVALID_REQUEST, nothing, high watermark -1");
    }

    @Test
    void listsSegmentStartsForListOffsetsVersionZero() {
        append(3);
        long nowMs = cluster.scheduler.clock().wallMs();
        assertThat(answer(LEADER, 0, offsetAt(-1, -1, 10))).isEqualTo("NONE, offset -1, [3, 0]");
        assertThat(answer(LEADER, 0, offsetAt(-1, -1, 1))).isEqualTo("NONE, offset -1, [3]");
        assertThat(answer(LEADER, 0, offsetAt(-1, -2, 1))).isEqualTo("NONE, offset -1, [0]");
        assertThat(answer(LEADER, 0, offsetAt(-1, nowMs - 500, 10))).isEqualTo("NONE, offset -1, [0]");
        assertThat(answer(LEADER, 0, offsetAt(-1, nowMs - 5_000, 10))).isEqualTo("NONE, offset -1, []");
        assertThat(answer(FOLLOWER, 0, offsetAt(-1, -1, 1))).isEqualTo("NOT_LEADER_OR_FOLLOWER, offset -1, []");
    }
}
