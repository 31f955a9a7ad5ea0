package io.moldau.broker.partition;

import static io.moldau.broker.partition.PartitionFixture.BROKER;
import static io.moldau.broker.partition.PartitionFixture.TOPIC_ID;
import static io.moldau.broker.partition.PartitionFixture.ZERO;
import static io.moldau.broker.partition.PartitionFixture.facts;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.MalformedFileException;
import io.moldau.broker.log.checkpoint.StrayNote;
import io.moldau.broker.partition.LeaderLog.Batch;
import io.moldau.broker.partition.LeaderLog.Bounds;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a replica with three acknowledged records of leader epoch 4 does with each kind of evidence. */
class ProofTest {

    private static final Uuid OTHER_ID = new Uuid(5, 6);
    private static final List<Integer> ALONE = List.of(BROKER);
    private static final List<Integer> BOTH = List.of(BROKER, 2);
    private static final int DELETING = -2;

    private final PartitionFixture fixture = new PartitionFixture(1);

    ProofTest() {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, ALONE, ALONE);
        fixture.append(ZERO, Batches.of(3, 1), 1, 0);
        fixture.restart();
    }

    private List<String> strays() throws IOException {
        return fixture.disk.list("").stream()
                .filter(name -> name.endsWith("-stray"))
                .toList();
    }

    private void assertSetAside(String reason) throws IOException, MalformedFileException {
        assertThat(strays()).hasSize(1);
        String stray = strays().get(0);
        assertThat(fixture.disk.size(stray + "/00000000000000000000.log")).isPositive();
        assertThat(Objects.requireNonNull(StrayNote.read(fixture.disk, stray)).reason())
                .contains(reason);
    }

    private void assertDeleted() throws IOException {
        assertThat(strays()).isEmpty();
        assertThat(fixture.disk.exists("topic-0")).isFalse();
    }

    private void unconfirm() {
        fixture.with(TopicConfig.UNCONFIRMED, true).restart();
    }

    private void truncateTo(long offset) {
        fixture.follow(ZERO, TOPIC_ID, 5, 2, List.of(2), BOTH);
        FollowerLog log =
                Objects.requireNonNull(fixture.fetchers.orders.get(ZERO)).replica();
        fixture.loopOf(ZERO).execute(() -> log.truncateTo(offset));
        fixture.scheduler.runReady();
    }

    @Test
    void aMarkForDeletionOfThisTopicIsProof() throws IOException {
        fixture.stop(ZERO, DELETING, true);
        assertDeleted();
    }

    private record Leader(Bounds offsets, List<Batch> batches, int uncleanEpoch, int restartEpoch)
            implements LeaderLog {
        Leader(Bounds offsets, List<Batch> batches, int uncleanEpoch) {
            this(offsets, batches, uncleanEpoch, -1);
        }

        @Override
        public List<Integer> isr() {
            return List.of(2, 3);
        }

        @Override
        public CompletableFuture<Bounds> bounds() {
            return CompletableFuture.completedFuture(offsets);
        }

        @Override
        public CompletableFuture<List<Batch>> read(long offset, int maxBytes) {
            return CompletableFuture.completedFuture(batches.stream()
                    .filter(batch -> batch.lastOffset() >= offset)
                    .limit(1)
                    .toList());
        }

        @Override
        public CompletableFuture<Boolean> hasEpochUpTo(int epoch, long end) {
            return CompletableFuture.completedFuture(uncleanEpoch < 0);
        }
    }

    private static final Batch SAME = new Batch(0, 2, 4, Batches.of(3, 1).crc(), false);

    private void moveTo(Bounds bounds, int uncleanEpoch, Batch... batches) {
        fixture.leader = new Leader(bounds, List.of(batches), uncleanEpoch);
        fixture.describe(ZERO, 6, 2, List.of(2));
    }

    @Test
    void aMovedLogStaysInPlaceUntilALeaderShowsItsRecords() throws IOException {
        fixture.describe(ZERO, 5, 2, List.of(2));
        fixture.scheduler.advance(60_000);
        assertThat(fixture.find(ZERO).log().endOffset()).isEqualTo(3);

        fixture.leader = new Leader(new Bounds(0, 0, 3), List.of(SAME), 5);
        fixture.scheduler.advance(10_000);
        assertDeleted();
    }

    @Test
    void aPartitionThatComesBackKeepsItsLog() {
        fixture.describe(ZERO, 5, 2, List.of(2));
        fixture.follow(ZERO, TOPIC_ID, 6, 2, List.of(2), BOTH);
        fixture.leader = new Leader(new Bounds(0, 0, 3), List.of(SAME), -1);
        fixture.scheduler.advance(10_000);
        assertThat(fixture.find(ZERO).log().endOffset()).isEqualTo(3);
    }

    @Test
    void equalOffsetsAndEpochsWithOtherContentAreNone() throws Exception {
        moveTo(new Bounds(0, 0, 3), -1, new Batch(0, 2, 4, SAME.crc() + 1, false));
        assertSetAside("other records or none at offset 0");
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 3})
    void aLaterStartOfTheLeaderIsProofOnlyWithAnOrder(long ordered) throws IOException {
        fixture.with("retention.ms", -1).restart();
        moveTo(new Bounds(3, ordered, 9), -1);
        assertThat(fixture.disk.exists("topic-0")).isFalse();
        assertThat(strays()).hasSize(ordered == 3 ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 4, 5})
    void aMovedLogKeepsItsUnreplicatedEndOnlyAfterAnUncleanElection(int uncleanEpoch) throws IOException {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, BOTH, BOTH);
        fixture.append(ZERO, Batches.of(2, 1), 1, 0);
        moveTo(new Bounds(0, 0, 9), uncleanEpoch, SAME, new Batch(3, 8, 5, 0, false));
        assertThat(fixture.disk.exists("topic-0")).isFalse();
        assertThat(strays()).hasSize(uncleanEpoch == 5 ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeLogShowsAHoleInTheLeaders(boolean hole) throws IOException {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, ALONE, ALONE);
        List<Batch> batches = new ArrayList<>(List.of(SAME));
        for (int offset = 3; offset < 200; offset++) {
            var batch = Batches.ofSize(10_000, 1);
            fixture.append(ZERO, batch, 1, 0);
            if (!hole || offset < 60 || offset > 140) {
                batches.add(new Batch(offset, offset, 4, batch.crc(), false));
            }
        }
        assertThat(fixture.find(ZERO).log().sizeInBytes()).isGreaterThan(1 << 20);
        moveTo(new Bounds(0, 0, 200), -1, batches.toArray(Batch[]::new));
        assertThat(fixture.disk.exists("topic-0")).isFalse();
        assertThat(strays()).hasSize(hole ? 1 : 0);
    }

    @Test
    void aMoveInAnEpochThatTheLogKnowsIsNone() throws Exception {
        fixture.describe(ZERO, 4, 2, List.of(2));
        assertSetAside("the log has reached epoch 4");
    }

    @Test
    void aMissingTopicIsNone() throws Exception {
        fixture.stored = new TopicFacts(null, true);
        fixture.stop(ZERO, DELETING, true);
        assertSetAside("no such partition");
    }

    @Test
    void theDeletionOfAnotherTopicOfThisNameIsNone() throws Exception {
        fixture.stored = facts(OTHER_ID, ALONE, true);
        fixture.stop(ZERO, DELETING, true);
        assertSetAside("topic id " + TOPIC_ID);
    }

    @Test
    void aTopicWithoutAnIdIsNone() throws Exception {
        fixture.stored = facts(null, ALONE, true);
        fixture.stop(ZERO, DELETING, true);
        assertSetAside("id of its topic is unknown");
    }

    /** Below the inter-broker protocol 2.8 neither the log nor the topic has an id. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutIdsAMarkIsProofForALogThatHasServedSinceTheStart(boolean hasServed) throws IOException {
        fixture.follow(PartitionFixture.ONE, Uuid.ZERO, 0, BROKER, ALONE, ALONE);
        fixture.append(PartitionFixture.ONE, Batches.of(3, 1), 1, 0);
        if (!hasServed) {
            fixture.restart();
        }
        fixture.stored = facts(null, ALONE, true);
        fixture.stop(PartitionFixture.ONE, DELETING, false);
        fixture.stop(PartitionFixture.ONE, DELETING, true);
        assertThat(fixture.disk.exists("topic-1")).isFalse();
        assertThat(strays()).hasSize(hasServed ? 0 : 1);
    }

    @Test
    void aLogThatWasCreatedWithoutAnIdTakesTheFirstThatAControllerSends() throws IOException {
        fixture.follow(PartitionFixture.ONE, Uuid.ZERO, 0, BROKER, ALONE, ALONE);
        fixture.append(PartitionFixture.ONE, Batches.of(3, 1), 1, 0);
        assertThat(fixture.disk.exists("topic-1/partition.metadata")).isFalse();
        assertThat(fixture.follow(PartitionFixture.ONE, TOPIC_ID, 1, BROKER, ALONE, ALONE))
                .isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(PartitionFixture.ONE).log().topicId()).isEqualTo(TOPIC_ID);
    }

    @Test
    void nothingIsProofWhileTheTopicIsUnconfirmed() throws Exception {
        unconfirm();
        fixture.stop(ZERO, DELETING, true);
        assertSetAside("unconfirmed");
    }

    @Test
    void aNewTopicOfThisNameIsNone() throws Exception {
        assertThat(fixture.create(ZERO, OTHER_ID)).isEqualTo(ErrorCode.NONE);
        assertSetAside("has " + OTHER_ID);
    }

    @Test
    void aNewTopicDoesNotInheritRecordsThatLackATopicId() throws Exception {
        fixture.disk.delete("topic-0/partition.metadata");
        fixture.restart();
        assertThat(fixture.create(ZERO, OTHER_ID)).isEqualTo(ErrorCode.NONE);
        assertSetAside("topic id none");
    }

    @Test
    void lateRequestsChangeNothing() {
        fixture.follow(ZERO, TOPIC_ID, 5, BROKER, ALONE, ALONE);
        fixture.stored = facts(TOPIC_ID, ALONE, false);

        assertThat(fixture.stop(ZERO, DELETING, false)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(fixture.stop(ZERO, DELETING, true)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(fixture.stop(ZERO, 9, true)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
        assertThat(fixture.create(ZERO, OTHER_ID)).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);

        assertThat(fixture.find(ZERO).role()).isInstanceOf(Role.Leader.class);
        assertThat(fixture.find(ZERO).highWatermark()).isEqualTo(3);
        assertThat(fixture.alarms.raised()).isEmpty();
    }

    @Test
    void anInSyncReplicaWithAnotherTopicsLogKeepsItAndSaysSo() {
        assertThat(fixture.follow(ZERO, OTHER_ID, 5, BROKER, ALONE, ALONE)).isEqualTo(ErrorCode.INCONSISTENT_TOPIC_ID);

        assertThat(fixture.alarms.isRaised("log-of-other-topic")).isTrue();
        assertThat(fixture.find(ZERO).log().mayRemoveRecords()).isFalse();
    }

    @Test
    void aFollowerTakesNoRoleFromAnEpochBeforeItsLog() {
        assertThat(fixture.follow(ZERO, TOPIC_ID, 3, 2, BOTH, BOTH)).isEqualTo(ErrorCode.STALE_CONTROLLER_EPOCH);
        assertThat(fixture.alarms.isRaised("log-ahead-of-store")).isTrue();
        assertThat(fixture.logsAhead).isOne();

        assertThat(fixture.follow(ZERO, TOPIC_ID, 5, 2, BOTH, BOTH)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.alarms.raised()).isEmpty();
    }

    @Test
    void aFollowerSetsAcknowledgedRecordsAsideAndCopiesAgain() throws Exception {
        truncateTo(0);

        assertSetAside("acknowledged records from offset 0 to 2");
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();
        assertThat(fixture.find(ZERO).role()).isEqualTo(new Role.Follower(5, 0, 2));
    }

    @Test
    void aFollowerCopiesOneLeaderAgainOnlyOnce() throws Exception {
        truncateTo(0);
        Log copy = fixture.find(ZERO).log();
        fixture.loopOf(ZERO).execute(() -> {
            copy.appendAsLeader(Batches.of(3, 1), 5, 0);
            copy.setHighWatermark(3);
        });
        truncateTo(0);
        assertThat(strays()).hasSize(1);
        assertThat(fixture.alarms.isRaised("leader-contradicts-itself")).isTrue();

        fixture.follow(ZERO, TOPIC_ID, 6, 2, List.of(2), BOTH);
        assertThat(fixture.alarms.raised()).isEmpty();
    }

    @Test
    void aTopicThatAllowsUncleanElectionsKeepsItsRecordsToo() throws Exception {
        fixture.with("unclean.leader.election.enable", true).restart();
        truncateTo(0);

        assertSetAside("acknowledged records from offset 0 to 2");
        assertThat(fixture.find(ZERO).log().endOffset()).isZero();
    }

    @Test
    void recordsAboveTheHighWatermarkAreKeptOnlyWhileTheTopicIsUnconfirmed() throws Exception {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, BOTH, BOTH);
        fixture.append(ZERO, Batches.of(2, 1), 1, 0);
        unconfirm();
        truncateTo(3);

        assertSetAside("from offset 3 on");
    }

    /** It may be the next leader, so an empty log would hide acknowledged records. */
    @Test
    void aReplicaThatALeaderHasAdmittedToTheIsrTruncatesAsUsual() throws Exception {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, BOTH, BOTH);
        fixture.append(ZERO, Batches.of(2, 1), 1, 0);
        unconfirm();
        fixture.follow(ZERO, TOPIC_ID, 5, 2, List.of(2), BOTH);
        fixture.follow(ZERO, TOPIC_ID, 6, 2, BOTH, BOTH);
        truncateTo(3);

        assertThat(strays()).isEmpty();
        assertThat(fixture.find(ZERO).log().endOffset()).isEqualTo(3);
    }

    @Test
    void anAdoptedStrayServesItsRecordsUnderTheNewTopicId() throws IOException {
        fixture.create(ZERO, OTHER_ID);
        String stray = strays().get(0);
        List<ErrorCode> errors = new ArrayList<>();

        fixture.controllerLoop.execute(() -> fixture.replicas().adopt(ZERO, "disk", stray, OTHER_ID, errors::add));
        fixture.scheduler.runReady();
        fixture.restart();

        assertThat(errors).containsExactly(ErrorCode.NONE);
        assertThat(fixture.follow(ZERO, OTHER_ID, 5, BROKER, BOTH, BOTH)).isEqualTo(ErrorCode.NONE);
        assertThat(fixture.find(ZERO).highWatermark()).isEqualTo(3);
        assertThat(strays()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void aProducersSixthBatchShowsThatItsFirstWasAcknowledged(int batches) throws IOException {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, BOTH, BOTH);
        for (int sequence = 0; sequence < batches; sequence++) {
            fixture.append(ZERO, Batches.of(1, 1, 7, 0, sequence), 1, 0);
            fixture.append(ZERO, Batches.of(1, 1, 8, 0, sequence), 1, 0);
            fixture.append(ZERO, Batches.of(1, 1), 1, 0);
        }
        truncateTo(3);
        assertThat(strays()).hasSize(batches == 6 ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void aMovedLogKeepsAnEndFromBeforeARestartOfTheIsr(int restartEpoch) throws IOException {
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, BOTH, BOTH);
        fixture.append(ZERO, Batches.of(2, 1), 1, 0);
        fixture.leader = new Leader(new Bounds(0, 0, 3), List.of(SAME), -1, restartEpoch);
        fixture.describe(ZERO, 6, 2, List.of(2));
        assertThat(fixture.disk.exists("topic-0")).isFalse();
        assertThat(strays()).hasSize(restartEpoch == 5 ? 1 : 0);
    }

    /** One segment has three old records, then three batches of 1,000 bytes that do not expire. */
    @ParameterizedTest
    @CsvSource({"1, -1, 3, 0", "1, -1, 4, 1", "-1, 1500, 4, 0", "-1, 1500, 5, 1"})
    void retentionExplainsOnlyThePartOfASegmentThatItCovers(long ms, long bytes, long start, int kept)
            throws IOException {
        fixture.with("retention.ms", ms)
                .with("retention.bytes", bytes)
                .with("segment.ms", Long.MAX_VALUE)
                .restart();
        fixture.follow(ZERO, TOPIC_ID, 4, BROKER, ALONE, ALONE);
        List<Batch> batches = new ArrayList<>();
        for (int offset = 3; offset < 6; offset++) {
            var batch = Batches.ofSize(1_000, 1L << 50);
            fixture.append(ZERO, batch, 1, 0);
            batches.add(new Batch(offset, offset, 4, batch.crc(), false));
        }
        fixture.scheduler.advance(10);
        assertThat(fixture.find(ZERO).log().segmentCount()).isOne();
        moveTo(new Bounds(start, -1, 6), -1, batches.toArray(Batch[]::new));
        assertThat(fixture.disk.exists("topic-0")).isFalse();
        assertThat(strays()).hasSize(kept);
    }
}
