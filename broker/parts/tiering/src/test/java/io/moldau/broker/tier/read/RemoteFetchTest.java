package io.moldau.broker.tier.read;

import static io.moldau.broker.tier.read.ReadingBroker.BATCH_BYTES;
import static io.moldau.broker.tier.read.ReadingBroker.WAIT_MS;
import static io.moldau.broker.tier.read.ReadingBroker.fetch;
import static io.moldau.broker.tier.read.ReadingBroker.id;
import static io.moldau.broker.tier.read.ReadingBroker.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Messages;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.partition.ReadResult;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers read what only the bucket has. Times are those of the simulated clock. */
@NullUnmarked
class RemoteFetchTest {
    private static final int ALL = 1 << 20;
    private static final int REQUEST_MS = 30;

    /** The fake store sends an object in three parts. */
    private static final int DOWNLOAD_MS = 3 * REQUEST_MS;

    private final ReadingBroker broker = new ReadingBroker();
    private final SimObjectStore bucket = broker.bucket;

    private void tiered(int partitions, int... batches) {
        broker.start(partitions);
        IntStream.range(0, partitions).forEach(partition -> broker.segments(partition, batches));
        broker.tier(partitions);
    }

    private long durationMs(Runnable work) {
        long startMs = broker.timeline.nowMs();
        work.run();
        return broker.timeline.nowMs() - startMs;
    }

    private static ErrorCode error(PartitionData data) {
        return ErrorCode.of(data.errorCode());
    }

    private void assertWaitsInVain(long offset) {
        assertThat(durationMs(() -> {
                    PartitionData data = broker.read(offset);
                    assertThat(error(data)).isEqualTo(ErrorCode.NONE);
                    assertThat(offsets(data)).isEmpty();
                }))
                .isGreaterThanOrEqualTo(WAIT_MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50_000, ALL})
    void aConsumerGetsEachRecordOfBothTiersOnceAndEachByteIsDownloadedOnce(int maxBytes) {
        tiered(1, 30, 1, 2, 17);
        broker.append(0, Batches.of(3, 1));

        broker.consume(maxBytes, 0);

        long stored = broker.objects(".log").stream()
                .mapToLong(key -> bucket.bytes(key).length)
                .sum();
        assertThat(broker.readers.counters().get(CacheMetric.DOWNLOADED_BYTES)).isBetween(stored, stored + 200);
        assertThat(bucket.count(Kind.DOWNLOAD)).isGreaterThan(10);
    }

    @Test
    void aReadBeginsAtAnyOffsetOfAnyPage() {
        broker.start(1);
        for (int i = 0; i < 120; i++) {
            broker.append(0, Batches.of(1, 1));
            broker.roll(0);
        }
        broker.segments(0, 20);
        broker.tier(1);

        assertThat(broker.objects(".json")).hasSize(2);
        for (long offset = 139; offset >= 0; offset--) {
            assertThat(offsets(broker.read(offset))).startsWith(offset);
        }
    }

    @Test
    void kafkaFault2_allPartitionsLoadAtOnceAndTheLimitsHold() {
        tiered(12, 3);
        bucket.slow(REQUEST_MS);
        long[] starts = new long[12];

        assertThat(durationMs(() -> broker.await(fetch(ALL, starts)))).isEqualTo(REQUEST_MS + DOWNLOAD_MS);
        assertThat(bucket.count(Kind.DOWNLOAD)).isEqualTo(12);
        broker.timeline.advance(REQUEST_MS);

        assertThat(broker.await(fetch(ALL, starts)))
                .allSatisfy(data -> assertThat(offsets(data)).hasSize(3));
        List<PartitionData> limited = broker.await(fetch(45_000, starts).maxBytes(100_000));
        assertThat(limited)
                .allSatisfy(data -> assertThat(data.records().sizeInBytes()).isLessThanOrEqualTo(45_000));
        assertThat(limited.stream()
                        .mapToInt(data -> data.records().sizeInBytes())
                        .sum())
                .isBetween(80_000, 100_000);
    }

