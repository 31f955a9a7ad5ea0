package io.moldau.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.message.PlanScanRequest;
import io.moldau.protocol.message.PlanScanResponse;
import io.moldau.protocol.message.ScanStepRequest;
import io.moldau.protocol.message.ScanStepResponse;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.ScanOption;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ListOffsets and scans cover both tiers. */
class RemoteOffsetsTest {
    private final ReadingBroker broker = new ReadingBroker().start(2);

    private List<ListOffsetsPartitionResponse> ask(int version, int maxOffsets, long... timestamps) {
        var request = ListOffsetsRequest.builder()
                .replicaId(-1)
                .timeoutMs(300)
                .topics(List.of(new ListOffsetsTopic(
                        ReadingBroker.TOPIC,
                        IntStream.range(0, timestamps.length)
                                .mapToObj(i -> ListOffsetsPartition.builder()
                                        .partitionIndex(i)
                                        .timestamp(timestamps[i])
                                        .maxNumOffsets(maxOffsets)
                                        .build())
                                .toList())))
                .build();
        return broker.await(request, version, ListOffsetsResponse.class)
                .topics()
                .get(0)
                .partitions();
    }

    private static String text(ListOffsetsPartitionResponse found) {
        return found.errorCode() != 0
                ? ErrorCode.of(found.errorCode()).name()
                : found.offset() + " in " + found.leaderEpoch();
    }

    private String find(long timestamp) {
        return text(ask(11, 1, timestamp).get(0));
    }

