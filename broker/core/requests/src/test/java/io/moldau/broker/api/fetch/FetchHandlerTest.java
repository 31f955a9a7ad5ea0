package io.moldau.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.ServedHandlers;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.ReadRequest;
import io.moldau.broker.partition.ReadResult;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchRequest.ReplicaState;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FetchHandlerTest {

    private static final int FOLLOWER = 2;
    private static final int UNKNOWN_SESSION = 1;

    private final PartitionFixture broker = new PartitionFixture(1);

    /** The result for a follower that connects through the listener PLAINTEXT. */
    private ErrorCode fetchAsFollower(Map<String, String> properties) {
        Map<String, String> all = new HashMap<>(Map.of(
                "listeners", "PLAINTEXT://localhost:0,BROKERS://localhost:0",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT"));
        all.putAll(properties);
        FetchSessionCache sessions = new FetchSessionCache(
                List.of(broker.controllerLoop), 1, 1 << 20, broker.scheduler.clock(), new SplittableRandom(1));
        ServedHandlers served = new ServedHandlers(
                broker.scheduler,
                new FetchHandler(
                        broker.partitions(),
                        sessions,
                        () -> MetadataImage.EMPTY,
                        broker.leaderQuota,
                        BrokerConfig.of(all).network(),
                        broker.scheduler.background(),
                        broker.scheduler.background()));
        FetchRequest request = FetchRequest.builder()
                .replicaState(new ReplicaState(FOLLOWER, -1))
                .sessionId(UNKNOWN_SESSION)
                .sessionEpoch(1)
                .build();
        return ErrorCode.of(served.ask(request, FetchResponse.class).response().errorCode());
    }

    /**
     * During a rolling restart that changes inter.broker.listener.name, followers use the old listener and the new one.
     */
    @Test
    void followersMayUseEveryInterBrokerListener() {
        assertThat(fetchAsFollower(Map.of("inter.broker.listener.name", "BROKERS")))
                .isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        assertThat(fetchAsFollower(Map.of("inter.broker.listener.name", "PLAINTEXT")))
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(fetchAsFollower(
                        Map.of("inter.broker.listener.name", "BROKERS", "control.plane.listener.name", "PLAINTEXT")))
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
    }

    private final FetchSessionCache ownSessions = new FetchSessionCache(
            List.of(broker.controllerLoop), 10, 1 << 26, broker.scheduler.clock(), new SplittableRandom(1));

    private ServedHandlers served() {
        var handler = new FetchHandler(
                broker.partitions(),
                ownSessions,
                () -> MetadataImage.EMPTY,
                broker.leaderQuota,
                BrokerConfig.of(Map.of()).network(),
                broker.scheduler.background(),
                broker.scheduler.background());
        return new ServedHandlers(broker.scheduler, broker.controllerLoop, Identity.ANONYMOUS, null, List.of(handler));
    }

    private static FetchRequest firstOfSession(int partitions) {
        return FetchRequest.builder()
                .maxWaitMs(500)
                .minBytes(1)
                .sessionEpoch(0)
                .topics(List.of(FetchTopic.builder()
                        .topic("topic")
                        .partitions(IntStream.range(0, partitions)
                                .mapToObj(index -> FetchPartition.builder()
                                        .partition(index)
                                        .partitionMaxBytes(1_000)
                                        .build())
                                .toList())
                        .build()))
                .build();
    }

    /** A follower gives up such a fetch for each topic that is created, and each session has all its partitions. */
    @Test
    void aSessionEndsIfItsClientLeavesBeforeItLearnsTheId() {
        broker.lead(PartitionFixture.ZERO);
        ServedHandlers served = served();
        served.ask(firstOfSession(1), 12, FetchResponse.class);
        assertThat(ownSessions.metrics().get(FetchMetric.SESSIONS)).isOne();

        served.disconnect();

        assertThat(ownSessions.metrics().get(FetchMetric.SESSIONS)).isZero();
    }

    @Test
    void aRestartedFollowerEndsOnlyItsOwnEarlierSessions() {
        ServedHandlers served = served();
        List<Long> sessions = new ArrayList<>();

        for (int[] follower : new int[][] {{2, 7}, {2, 7}, {3, 8}, {4, -1}, {4, -1}, {2, 9}, {2, 7}}) {
            FetchRequest first = FetchRequest.builder()
                    .replicaState(new ReplicaState(follower[0], follower[1]))
                    .sessionEpoch(0)
                    .build();
            served.ask(first, FetchResponse.class);
            sessions.add(ownSessions.metrics().get(FetchMetric.SESSIONS));
        }

        assertThat(sessions).containsExactly(1L, 2L, 3L, 4L, 5L, 4L, 5L);
    }

    @Test
    void aResponseKeepsALimitedNumberOfFilesOpen() {
        int partitions = ShardFetch.MAX_SLICES + 5;
        for (int index = 0; index < partitions; index++) {
            var partition = new TopicPartition("topic", index);
            broker.lead(partition);
            broker.append(partition, Batches.of(1, 1_000), 1, 0);
        }
        ServedHandlers served = served();

        FetchResponse first =
                served.ask(firstOfSession(partitions), 12, FetchResponse.class).response();
        FetchResponse second = served.ask(
                        FetchRequest.builder()
                                .sessionId(first.sessionId())
                                .sessionEpoch(1)
                                .build(),
                        12,
                        FetchResponse.class)
                .response();

        assertThat(withRecords(first)).hasSize(ShardFetch.MAX_SLICES).doesNotContain(partitions - 1);
        assertThat(withRecords(second)).contains(partitions - 5, partitions - 1);
    }

    private static List<Integer> withRecords(FetchResponse response) {
        return response.responses().get(0).partitions().stream()
                .filter(data -> data.records() != null && data.records().sizeInBytes() > 0)
                .map(data -> data.partitionIndex())
                .toList();
    }

    private LogSlice read() {
        ReadResult result = broker.on(
                PartitionFixture.ZERO,
                shard -> shard.require(PartitionFixture.ZERO).reads().read(new ReadRequest(0, -1, -1, 1 << 20, true)));
        return result.slice();
    }

    /** Closing a slice twice would close the file while others read it. */
    @Test
    void recordsAreReleasedOnceWhetherWrittenOrNot() {
        broker.lead(PartitionFixture.ZERO);
        broker.append(PartitionFixture.ZERO, Batches.of(1, 1_000), 1, 0);
        FileRecords dropped = new FileRecords(read());
        dropped.release();
        dropped.release();

        FileRecords written = new FileRecords(read());
        WireWriter out = new WireWriter(UnpooledByteBufAllocator.DEFAULT, 10);
        written.writeTo(out);
        written.release();
        out.release();

        LogSlice stillReadable = read();
        assertThat(stillReadable.isEmpty()).isFalse();
        stillReadable.close();
    }
}