    @Test
    void kafkaFault3_aReadThatOutlastsItsFetchIsNotBegunAgain() {
        tiered(1, 3);
        bucket.slow(3 * WAIT_MS);

        assertWaitsInVain(0);
        broker.consume(ALL, 0);

        assertThat(bucket.count(Kind.GET)).isOne();
        assertThat(bucket.count(Kind.DOWNLOAD)).isOne();
    }

    @Test
    void kafkaFault4_theFirstReadAfterAStartNeedsNoReplay() {
        tiered(1, IntStream.generate(() -> 1).limit(40).toArray());
        broker.consume(ALL, 0);
        assertThat(broker.chunkFiles()).hasSize(40);

        broker.restart(1, true);
        assertThat(broker.chunkFiles()).isEmpty();
        bucket.forgetRequests();

        assertThat(offsets(broker.read(39))).containsExactly(39L);
        assertThat(bucket.requests()).map(BucketRequest::kind).containsExactly(Kind.GET, Kind.DOWNLOAD);
    }

    @ParameterizedTest
    @CsvSource({"1,160", "8,20", "40,4"})
    void aSequentialReaderWaitsForFewOfItsChunks(int segments, int batches) {
        tiered(1, IntStream.generate(() -> batches).limit(segments).toArray());
        bucket.slow(REQUEST_MS);

        long ms = durationMs(() -> broker.consume(ALL, 0));

        assertThat(ms).isLessThan(DOWNLOAD_MS * bucket.count(Kind.DOWNLOAD) / 3);
    }

    @Test
    void aStoreThatHangsDelaysNoLocalPartition() {
        tiered(2, 3);
        broker.append(1, Batches.of(1, 1));
        bucket.inject(BucketFault.HELD);

        assertThat(durationMs(() -> assertThat(broker.await(fetch(ALL, 0, 3)))
                        .map(ReadingBroker::offsets)
                        .containsExactly(List.of(), List.of(3L))))
                .isZero();

        bucket.heal();
        broker.timeline.advance(100);
        // The local partition could fill the response.
        assertThat(broker.await(fetch(ALL, 0, 3).maxBytes(1)))
                .map(ReadingBroker::offsets)
                .containsExactly(List.of(0L), List.of());
    }

    @Test
    void theEndOfAChunkDoesNotWaitForMinBytes() {
        tiered(1, 20);

        assertThat(durationMs(() -> assertThat(offsets(
                                broker.await(fetch(ALL, 0).minBytes(ALL)).get(0)))
                        .startsWith(0L)))
                .isZero();
    }

    @Test
    void aFailingStoreIsAskedRarelyAndTheConsumerKeepsItsPosition() {
        tiered(1, 3);
        bucket.inject(BucketFault.FAILING);

        for (int i = 0; i < 20; i++) {
            assertWaitsInVain(0);
        }

        assertThat(bucket.count(Kind.GET)).isBetween(3L, 12L);
        assertThat(broker.log(0).tier().records().failure()).contains("topic-0");
        bucket.heal();
        broker.consume(ALL, 0);
        assertThat(broker.log(0).tier().records().failure()).isNull();
    }

