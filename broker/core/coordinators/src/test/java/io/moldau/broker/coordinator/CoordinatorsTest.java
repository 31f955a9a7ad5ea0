package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.Registry.Entry;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.partition.PartitionFixture;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.ControlRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Coordinators over real logs on a disk in memory. */
class CoordinatorsTest {

    private static final TopicPartition LOG = new TopicPartition(Registry.TOPIC, 0);
    private static final int TIMEOUT_MS = 5_000;
    private static final int CHECKPOINT_RECORDS = 10;
    private static final int CHECKPOINT_INTERVAL_MS = 30_000;
    private static final int OTHER = 2;

    private final PartitionFixture broker = new PartitionFixture(1).with("cleanup.policy", "compact");
    private final Registry.Kind kind = new Registry.Kind();
    private Coordinators<Registry> coordinators = coordinators(CHECKPOINT_RECORDS);
    private int epoch;

    @BeforeEach
    void observe() {
        broker.observer = partition -> coordinators.observer(broker.loopOf(LOG)).onRole(partition);
    }

    private Coordinators<Registry> coordinators(int checkpointRecords) {
        return new Coordinators<>(
                kind,
                new CoordinatorConfig(TIMEOUT_MS, 200, checkpointRecords, CHECKPOINT_INTERVAL_MS),
                List.of(broker.loopOf(LOG)),
                broker.scheduler.clock());
    }

    /** Stops the broker cleanly and starts it again on the same disk; the partition has no role yet. */
    private void restart(int checkpointRecords) {
        broker.restart();
        coordinators = coordinators(checkpointRecords);
    }

    private void lead(Integer... inSync) {
        broker.follow(
                LOG, PartitionFixture.TOPIC_ID, ++epoch, PartitionFixture.BROKER, List.of(inSync), List.of(1, OTHER));
    }

    private void follow() {
        broker.follow(LOG, PartitionFixture.TOPIC_ID, ++epoch, OTHER, List.of(1, OTHER), List.of(1, OTHER));
    }

    private Registry registry() {
        return PartitionFixture.on(broker.loopOf(LOG), () -> coordinators.require(broker.loopOf(LOG), LOG));
    }

    private ErrorCode refusal() {
        ErrorCode[] refusal = {ErrorCode.NONE};
        assertThatThrownBy(this::registry).isInstanceOfSatisfying(ApiException.class, e -> refusal[0] = e.error());
        return refusal[0];
    }

    private List<ErrorCode> register(String name, String text) {
        return append(new Entry(name, text));
    }

    private List<ErrorCode> append(Entry... entries) {
        List<ErrorCode> replies = new ArrayList<>();
        Registry registry = registry();
        broker.loopOf(LOG).call(() -> registry.journal.append(List.of(entries), replies::add));
        return replies;
    }

    private List<ErrorCode> await() {
        List<ErrorCode> replies = new ArrayList<>();
        Registry registry = registry();
        broker.loopOf(LOG).call(() -> registry.journal.awaitReplicated(replies::add));
        return replies;
    }

    private CoordinatorStatus status() {
        List<CoordinatorStatus> statuses = new ArrayList<>();
        broker.controllerLoop.execute(() -> coordinators.describe(broker.controllerLoop, statuses::addAll));
        broker.scheduler.runReady();
        assertThat(statuses).hasSize(1);
        return statuses.get(0);
    }

    private Recovery lastRecovery() {
        return Objects.requireNonNull(status().lastRecovery());
    }

    private List<String> checkpointFiles() {
        return broker.disk.paths().stream()
                .filter(path -> path.endsWith(CheckpointFile.SUFFIX))
                .toList();
    }

    private void registerMany(int count) {
        for (int i = 0; i < count; i++) {
            register("name-" + i % 7, "text-" + i);
            broker.scheduler.runReady();
        }
    }

    @Test
    void anAppendChangesTheStateAtOnceAndIsAcknowledgedWhenReplicated() {
        lead(1, OTHER);

        List<ErrorCode> replies = register("a", "1");
        List<ErrorCode> readers = await();

        assertThat(registry().state.texts).isEqualTo(Map.of("a", "1"));
        assertThat(replies).isEmpty();
        assertThat(readers).isEmpty();
        broker.fetchAs(OTHER, LOG, 1, epoch);
        assertThat(replies).containsExactly(ErrorCode.NONE);
        assertThat(readers).containsExactly(ErrorCode.NONE);
    }

