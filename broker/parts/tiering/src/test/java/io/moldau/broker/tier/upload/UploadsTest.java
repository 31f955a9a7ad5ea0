package io.moldau.broker.tier.upload;

import static io.moldau.broker.tier.upload.TieredBroker.DIRECTORY;
import static io.moldau.broker.tier.upload.TieredBroker.MANIFEST;
import static io.moldau.broker.tier.upload.TieredBroker.PASS_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.runtime.BrokenStateException;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader uploads, and when. */
class UploadsTest {
    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final TieredBroker leader = new TieredBroker(timeline, bucket, 1, "cluster").lead(0);

    @Test
    void aSegmentIsUploadedRightAfterItsRoll() {
        leader.segments(3, 2);
        leader.append(1);

        assertThat(leader.remoteOffsets()).containsExactly("0-3", "3-5");
        assertThat(leader.remote()).isEqualTo(leader.local(0, 5));
        assertThat(leader.manifest().epochs()).containsExactly(new EpochStart(0, 0));
        assertThat(leader.<Long>ask(log -> log.tier().uploadedEnd())).isEqualTo(5);
        leader.assertNoOrphans();
    }

    @Test
    void aNewLeaderContinuesInsideItsOwnSegment() {
        leader.segments(3);
        leader.append(2);
        var next = new TieredBroker(timeline, bucket, 2, "cluster").follow(0);
        next.copy(leader, 5);
        leader.follow(1);
        next.lead(1).segments(1);

        assertThat(next.remoteOffsets()).containsExactly("0-3", "3-6");
        assertThat(next.remote()).isEqualTo(next.local(0, 6));
        assertThat(next.manifest().epochs()).containsExactly(new EpochStart(0, 0), new EpochStart(1, 5));
    }

    @Test
    void theIndexesAreSparseAndEndWithTheLargestTimestamp() {
        leader.segments(1);
        long[] timestamps = {50, 40, 70, 60, 90, 95};
        for (long timestamp : timestamps) {
            leader.append(Batches.ofSize(40_000, timestamp));
        }
        leader.roll();

        RemoteSegment segment = leader.remoteSegments().get(1);
        int size = segment.sizeInBytes() / timestamps.length;
        assertThat(leader.object(segment, SegmentFiles.OFFSET_INDEX))
                .isEqualTo(ByteBuffer.allocate(24)
                        .putInt(0)
                        .putInt(0)
                        .putInt(2)
                        .putInt(2 * size)
                        .putInt(4)
                        .putInt(4 * size)
                        .array());
        assertThat(leader.object(segment, SegmentFiles.TIME_INDEX))
                .isEqualTo(ByteBuffer.allocate(48)
                        .putLong(50)
                        .putInt(0)
                        .putLong(70)
                        .putInt(2)
                        .putLong(90)
                        .putInt(4)
                        .putLong(95)
                        .putInt(5)
                        .array());
        var crc = new CRC32C();
        crc.update(leader.local(1, 7));
        assertThat(segment.crc32c()).isEqualTo(crc.getValue());
        assertThat(segment.maxTimestampMs()).isEqualTo(95);
    }

    @Test
    void aSegmentOfSeveralStepsIsCopiedWhole() {
        for (int i = 0; i < 6; i++) {
            leader.append(Batches.ofSize(900_000, 1));
        }
        leader.roll();

        assertThat(Arrays.equals(leader.remote(), leader.local(0, 6))).isTrue();
    }

    @Test
    void aSegmentWaitsForItsTransactionsAndListsThoseThatALaterOneAborts() {
        leader.append(Batches.inTransaction(2, 7, 0, 0));
        leader.roll();
        timeline.advance(5 * PASS_MS);
        assertThat(bucket.keys()).isEmpty();

        leader.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        leader.roll();
        leader.segments(1);

        byte[] index = TransactionIndex.format(List.of(new AbortedTransaction(7, 0, 2, 3)));
        List<RemoteSegment> segments = leader.remoteSegments();
        assertThat(segments).extracting(RemoteSegment::aborted).containsExactly(1, 1, 0);
        assertThat(leader.object(segments.get(0), SegmentFiles.TXN_INDEX)).isEqualTo(index);
        assertThat(leader.object(segments.get(1), SegmentFiles.TXN_INDEX)).isEqualTo(index);
        leader.assertNoOrphans();
    }

