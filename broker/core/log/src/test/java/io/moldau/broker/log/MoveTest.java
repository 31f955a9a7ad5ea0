package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.broker.log.store.StrayFiles;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Moves of logs between the directories of a store, with nothing that interrupts the broker in a switch. */
class MoveTest {

    private static final long UNLIMITED = Long.MAX_VALUE;
    private static final TopicPartition OTHER = new TopicPartition("other", 0);

    private static MovingLog halfWay() {
        var story = new MovingLog(50);
        story.configure(1_000);
        assertThat(story.move("b")).isEqualTo(ErrorCode.NONE);
        story.fixture.scheduler.advance(2_000);
        assertThat(story.directories()).containsExactly("a/topic-0", "b/topic-0.*-future");
        return story;
    }

    private static FutureLog future(MovingLog story) {
        return Objects.requireNonNull(story.log.future());
    }

    @Test
    void everyFileAndCheckpointArrives() throws IOException {
        var story = new MovingLog(50);
        story.a.put("topic-0/00000000000000000040.coordinator-checkpoint", new byte[] {1, 2, 3});
        story.fixture.run(() -> {
            story.log.advanceLogStartOffset(3);
            story.log.checkpointHighWatermark();
            story.log.flush();
        });
        story.log.dir().cleanerOffsets().set(PARTITION, 9);
        story.settle();
        List<String> files = story.a.paths().stream()
                .filter(path -> path.startsWith("topic-0/"))
                .toList();
        SimDisk before = new SimDisk("before");
        before.restore(story.a.copy(""));
        story.b.setTimeMs(5_000);

        try (LogSlice open = story.fixture.onLoop(() -> story.log.read(3, 100, 50, true))) {
            story.move("b");
            story.settle();
            assertThat(open.isCutOff()).isFalse();
        }

        assertThat(story.directories()).containsExactly("b/topic-0");
        assertThat(story.b.paths()).containsAll(files);
        for (String path : files) {
            byte[] original = before.bytes(path);
            // The indexes of the active segment have their full capacity, and the copy only their entries.
            boolean isActiveIndex = path.matches(".*48\\.(time)?index");
            assertThat(isActiveIndex ? Arrays.copyOf(story.b.bytes(path), original.length) : story.b.bytes(path))
                    .as(path)
                    .isEqualTo(original);
        }
        assertThat(story.b.lastModifiedMs("topic-0/00000000000000000000.log")).isEqualTo(1);
        Map.of("recovery-point", 50, "log-start", 3, "replication", 50, "cleaner", 9)
                .forEach((name, offset) -> {
                    String file = name + "-offset-checkpoint";
                    assertThat(new String(story.b.bytes(file), StandardCharsets.UTF_8))
                            .contains("topic 0 " + offset);
                    assertThat(new String(story.a.bytes(file), StandardCharsets.UTF_8))
                            .doesNotContain("topic");
                });
        story.append(30);
        story.checkContent("after the move");
        story.fixture.close();
        story.settle();
        story.restart();
        story.checkContent("after a restart");
        assertThat(story.reportsLostWrites()).isFalse();
    }

    @Test
    void theThrottleHoldsAndChangesAtOnce() {
        MovingLog story = halfWay();
        assertThat(future(story).sizeInBytes()).isBetween(1_800L, 2_200L);
        assertThat(future(story).offsetLag()).isBetween(18L, 26L);

        story.configure(0);
        story.fixture.scheduler.advance(60_000);
        assertThat(future(story).sizeInBytes()).isLessThan(2_400);

        story.configure(UNLIMITED);
        story.fixture.scheduler.advance(1_100);
        assertThat(story.directories()).containsExactly("b/topic-0");
        assertThat(story.log.future()).isNull();
    }

    @Test
    void namingThePresentDirectoryCancelsAndAThirdRedirects() {
        MovingLog story = halfWay();
        long copied = future(story).sizeInBytes();
        assertThat(story.move("b")).isEqualTo(ErrorCode.NONE);
        assertThat(future(story).sizeInBytes()).isGreaterThanOrEqualTo(copied);

        assertThat(story.move("c")).isEqualTo(ErrorCode.NONE);
        story.settle();
        assertThat(story.directories()).containsExactly("a/topic-0", "c/topic-0.*-future");

        assertThat(story.move("a")).isEqualTo(ErrorCode.NONE);
        assertThat(story.log.future()).isNull();
        story.settle();
        assertThat(story.directories()).containsExactly("a/topic-0");
    }

    @Test
    void requestsGetKafkasAnswers() {
        var story = new MovingLog(5);
        assertThat(story.move("a")).isEqualTo(ErrorCode.NONE);
        assertThat(story.move("d")).isEqualTo(ErrorCode.LOG_DIR_NOT_FOUND);
        assertThat(story.move(new TopicPartition("t".repeat(214), 0), "b"))
                .isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(story.move(new TopicPartition("t".repeat(213), 0), "b")).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);

