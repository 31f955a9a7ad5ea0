package io.moldau.broker.share;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static io.moldau.broker.share.Acknowledgement.ACCEPT;
import static io.moldau.broker.share.Acknowledgement.GAP;
import static io.moldau.broker.share.Acknowledgement.REJECT;
import static io.moldau.broker.share.Acknowledgement.RELEASE;
import static io.moldau.broker.share.Acknowledgement.RENEW;
import static io.moldau.broker.share.ShareFixture.KEY;
import static io.moldau.broker.share.ShareFixture.settings;
import static io.moldau.protocol.api.ErrorCode.COORDINATOR_NOT_AVAILABLE;
import static io.moldau.protocol.api.ErrorCode.INVALID_RECORD_STATE;
import static io.moldau.protocol.api.ErrorCode.NONE;
import static io.moldau.protocol.api.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteLog;
import io.moldau.broker.log.RemoteRecords;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.share.DeadLetters.Letter;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.runtime.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delivery of records; a range is written as {@code first-last#deliveryCount}. */
@NullUnmarked
class SharePartitionTest {
    private static final int LOCK_MS = 30_000;
    private static final String LOCKS = "share.partition.max.record.locks";
    private static final String LIMIT = "share.delivery.count.limit";

    private final Timeline time = new Timeline();
    private final ShareFixture.Store store = new ShareFixture.Store();
    private ShareFixture fixture = new ShareFixture(time, BROKER, store);
    private final Member ann = new Member("ann");
    private final Member bob = new Member("bob");
    private final List<Letter> letters = new ArrayList<>();

    private final class Member {
        final String id;
        Attachment attachment;
        boolean recordLimit;
        int batchSize = 500;
        int wakes;
        Set<Long> sent;

        Member(String id) {
            this.id = id;
        }

        /** Asks once, and waits if there is nothing. */
        String ask(int maxRecords) {
            attachment = attachment == null ? fixture.shard.attach(KEY, ZERO, id) : attachment;
            Acquired acquired = fixture.on(() -> {
                Acquired got = attachment.acquire(new AcquireLimits(maxRecords, batchSize, 1 << 20, true, recordLimit));
                if (got.isEmpty() && got.error() == NONE) {
                    attachment.await(() -> wakes++);
                }
                return got;
            });
            sent = ShareFixture.offsetsIn(acquired.slice());
            return acquired.error() != NONE
                    ? acquired.error().name()
                    : acquired.ranges().stream()
                            .map(range -> range.firstOffset() + "-" + range.lastOffset() + "#" + range.deliveryCount())
                            .collect(Collectors.joining(" "));
        }

        /** Asks for as long as it is woken at once. */
        String fetch(int maxRecords) {
            while (true) {
                int before = wakes;
                String got = ask(maxRecords);
                time.runReady();
                if (!got.isEmpty() || wakes == before) {
                    return got;
                }
            }
        }

        String fetch() {
            return fetch(500);
        }

        /** Fetches without going on to wait. */
        String poll(int maxRecords) {
            String got = fetch(maxRecords);
            fixture.loop.call(attachment::stopWaiting);
            return got;
        }

        /** The list receives the answer, now or later. */
        List<ErrorCode> say(long first, long last, byte... types) {
            return say(List.of(new Acknowledgement(first, last, types)));
        }

        List<ErrorCode> say(List<Acknowledgement> batches) {
            List<ErrorCode> answers = new ArrayList<>();
            fixture.loop.call(
                    () -> fixture.shard.acknowledge(KEY, ZERO, id, batches, (error, message) -> answers.add(error)));
            time.runReady();
            return answers;
        }

        void close() {
            fixture.loop.call(() -> {
                attachment.detach();
                fixture.shard.releaseAll(KEY, id, () -> {});
            });
            time.runReady();
        }
    }

    private void produce(int... batchSizes) {
        for (int size : batchSizes) {
            fixture.append(Batches.of(size, time.clock().wallMs()));
        }
        time.runReady();
    }

    private void elect(int epoch, int leader) {
        fixture.broker.follow(ZERO, TOPIC_ID, epoch, leader, List.of(leader), List.of(BROKER, 2));
    }

    /** Leads a log that was copied from a cleaned one: a batch of two records at each of these offsets. */
    private void leadCompacted(long... baseOffsets) {
        elect(1, 2);
        Log log = fixture.log();
        for (long baseOffset : baseOffsets) {
            RecordBatch batch = Batches.of(2, 1_000);
            batch.setBaseOffset(baseOffset);
            batch.setPartitionLeaderEpoch(1);
            fixture.on(() -> log.appendAsFollower(PartitionFixture.bytes(batch), 1_000));
        }
        elect(2, BROKER);
    }

    private void storeAnswers(long afterMs, boolean succeeds) {
        store.fate = () -> new ShareFixture.Store.Fate(afterMs, 0, succeeds, succeeds);
    }

    private static ShareState.Range range(long first, long last, RecordState state, int deliveries) {
        return new ShareState.Range(first, last, state, deliveries);
    }

    @Test
    void takesWholeBatchesAndSendsNoOthers() {
        produce(4, 4, 4, 4, 4);
        ann.batchSize = 6;
        assertThat(ann.fetch(1)).isEqualTo("0-3#1");
        assertThat(ann.fetch(9)).isEqualTo("4-11#1 12-15#1");
        assertThat(ann.sent).hasSize(12).startsWith(4L).endsWith(15L);
    }

    @Test
    void aRecordLimitDividesABatch() {
        produce(10, 10);
        ann.recordLimit = true;
        assertThat(ann.fetch(3)).isEqualTo("0-2#1");
        assertThat(ann.say(3, 3, ACCEPT)).containsExactly(INVALID_RECORD_STATE);
        assertThat(ann.fetch(8)).isEqualTo("3-10#1");
        assertThat(bob.fetch(1)).isEqualTo("11-19#1");
        assertThat(bob.sent).hasSize(10);
    }

    @Test
    void aResponseDoesNotSpanManyRecordsOfOthers() {
        produce(1);
        fixture.append(Batches.ofSize(100_000, time.clock().wallMs()));
        produce(1);
        assertThat(ann.fetch()).isEqualTo("0-2#1");
        ann.say(0, 2, RELEASE, ACCEPT, RELEASE);
        assertThat(ann.fetch()).isEqualTo("0-0#2");
        assertThat(ann.fetch()).isEqualTo("2-2#2");
    }

    @Test
    void theLatestStartIsStoredBeforeTheFirstDelivery() {
        fixture.settings = settings("share.auto.offset.reset", "latest");
        produce(5);
        storeAnswers(10, true);
        ann.fetch();
        time.advance(10);
        produce(2);
        assertThat(ann.fetch()).isEmpty();
        time.advance(10);
        assertThat(store.state.startOffset()).isEqualTo(5);
        assertThat(ann.wakes).isOne();
        assertThat(ann.fetch()).isEqualTo("5-6#1");
    }

    @ParameterizedTest
    @CsvSource({"PT1H, 0", "PT90S, 3", "PT1S, 6"})
    void beginsAtAnAge(String age, long start) {
        fixture.settings = settings("share.auto.offset.reset", "by_duration:" + age);
        produce(3);
        time.advance(60_000);
        produce(3);
        time.advance(60_000);
        ann.fetch();
        assertThat(store.state.startOffset()).isEqualTo(start);
    }

    @Test
    void oldRecordsAreLoadedOffTheLoopOnceForManyFetches() {
        produce(IntStream.generate(() -> 2).limit(50).toArray());
        time.advance(3_600_000);
        time.delayBackground(10);
        assertThat(ann.fetch(2)).isEmpty();
        time.advance(10);
        for (int offset = 0; offset < 100; offset += 2) {
            assertThat(ann.ask(2)).isEqualTo(offset + "-" + (offset + 1) + "#1");
        }
    }

    @Test
    void beginsInTheBucketAndWaitsForItsRecords() {
        fixture = new ShareFixture(
                time, BROKER, store, "segment.bytes", "" + (Batches.of(4, 0).sizeInBytes() + 1));
        fixture.settings = settings("share.auto.offset.reset", "by_duration:PT1H");
        produce(4, 4);
        Log log = fixture.log();
        var bucket = new SlowBucket(fixture.on(() -> log.read(0, 1 << 20, 4, true)));
        fixture.loop.call(log::flush);
        time.advance(1_000);
        fixture.loop.call(() -> log.tier().attach(() -> bucket));
        var deleted = fixture.on(() ->
                log.tier().deleteLocalBelow(4, log.config().segments(), () -> CompletableFuture.completedFuture(true)));
        time.advance(1_000);
        assertThat(deleted).isCompletedWithValue(1);

        assertThat(ann.fetch()).isEmpty();
        fixture.on(
                () -> bucket.lookup.complete(new TimestampedOffset(time.clock().wallMs(), 1, 0)));
        assertThat(ann.fetch()).isEmpty();
        assertThat(store.state.startOffset()).isOne();
        int wakes = ann.wakes;
        bucket.isDownloaded = true;
        fixture.loop.call(bucket.wake);
        time.runReady();
        assertThat(ann.wakes).isEqualTo(wakes + 1);
        assertThat(ann.fetch()).isEqualTo("1-3#1");
        assertThat(ann.fetch()).isEqualTo("4-7#1");
    }

    /** Has one slice, and answers when the test says so. */
    private static final class SlowBucket implements RemoteLog, RemoteRecords {
        final CompletableFuture<TimestampedOffset> lookup = new CompletableFuture<>();
        private final LogSlice slice;
        boolean isDownloaded;
        Runnable wake;

        SlowBucket(LogSlice slice) {
            this.slice = slice;
        }

        @Override
        public Found read(Query query, Runnable onDownloaded) {
            wake = onDownloaded;
            return new Found(isDownloaded ? slice : LogSlice.pending(query.offset()), List.of());
        }

        @Override
        public CompletableFuture<TimestampedOffset> offsetForTimestamp(long timestamp) {
            return lookup;
        }

        @Override
        public RemoteRecords records() {
            return this;
        }

        @Override
        public CompletableFuture<Tail> tail() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String failure() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean suspectsLoss() {
            return false;
        }

        @Override
        public String obstacle() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<TimestampedOffset> offsetOfMaxTimestamp(long least) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<List<Extent>> segments() {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Long> uploadedEnd() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void acknowledgesAllOrNothing() {
        produce(3, 3);
        assertThat(ann.say(0, 0, ACCEPT)).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        ann.fetch(1);
        bob.fetch(1);
        assertThat(ann.say(0, 3, ACCEPT)).containsExactly(INVALID_RECORD_STATE);
        assertThat(bob.say(3, 6, ACCEPT)).containsExactly(ErrorCode.INVALID_REQUEST);
        assertThat(fixture.status().locksByMember()).isEqualTo(Map.of("ann", 3, "bob", 3));

        assertThat(ann.say(0, 2, ACCEPT, RELEASE, REJECT)).containsExactly(NONE);
        assertThat(store.state)
                .isEqualTo(new ShareState(
                        0, 1, List.of(range(1, 1, RecordState.AVAILABLE, 1), range(2, 2, RecordState.ARCHIVED, 1))));
        assertThat(ann.say(2, 2, ACCEPT)).containsExactly(INVALID_RECORD_STATE);
        assertThat(ann.say(0, 0, RELEASE)).as("below the start offset").containsExactly(NONE);
        assertThat(bob.fetch()).isEqualTo("1-1#2");
    }

    @Test
    void aLockEndsInTimeUnlessItIsRenewed() {
        produce(2);
        ann.fetch();
        time.advance(LOCK_MS - 1);
        int writes = store.writes;
        assertThat(ann.say(0, 0, RENEW)).containsExactly(NONE);
        assertThat(store.writes).isEqualTo(writes);
        assertThat(bob.fetch()).isEmpty();
        time.advance(1);
        assertThat(bob.fetch()).isEqualTo("1-1#2");
        assertThat(ann.say(1, 1, ACCEPT)).containsExactly(INVALID_RECORD_STATE);
        long now = time.clock().wallMs();
        assertThat(fixture.status().head())
                .isEqualTo(new ShareStatus.Head(0, RecordState.ACQUIRED, "ann", now - LOCK_MS, now + LOCK_MS - 1, 1));
        assertThat(fixture.shard.count(ShareCount.EXPIRED)).isOne();

        fixture.settings = settings("share.renew.acknowledge.enable", false);
        assertThat(ann.say(0, 0, RENEW)).containsExactly(INVALID_RECORD_STATE);
    }

    @Test
    void suspectsComeInEverSmallerPartsUpToTheLimit() {
        fixture.settings = settings(LIMIT, 6);
        produce(8);
        List<String> deliveries = new ArrayList<>();
        for (int last : new int[] {7, 7, 7, 3, 1, 0}) {
            deliveries.add(ann.fetch());
            ann.say(0, last, RELEASE);
        }
        assertThat(deliveries).containsExactly("0-7#1", "0-7#2", "0-7#3", "0-3#4", "0-1#5", "0-0#6");
        assertThat(store.state.startOffset()).isOne();
    }

    @Test
    void theOldestRecordHoldsTheQueueUpAtTheLimitOfLocks() {
        fixture.settings = settings(LOCKS, 100);
        produce(60, 60, 60);
        assertThat(ann.fetch()).isEqualTo("0-119#1");
        ann.say(1, 119, ACCEPT);
        assertThat(ann.fetch()).isEmpty();
        assertThat(fixture.status().lag()).isEqualTo(61);
        ann.say(0, 0, ACCEPT);
        assertThat(ann.fetch()).isEqualTo("120-179#1");
    }

    @Test
    void aBackOffDoublesAndHoldsNoOtherRecordUp() {
        fixture.settings = settings(LOCKS, 100, "moldau.share.redelivery.backoff.ms", 1_000);
        produce(100, 50);
        ann.fetch();
        ann.say(0, 0, RELEASE);
        ann.say(1, 99, ACCEPT);
        assertThat(ann.fetch()).isEqualTo("100-149#1");
        for (int delivery = 2; delivery <= 3; delivery++) {
            time.advance(1_000L * (delivery - 1) - 1);
            assertThat(ann.fetch()).isEmpty();
            int wakes = ann.wakes;
            time.advance(1);
            assertThat(ann.wakes).isEqualTo(wakes + 1);
            assertThat(ann.fetch()).isEqualTo("0-0#" + delivery);
            ann.say(0, 0, RELEASE);
        }
    }

    @Test
    void theEndOfASessionReleasesItsRecordsAndTheLastOneFreesTheMemory() {
        produce(2);
        ann.fetch();
        bob.fetch();
        ann.close();
        assertThat(bob.fetch()).isEqualTo("0-1#2");
        bob.close();
        assertThat(fixture.status()).isNull();
        assertThat(store.state.ranges()).containsExactly(range(0, 1, RecordState.AVAILABLE, 2));
    }

    @Test
    void theStartOffsetFollowsTheLogsButAHolderMayFinish() {
        produce(2, 2, 2, 2);
        ann.fetch(3);
        ann.say(0, 1, RELEASE);
        fixture.deleteBefore(7);
        assertThat(ann.fetch()).isEqualTo("7-7#1");
        assertThat(ann.say(2, 3, ACCEPT, RELEASE)).containsExactly(NONE);
        assertThat(ann.fetch()).isEmpty();
        assertThat(store.state).isEqualTo(new ShareState(0, 7, List.of()));
    }

    @Test
    void aLogThatEndsBelowTheStateLosesNoNewRecord() {
        produce(3);
        store.state = new ShareState(
                0, 2, List.of(range(2, 2, RecordState.AVAILABLE, 1), range(3, 9, RecordState.ACKNOWLEDGED, 1)));
        assertThat(ann.fetch()).isEqualTo("2-2#2");
        produce(2);
        assertThat(ann.fetch()).isEqualTo("3-4#1");
    }

    @Test
    void aLogThatHasLostRecordsAndGrownAgainLosesNoNewRecord() {
        fixture.deadLetters = unwritten -> false;
        produce(2, 2, 2);
        ann.fetch();
        assertThat(ann.say(0, 5, ACCEPT, ACCEPT, ACCEPT, ACCEPT, REJECT, ACCEPT))
                .containsExactly(NONE);
        elect(1, 2);
        fixture.loop.call(() -> fixture.log().truncateTo(2, time.clock().wallMs()));
        time.runReady();
        elect(2, BROKER);
        produce(3, 3);
        fixture.deadLetters = letters::addAll;
        assertThat(bob.fetch()).isEqualTo("2-7#1");
        assertThat(letters).isEmpty();
    }

    @Test
    void whatIsAcceptedInALaterEpochOfTheSameLeaderStaysAccepted() {
        produce(2);
        ann.poll(500);
        elect(1, BROKER);
        produce(2);
        ann.poll(500);
        assertThat(ann.say(0, 3, ACCEPT)).containsExactly(NONE);
        elect(3, BROKER);
        produce(1);
        assertThat(bob.fetch()).isEqualTo("4-4#1");
    }

    @Test
    void theLossOfLeadershipEndsWaitsButANewEpochKeepsLocks() {
        produce(2);
        ann.fetch();
        elect(1, BROKER);
        assertThat(bob.fetch()).isEmpty();
        assertThat(ann.say(0, 0, ACCEPT)).containsExactly(NONE);
        storeAnswers(10, true);
        List<ErrorCode> pending = ann.say(1, 1, ACCEPT);
        int wakes = bob.wakes;
        elect(2, 2);
        assertThat(pending).containsExactly(NOT_LEADER_OR_FOLLOWER);
        assertThat(bob.wakes).isEqualTo(wakes + 1);
        assertThat(bob.fetch()).isEqualTo("NOT_LEADER_OR_FOLLOWER");
    }

    @Test
    void aLeaderThatHasMissedAnEpochReadsTheStateAgain() {
        produce(2, 2, 2);
        assertThat(ann.fetch(1)).isEqualTo("0-1#1");
        store.state = new ShareState(0, 4, List.of());
        elect(2, BROKER);
        assertThat(ann.fetch()).isEqualTo("4-5#1");
    }

    @Test
    void aTopicThatIsCreatedAgainIsAnotherQueue() {
        produce(2);
        ann.fetch();
        fixture.broker.stop(ZERO, -2, true);
        fixture.broker.create(ZERO, new Uuid(5, 6));
        produce(4);
        assertThat(ann.fetch()).isEqualTo("UNKNOWN_TOPIC_ID");
        assertThat(ann.say(0, 1, ACCEPT)).containsExactly(ErrorCode.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aNewMemberSeesAResetThoughAnOldSessionLingers() {
        produce(4);
        ann.fetch();
        ann.say(0, 3, ACCEPT);
        produce(1);
        store.reset(1);
        assertThat(bob.fetch()).isEqualTo("1-4#1");
    }

    @Test
    void pitfall1_gapsBetweenBatchesAreNeitherDeliveredNorLocked() {
        fixture.settings = settings(LOCKS, 100);
        leadCompacted(10, 1_000_000, 2_000_000);
        assertThat(ann.fetch()).isEqualTo("10-11#1 1000000-1000001#1 2000000-2000001#1");
        assertThat(ann.say(10, 2_000_001, ACCEPT)).containsExactly(NONE);
        assertThat(store.state).isEqualTo(new ShareState(0, 2_000_002, List.of()));
    }

    @Test
    void pitfall1_aGapInsideABatchIsReportedAndGetsNoLetter() {
        fixture.deadLetters = letters::addAll;
        produce(3);
        ann.fetch();
        assertThat(ann.say(0, 2, ACCEPT, GAP, ACCEPT)).containsExactly(NONE);
        assertThat(store.state.startOffset()).isEqualTo(3);
        assertThat(letters).isEmpty();
    }

    @Test
    void pitfall1_gapsInTheRestoredStateAreDeliveredIfTheLogHasThem() {
        leadCompacted(2, 4, 10, 20);
        store.state = new ShareState(
                0, 0, List.of(range(3, 4, RecordState.ACKNOWLEDGED, 1), range(7, 10, RecordState.AVAILABLE, 1)));
        assertThat(ann.fetch()).isEqualTo("2-2#1 5-5#1 10-10#2 11-11#1 20-21#1");
        for (long offset : new long[] {2, 5, 10, 11, 20, 21}) {
            assertThat(ann.say(offset, offset, ACCEPT)).containsExactly(NONE);
        }
        assertThat(store.state).isEqualTo(new ShareState(0, 22, List.of()));
    }

    @ParameterizedTest
    @CsvSource({"read_committed, 3-4#1", "read_uncommitted, 0-1#1 3-4#1 6-7#1"})
    void pitfall2_markersAndAbortedRecordsDoNotHoldTheStartOffsetBack(String isolation, String expected) {
        fixture.settings = settings("share.isolation.level", isolation);
        for (int i = 0; i < 3; i++) {
            RecordBatch batch = Batches.of(2, time.clock().wallMs(), 7, 0, 2 * i);
            batch.setTransactional(false);
            fixture.append(batch);
            fixture.endTransaction(7, i == 1);
        }
        assertThat(ann.fetch()).isEqualTo(expected);
        assertThat(ann.say(0, 7, ACCEPT)).containsExactly(NONE);
        assertThat(store.state).isEqualTo(new ShareState(0, 9, List.of()));
    }

    @Test
    void pitfall3_aLockEndsWhileTheWriteFails() {
        produce(3);
        ann.fetch();
        bob.fetch();
        storeAnswers(LOCK_MS + 1, false);
        List<ErrorCode> answers = ann.say(0, 1, ACCEPT, RELEASE);
        time.advance(LOCK_MS);
        assertThat(answers).isEmpty();
        time.advance(1);
        assertThat(answers).containsExactly(COORDINATOR_NOT_AVAILABLE);
        assertThat(bob.fetch()).as("nothing is stored").isEmpty();

        storeAnswers(0, true);
        List<ErrorCode> repeated = ann.say(0, 1, ACCEPT, RELEASE);
        time.advance(1_000);
        assertThat(repeated).containsExactly(NONE);
        assertThat(bob.fetch()).isEqualTo("1-2#2");
    }

    @Test
    void aStoreThatIsDownBoundsWhatIsDelivered() {
        fixture.settings = settings(LOCKS, 100);
        produce(100, 100, 100);
        ann.fetch();
        storeAnswers(0, false);
        ann.say(0, 99, ACCEPT);
        assertThat(ann.fetch()).isEqualTo("100-199#1");
        ann.say(100, 199, ACCEPT);
        assertThat(ann.fetch()).isEmpty();
    }

    @Test
    void pitfall7_aDeadLetterTopicThatIsDownUsesUpNoLocks() {
        fixture.settings = settings(LOCKS, 100);
        fixture.deadLetters = unwritten -> false;
        for (int first = 0; first < 1_000; first += 100) {
            produce(100);
            assertThat(ann.fetch()).isEqualTo(first + "-" + (first + 99) + "#1");
            ann.say(first, first + 59, REJECT);
            ann.say(first + 60, first + 99, ACCEPT);
        }
        assertThat(store.state.ranges()).hasSize(20);
        assertThat(fixture.status().unwrittenLetters()).isEqualTo(600);

        fixture.crash();
        fixture.deadLetters = letters::addAll;
        assertThat(bob.fetch()).isEmpty();
        time.advance(10);
        assertThat(letters).hasSize(10).startsWith(new Letter(0, 59, 1, true));
        assertThat(store.state).isEqualTo(new ShareState(0, 1_000, List.of()));
    }

    @Test
    void pitfall7_unwrittenLettersAreBoundedAndNoneIsDropped() {
        fixture.deadLetters = unwritten -> false;
        byte[] types = new byte[2_000];
        for (int i = 0; i < types.length; i++) {
            types[i] = i % 2 == 0 ? REJECT : ACCEPT;
        }
        for (int first = 0; first < 10_000; first += 2_000) {
            produce(2_000);
            ann.fetch();
            assertThat(ann.say(first, first + 1_999, types)).containsExactly(NONE);
        }
        produce(1);
        assertThat(ann.fetch()).isEmpty();
        fixture.deadLetters = letters::addAll;
        time.advance(2_000);
        assertThat(letters).hasSize(5_000);
        assertThat(ann.fetch()).isEqualTo("10000-10000#1");
    }

    @Test
    void pitfall8_aLargeBatchOrPollLeavesLocksToTheOthers() {
        assertThat(ann.poll(5_000)).isEmpty();
        assertThat(bob.poll(5_000)).isEmpty();
        produce(5_000);
        assertThat(ann.poll(5_000)).isEqualTo("0-999#1");
        assertThat(ann.poll(5_000)).isEmpty();
        assertThat(bob.poll(5_000)).isEqualTo("1000-1999#1");
    }

    @Test
    void pitfall8_oneRecordWakesOneWaiterAndEachInTurn() {
        List<Member> members = List.of(ann, bob, new Member("cat"));
        members.forEach(Member::fetch);
        for (int offset = 0; offset < 6; offset++) {
            members.forEach(member -> member.wakes = 0);
            produce(1);
            Member next = members.get(offset % 3);
            assertThat(members).filteredOn(member -> member.wakes > 0).containsExactly(next);
            assertThat(members.get((offset + 1) % 3).fetch()).as("out of turn").isEmpty();
            assertThat(next.fetch()).isEqualTo(offset + "-" + offset + "#1");
            next.fetch();
        }
    }

    @Test
    void aWaiterThatDoesNotComePassesItsTurnOn() {
        ann.fetch();
        bob.fetch();
        bob.wakes = 0;
        produce(1);
        assertThat(bob.wakes).isZero();
        fixture.loop.call(ann.attachment::stopWaiting);
        time.runReady();
        assertThat(bob.wakes).isOne();
    }
}