    @Test
    void kafkaFault8_aMissingOrDamagedSnapshotIsBuiltAgain() {
        leader.set("remote.log.copy.disable", true);
        for (int producer = 1; producer <= 2; producer++) {
            leader.append(Batches.of(2, 1_000, producer, 0, 0));
            leader.roll();
        }
        String first = SegmentFiles.path("topic-0", 2, SegmentFiles.SNAPSHOT);
        String second = SegmentFiles.path("topic-0", 4, SegmentFiles.SNAPSHOT);
        SimDisk disk = leader.partitions.disk;
        List<byte[]> expected = List.of(disk.bytes(first), disk.bytes(second));
        disk.remove(first);
        disk.put(second, new byte[40]);
        leader.set("remote.log.copy.disable", false);

        assertThat(leader.remoteSegments().stream().map(each -> leader.object(each, SegmentFiles.SNAPSHOT)))
                .containsExactlyElementsOf(expected);
    }

    /** In the second of three batches: its offset, its length, its leader epoch, its records. */
    @ParameterizedTest
    @ValueSource(ints = {7, 11, 15, 65})
    void damageIsAuditedAndNotUploaded(int position) {
        leader.set("remote.log.copy.disable", true).segments(3);
        String path = SegmentFiles.path("topic-0", 0, SegmentFiles.LOG);
        byte[] healthy = leader.partitions.disk.bytes(path);
        byte[] damaged = healthy.clone();
        damaged[healthy.length / 3 + position] ^= 4;
        leader.partitions.disk.put(path, damaged);
        leader.set("remote.log.copy.disable", false);
        timeline.advance(5 * PASS_MS);

        assertThat(bucket.count(Kind.UPLOAD)).isZero();
        assertThat(leader.failures()).singleElement().asString().contains("is damaged at position");
        assertThat(leader.<OffsetRange>ask(log -> log.integrity().quarantine().toAudit()))
                .isEqualTo(new OffsetRange(0, 3));

        leader.partitions.disk.put(path, healthy);
        timeline.advance(2 * PASS_MS);
        assertThat(leader.remote()).isEqualTo(healthy);
    }

    @Test
    void aSegmentThatHasLostItsLastBatchIsNotUploaded() {
        leader.set("remote.log.copy.disable", true).segments(3);
        String path = SegmentFiles.path("topic-0", 0, SegmentFiles.LOG);
        byte[] healthy = leader.partitions.disk.bytes(path);
        leader.partitions.disk.put(path, Arrays.copyOf(healthy, healthy.length / 3 * 2));
        leader.set("remote.log.copy.disable", false);

        assertThat(bucket.count(Kind.UPLOAD)).isZero();
        assertThat(leader.<OffsetRange>ask(log -> log.integrity().quarantine().toAudit()))
                .isEqualTo(new OffsetRange(0, 3));
    }

    @Test
    void quarantinedOffsetsAreNotUploaded() {
        leader.append(3);
        leader.run(log -> log.integrity().quarantine().update(OffsetRange.of(1), List.of(OffsetRange.of(1))));
        leader.roll();

        assertThat(bucket.count(Kind.UPLOAD)).isZero();
        assertThat(leader.failures()).singleElement().asString().contains("wait for a repair");
    }

    @Test
    void kafkaFault7_anUploadThatHangsIsRepeated() {
        bucket.injectOnce(BucketFault.UNFINISHED, request -> request.kind() == Kind.UPLOAD);
        leader.segments(20, 2);
        assertThat(leader.remoteSegments()).isEmpty();
        timeline.advance(SimObjectStore.DEADLINE_MS + PASS_MS);

        assertThat(leader.remote()).isEqualTo(leader.local(0, 22));
        assertThat(leader.failures()).isEmpty();
        leader.assertNoOrphans();
    }