    /** Partition 1 has the same records, and keeps them on the disk. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aSearchFindsWhatItFindsOnTheDisk(int seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 60; i++) {
            long timestamp = 1_000L + random.nextInt(40) + (seed % 2 == 0 ? i : -i);
            boolean small = random.nextInt(3) == 0;
            for (int partition = 0; partition < 2; partition++) {
                broker.append(partition, small ? Batches.of(3, timestamp) : Batches.ofSize(30_000, timestamp));
            }
            if (i < 50 && i % 16 == 15) {
                broker.roll(0);
                broker.tier(1);
            }
        }

        for (long start : new long[] {0, 1 + random.nextInt(20), 21 + random.nextInt(20)}) {
            broker.run(0, log -> log.advanceLogStartOffset(start));
            broker.run(1, log -> log.advanceLogStartOffset(start));
            for (long timestamp : LongStream.concat(LongStream.of(-3, 0), LongStream.range(940, 1_105))
                    .toArray()) {
                List<ListOffsetsPartitionResponse> both = ask(11, 1, timestamp, timestamp);
                assertThat(text(both.get(0)) + " at " + both.get(0).timestamp())
                        .as("%d from offset %d", timestamp, start)
                        .isEqualTo(text(both.get(1)) + " at " + both.get(1).timestamp());
            }
        }
        assertThat(broker.log(0).tier().hasRemoteRecords()).isTrue();
    }

    @Test
    void aSearchDownloadsLittleAndTrustsNoTimeIndex() {
        broker.segments(0, 40, 40);
        broker.tier(1);
        assertThat(find(1_000 + 10 * 70)).isEqualTo("70 in 0");
        assertThat(broker.bucket.count(Kind.DOWNLOAD)).isLessThanOrEqualTo(2);

        List<String> indexes = broker.objects(".timeindex");
        broker.bucket.put(indexes.get(1), broker.bucket.bytes(indexes.get(0)));

        assertThat(find(1_000 + 10 * 45)).isEqualTo("45 in 0");
    }

    @Test
    void theBordersOfTheTiersAreKnownBeforeTheLeaderHasLooked() {
        assertThat(List.of(find(-4), find(-5), find(-6))).containsExactly("0 in 0", "-1 in -1", "0 in 0");
        broker.segments(0, 3);
        broker.elect(1, List.of(1));
        broker.segments(0, 2);
        broker.tier(1);
        broker.bucket.injectOnce(BucketFault.DOWN, request -> request.is(Kind.GET, "/0/manifest"));

        broker.restart(2, true);

        assertThat(broker.log(0).tier().uploadedEnd()).isEqualTo(LogTier.UNKNOWN);
        assertThat(List.of(find(-2), find(-4), find(-5), find(-6)))
                .containsExactly("0 in 0", "5 in 2", "4 in 1", "5 in 2");
    }

    @Test
    void versionZeroListsTheSegmentsOfBothTiers() {
        broker.segments(0, 3);
        broker.timeline.advance(5_000);
        long betweenMs = broker.timeline.clock().wallMs();
        broker.timeline.advance(5_000);
        broker.segments(0, 2);
        broker.tier(1);
        broker.append(0, Batches.of(1, 1));

        assertThat(ask(0, 9, -1).get(0).oldStyleOffsets()).containsExactly(6L, 5L, 3L, 0L);
        assertThat(ask(0, 3, -1).get(0).oldStyleOffsets()).containsExactly(6L, 5L, 3L);
        assertThat(ask(0, 9, betweenMs).get(0).oldStyleOffsets()).containsExactly(0L);
    }

    @Test
    void aSlowOrFailingStoreFailsOnlyThePartitionsThatNeedIt() {
        broker.segments(0, 3);
        broker.tier(1);
        broker.append(1, Batches.of(1, 5));
        broker.bucket.inject(BucketFault.FAILING);
        assertThat(ask(10, 1, 0, 0)).map(RemoteOffsetsTest::text).containsExactly("KAFKA_STORAGE_ERROR", "0 in 0");
        broker.bucket.heal();
        broker.bucket.slow(200);

        assertThat(ask(10, 1, 0, 0)).map(RemoteOffsetsTest::text).containsExactly("REQUEST_TIMED_OUT", "0 in 0");

        broker.timeline.advance(1_000);
        assertThat(find(0)).isEqualTo("0 in 0");
        assertThat(broker.bucket.count(Kind.DOWNLOAD)).isOne();
    }

    @Test
    void aNewLeaderDeniesNoRecordBeforeItIsSureOfItsHighWatermark() {
        broker.segments(0, 3);
        broker.tier(1);
        broker.run(0, log -> log.appendAsLeader(Batches.of(1, 9_000), 0, 0));
        broker.elect(1, List.of(1, 9));

        assertThat(find(1_010)).isEqualTo("1 in 0");
        assertThat(find(9_000)).isEqualTo("OFFSET_NOT_AVAILABLE");
    }

    private <R> R scan(BiConsumer<ReplicaScanner, Consumer<R>> call) {
        List<R> responses = new ArrayList<>();
        call.accept(
                new ReplicaScanner(
                        broker.partitions.partitions(), broker.timeline.background(), broker.timeline.clock(), 1 << 30),
                responses::add);
        broker.timeline.advanceUntil(() -> !responses.isEmpty(), 60_000);
        return responses.get(0);
    }

    private ScanStepResponse step(long start, long end) {
        var request = ScanStepRequest.builder()
                .topic(ReadingBroker.TOPIC)
                .startOffset(start)
                .endOffset(end)
                .options(ScanOption.encode(Set.of(ScanOption.COUNT_ONLY)))
                .build();
        return scan((scanner, done) -> scanner.step(request, done));
    }

    @Test
    void aScanCountsTheCommittedRecordsOfBothTiers() {
        broker.segments(0, 12);
        broker.append(0, Batches.inTransaction(2, 7, 0, 0));
        broker.roll(0);
        broker.append(0, Batches.marker(ControlRecord.Type.ABORT, 7, 0, 0));
        broker.roll(0);
        broker.tier(1);
        broker.append(0, Batches.of(4, 9_000));
        var request = PlanScanRequest.builder()
                .topic(ReadingBroker.TOPIC)
                .endOffset(-1)
                .sinceMs(1_020)
                .maxRanges(8)
                .build();

        PlanScanResponse plan = scan((scanner, done) -> scanner.plan(request, done));

        assertThat(plan.ranges())
                .map(range -> range.startOffset() + "-" + range.endOffset())
                .containsExactly("2-15", "15-19");
        long count = 0;
        for (long next = 2; next < 19; ) {
            ScanStepResponse step = step(next, 19);
            assertThat(step.nextOffset()).as(step.errorMessage()).isGreaterThan(next);
            next = step.nextOffset();
            count += step.matchCount();
        }
        assertThat(count).isEqualTo(14);
    }

    @Test
    void aScanNamesWhyTheBucketCannotBeRead() {
        broker.segments(0, 1);
        broker.tier(1);
        broker.bucket.inject(BucketFault.FAILING);
        assertThat(step(0, 1).errorMessage()).startsWith("cannot read topic-0 from");

        broker.restart(1, false);

        assertThat(step(0, 1).errorMessage()).contains("this broker has none");
    }
}
