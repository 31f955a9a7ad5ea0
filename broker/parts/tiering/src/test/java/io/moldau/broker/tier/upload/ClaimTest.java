package io.moldau.broker.tier.upload;

import static io.moldau.broker.tier.upload.TieredBroker.DIRECTORY;
import static io.moldau.broker.tier.upload.TieredBroker.PASS_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.producer.ActiveProducer;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.sim.bucket.BucketFault;
import io.moldau.sim.bucket.BucketRequest.Kind;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.runtime.Timeline;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may write the manifest, and what a leader does whose log has other records. */
class ClaimTest {
    private final Timeline timeline = new Timeline();
    private final SimObjectStore bucket = new SimObjectStore(timeline);
    private final TieredBroker leader = new TieredBroker(timeline, bucket, 1, "cluster").lead(0);
    private final TieredBroker other = new TieredBroker(timeline, bucket, 2, "cluster").follow(0);

    @Test
    void kafkaFault6_aFormerLeaderNeitherOverwritesItsSuccessorNorLeavesOrphans() {
        leader.segments(2);
        leader.append(3);
        other.copy(leader, 5);
        other.lead(1).segments(1);
        timeline.advance(3 * TieredBroker.RECHECK_MS);
        Manifest successors = other.manifest();

        leader.roll();
        timeline.advance(3 * PASS_MS);
        assertThat(leader.manifest()).isEqualTo(successors);
        assertThat(leader.failures()).anyMatch(each -> each.contains("the leader of epoch 1 has claimed it"));

        leader.follow(1);
        timeline.advance(PASS_MS);
        assertThat(leader.remoteOffsets()).containsExactly("0-2", "2-6");
        assertThat(leader.failures()).isEmpty();
        leader.assertNoOrphans();
    }

