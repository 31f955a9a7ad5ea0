package io.moldau.broker.tier.upload;

import static io.moldau.broker.tier.upload.TieredBroker.PASS_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.SegmentRetention;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Retention on the disks and in the bucket. */
class TieredRetentionTest {
    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final TieredBroker leader = new TieredBroker(timeline, bucket, 1, "cluster").lead(0);
    private final TieredBroker other = new TieredBroker(timeline, bucket, 2, "cluster").follow(0);
    private final int batchBytes = Batches.of(1, 1).sizeInBytes();

    @Test
    void aSegmentLeavesTheDiskOnlyAfterItsUpload() {
        leader.set("local.retention.bytes", 3 * batchBytes).segments(2, 2, 2);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(2);

        bucket.inject(BucketFault.FAILING, request -> request.kind() == Kind.PUT_IF);
        leader.segments(2, 2, 2, 2);
        timeline.advance(5 * PASS_MS);
        assertThat(leader.ask(Log::localStartOffset)).isBetween(2L, 6L);

        bucket.heal();
        timeline.advance(3 * PASS_MS);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(10);
        assertThat(leader.ask(Log::logStartOffset)).isZero();
    }

    @Test
    void aFollowerDeletesTheSegmentsThatTheManifestCovers() {
        leader.segments(3);
        leader.append(2);
        other.set("local.retention.bytes", 0);
        for (int end : new int[] {2, 4}) {
            other.copy(leader, end);
            other.roll();
        }
        timeline.advance(PASS_MS);
        assertThat(other.ask(Log::localStartOffset)).isEqualTo(2);

        leader.roll();
        timeline.advance(3 * PASS_MS);
        assertThat(other.ask(Log::localStartOffset)).isEqualTo(4);
    }

    @Test
    void aFollowerKeepsRecordsOfWhichTheBucketHasOthers() {
        leader.segments(2, 4);
        other.copy(leader, 2);
        other.roll();
        bucket.inject(BucketFault.FAILING);
        other.lead(1).segments(2);
        other.follow(2).set("local.retention.bytes", 0);
        bucket.heal();
        timeline.advance(5 * PASS_MS);

        assertThat(other.ask(Log::localStartOffset)).isEqualTo(2);
    }

    @Test
    void kafkaFault8_aTimestampInTheFutureKeepsNoSegmentOnTheDisk() {
        leader.set("local.retention.ms", 5 * PASS_MS);
        leader.append(Batches.of(1, timeline.clock().wallMs() + 3_000_000));
        leader.roll();
        leader.append(1);
        timeline.advance(4 * PASS_MS);
        assertThat(leader.ask(Log::localStartOffset)).isZero();

        timeline.advance(3 * PASS_MS);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(2);
        assertThat(leader.remoteOffsets()).containsExactly("0-1", "1-2");
    }

    @Test
    void idleReplicasSendNoRequests() {
        leader.set("retention.ms", 100_000 * PASS_MS)
                .set("retention.bytes", 1 << 30)
                .set("local.retention.bytes", 1_000);
        leader.segments(
                IntStream.generate(() -> 1).limit(Uploads.PAGE_SEGMENTS + 2).toArray());
        timeline.advance(PASS_MS);
        bucket.forgetRequests();
        timeline.advance(200 * PASS_MS);

        assertThat(bucket.requests()).isEmpty();
    }

    @Test
    void aFollowerThatWaitsForAnUploadAsksEverMoreRarely() {
        leader.append(2);
        other.set("local.retention.bytes", 0).copy(leader, 2);
        other.roll();
        timeline.advance(100 * PASS_MS);
        bucket.forgetRequests();
        timeline.advance(100 * PASS_MS);

        assertThat(bucket.requests()).hasSize(1);
    }