        story.fixture.store().directories().get(2).fail("testing", new IOException("broken"));
        assertThat(story.move("c")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(story.move("b")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        assertThat(story.directories()).containsExactly("a/topic-0");
    }

    @Test
    void aLogThatDoesNotExistYetIsCreatedWhereTheRequestSaid() {
        var story = new MovingLog(5);
        story.fixture.scheduler.delayBackground(0);

        assertThat(story.move(OTHER, "a")).isEqualTo(ErrorCode.REPLICA_NOT_AVAILABLE);

        assertThat(story.fixture.log(OTHER).dir().name()).isEqualTo("a");
    }

    @Test
    void aCordonedDirectoryTakesNoLogAndNoMove() {
        var story = new MovingLog(5);
        story.fixture.scheduler.delayBackground(0);
        story.move(OTHER, "b");
        story.configure(UNLIMITED, "a", "b");

        assertThat(story.move("b")).isEqualTo(ErrorCode.INVALID_REPLICA_ASSIGNMENT);
        assertThat(story.move("a")).isEqualTo(ErrorCode.NONE);
        assertThat(story.fixture.log(OTHER).dir().name()).isEqualTo("c");
        assertThat(story.fixture.log(new TopicPartition("other", 1)).dir().name())
                .isEqualTo("c");

        story.configure(UNLIMITED);
        assertThat(story.move("b")).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void onlyADrainedDirectoryLeavesLogDirsWithoutAWarning() {
        for (boolean drained : List.of(true, false)) {
            var story = new MovingLog(20);
            story.fixture.scheduler.delayBackground(0);
            story.configure(UNLIMITED, "a");
            story.move(drained ? "b" : "a");
            story.settle();
            story.fixture.close();

            LogFixture next = story.start(story.b, story.c);

            assertThat(next.report().mayHaveLostWrites()).isEqualTo(!drained);
            if (drained) {
                assertThat(next.log(PARTITION, ReplicaStatus.IN_SYNC).endOffset())
                        .isEqualTo(20);
            } else {
                assertThatThrownBy(() -> next.log(PARTITION, ReplicaStatus.IN_SYNC))
                        .hasMessageContaining("no longer lists a");
            }
        }
    }

    @Test
    void theCopyFollowsAChangeOfTheLogAtAnyMoment() {
        boolean wasMoving = true;
        for (int ms = 0; wasMoving; ms++) {
            for (String change : List.of("truncation", "retention", "restart", "roll")) {
                var story = new MovingLog(35);
                story.request(PARTITION, "b");
                story.fixture.scheduler.advance(ms);
                wasMoving = !story.directories().equals(List.of("b/topic-0"));
                story.fixture.run(() -> {
                    switch (change) {
                        case "truncation" -> story.log.truncateTo(12, story.fixture.nowMs());
                        case "restart" -> story.log.truncateFullyAndStartAt(0, story.fixture.nowMs());
                        case "retention" -> {
                            story.log.advanceLogStartOffset(20);
                            assertThat(story.log.deleteOldSegments(story.fixture.nowMs()))
                                    .isPositive();
                        }
                        default -> {}
                    }
                });
                story.append(change.equals("retention") ? 1 : 10);
                long start = story.log.logStartOffset();
                long end = story.log.endOffset();
                story.settle();
                String when = change + " after " + ms + " ms";
                assertThat(story.directories()).as(when).containsExactly("b/topic-0");
                story.checkContent(when);

                story.die(false, 0);
                story.restart();
                assertThat(List.of(story.log.logStartOffset(), story.log.endOffset()))
                        .as(when)
                        .containsExactly(start, end);
                assertThat(story.reportsLostWrites()).as(when).isFalse();
                story.checkContent(when + " and a kill");
            }
        }
    }

    @Test
    void aDeletionOrACancellationAtAnyMomentLeavesNothingBehind() {
        boolean wasMoving = true;
        for (int ms = 0; wasMoving; ms++) {
            var deleted = new MovingLog(20);
            var cancelled = new MovingLog(20);
            for (MovingLog story : List.of(deleted, cancelled)) {
                story.request(PARTITION, "b");
                story.fixture.scheduler.advance(ms);
            }
            wasMoving = !deleted.directories().equals(List.of("b/topic-0"));

            deleted.fixture.storeLoop.call(
                    () -> deleted.fixture.store().delete(PARTITION, Disposal.DELETE, error -> {}));
            assertThat(cancelled.move("a")).isEqualTo(ErrorCode.NONE);

            for (MovingLog story : List.of(deleted, cancelled)) {
                story.settle();
                story.die(false, 0);
                story.fixture = story.start(story.a, story.b, story.c);
                assertThat(story.reportsLostWrites()).as("after %d ms", ms).isFalse();
            }
            assertThat(deleted.directories()).as("after %d ms", ms).isEmpty();
            assertThat(cancelled.directories()).as("after %d ms", ms).containsExactly("a/topic-0");
        }
    }

    @Test
    void compactionWaitsForTheMoveAndThenGoesOnInTheTarget() {
        var story = new MovingLog(0, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", 0.01));
        for (int i = 0; i < 40; i++) {
            story.fixture.append(story.log, KeyedBatches.of("key=" + i));
        }
        story.fixture.run(() -> story.log.setHighWatermark(40));
        long size = story.log.sizeInBytes();
        story.configure(10);
        story.move("b");
        story.fixture.scheduler.advance(40_000);
        assertThat(story.log.sizeInBytes()).isEqualTo(size);

        story.configure(UNLIMITED);
        story.fixture.scheduler.advance(40_000);

        assertThat(story.directories()).containsExactly("b/topic-0");
        assertThat(story.log.sizeInBytes()).isLessThan(size / 2);
        assertThat(story.log.dir().cleanerOffsets().get(PARTITION, 0)).isPositive();
        assertThat(KeyedBatches.table(story.fixture, story.log)).isEqualTo(Map.of("key", "39"));
    }

    @Test
    void aRestartKeepsTheSegmentsThatAreCopied() {
        MovingLog story = halfWay();
        story.fixture.close();
        story.settle();
        story.b.recordCalls();

        story.restart();
        story.settle();

        assertThat(story.directories()).containsExactly("b/topic-0");
        assertThat(story.b.calls())
                .anyMatch(call -> call.matches("write .*\\.log"))
                .noneMatch(call -> call.matches("write .*/0{20}\\.log"));
        story.checkContent("after the restart");
    }

    @Test
    void aFutureDirectoryWithOtherSegmentsIsCopiedAgain() throws Exception {
        var story = new MovingLog(50);
        story.die(false, 0);
        String future = "topic-0.0123456789abcdef0123456789abcdef-future";
        story.b.put(future + "/00000000000000000000.log", new byte[900]);
        story.b.put(future + "/00000000000000000013.log", new byte[10]);
        story.b.put(future + "/00000000000000000013.snapshot", new byte[10]);
        story.c.put(future + "/00000000000000000000.log", new byte[900]);

        story.restart();
        story.settle();

        assertThat(story.directories()).containsExactly("b/topic-0");
        assertThat(story.b.paths()).noneMatch(path -> path.contains("13."));
        assertThat(PartitionMetadataFile.read(story.b, "topic-0")).isEqualTo(LogFixture.TOPIC_ID);
        story.checkContent("after the move");
    }

    @Test
    void aCopyWithoutItsOriginalIsSetAside() throws IOException {
        for (boolean isOtherTopic : List.of(true, false)) {
            MovingLog story = halfWay();
            story.die(false, 0);
            if (isOtherTopic) {
                PartitionMetadataFile.write(story.a, "topic-0", new Uuid(9, 9));
            } else {
                story.a.replace();
            }

            story.start(story.a, story.b, story.c).scheduler.advance(1_000);

            assertThat(story.directories()).contains("b/topic-0.*-stray").noneMatch(name -> name.endsWith("future"));
        }
    }

    @Test
    void theCopyOfAMoveIsNoStrayFile() {
        MovingLog story = halfWay();
        String other = "topic-0.0123456789abcdef0123456789abcdef-future";
        story.c.put(other + "/00000000000000000000.log", new byte[1]);
        LogFixture fixture = story.fixture;
        var files = new StrayFiles(
                fixture.store(), fixture.scheduler.background(), fixture.storeLoop, fixture.scheduler.clock());

        var found = files.find();
        fixture.scheduler.advance(10);

        assertThat(found).isCompletedWithValue(List.of(new StrayFiles.StrayFile("c", other)));
    }

    @Test
    void aTargetWithoutRoomStaysOnlineAndLosesTheCopy() {
        MovingLog story = halfWay();

        story.b.limitSpace(500_000);
        story.settle();

        assertThat(story.directories()).containsExactly("a/topic-0");
        assertThat(story.fixture.failures).isEmpty();
    }

    @Test
    void aMissingSegmentEndsTheMoveAndAsksForAnAudit() {
        var story = new MovingLog(50);
        story.a.remove("topic-0/00000000000000000000.log");

        story.move("b");
        story.settle();

        assertThat(story.directories()).containsExactly("a/topic-0");
        assertThat(story.fixture.failures).isEmpty();
        assertThat(story.log.integrity().quarantine().toAudit()).isNotNull();
    }

    @Test
    void anotherDirectoryOfThePartitionInTheTargetRefusesTheMove() {
        var story = new MovingLog(5);
        story.b.put("topic-0/00000000000000000000.log", new byte[1]);

        assertThat(story.move("b")).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR);
        story.settle();

        assertThat(story.directories()).containsExactly("a/topic-0", "b/topic-0");
        assertThat(story.fixture.failures).isEmpty();
    }
}