    @Test
    void anotherClustersManifestIsLeftAlone() {
        leader.segments(2);
        List<String> keys = bucket.keys();
        Manifest own = leader.manifest();
        var stranger = new TieredBroker(timeline, bucket, 3, "other").lead(5).set("local.retention.bytes", 0);
        stranger.segments(2, 2);
        timeline.advance(3 * PASS_MS);

        assertThat(bucket.keys()).isEqualTo(keys);
        assertThat(leader.manifest()).isEqualTo(own);
        assertThat(stranger.ask(Log::localStartOffset)).isZero();
        assertThat(stranger.failures()).singleElement().asString().contains("it belongs to the cluster cluster");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LOST_ANSWER", "FALSE_REFUSAL"})
    void aWriteThatHasSucceededUnnoticedIsNotRepeated(BucketFault fault) {
        leader.segments(1);
        bucket.injectOnce(fault, request -> request.kind() == Kind.PUT_IF);
        leader.segments(2);
        timeline.advance(SimObjectStore.DEADLINE_MS + PASS_MS);

        assertThat(leader.remoteOffsets()).containsExactly("0-1", "1-3");
        assertThat(bucket.count(Kind.UPLOAD)).isEqualTo(2);
        assertThat(bucket.count(Kind.LIST)).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT_IF", "PUT", "UPLOAD"})
    void aWriteThatLandsLateDoesNoHarm(Kind kind) {
        leader.segments(1);
        bucket.injectOnce(BucketFault.LATE_EFFECT, request -> request.kind() == kind);
        leader.segments(2, 3);
        timeline.advance(2 * TieredBroker.RECHECK_MS);

        assertThat(leader.remote()).isEqualTo(leader.local(0, 6));
        leader.assertNoOrphans();
    }

    @Test
    void kafkaFault6_theSweepTakesWhatTheManifestHasDecidedAndNoMore() {
        leader.segments(1, 1, 1);
        long next = leader.manifest().generation() + 1;
        String orphan = DIRECTORY + "00000000000000000003-g" + next + "-0123456789abcdef";
        String undecided = DIRECTORY + "00000000000000000003-g" + (next + 1) + "-0123456789abcdef.index";
        List<String> kept = List.of(
                undecided,
                DIRECTORY + "note.json",
                DIRECTORY + "00000000000000000000.log",
                DIRECTORY + "copy/page-g1-0123456789abcdef.json");
        kept.forEach(key -> bucket.put(key, new byte[1]));
        bucket.put(orphan + ".index", new byte[1]);
        bucket.put(DIRECTORY + "page-g1-0123456789abcdef.json", new byte[1]);
        bucket.begin(orphan + ".log");
        ObjectStore.Unfinished running = bucket.begin(undecided);
        bucket.pages(2, true);
        leader.lead(1);
        // A killed leader's request lands after the first sweep.
        bucket.put(orphan + ".snapshot", new byte[1]);
        timeline.advance(TieredBroker.RECHECK_MS + PASS_MS);

        assertThat(bucket.unfinished()).containsExactly(running);
        assertThat(bucket.keys()).containsAll(kept).hasSize(kept.size() + 1 + 3 * 4);
        assertThat(leader.remote()).isEqualTo(leader.local(0, 3));
    }

    @Test
    void anUncleanLeaderCutsTheBucketWhereItsLogEndsAndSetsTheRestAside() throws Exception {
        leader.segments(2);
        leader.append(Batches.inTransaction(1, 7, 0, 0));
        leader.append(Batches.of(1, 1_000, 8, 0, 0));
        leader.append(Batches.of(1, 1_000, 9, 0, 0));
        leader.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        leader.roll();
        leader.segments(2);
        other.copy(leader, 4);
        leader.follow(1);
        other.lead(1);

        assertThat(other.remoteOffsets()).containsExactly("0-2", "2-4");
        RemoteSegment cut = other.remoteSegments().get(1);
        assertThat(cut.aborted()).isEqualTo(1);
        var producers = new ProducerStates(10);
        producers.restore(ByteBuffer.wrap(other.object(cut, SegmentFiles.SNAPSHOT)));
        assertThat(producers.describe()).extracting(ActiveProducer::producerId).containsExactly(7L, 8L);
        assertThat(other.partitions.disk.paths()).noneMatch(path -> path.endsWith(SegmentFiles.TEMPORARY));

        other.append(Batches.marker(ControlRecord.Type.ABORT, 7, 0, 1));
        other.segments(1);
        assertThat(other.remote()).isEqualTo(other.local(0, 6));
        assertThat(other.manifest().setAside())
                .singleElement()
                .satisfies(aside -> assertThat(other.segmentsOf(aside.page()))
                        .extracting(RemoteSegment::baseOffset)
                        .containsExactly(2L, 6L));
        other.assertNoOrphans();

        other.segments(4);
        other.run(log -> log.advanceLogStartOffset(10));
        timeline.advance(2 * PASS_MS);
        assertThat(other.remoteSegments()).isEmpty();
        assertThat(other.manifest().setAside()).hasSize(1);
        other.assertNoOrphans();
    }

    @Test
    void recordsOfAnotherEpochAreSetAsideAlthoughTheLogIsLonger() {
        leader.segments(2);
        other.copy(leader, 2);
        leader.segments(2);
        bucket.inject(BucketFault.FAILING);
        other.lead(1).segments(5);
        other.lead(2).set("local.retention.bytes", 0);
        byte[] own = other.local(0, 7);
        bucket.heal();
        timeline.advance(3 * PASS_MS);

        assertThat(other.remote()).isEqualTo(own);
        assertThat(other.manifest().setAside())
                .extracting(aside -> aside.page().baseOffset())
                .containsExactly(2L);
    }

    @Test
    void aLeaderPutsItsOwnRecordsBackThatWereSetAside() {
        leader.segments(2, 4, 2);
        byte[] own = leader.local(0, 8);
        other.copy(leader, 3);
        leader.set("local.retention.bytes", 0).follow(1);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(8);
        other.lead(1).segments(3);
        assertThat(other.remoteOffsets()).containsExactly("0-2", "2-3", "3-6");
        other.follow(2);
        leader.lead(2);

        assertThat(leader.remote()).isEqualTo(own);
        assertThat(leader.manifest().epochs()).containsExactly(new EpochStart(0, 0));
        leader.segments(1);
        assertThat(leader.manifest().endOffset()).isEqualTo(9);
        leader.assertNoOrphans();
    }

    @Test
    void aNewLeaderDoesNotTakeWhatItKnewForTheBucketsEnd() {
        leader.segments(2, 2);
        other.copy(leader, 2);
        other.set("local.retention.bytes", 0).roll();
        timeline.advance(PASS_MS);
        assertThat(other.<Long>ask(log -> log.tier().uploadedEnd())).isEqualTo(2);
        other.copy(leader, 4);
        bucket.inject(BucketFault.FAILING);
        other.lead(1);
        assertThat(other.<Long>ask(log -> log.tier().uploadedEnd())).isEqualTo(LogTier.UNKNOWN);

        bucket.heal();
        timeline.advance(PASS_MS);
        assertThat(other.<Long>ask(log -> log.tier().uploadedEnd())).isEqualTo(4);
    }

    @Test
    void anEmptyLogSetsNothingAsideAndAsksOnce() {
        leader.segments(2);
        Manifest before = leader.manifest();
        bucket.forgetRequests();
        other.lead(1);
        timeline.advance(20 * PASS_MS);

        assertThat(other.manifest()).isEqualTo(before);
        assertThat(bucket.requests()).hasSize(1);
    }

    @Test
    void aLeaderAdoptsTheManifestsStart() {
        leader.segments(2, 2);
        other.copy(leader, 4);
        leader.run(log -> log.advanceLogStartOffset(3));
        timeline.advance(PASS_MS);
        other.lead(1);

        assertThat(other.ask(Log::logStartOffset)).isEqualTo(3);
    }

    @Test
    void theManifestsStartDeletesNoRecordsThatCameLater() {
        leader.segments(2, 6);
        other.copy(leader, 2);
        leader.run(log -> log.advanceLogStartOffset(8));
        timeline.advance(PASS_MS);
        bucket.inject(BucketFault.FAILING);
        other.lead(1).segments(8);
        bucket.heal();
        timeline.advance(3 * PASS_MS);

        assertThat(other.ask(Log::logStartOffset)).isEqualTo(2);
        assertThat(other.manifest().startOffset()).isEqualTo(2);
        assertThat(other.remote()).isEqualTo(other.local(2, 10));
    }

    @Test
    void aLostDirectoryIsNotReplacedWhileOnlyTheBucketHadRecords() {
        leader.set("local.retention.bytes", 0).segments(2);
        bucket.keys(DIRECTORY).forEach(bucket::remove);
        List<String> keys = bucket.keys();
        leader.lead(1).segments(2);
        timeline.advance(3 * PASS_MS);

        assertThat(bucket.keys()).isEqualTo(keys);
        assertThat(leader.ask(Log::localStartOffset)).isEqualTo(2);
        assertThat(leader.failures()).singleElement().asString().contains("lacks offsets 0 to 1");

        leader.run(log -> log.advanceLogStartOffset(2));
        timeline.advance(3 * PASS_MS);
        assertThat(leader.remoteOffsets()).containsExactly("2-4");
    }
}
