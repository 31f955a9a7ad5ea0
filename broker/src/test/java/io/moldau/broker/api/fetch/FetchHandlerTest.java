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
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.ReplicaState;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.wire.WireWriter;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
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