    @Test
    void kafkaFault5_aNewLeaderCountsEachByteOnceAndNoUnfinishedUpload() {
        leader.segments(2, 2, 2);
        leader.append(3);
        other.copy(leader, 2);
        other.roll();
        other.copy(leader, 9);
        other.set("local.retention.bytes", 0);
        leader.follow(1);
        bucket.inject(BucketFault.UNFINISHED, request -> request.kind() == Kind.UPLOAD);
        other.lead(1).set("retention.bytes", 7 * batchBytes + 1).roll();
        timeline.advance(10 * PASS_MS);
        assertThat(other.ask(Log::localStartOffset)).isEqualTo(2);
        assertThat(other.ask(Log::logStartOffset)).isZero();

        other.set("retention.bytes", 7 * batchBytes);
        timeline.advance(10 * PASS_MS);
        assertThat(other.ask(Log::logStartOffset)).isEqualTo(2);
        assertThat(other.remoteOffsets()).containsExactly("2-4", "4-6");
    }

    @Test
    void oldSegmentsLeaveTheBucketAndTheirEpochsTheManifest() {
        leader.set("local.retention.bytes", 0).set("retention.ms", 10 * PASS_MS).segments(2);
        timeline.advance(5 * PASS_MS);
        leader.lead(1).segments(2);
        var explained = leader.ask(log ->
                RemoteRetention.explain(leader.replica(), timeline.clock().wallMs() + 6 * PASS_MS));
        timeline.advance(7 * PASS_MS);

        assertThat(explained.join())
                .extracting(SegmentRetention::reason)
                .containsExactly(SegmentRetention.Reason.TOO_OLD, SegmentRetention.Reason.WITHIN_LIMITS);
        assertThat(leader.ask(Log::logStartOffset)).isEqualTo(2);
        assertThat(leader.remoteOffsets()).containsExactly("2-4");
        assertThat(leader.manifest().epochs()).containsExactly(new EpochStart(1, 2));
        leader.assertNoOrphans();
    }

    @Test
    void objectsStayUntilAManifestWithoutThemIsStored() {
        leader.segments(2, 2);
        List<String> keys = bucket.keys();
        bucket.inject(BucketFault.FAILING, request -> request.kind() == Kind.PUT_IF);
        leader.run(log -> log.advanceLogStartOffset(3));
        timeline.advance(3 * PASS_MS);
        assertThat(bucket.keys()).isEqualTo(keys);

        bucket.heal();
        bucket.injectOnce(BucketFault.FAILING, request -> request.kind() == Kind.DELETE);
        timeline.advance(3 * PASS_MS);
        assertThat(leader.manifest().startOffset()).isEqualTo(3);
        assertThat(leader.remoteOffsets()).containsExactly("2-4");
        leader.assertNoOrphans();
    }

    @Test
    void uploadsContinueAtAStartThatHasPassedTheBucket() {
        leader.segments(2);
        leader.set("remote.log.copy.disable", true).segments(2);
        leader.append(Batches.of(3, timeline.clock().wallMs()));
        leader.segments(1);
        leader.run(log -> log.advanceLogStartOffset(5));
        leader.set("remote.log.copy.disable", false);

        assertThat(leader.manifest().startOffset()).isEqualTo(5);
        assertThat(leader.remoteOffsets()).containsExactly("4-8");
        leader.assertNoOrphans();
    }

    @Test
    void olderSegmentsMoveIntoPagesAndLeaveThem() {
        int page = Uploads.PAGE_SEGMENTS;
        int count = 4 * page + 5;
        leader.set("local.retention.bytes", 0)
                .segments(IntStream.generate(() -> 1).limit(count).toArray());
        assertThat(leader.manifest().pages()).hasSize(4);
        assertThat(leader.manifest().segments()).hasSize(5);

        leader.set("retention.bytes", (count - page - 3) * batchBytes);
        assertThat(leader.ask(Log::logStartOffset)).isEqualTo(page + 3);
        assertThat(leader.manifest().sizeInBytes()).isEqualTo((long) (count - page - 3) * batchBytes);
        assertThat(bucket.count(Kind.LIST)).isZero();
        leader.assertNoOrphans();

        leader.run(log -> log.advanceLogStartOffset(3 * page + 1));
        timeline.advance(PASS_MS);
        assertThat(leader.remoteSegments())
                .extracting(RemoteSegment::baseOffset)
                .isEqualTo(LongStream.range(3 * page + 1, count).boxed().toList());
        leader.assertNoOrphans();
    }
}
