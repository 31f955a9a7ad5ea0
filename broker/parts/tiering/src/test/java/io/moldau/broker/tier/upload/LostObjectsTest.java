package io.moldau.broker.tier.upload;

import static io.moldau.broker.tier.upload.TieredBroker.DIRECTORY;
import static io.moldau.broker.tier.upload.TieredBroker.MANIFEST;
import static io.moldau.broker.tier.upload.TieredBroker.PASS_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects vanish from the bucket, change, or come back from a backup. */
class LostObjectsTest {

    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final TieredBroker leader = new TieredBroker(timeline, bucket, 1, "cluster").lead(0);
    private final TieredBroker other = new TieredBroker(timeline, bucket, 2, "cluster").follow(0);

    private void lose(String part) {
        bucket.keys(DIRECTORY).stream().filter(key -> key.contains(part)).forEach(bucket::remove);
    }

    private void offload(TieredBroker broker) {
        broker.set("local.retention.bytes", 0);
        timeline.advance(3 * PASS_MS);
    }

    private void writeWithAnAbort() {
        leader.append(Batches.inTransaction(1, 7, 0, 0));
        leader.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        leader.segments(1, 3, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".txnindex", "/0/0"})
    void lostObjectsAreUploadedAgainBeforeTheirRecordsLeaveTheDisk(String part) {
        writeWithAnAbort();
        byte[] all = leader.local(0, 8);
        lose(part);

        offload(leader);

        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(8);
        assertThat(leader.remote()).isEqualTo(all);
        leader.assertNoOrphans();
    }

    @Test
    void aChangedObjectIsUploadedAgain() {
        leader.segments(2);
        byte[] all = leader.local(0, 2);
        bucket.put(DIRECTORY + leader.remoteSegments().get(0).name() + ".log", new byte[all.length]);

        offload(leader);

        assertThat(leader.remote()).isEqualTo(all);
    }