    @Test
    void failuresInARowCountAsOneOutage() {
        bucket.inject(BucketFault.FAILING, request -> request.kind() == Kind.UPLOAD);
        leader.segments(1);
        long firstMs = leader.replica().failures().get(0).sinceMs();
        timeline.advance(20 * PASS_MS);

        assertThat(leader.replica().failures())
                .extracting(TieredReplica.Failure::sinceMs)
                .containsExactly(firstMs);
        assertThat(leader.ask(log -> UploadLag.of(leader.replica())).segments()).isEqualTo(1);
    }

    @Test
    void aRecordIsUploadedWhenItIsOld() {
        leader.set("moldau.remote.upload.max.age.ms", 10 * PASS_MS);
        timeline.advance(30 * PASS_MS);
        leader.append(1);
        timeline.advance(8 * PASS_MS);
        leader.append(1);
        assertThat(bucket.keys()).isEmpty();

        timeline.advance(2 * PASS_MS + 100);
        assertThat(leader.remoteOffsets()).containsExactly("0-2");
        timeline.advance(30 * PASS_MS);
        assertThat(leader.ask(Log::segmentCount)).isEqualTo(2);
    }

    @Test
    void uploadsKeepToTheBrokersRate() {
        leader.set("remote.log.copy.disable", true).segments(1, 1, 1, 1, 1);
        leader.brokerKeys.put("remote.log.manager.copy.max.bytes.per.second", "" + leader.local(0, 1).length);
        leader.set("remote.log.copy.disable", false);

        timeline.advance(2_500);
        assertThat(leader.remoteSegments()).hasSize(3);
        timeline.advance(2_000);
        assertThat(leader.remoteSegments()).hasSize(5);
    }

    @Test
    void turnsAreGrantedInOrderAndAFewAtOnce() {
        var turns = new UploadLimiter(timeline.loop("turns"), timeline.clock(), () -> 2, () -> Long.MAX_VALUE);
        List<Integer> granted = new ArrayList<>();
        List.of(1, 2, 3, 4).forEach(each -> turns.request(1 << 30, () -> granted.add(each)));
        timeline.runReady();
        assertThat(granted).containsExactly(1, 2);

        turns.end(0);
        timeline.runReady();
        assertThat(granted).containsExactly(1, 2, 3);
    }

    @Test
    void nothingIsUploadedWithoutTheFeatureOrWhileTheLogIsHeld() {
        leader.inForce = false;
        leader.segments(1);
        leader.run(log -> log.hold(true));
        leader.inForce = true;
        timeline.advance(2 * PASS_MS);
        assertThat(bucket.keys()).isEmpty();

        leader.run(log -> log.hold(false));
        timeline.advance(2 * PASS_MS);
        assertThat(leader.remoteOffsets()).containsExactly("0-1");
    }

    @Test
    void aTruncationInMidUploadCommitsNothing() {
        Runnable release = bucket.inject(BucketFault.HELD, request -> request.kind() == Kind.UPLOAD);
        leader.segments(3);
        assertThat(bucket.held()).isEqualTo(1);
        leader.follow(1).run(log -> log.truncateTo(1, 0));
        leader.lead(2).segments(3);
        release.run();
        timeline.advance(3 * PASS_MS);

        assertThat(leader.remoteOffsets()).containsExactly("0-4");
        assertThat(leader.remote()).isEqualTo(leader.local(0, 4));
        leader.assertNoOrphans();
    }

    @Test
    void aDeletionInMidUploadLeavesNoSegment() {
        Runnable release = bucket.inject(BucketFault.HELD_ANSWER, request -> request.kind() == Kind.UPLOAD);
        leader.segments(3);
        leader.partitions.stop(PartitionFixture.ZERO, 1, true);
        release.run();
        timeline.advance(3 * PASS_MS);

        assertThat(leader.remoteSegments()).isEmpty();
        assertThat(bucket.keys(DIRECTORY)).containsExactly(MANIFEST);
    }

    @Test
    void overlappingWritesOfAManifestFailAnAssertion() {
        leader.segments(3);
        var known = leader.manifest();

        leader.run(log -> {
            var manifests = leader.replica().manifests();
            assertThat(manifests.write(known)).isNotDone();
            assertThatThrownBy(() -> manifests.write(known))
                    .isInstanceOf(BrokenStateException.class)
                    .hasMessageEndingWith("writes of a manifest do not overlap");
        });
    }
}
