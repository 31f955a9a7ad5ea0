package io.moldau.broker.replication;

import static io.moldau.broker.partition.PartitionFixture.ONE;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.log.Batches;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.quota.ReplicationQuota;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.config.ThrottleConfig;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.EpochEndOffset;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.client.FakeBroker;
import io.moldau.protocol.transport.client.FakeBroker.Received;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower, broker 1, whose leader, broker 2, sends the responses that the test chooses. */
class ReplicaFetcherTest {

    private static final int FOLLOWER = 1;
    private static final int LEADER = 2;
    private static final List<Integer> BOTH = List.of(FOLLOWER, LEADER);
    private static final int SESSION = 77;

    private final Timeline scheduler = new Timeline();
    private final SimTransport transport = new SimTransport(scheduler);
    private final FakeBroker leader = new FakeBroker(transport);
    private final ReplicationQuota quota =
            new ReplicationQuota(scheduler.clock(), BrokerConfig.of(Map.of()).throttle());
    private final FetcherMetrics metrics = new FetcherMetrics();
    private final PartitionFixture follower;
    private boolean hasTopicIds = true;

    ReplicaFetcherTest() {
        offer(17);
        FetcherPorts ports = new FetcherPorts(
                FOLLOWER,
                () -> 500,
                BrokerConfig.of(Map.of("broker.id", "1")).replication(),
                id -> new HostPort("localhost", leader.port()),
                transport,
                ClientSecurity.PLAINTEXT,
                scheduler.clock(),
                new SplittableRandom(1),
                quota,
                suspect -> {},
                metrics,
                () -> hasTopicIds);
        follower = new PartitionFixture(scheduler, FOLLOWER, 1, loop -> new LeaderFetchers(ports, loop, 0));
    }

    private void offer(int highestFetch) {
        leader.on(ApiKey.FETCH, 4, highestFetch, (request, header) -> null);
    }

    private void follow(TopicPartition id, Uuid topicId, int epoch) {
        assertThat(follower.follow(id, topicId, epoch, LEADER, List.of(LEADER), BOTH))
                .isEqualTo(ErrorCode.NONE);
    }

    private List<Received> fetches() {
        return leader.received(ApiKey.FETCH);
    }

    private Received lastFetch() {
        return fetches().get(fetches().size() - 1);
    }

    private FetchRequest lastRequest() {
        return (FetchRequest) lastFetch().request();
    }