    @Test
    void aBrokerWithoutItsBucketRefusesAfterTheWait() {
        tiered(1, 3);
        broker.restart(1, false);

        assertThat(durationMs(() -> assertThat(error(broker.read(0))).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR)))
                .isGreaterThanOrEqualTo(WAIT_MS);
    }

    @Test
    void aFollowerServesConsumersAndALeaderSendsFollowersToTheBucket() {
        tiered(1, 3);
        ReadResult moved = broker.partitions.fetchAs(9, id(0), 1, -1);
        assertThat(moved.error()).isEqualTo(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE);
        assertThat(List.of(moved.logStartOffset(), moved.highWatermark())).containsExactly(0L, 3L);

        broker.elect(9, List.of(9, 1));

        assertThat(offsets(broker.read(0))).containsExactly(0L, 1L, 2L);
    }

    @Test
    void manyReadersTakeTurnsInASmallCache() {
        broker.keys.put(ChunkCache.SIZE, "500000");
        tiered(16, 12);
        bucket.slow(REQUEST_MS);
        broker.timeline.afterEachEvent(
                () -> assertThat(broker.readers.counters().get(CacheMetric.SIZE_BYTES))
                        .isLessThanOrEqualTo(500_000));

        broker.consume(1, new long[16]);

        assertThat(broker.readers.counters().get(CacheMetric.DOWNLOADED_BYTES))
                .isLessThan(16L * 12 * BATCH_BYTES * 11 / 10);
        assertThat(broker.chunkFiles()).hasSizeLessThanOrEqualTo(6);
    }

    @Test
    void chunksAheadDoNotEvictThoseOfSlowReaders() {
        broker.keys.put(ChunkCache.SIZE, "1100000");
        tiered(4, 40);

        for (long offset = 0; offset < 40; offset++) {
            long[] at = {offset, offset, offset, offset};
            broker.await(fetch(BATCH_BYTES + 1_000, at));
            broker.timeline.advance(5_000);
        }

        assertThat(bucket.count(Kind.DOWNLOAD)).isEqualTo(4 * 10);
    }

    @Test
    void unusedChunksLeaveTheDisk() {
        tiered(1, 3);
        broker.read(0);
        assertThat(broker.chunkFiles()).hasSize(1);

        broker.timeline.advance(600_000);

        assertThat(broker.chunkFiles()).isEmpty();
    }

    @Test
    void aBatchMayBeLargerThanTheCache() {
        broker.keys.put(ChunkCache.SIZE, "1024");
        tiered(3, 9, 1);

        broker.consume(1, 0, 0, 0);

        assertThat(broker.chunkFiles()).hasSize(2);
    }

    @Test
    void aFullOrFailingCacheLeavesTheDirectoryOnline() {
        tiered(1, 3, 3);
        broker.partitions.disk.limitSpace(10_000);
        assertWaitsInVain(0);
        broker.partitions.disk.limitSpace(Long.MAX_VALUE / 2);
        broker.partitions.disk.fail(SimDisk.Operation.WRITE, ".chunk");
        assertWaitsInVain(0);
        assertThat(broker.chunkFiles()).isEmpty();
        broker.partitions.disk.heal();
        broker.consume(ALL, 0);

        broker.chunkFiles().forEach(broker.partitions.disk::remove);

        broker.consume(ALL, 0);
        assertThat(broker.log(0).dir().isOnline()).isTrue();
    }

    @Test
    void noLoopWaitsForAChunkThatThePageCacheHasLost() {
        tiered(1, 3);
        broker.read(0);
        broker.timeline.advance(60_000);
        List<Boolean> onLoop = new ArrayList<>();
        broker.partitions.disk.evict(".chunk", path -> onLoop.add(broker.timeline.isOnALoop()));

        assertThat(offsets(broker.read(1))).containsExactly(1L, 2L);

        assertThat(onLoop).containsOnly(false);
    }

    @Test
    void downloadsKeepToTheRate() {
        broker.keys.put(Download.RATE, "100000");
        tiered(1, 20);

        assertThat(durationMs(() -> broker.consume(ALL, 0))).isBetween(4_000L, 4_500L);
    }

    @Test
    void aManifestThatLacksNewSegmentsIsReadAgain() {
        tiered(1, 3);
        broker.consume(ALL, 0);
        broker.segments(0, 2);
        broker.tier(1);

        assertThat(offsets(broker.read(3))).containsExactly(3L, 4L);
    }

    @Test
    void theRecordsOfAnotherHistoryAreNotServed() {
        tiered(1, 3);
        String key = broker.objects("manifest.json").get(0);
        byte[] own = bucket.bytes(key);
        Manifest manifest = BucketJson.read(key, own, Manifest.class, Manifest.VERSION);
        bucket.put(key, BucketJson.write(manifest.withOffsets(0, 3, List.of(new EpochStart(4, 0)))));

        assertWaitsInVain(0);

        bucket.put(key, own);
        broker.consume(ALL, 0);
    }

    @Test
    void deletedRecordsOfARemoteSegmentAreOutOfRange() {
        tiered(1, 20);
        broker.read(0);

        broker.run(0, log -> log.advanceLogStartOffset(2));

        assertThat(error(broker.read(1))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(broker.read(2).logStartOffset()).isEqualTo(2);
        broker.consume(ALL, 2);
    }

    @Test
    void aTransactionIsAbortedInEverySegmentThatHasItsRecords() {
        broker.start(1);
        broker.append(0, Batches.inTransaction(1, 7, 0, 0));
        broker.roll(0);
        broker.append(0, Batches.inTransaction(1, 7, 0, 1));
        broker.roll(0);
        broker.append(0, Batches.marker(ControlRecord.Type.ABORT, 7, 0, 0));
        broker.append(0, Batches.inTransaction(1, 7, 0, 2));
        broker.append(0, Batches.marker(ControlRecord.Type.COMMIT, 7, 0, 0));
        broker.roll(0);
        broker.tier(1);

        assertThat(LongStream.range(0, 4)
                        .mapToObj(
                                offset -> broker
                                        .await(fetch(ALL, offset).isolationLevel((byte) 1))
                                        .get(0)
                                        .abortedTransactions()
                                        .stream()
                                        .map(each -> each.producerId() + " from " + each.firstOffset())
                                        .toList()))
                .containsExactly(List.of("7 from 0"), List.of("7 from 0"), List.of("7 from 0"), List.of());
    }

    @ParameterizedTest
    @CsvSource({"0,0", "3,1"})
    void anOldConsumerGetsMessagesAndPassesMarkers(int version, int format) {
        broker.start(1);
        broker.append(0, Batches.inTransaction(1, 7, 0, 0));
        broker.roll(0);
        broker.append(0, Batches.marker(ControlRecord.Type.COMMIT, 7, 0, 0));
        broker.roll(0);
        broker.tier(1);
        broker.append(0, Batches.of(1, 1));

        PartitionData first = broker.await(fetch(ALL, 0), version).get(0);

        assertThat(Messages.kinds(ReadingBroker.bytes(first))).containsExactly(format + " none");
        assertThat(offsets(broker.await(fetch(ALL, 1), version).get(0))).containsExactly(2L);
    }

    @Test
    void aChangedProducerInTheIndexOfAbortedTransactionsIsDamage() {
        broker.start(1);
        broker.append(0, Batches.inTransaction(1, 7, 0, 0));
        broker.append(0, Batches.marker(ControlRecord.Type.ABORT, 7, 0, 0));
        broker.roll(0);
        broker.tier(1);
        String key = broker.objects(".txnindex").get(0);
        byte[] damaged = bucket.bytes(key).clone();
        damaged[9] ^= 4;
        bucket.put(key, damaged);

        assertThat(error(broker.read(0))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @Test
    void aMissingIndexCostsOnlyTime() {
        tiered(1, 20);
        broker.objects(".index").forEach(bucket::remove);

        broker.consume(ALL, 5);
    }

    @Test
    void aMissingSegmentIsNotSkipped() {
        tiered(1, 2, 2);
        bucket.remove(broker.objects(".log").get(0));

        assertWaitsInVain(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 12})
    void swappedSegmentsAreDamage(int batches) {
        tiered(1, batches, batches);
        List<String> logs = broker.objects(".log");
        byte[] first = bucket.bytes(logs.get(0));
        bucket.put(logs.get(0), bucket.bytes(logs.get(1)));
        bucket.put(logs.get(1), first);

        assertThat(error(broker.read(0))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
        assertThat(error(broker.read(2L * batches - 1))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    /** Batches 0 to 3, 4 to 7 and 8 to 11 are chunks. Byte 7 ends the offset, 11 the length, and 100 is in the value. */
    @ParameterizedTest
    @CsvSource({
        "0,7,1", "2,7,1", "2,7,-1", "3,7,1", "4,7,1", "4,7,-1", "7,7,1", "11,7,1", "11,7,-1", "5,11,1", "7,11,1",
        "5,100,1"
    })
    void aChangedByteStopsAConsumerBeforeItsBatch(int batch, int at, int change) {
        tiered(1, 12);
        String key = broker.objects(".log").get(0);
        byte[] whole = bucket.bytes(key);
        byte[] damaged = whole.clone();
        damaged[batch * (whole.length / 12) + at] += (byte) change;
        bucket.put(key, damaged);

        assertThat(error(broker.read(batch))).isEqualTo(ErrorCode.CORRUPT_MESSAGE);

        bucket.put(key, whole);
        broker.timeline.advance(10_000);
        broker.consume(ALL, 0);
    }
}