    @Test
    void aFollowerWithOtherSegmentsUploadsWhatTheLeaderNoLongerHas() {
        writeWithAnAbort();
        byte[] all = leader.local(0, 8);
        for (int end : new int[] {2, 7, 8}) {
            other.copy(leader, end);
            other.roll();
        }
        offload(leader);
        lose(".log");

        offload(other);

        assertThat(other.ask(Log::localStartOffset)).isEqualTo(8);
        assertThat(leader.remote()).isEqualTo(all);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void otherRecordsInTheSameEpochStayOnTheDisk(int records) {
        leader.segments(2);
        other.segments(records);

        offload(other);

        assertThat(other.ask(Log::localStartOffset)).isZero();
        assertThat(other.failures()).singleElement().asString().contains("differ from the bucket's");
    }

    @Test
    void aNewLeaderReportsALossUntilTheObjectIsBack() {
        leader.segments(2, 2);
        offload(leader);
        String key = DIRECTORY + leader.remoteSegments().get(1).name() + ".log";
        byte[] object = bucket.bytes(key);
        bucket.remove(key);

        leader.lead(1);
        timeline.advance(3 * PASS_MS);
        assertThat(leader.failures()).singleElement().asString().contains(key, "offsets 2 to 3");

        bucket.put(key, object);
        timeline.advance(3 * PASS_MS);
        assertThat(leader.failures()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aLostOrOldManifestIsRebuilt(int behind) {
        writeWithAnAbort();
        byte[] old = bucket.bytes(MANIFEST);
        leader.segments(IntStream.generate(() -> 2).limit(behind).toArray());
        offload(leader);
        List<RemoteSegment> before = leader.remoteSegments();
        if (behind == 0) {
            bucket.remove(MANIFEST);
        } else {
            bucket.put(MANIFEST, old);
        }

        leader.segments(1);
        timeline.advance(2 * TieredBroker.RECHECK_MS);

        assertThat(leader.failures()).isEmpty();
        assertThat(leader.remoteSegments())
                .hasSize(before.size() + 1)
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastAppendMs")
                .containsAll(before);
        assertThat(leader.manifest().setAside()).isEmpty();
        leader.assertNoOrphans();
    }

    @Test
    void aLostPageIsRebuilt() {
        leader.set("local.retention.bytes", 0)
                .segments(IntStream.generate(() -> 1)
                        .limit(Uploads.PAGE_SEGMENTS + 2)
                        .toArray());
        byte[] all = leader.remote();
        lose("page-");

        leader.lead(1);
        timeline.advance(3 * PASS_MS);

        assertThat(leader.remote()).isEqualTo(all);
        leader.assertNoOrphans();
    }

    @Test
    void theRecordsAfterAGapSurviveALostManifest() {
        leader.segments(2, 2, 2);
        byte[] last = leader.local(4, 6);
        offload(leader);
        lose(leader.remoteSegments().get(1).name());
        bucket.remove(MANIFEST);

        leader.lead(1);
        timeline.advance(3 * PASS_MS);
        assertThat(leader.failures()).singleElement().asString().contains("lacks offsets 2 to 3");

        leader.run(log -> log.advanceLogStartOffset(4));
        timeline.advance(3 * PASS_MS);
        assertThat(leader.remote()).isEqualTo(last);
    }

    @Test
    void anEmptyLogTakesNoGapForAnOrderedStart() {
        leader.segments(2, 2, 2);
        leader.follow(1);
        String key = DIRECTORY + leader.remoteSegments().get(1).name() + ".log";
        byte[] object = bucket.bytes(key);
        bucket.remove(key);
        bucket.remove(MANIFEST);

        var refused = other.replica().submit(() -> Salvage.read(other.replica()));
        timeline.advance(PASS_MS);

        assertThat(bucket.keys()).doesNotContain(MANIFEST);
        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("offsets 2 to 3");

        bucket.put(key, object);
        var rebuilt = other.replica().submit(() -> Salvage.read(other.replica()));
        timeline.advance(PASS_MS);

        assertThat(rebuilt).isCompleted();
        assertThat(other.remote()).isEqualTo(leader.local(0, 6));
    }

    /** The other broker leads with other records, and sets the only uploaded segment aside. */
    private RemoteSegment stray() {
        leader.segments(2);
        RemoteSegment stray = leader.remoteSegments().get(0);
        leader.follow(1);
        other.inForce = false;
        other.lead(1).append(3);
        other.inForce = true;
        timeline.advance(3 * PASS_MS);
        assertIsSetAside(stray);
        return stray;
    }

    private void assertIsSetAside(RemoteSegment stray) {
        assertThat(other.manifest().setAside())
                .flatMap(each -> other.segmentsOf(each.page()))
                .map(RemoteSegment::name)
                .containsExactly(stray.name());
        other.assertNoOrphans();
    }

    @ParameterizedTest
    @ValueSource(strings = {"manifest", "page-"})
    void aStrayBelowTheOrderedStartSurvivesALostManifest(String part) {
        RemoteSegment stray = stray();
        other.segments(1, 2);
        other.run(log -> log.advanceLogStartOffset(4));
        timeline.advance(3 * PASS_MS);
        lose(part);

        other.lead(2);
        timeline.advance(3 * PASS_MS);

        assertIsSetAside(stray);
        assertThat(other.remoteOffsets()).containsExactly("4-6");
    }

    @Test
    void aStraySurvivesALostManifestWhenTieringEnds() {
        RemoteSegment stray = stray();
        bucket.remove(MANIFEST);

        other.release();

        assertIsSetAside(stray);
    }

    private void salvage(TieredBroker broker) {
        var rebuilt = broker.replica().submit(() -> Salvage.read(broker.replica()));
        timeline.advance(PASS_MS);
        assertThat(rebuilt).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anUnlistedSegmentThatTheLeaderLacksOutlivesItsUploader(int end) {
        leader.segments(2);
        byte[] old = bucket.bytes(MANIFEST);
        leader.segments(2);
        String unlisted = leader.remoteSegments().get(1).name();
        leader.follow(1);
        bucket.put(MANIFEST, old);
        other.copy(leader, end);

        other.lead(1);
        timeline.advance(3 * PASS_MS);
        lose(unlisted);

        assertThat(other.manifest().setAside())
                .flatMap(each -> other.segmentsOf(each.page()))
                .map(each -> other.object(each, ".log"))
                .containsExactly(leader.local(2, 4));
    }

    @Test
    void theLongerOfTwoUploadsForOneManifestContinuesThePartition() {
        leader.append(Batches.inTransaction(1, 7, 0, 0));
        leader.append(Batches.marker(ControlRecord.Type.COMMIT, 7, 0, 1));
        leader.roll();
        timeline.advance(3 * PASS_MS);
        String name = leader.follow(1).remoteSegments().get(0).name();
        bucket.put(DIRECTORY + name.replaceFirst("\\w+$", "0".repeat(16)) + ".log", leader.local(0, 1));
        bucket.remove(MANIFEST);

        salvage(other);

        assertThat(other.manifest().endOffset()).isEqualTo(2);
    }

    private record LateUpload(String key, ByteBuffer records) {}

    /** The upload of offsets 2 to 7 has yet to land, and the other broker leads with the records below an offset. */
    private LateUpload lateUpload(int sharedEnd) {
        leader.segments(2);
        byte[] old = bucket.bytes(MANIFEST);
        leader.segments(6);
        String name = leader.remoteSegments().get(1).name();
        var late = new LateUpload(DIRECTORY + name + ".log", ByteBuffer.wrap(leader.local(2, 8)));
        leader.follow(1);
        bucket.put(MANIFEST, old);
        lose(name);
        other.copy(leader, sharedEnd);
        other.lead(1);
        return late;
    }

    /** Returns how many objects have its records after the next sweep. */
    private long land(LateUpload late) {
        bucket.put(late.key(), late.records().array());
        timeline.advance(TieredBroker.RECHECK_MS + 5 * PASS_MS);
        return bucket.keys(DIRECTORY).stream()
                .filter(key -> Arrays.equals(bucket.bytes(key), late.records().array()))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "1, 0", "6, 0", "9, 0", "2, 3"})
    void anOrphanWithoutAnotherCopyIsSetAside(int otherRecords, long start) {
        LateUpload late = lateUpload(2);
        IntStream.range(0, otherRecords).forEach(each -> other.segments(1));
        other.run(log -> log.advanceLogStartOffset(start));
        timeline.advance(PASS_MS);

        assertThat(land(late)).isOne();

        assertThat(other.manifest().setAside()).map(Lineage::startOf).containsExactly(Math.max(2, start));
        other.assertNoOrphans();
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, false", "2, true", "3, true"})
    void anOrphanGoesOnlyWhileItsCopyExists(int start, boolean isCopyLost) {
        LateUpload late = lateUpload(8);
        other.segments(1);
        other.run(log -> log.advanceLogStartOffset(start));
        offload(other);
        if (isCopyLost) {
            lose(".log");
        }

        assertThat(land(late)).isEqualTo(isCopyLost ? 1 : 0);
    }

    @Test
    void failedAttemptsToSetAnOrphanAsideLeaveNoCopies() {
        LateUpload late = lateUpload(2);
        bucket.inject(BucketFault.FAILING, request -> request.key().contains("/page-"));

        assertThat(land(late)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {".txnindex", "00-g2-", "01-g3-", "02-g4-"})
    void indexesOfTransactionsThatAreLostWithTheManifestAreRebuilt(String part) {
        for (int sequence = 0; sequence < 2; sequence++) {
            leader.append(Batches.inTransaction(1, 7, 0, sequence));
            leader.roll();
        }
        leader.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        leader.segments(1, 2);
        timeline.advance(3 * PASS_MS);
        List<RemoteSegment> before = leader.follow(1).remoteSegments();
        assertThat(bucket.keys(DIRECTORY))
                .filteredOn(key -> key.contains(part) && key.endsWith(".txnindex"))
                .isNotEmpty()
                .allSatisfy(bucket::remove);
        bucket.remove(MANIFEST);

        salvage(other);

        assertThat(other.remoteSegments())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastAppendMs")
                .isEqualTo(before);
        other.assertNoOrphans();
    }

    @Test
    void aMarkerThatOnlyTheDiskHasRebuildsAnIndexOfTransactions() {
        leader.append(Batches.inTransaction(1, 7, 0, 0));
        leader.roll();
        leader.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        offload(leader);
        byte[] index = leader.object(leader.remoteSegments().get(0), ".txnindex");
        lose(".txnindex");
        bucket.remove(MANIFEST);

        salvage(leader);

        assertThat(leader.remoteSegments().get(0).aborted()).isOne();
        assertThat(leader.object(leader.remoteSegments().get(0), ".txnindex")).isEqualTo(index);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOrdersOfAMovedClusterDropNothingFromARebuiltManifest(boolean hasGap) {
        leader.segments(2, 2, 2);
        offload(leader);
        RemoteSegment first = leader.remoteSegments().get(0);
        leader.isOriginal = false;
        leader.run(log -> log.advanceLogStartOffset(4));
        if (hasGap) {
            lose(leader.remoteSegments().get(1).name());
        }
        bucket.remove(MANIFEST);

        leader.lead(1);
        timeline.advance(3 * PASS_MS);

        assertThat(leader.manifest().setAside()).hasSize(hasGap ? 1 : 0);
        assertThat(
                        hasGap
                                ? leader.segmentsOf(
                                        leader.manifest().setAside().get(0).page())
                                : leader.remoteSegments())
                .map(RemoteSegment::name)
                .contains(first.name());
    }

    @Test
    void theStartOfAnOverruledManifestIsNoOrder() {
        leader.segments(2, 2);
        Manifest old = leader.manifest();
        leader.segments(2, 2);
        offload(leader);
        bucket.put(
                MANIFEST,
                BucketJson.write(old.withOffsets(2, 4, old.epochs())
                        .withSegments(List.of(), old.segments().subList(1, 2))));

        leader.era++;
        timeline.advance(3 * PASS_MS);

        assertThat(leader.remoteOffsets()).containsExactly("0-2", "2-4", "4-6", "6-8");
    }

    @Test
    void aManifestThatIsRebuiltAfterAContestIsOverruled() {
        leader.segments(2, 2);
        leader.follow(1);
        other.copy(leader, 2);
        bucket.remove(MANIFEST);
        other.era++;

        salvage(other);

        assertThat(other.replica().manifests().isOverruled(other.manifest())).isTrue();
    }

    @Test
    void aLeaderKeepsItsRecordsBelowARebuiltStart() {
        leader.segments(2, 2);
        byte[] all = leader.follow(1).local(0, 4);
        lose(leader.remoteSegments().get(0).name());
        bucket.remove(MANIFEST);
        salvage(other);
        assertThat(bucket.bytes(MANIFEST)).asString().contains("\"assumedStart\":2");

        leader.lead(2);
        timeline.advance(3 * PASS_MS);

        assertThat(leader.ask(Log::logStartOffset)).isZero();
        assertThat(leader.remote()).isEqualTo(all);
    }
}