    private List<FetchPartition> requested() {
        return lastRequest().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private List<Integer> requestedPartitions() {
        return requested().stream().map(FetchPartition::partition).toList();
    }

    private void answer(int session, PartitionData... partitions) {
        Received request = lastFetch();
        FetchResponse response = FetchResponse.builder()
                .sessionId(session)
                .responses(
                        partitions.length == 0
                                ? List.of()
                                : List.of(new FetchableTopicResponse(ZERO.topic(), TOPIC_ID, List.of(partitions))))
                .build();
        transportLoop(request, () -> FakeBroker.answer(request, response));
    }

    private void answer(ErrorCode error) {
        Received request = lastFetch();
        transportLoop(
                request,
                () -> FakeBroker.answer(
                        request, FetchResponse.builder().errorCode(error.code()).build()));
    }

    private void transportLoop(Received request, Runnable action) {
        request.connection().loop().execute(action);
        scheduler.runReady();
    }

    private PartitionData.Builder data(TopicPartition id) {
        return PartitionData.builder()
                .partitionIndex(id.partition())
                .highWatermark(0)
                .logStartOffset(0)
                .records(MemoryRecords.EMPTY);
    }

    private PartitionData failed(TopicPartition id, ErrorCode error) {
        return data(id).errorCode(error.code()).build();
    }

    private PartitionData records(TopicPartition id, long baseOffset, int count, int epoch) {
        return data(id).records(batch(baseOffset, count, epoch))
                .highWatermark(baseOffset + count)
                .build();
    }

    private MemoryRecords batch(long baseOffset, int count, int epoch) {
        RecordBatch batch = Batches.of(count, scheduler.clock().wallMs());
        batch.setBaseOffset(baseOffset);
        batch.setPartitionLeaderEpoch(epoch);
        return new MemoryRecords(Unpooled.wrappedBuffer(PartitionFixture.bytes(batch)));
    }

    private long end(TopicPartition id) {
        return follower.find(id).log().endOffset();
    }

    @Test
    void countsRequestsAndBytesOfEachLeader() {
        follow(ZERO, TOPIC_ID, 3);
        scheduler.advance(20);
        assertThat(metrics.followed()).isEqualTo(Map.of(ZERO, LEADER));
        answer(SESSION, records(ZERO, 0, 2, 3));
        answer(SESSION);
        Counters<FetcherMetric> counted =
                Objects.requireNonNull(metrics.byLeader().get(LEADER));
        assertThat(counted.get(FetcherMetric.REQUESTS)).isEqualTo(2);
        assertThat(counted.get(FetcherMetric.BYTES))
                .isEqualTo(follower.find(ZERO).log().sizeInBytes());

        follower.stop(ZERO, 4, false);
        assertThat(metrics.followed()).isEmpty();
        assertThat(metrics.byLeader()).isEmpty();
    }

    @Test
    void requestsContainOnlyChangedPartitions() {
        follow(ZERO, TOPIC_ID, 3);
        follow(ONE, TOPIC_ID, 3);
        scheduler.advance(20);
        assertThat(lastRequest().sessionEpoch()).isZero();
        assertThat(requestedPartitions()).containsExactlyInAnyOrder(0, 1);
        assertThat(lastFetch().header().apiVersion()).isEqualTo((short) 17);
        assertThat(lastRequest().replicaState().replicaId()).isEqualTo(FOLLOWER);
        assertThat(lastRequest().replicaState().replicaEpoch()).isEqualTo(500);
        assertThat(lastRequest().topics().get(0).topicId()).isEqualTo(TOPIC_ID);

        answer(SESSION, records(ONE, 0, 2, 3));
        assertThat(lastRequest().sessionId()).isEqualTo(SESSION);
        assertThat(lastRequest().sessionEpoch()).isOne();
        assertThat(requested())
                .extracting(FetchPartition::partition, FetchPartition::fetchOffset, FetchPartition::lastFetchedEpoch)
                .containsExactly(tuple(1, 2L, 3));
        answer(SESSION);
        assertThat(lastRequest().sessionEpoch()).isEqualTo(2);
        assertThat(requestedPartitions()).isEmpty();

        follower.stop(ONE, 3, false);
        answer(SESSION);
        assertThat(lastRequest().forgottenTopicsData().get(0).partitions()).containsExactly(1);
    }

    @Test
    void aLargeSessionTakesFurtherReplicasWithoutAFullRequest() {
        for (int i = 0; i < ReplicaFetcher.LARGE_SESSION; i++) {
            follow(new TopicPartition(ZERO.topic(), i), TOPIC_ID, 0);
        }
        scheduler.advance(20);
        answer(SESSION);

        follow(new TopicPartition(ZERO.topic(), ReplicaFetcher.LARGE_SESSION), TOPIC_ID, 0);
        scheduler.advance(20);
        answer(SESSION);

        assertThat(lastRequest().sessionEpoch()).isEqualTo(2);
        assertThat(requestedPartitions()).containsExactly(ReplicaFetcher.LARGE_SESSION);

        scheduler.advance(2_000);
        answer(SESSION);
        assertThat(lastRequest().maxWaitMs()).as("once no more replicas come").isEqualTo(500);
    }

    @Test
    void aSessionErrorStartsANewSessionAndEndsTheOldOne() {
        follow(ZERO, TOPIC_ID, 0);
        answer(SESSION);
        answer(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        assertThat(lastRequest().sessionEpoch()).isZero();
        assertThat(lastRequest().sessionId()).isEqualTo(SESSION);
        assertThat(requestedPartitions()).containsExactly(0);
    }

    @Test
    void withoutASessionEveryRequestIsFull() {
        follow(ZERO, TOPIC_ID, 0);
        answer(0);
        assertThat(lastRequest().sessionEpoch()).isZero();
        assertThat(requestedPartitions()).containsExactly(0);
        answer(0, records(ZERO, 0, 1, 0));
        assertThat(requested().get(0).fetchOffset()).isOne();
    }

    @Test
    void aLeaderThatRefusesEveryRequestIsRetriedWithBackoff() {
        follow(ZERO, TOPIC_ID, 0);
        int before = fetches().size();
        for (int i = 0; i < 5; i++) {
            answer(ErrorCode.UNKNOWN_SERVER_ERROR);
            assertThat(fetches()).hasSize(before + i);
            scheduler.advance(2_000);
            assertThat(fetches()).hasSize(before + i + 1);
        }
    }

    @Test
    void topicsWithoutIdsAreFetchedByName() {
        follow(ZERO, Uuid.ZERO, 0);
        assertThat(lastFetch().header().apiVersion()).isEqualTo((short) 12);
        assertThat(lastRequest().replicaId()).isEqualTo(FOLLOWER);
        assertThat(lastRequest().topics().get(0).topic()).isEqualTo(ZERO.topic());
        answer(SESSION, records(ZERO, 0, 1, 0));
        assertThat(end(ZERO)).isOne();
    }

    @Test
    void anOlderLeaderGetsRequestsInItsOwnVersion() {
        offer(13);
        follow(ZERO, TOPIC_ID, 0);
        assertThat(lastFetch().header().apiVersion()).isEqualTo((short) 13);
        assertThat(lastRequest().replicaId()).isEqualTo(FOLLOWER);
    }

    @Test
    void anErrorOfOnePartitionDoesNotDelayOthers() {
        follow(ZERO, TOPIC_ID, 0);
        follow(ONE, TOPIC_ID, 0);
        scheduler.advance(20);
        answer(SESSION, failed(ZERO, ErrorCode.NOT_LEADER_OR_FOLLOWER), records(ONE, 0, 1, 0));
        assertThat(lastRequest().forgottenTopicsData().get(0).partitions()).containsExactly(0);
        assertThat(requestedPartitions()).containsExactly(1);
        assertThat(lastRequest().maxWaitMs()).as("until partition 0 is retried").isBetween(1, 30);
        scheduler.advance(40);
        answer(SESSION);
        assertThat(requestedPartitions()).containsExactly(0);
        assertThat(lastRequest().maxWaitMs()).isEqualTo(500);
    }

    @Test
    void aFencedReplicaWaitsForTheController() {
        follow(ZERO, TOPIC_ID, 3);
        answer(SESSION, failed(ZERO, ErrorCode.FENCED_LEADER_EPOCH));
        int before = fetches().size();
        scheduler.advance(10_000);
        assertThat(fetches()).hasSize(before);
        follow(ZERO, TOPIC_ID, 4);
        assertThat(requested().get(0).currentLeaderEpoch()).isEqualTo(4);
    }

    @Test
    void aResponseToAnEarlierLeaderEpochIsIgnored() {
        follow(ZERO, TOPIC_ID, 3);
        Received request = lastFetch();
        follow(ZERO, TOPIC_ID, 4);
        FetchResponse late = FetchResponse.builder()
                .sessionId(SESSION)
                .responses(List.of(new FetchableTopicResponse(ZERO.topic(), TOPIC_ID, List.of(records(ZERO, 0, 5, 3)))))
                .build();
        transportLoop(request, () -> FakeBroker.answer(request, late));
        assertThat(end(ZERO)).isZero();
        assertThat(requested().get(0).currentLeaderEpoch()).isEqualTo(4);
    }

    @Test
    void batchesBeforeACorruptOneAreAppended() {
        follow(ZERO, TOPIC_ID, 1);
        ByteBuffer both = ByteBuffer.allocate(1000);
        both.put(batch(0, 1, 1).buffer().nioBuffer());
        both.put(batch(1, 1, 1).buffer().nioBuffer());
        both.flip();
        both.put(both.limit() - 1, (byte) ~both.get(both.limit() - 1));
        PartitionData damaged = data(ZERO)
                .records(new MemoryRecords(Unpooled.wrappedBuffer(both)))
                .build();
        answer(SESSION, damaged);
        assertThat(end(ZERO)).isOne();

        answer(SESSION, data(ZERO).records(batch(1, 1, 9)).build());
        assertThat(end(ZERO)).as("records of an epoch after the leader's").isOne();
        answer(SESSION);
        scheduler.advance(100);
        assertThat(requested().get(0).fetchOffset())
                .as("fetched again after the backoff")
                .isOne();
    }

    /** Records of formats 0 and 1 have no epoch, so the leader cannot say where the logs diverge. */
    @Test
    void aLogWithoutEpochsGivesWayToABatchThatSpansItsEnd() {
        follow(ZERO, TOPIC_ID, 1);
        answer(SESSION, data(ZERO).records(batch(0, 1, -1)).highWatermark(1).build());
        answer(SESSION, data(ZERO).records(batch(1, 1, -1)).highWatermark(1).build());
        answer(SESSION, data(ZERO).records(batch(1, 3, 1)).highWatermark(4).build());
        assertThat(end(ZERO)).isOne();
        answer(SESSION, data(ZERO).records(batch(1, 3, 1)).highWatermark(4).build());
        assertThat(end(ZERO)).isEqualTo(4);
    }

    @Test
    void theHighWatermarkFollowsTheLeadersAndNeverDecreases() {
        follow(ZERO, TOPIC_ID, 0);
        answer(SESSION, data(ZERO).records(batch(0, 2, 0)).highWatermark(10).build());
        assertThat(follower.find(ZERO).highWatermark()).isEqualTo(2);
        answer(SESSION, data(ZERO).highWatermark(1).build());
        assertThat(follower.find(ZERO).highWatermark()).isEqualTo(2);
    }

    /**
     * The log drops records that arrive before the truncation is on disk, and the leader would send them again at once.
     */
    @Test
    void aReplicaFetchesNothingWhileItsTruncationIsWritten() {
        follow(ZERO, TOPIC_ID, 1);
        answer(SESSION, records(ZERO, 0, 1, 1));
        answer(SESSION, data(ZERO).records(batch(1, 1, 1)).highWatermark(1).build());
        follow(ZERO, TOPIC_ID, 2);
        scheduler.advance(20);
        scheduler.delayBackground(3_000);
        answer(SESSION, data(ZERO).divergingEpoch(new EpochEndOffset(1, 1)).build());
        assertThat(requested()).extracting(FetchPartition::fetchOffset).containsExactly(1L);
        answer(SESSION, records(ZERO, 1, 2, 2));
        int before = fetches().size();
        assertThat(end(ZERO)).isOne();
        scheduler.advance(2_900);
        assertThat(fetches()).hasSize(before);
        scheduler.advance(100);
        assertThat(fetches()).hasSize(before + 1);
        answer(SESSION, records(ZERO, 1, 2, 2));
        assertThat(end(ZERO)).isEqualTo(3);
    }

    /** Retention may delete the leader's oldest records faster than a replica that waits could fetch them. */
    @Test
    void aReplicaBehindTheLeadersLogStartFetchesAtOnceFromThere() {
        long[] leaderStart = {0};
        leader.on(ApiKey.LIST_OFFSETS, 4, 9, (request, header) -> offset((ListOffsetsRequest) request, leaderStart[0]));
        follow(ZERO, TOPIC_ID, 1);
        scheduler.advance(20);
        for (int i = 0; i < 10; i++) {
            leaderStart[0] += 100;
            answer(SESSION, failed(ZERO, ErrorCode.OFFSET_OUT_OF_RANGE));
            scheduler.advance(20);
            assertThat(requested()).extracting(FetchPartition::fetchOffset).containsExactly(leaderStart[0]);
        }
        int before = fetches().size();
        answer(SESSION, failed(ZERO, ErrorCode.OFFSET_OUT_OF_RANGE));
        assertThat(fetches()).as("the leader refuses its own log start offset").hasSize(before);
    }

    @Test
    void underAControllerWithoutTopicIdsALogWithAnIdIsFetchedByName() {
        follow(ZERO, TOPIC_ID, 1);
        scheduler.advance(20);
        hasTopicIds = false;
        answer(SESSION);
        assertThat(lastFetch().header().apiVersion()).isEqualTo((short) 12);
        assertThat(lastRequest().topics().get(0).topic()).isEqualTo(ZERO.topic());
    }

    /** Kafka keeps no leader epochs for a topic with record format 0 or 1. */
    @ParameterizedTest
    @CsvSource({"1, 4", "2, 2"})
    void aLeaderWithoutEpochsIsFollowedFromWhatIsCertain(int epoch, long certain) {
        leader.on(ApiKey.LIST_OFFSETS, 4, 9, (request, header) -> offset((ListOffsetsRequest) request, 0));
        follow(ZERO, TOPIC_ID, 1);
        scheduler.advance(20);
        answer(SESSION, records(ZERO, 0, 2, 1));
        answer(SESSION, data(ZERO).records(batch(2, 2, 1)).highWatermark(2).build());
        if (epoch > 1) {
            follow(ZERO, TOPIC_ID, epoch);
        }
        for (int refusals = 0; refusals < 2; refusals++) {
            scheduler.advance(20);
            answer(SESSION, failed(ZERO, ErrorCode.OFFSET_OUT_OF_RANGE));
        }
        scheduler.advance(100);
        assertThat(requested())
                .extracting(FetchPartition::fetchOffset, FetchPartition::lastFetchedEpoch)
                .containsExactly(tuple(certain, -1));
    }

    private static ListOffsetsResponse offset(ListOffsetsRequest request, long leaderStart) {
        long timestamp = request.topics().get(0).partitions().get(0).timestamp();
        return ListOffsetsResponse.builder()
                .topics(List.of(new ListOffsetsTopicResponse(
                        ZERO.topic(),
                        List.of(ListOffsetsPartitionResponse.builder()
                                .partitionIndex(ZERO.partition())
                                .offset(timestamp == -2 ? leaderStart : 1_000_000)
                                .build()))))
                .build();
    }

    @Test
    void aReplicaStopsFetchingWhenItsDiskFails() {
        follow(ZERO, TOPIC_ID, 0);
        follower.disk.fail("write", new IOException("broken"));
        answer(SESSION, records(ZERO, 0, 1, 0));
        int before = fetches().size();
        scheduler.advance(10_000);
        assertThat(fetches()).hasSize(before);
    }

    @Test
    void aFetcherWithoutReplicasClosesItsConnection() {
        follow(ZERO, TOPIC_ID, 0);
        assertThat(transport.connections()).isOne();
        follower.stop(ZERO, 0, false);
        scheduler.runReady();
        assertThat(transport.connections()).isZero();
    }

    @Test
    void aLeaderThatClosesEveryConnectionIsReconnectedWithBackoff() {
        List<Received> before = new ArrayList<>(fetches());
        leader.on(ApiKey.FETCH, 4, 17, (request, header) -> {
            lastFetch().connection().close();
            return null;
        });
        follow(ZERO, TOPIC_ID, 0);
        scheduler.advance(10_000);
        assertThat(fetches().size() - before.size()).isBetween(8, 30);
    }

    private List<Integer> forgotten() {
        return lastRequest().forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private PartitionData behind(TopicPartition id, long baseOffset, long highWatermark) {
        return data(id).records(batch(baseOffset, 1, 0))
                .highWatermark(highWatermark)
                .build();
    }

    @Test
    void aThrottledReplicaThatIsBehindWaitsWhileTheQuotaIsExceeded() {
        follower.with("follower.replication.throttled.replicas", "0:" + FOLLOWER);
        int batchBytes = batch(0, 1, 0).sizeInBytes();
        quota.limitTo(batchBytes / 2);
        follow(ZERO, TOPIC_ID, 0);
        follow(ONE, TOPIC_ID, 0);
        scheduler.advance(20);

        answer(SESSION, behind(ZERO, 0, 9), behind(ONE, 0, 9));
        assertThat(end(ZERO)).isOne();
        assertThat(forgotten()).containsExactly(0);
        assertThat(requestedPartitions()).as("continues").containsExactly(1);

        int before = fetches().size();
        scheduler.advance(2_500);
        assertThat(fetches()).as("no request in a loop").hasSize(before);
        answer(SESSION);
        assertThat(requested())
                .extracting(FetchPartition::partition, FetchPartition::fetchOffset)
                .containsExactly(tuple(0, 1L));
    }

    @Test
    void aThrottledReplicaThatIsInSyncContinues() {
        follower.with("follower.replication.throttled.replicas", "*");
        quota.limitTo(1);
        follow(ZERO, TOPIC_ID, 0);
        answer(SESSION, behind(ZERO, 0, 1));
        assertThat(forgotten()).isEmpty();
        assertThat(requested()).extracting(FetchPartition::fetchOffset).containsExactly(1L);
    }

    @Test
    void withAllReplicasThrottledNoRequestIsSentUntilTheQuotaIsRemoved() {
        follower.with("follower.replication.throttled.replicas", "*");
        quota.limitTo(1);
        follow(ZERO, TOPIC_ID, 0);
        int before = fetches().size();
        answer(SESSION, behind(ZERO, 0, 9));
        scheduler.advance(5_000);
        assertThat(fetches()).hasSize(before);
        quota.limitTo(ThrottleConfig.UNLIMITED);
        scheduler.advance(1_000);
        assertThat(requested()).extracting(FetchPartition::fetchOffset).containsExactly(1L);
    }

    @Test
    void aThrottledReplicaCanBeStopped() {
        follower.with("follower.replication.throttled.replicas", "*");
        quota.limitTo(1);
        follow(ZERO, TOPIC_ID, 0);
        answer(SESSION, behind(ZERO, 0, 9));
        follower.stop(ZERO, 0, false);
        int before = fetches().size();
        scheduler.advance(60_000);
        assertThat(fetches()).hasSize(before);
        assertThat(transport.connections()).isZero();
    }
}