    @Test
    void aRefusedAppendChangesNothing() {
        broker.with("min.insync.replicas", 2);
        lead(1);

        assertThat(register("a", "1")).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(registry().state.texts).isEmpty();
    }

    @Test
    void aCallbackMayAppendAgain() {
        lead(1);
        Registry registry = registry();
        List<String> seen = new ArrayList<>();

        broker.loopOf(LOG)
                .call(() -> registry.journal.append(List.of(new Entry("a", "1")), first -> {
                    seen.add(registry.state.texts.toString());
                    registry.journal.append(
                            List.of(new Entry("b", "2")), second -> seen.add(registry.state.texts.toString()));
                }));

        assertThat(seen).containsExactly("{a=1}", "{a=1, b=2}");
    }

    @Test
    void callbacksReceiveNotCoordinatorWhenAnotherBrokerLeads() {
        lead(1, OTHER);
        Registry registry = registry();
        List<ErrorCode> replies = register("a", "1");

        follow();

        assertThat(replies).containsExactly(ErrorCode.NOT_COORDINATOR);
        assertThat(registry.ended).isTrue();
        assertThat(refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        broker.loopOf(LOG).call(() -> registry.journal.append(List.of(new Entry("b", "2")), replies::add));
        assertThat(replies).containsExactly(ErrorCode.NOT_COORDINATOR, ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void anAppendThatIsNotReplicatedInTimeFails() {
        lead(1, OTHER);
        List<ErrorCode> replies = register("a", "1");

        broker.scheduler.advance(TIMEOUT_MS + 100);

        assertThat(replies).containsExactly(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(registry().state.texts).containsKey("a");
    }

    @Test
    void aNewLeaderLoadsAllRecordsOfTheLog() {
        lead(1, OTHER);
        append(new Entry("a", "1"), new Entry("b", "1"));
        append(new Entry("b", null), new Entry("unreadable", "?"), new Entry("c", "3"));
        follow();

        lead(1, OTHER);

        assertThat(registry().state.texts).isEqualTo(Map.of("a", "1", "c", "3"));
        assertThat(lastRecovery().replayedRecords()).isEqualTo(5);
        assertThat(lastRecovery().checkpointOffset()).isEqualTo(-1);
    }

    @Test
    void aLeaderKeepsItsStateInANewEpoch() {
        lead(1);
        Registry before = registry();

        lead(1);

        assertThat(registry()).isSameAs(before);
        assertThat(register("a", "1")).containsExactly(ErrorCode.NONE);
    }

    @Test
    void aLoadReplaysOnlyTheRecordsAfterTheLastCheckpoint() {
        lead(1);
        registerMany(1_003);

        assertThat(status().checkpointOffset()).isEqualTo(1_000);
        assertThat(status().checkpointRecords()).isEqualTo(7);
        Map<String, String> before = registry().state.texts;
        restart(CHECKPOINT_RECORDS);
        lead(1);

        assertThat(registry().state.texts).isEqualTo(before);
        assertThat(lastRecovery().checkpointRecords()).isEqualTo(7);
        assertThat(lastRecovery().replayedRecords()).isEqualTo(3);
    }

    @Test
    void withoutCheckpointsAllRecordsAreReplayed() {
        restart(0);
        lead(1);
        registerMany(100);

        restart(0);
        lead(1);

        assertThat(checkpointFiles()).isEmpty();
        assertThat(lastRecovery().replayedRecords()).isEqualTo(100);
    }

    @Test
    void fewRecordsAreCheckpointedAfterTheInterval() {
        lead(1);
        broker.scheduler.advance(PartitionFixture.MAX_LAG_MS); // until the checks of lag rest
        int timersOfAnIdleLog = broker.scheduler.pending();
        registerMany(3);
        assertThat(checkpointFiles()).isEmpty();

        broker.scheduler.advance(CHECKPOINT_INTERVAL_MS);

        assertThat(checkpointFiles()).containsExactly("registry-0/00000000000000000003.coordinator-checkpoint");
        assertThat(broker.scheduler.pending()).isEqualTo(timersOfAnIdleLog);
    }

    /** Every later commit would wake all of them. */
    @Test
    void checkpointsOfAQuietLogLeaveNoWaitersBehind() {
        lead(1);
        for (int i = 0; i < 5; i++) {
            register("a", "" + i);
            broker.scheduler.advance(CHECKPOINT_INTERVAL_MS);
        }

        assertThat(status().checkpointOffset()).isEqualTo(5);
        assertThat(broker.waiters(LOG)).isEqualTo(1);
    }

    /** After a defect the state may be inconsistent, but the log is not. */
    @Test
    void aCoordinatorThatFailsAtARequestIsLoadedAgain() {
        lead(1);
        register("a", "1");
        Registry before = registry();

        assertThatThrownBy(() -> run(registry -> {
                    registry.state.texts.clear();
                    throw new IllegalStateException("a defect");
                }))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR));
        assertThat(before.ended).isTrue();
        broker.scheduler.runReady();

        assertThat(registry()).isNotSameAs(before);
        assertThat(registry().state.texts).containsExactly(Map.entry("a", "1"));
    }

    @Test
    void aCoordinatorThatFailsInACallbackIsLoadedAgain() {
        lead(1, OTHER);
        Registry before = registry();
        run(registry -> registry.journal.append(List.of(new Entry("a", "1")), error -> {
            throw new IllegalStateException("a defect");
        }));

        broker.fetchAs(OTHER, LOG, 1, epoch);
        broker.scheduler.runReady();

        assertThat(registry()).isNotSameAs(before);
        assertThat(registry().state.texts).containsExactly(Map.entry("a", "1"));
    }

    private void run(Consumer<Registry> work) {
        broker.loopOf(LOG).call(() -> coordinators.run(broker.loopOf(LOG), LOG, work));
    }

    @Test
    void aTooLargeAppendIsRefused() {
        broker.with("max.message.bytes", 1_000);
        lead(1);
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            entries.add(new Entry("name-" + i, "x".repeat(100)));
        }

        assertThat(append(entries.toArray(Entry[]::new))).containsExactly(ErrorCode.MESSAGE_TOO_LARGE);

        assertThat(registry().state.texts).isEmpty();
    }

    @Test
    void checkpointsContainNoDeletedRecords() {
        lead(1);
        append(new Entry("a", "1"), new Entry("b", "2"));
        registerMany(CHECKPOINT_RECORDS);
        append(new Entry("a", null), new Entry("b", null));
        registerMany(CHECKPOINT_RECORDS);

        restart(CHECKPOINT_RECORDS);
        lead(1);

        assertThat(lastRecovery().checkpointRecords()).isEqualTo(7);
        assertThat(registry().state.texts).hasSize(7).doesNotContainKeys("a", "b");
    }

    @Test
    void checkpointsEndAtTheHighWatermark() {
        lead(1, OTHER);
        registerMany(50);
        assertThat(status().checkpointOffset()).isEqualTo(-1);

        broker.fetchAs(OTHER, LOG, 23, epoch);
        broker.scheduler.runReady();

        assertThat(status().checkpointOffset()).isEqualTo(23);
    }

    @Test
    void oldCheckpointsAreDeleted() {
        lead(1);

        registerMany(100);

        assertThat(checkpointFiles())
                .containsExactlyInAnyOrder(
                        "registry-0/00000000000000000090.coordinator-checkpoint",
                        "registry-0/00000000000000000100.coordinator-checkpoint");
    }

    @Test
    void ifTheLastCheckpointIsDamagedThePreviousOneIsLoaded() throws IOException {
        lead(1);
        registerMany(25);
        Map<String, String> before = registry().state.texts;
        restart(CHECKPOINT_RECORDS);
        damage("registry-0/" + CheckpointFile.nameOf(20), 40);

        lead(1);

        assertThat(registry().state.texts).isEqualTo(before);
        assertThat(lastRecovery().checkpointOffset()).isEqualTo(10);
        assertThat(lastRecovery().replayedRecords()).isEqualTo(15);
    }

    @Test
    void ifAllCheckpointsAreTruncatedTheWholeLogIsReplayed() throws IOException {
        lead(1);
        registerMany(25);
        Map<String, String> before = registry().state.texts;
        restart(CHECKPOINT_RECORDS);
        tear("registry-0/" + CheckpointFile.nameOf(20), 10);
        tear("registry-0/" + CheckpointFile.nameOf(10), 60);

        lead(1);

        assertThat(registry().state.texts).isEqualTo(before);
        assertThat(lastRecovery().replayedRecords()).isEqualTo(25);
    }

    @Test
    void someCheckpointsAreFollowedByAPracticeLoad() {
        lead(1);
        int loads = kind.loads;
        Map<String, String> before = registry().state.texts;

        registerMany(8 * CHECKPOINT_RECORDS);

        assertThat(kind.loads).as("after the 1st, 2nd, 4th and 8th").isEqualTo(loads + 4);
        assertThat(registry().state.texts)
                .as("the state of the active coordinator")
                .isSameAs(before);
    }

    private void damage(String path, int at) throws IOException {
        byte[] content = broker.disk.bytes(path);
        content[at] ^= 1;
        broker.disk.put(path, content);
    }

    private void tear(String path, int sizeBytes) throws IOException {
        try (DiskFile file = broker.disk.open(path, Access.WRITE)) {
            file.truncate(sizeBytes);
        }
    }

    @Test
    void aCheckpointOfATruncatedLogIsNotLoaded() {
        lead(1);
        registerMany(CHECKPOINT_RECORDS);
        long covered = status().checkpointOffset();
        follow();
        // An unclean election: acknowledged records are lost, and others have their offsets.
        broker.on(LOG, shard -> {
            shard.require(LOG).log().truncateTo(0, 0);
            return true;
        });
        lead(1);
        assertThat(registry().state.texts).isEmpty();
        for (int i = 0; i < covered - 1; i++) {
            register("other", "history");
        }

        restart(CHECKPOINT_RECORDS);
        lead(1);

        assertThat(registry().state.texts).isEqualTo(Map.of("other", "history"));
    }

    @Test
    void aCheckpointThatMayMissATombstoneIsNotLoaded() {
        broker.with("delete.retention.ms", 60_000);
        lead(1);
        registerMany(CHECKPOINT_RECORDS + 1);
        restart(0);
        lead(1);
        registerMany(1);

        broker.scheduler.advance(60_001);
        restart(CHECKPOINT_RECORDS);
        lead(1);

        assertThat(lastRecovery().replayedRecords()).isEqualTo(CHECKPOINT_RECORDS + 2);
    }

    /** The clock was wrong when the checkpoint was written, so its age is unknown. */
    @Test
    void aCheckpointFromTheFutureIsNotLoaded() {
        lead(1);
        registerMany(CHECKPOINT_RECORDS + 1);
        long nowMs = broker.scheduler.clock().wallMs();
        Log log = broker.find(LOG).log();

        assertThat(new CheckpointHeader(CHECKPOINT_RECORDS, epoch, nowMs, 7).fits(log, nowMs))
                .isTrue();
        assertThat(new CheckpointHeader(CHECKPOINT_RECORDS, epoch, nowMs + 365L * 86_400_000, 7).fits(log, nowMs))
                .isFalse();
    }

    /** Two coordinators of one partition would write to its log without knowing of each other. */
    @Test
    void aReplicaThatIsRemovedWhileItListsCheckpointsStartsNoCoordinator() {
        lead(1);
        restart(CHECKPOINT_RECORDS);
        int started = kind.started;
        broker.scheduler.delayBackground(100);
        lead(1);
        broker.stop(LOG, ++epoch, false);
        lead(1);

        broker.scheduler.advance(1_000);

        assertThat(registry().ended).isFalse();
        assertThat(kind.started).isEqualTo(started + 1);
    }

    @Test
    void aFailedCheckpointHarmsNoAppend() {
        lead(1);
        registerMany(1);
        broker.disk.fail("rename", new IOException("no"));

        registerMany(CHECKPOINT_RECORDS);

        assertThat(register("a", "1")).containsExactly(ErrorCode.NONE);
        broker.disk.heal();
        registerMany(CHECKPOINT_RECORDS);
        broker.scheduler.advance(CHECKPOINT_INTERVAL_MS);
        assertThat(checkpointFiles()).hasSize(1);
    }

    @Test
    void aRemovedReplicaStopsItsCoordinator() {
        lead(1);
        Registry registry = registry();

        broker.stop(LOG, ++epoch, true);

        assertThat(registry.ended).isTrue();
        assertThat(refusal()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void largeRecordsAreLoadedInSeveralReads() {
        lead(1);
        append(new Entry("long", "x".repeat(100_000)));
        registerMany(CHECKPOINT_RECORDS);

        restart(CHECKPOINT_RECORDS);
        lead(1);

        assertThat(registry().state.texts.get("long")).hasSize(100_000);
        assertThat(ByteBuffer.wrap(broker.disk.bytes(checkpointFiles().get(0))).getInt())
                .isEqualTo(CheckpointFile.MAGIC);
    }

    private List<ErrorCode> registerInTransaction(long producerId, String name, String text) {
        List<ErrorCode> replies = new ArrayList<>();
        Registry registry = registry();
        broker.loopOf(LOG)
                .call(() -> registry.journal.appendInTransaction(
                        new TransactionalProducer(producerId, (short) 0),
                        List.of(new Entry(name, text)),
                        replies::add));
        return replies;
    }

    private List<ErrorCode> endTransaction(long producerId, ControlRecord.Type type) {
        List<ErrorCode> replies = new ArrayList<>();
        var end = new TransactionMarker(producerId, (short) 0, false, new ControlRecord(type, 1));
        broker.loopOf(LOG).call(() -> coordinators.endTransaction(broker.loopOf(LOG), LOG, end, replies::add));
        return replies;
    }

    @Test
    void recordsOfATransactionTakeEffectWhenItCommits() {
        lead(1);
        register("a", "1");
        assertThat(registerInTransaction(7, "a", "2")).containsExactly(ErrorCode.NONE);
        registerInTransaction(8, "b", "aborted");
        assertThat(registry().state.texts).isEqualTo(Map.of("a", "1"));
        assertThat(endTransaction(7, ControlRecord.Type.COMMIT)).containsExactly(ErrorCode.NONE);
        assertThat(endTransaction(8, ControlRecord.Type.ABORT)).containsExactly(ErrorCode.NONE);
        assertThat(registry().state.texts).isEqualTo(Map.of("a", "2"));
    }

    @Test
    void aNewLeaderLoadsOpenTransactions() {
        lead(1);
        register("a", "1");
        registerInTransaction(7, "a", "2");
        registerInTransaction(8, "b", "aborted");
        registerInTransaction(9, "c", "3");
        endTransaction(8, ControlRecord.Type.ABORT);
        endTransaction(9, ControlRecord.Type.COMMIT);
        follow();
        lead(1);
        broker.scheduler.runReady();
        assertThat(registry().state.texts).isEqualTo(Map.of("a", "1", "c", "3"));
        endTransaction(7, ControlRecord.Type.COMMIT);
        assertThat(registry().state.texts).isEqualTo(Map.of("a", "2", "c", "3"));
    }

    @Test
    void aCheckpointKeepsOpenTransactionsOpen() {
        lead(1);
        registerInTransaction(7, "open", "1");
        registerInTransaction(8, "open", "aborted later");
        registerMany(CHECKPOINT_RECORDS + 1);
        assertThat(checkpointFiles()).isNotEmpty();
        restart(CHECKPOINT_RECORDS);
        lead(1);
        broker.scheduler.runReady();
        assertThat(lastRecovery().checkpointRecords()).isPositive();
        assertThat(registry().state.texts).doesNotContainKey("open");
        endTransaction(8, ControlRecord.Type.ABORT);
        endTransaction(7, ControlRecord.Type.COMMIT);
        assertThat(registry().state.texts).containsEntry("open", "1");
    }

    @Test
    void transactionsEndOnlyOnAnActiveCoordinator() {
        lead(1);
        follow();
        assertThat(endTransaction(7, ControlRecord.Type.COMMIT)).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
}
