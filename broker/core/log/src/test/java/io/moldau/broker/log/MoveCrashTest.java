package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.directory.LogDirFailure;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.ProcessDeath;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A move under appends that is interrupted at any operation of either disk. */
class MoveCrashTest {

    private static final String MARKER = ".moldau_move-topic-0";

    /** A move from a to b, with an append in each millisecond. */
    private static final class Story {
        private final MovingLog moving = new MovingLog(13, Map.of("flush.messages", 3));
        private List<ErrorCode> answer = List.of();
        private long appended = 13;
        private long durable;

        /** Runs until the move is over, or the condition holds after an event. */
        void run(BooleanSupplier isInterrupted) {
            Timeline time = moving.fixture.scheduler;
            answer = moving.request(PARTITION, "b");
            for (int ms = 0; ms < 300 && !moving.directories().equals(List.of("b/topic-0")); ms++) {
                long untilNs = time.nowNs() + 1_000_000;
                while (time.stepUntil(untilNs)) {
                    if (isInterrupted.getAsBoolean()) {
                        return;
                    }
                    durable = moving.log.recoveryPoint();
                }
                try {
                    if (ms < 20) {
                        moving.append(1);
                        appended++;
                    }
                } catch (ProcessDeath | ApiException e) {
                    return;
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"a, false", "b, false", "a, true", "b, true"})
    void aDeathAtAnyOperationLosesNothingAndTheMoveEnds(String name, boolean crash) {
        Set<List<String>> states = new TreeSet<>(Comparator.comparing(List::toString));
        boolean reached = true;
        for (int operation = 0; reached; operation++) {
            String when = "operation " + operation;
            var story = new Story();
            MovingLog moving = story.moving;
            SimDisk disk = name.equals("a") ? moving.a : moving.b;
            disk.dieAfter(operation, () -> true);
            story.run(disk::isFatal);
            reached = disk.isFatal();

            moving.die(crash, operation);
            states.add(moving.directories());
            moving.restart();
            moving.settle();

            assertThat(moving.log.endOffset()).as(when).isGreaterThanOrEqualTo(crash ? story.durable : story.appended);
            assertThat(moving.reportsLostWrites()).as(when).isEqualTo(crash);
            moving.checkContent(when);
            assertThat(moving.directories()).as(when).hasSize(1);
            if (!story.answer.isEmpty()) {
                assertThat(moving.directories()).as(when).containsExactly("b/topic-0");
            }
        }
        assertThat(states).contains(List.of("a/topic-0", "b/topic-0.*-future"));
        assertThat(states).anyMatch(state -> state.contains("a/" + MARKER) && state.contains("b/topic-0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void aDiskThatFailsAtAnyOperationLeavesTheOtherOnline(String name) {
        boolean reached = true;
        for (int operation = 0; reached; operation++) {
            String when = "operation " + operation;
            var story = new Story();
            MovingLog moving = story.moving;
            SimDisk disk = name.equals("a") ? moving.a : moving.b;
            disk.failAfter(operation);
            story.run(() -> false);
            moving.settle();
            reached = disk.isGone();
            disk.heal();

            assertThat(moving.fixture.failures)
                    .as(when)
                    .extracting(LogDirFailure::directory)
                    .isEqualTo(reached ? List.of(name) : List.of());
            if (moving.log.dir().isOnline()) {
                moving.append(5);
                story.appended += 5;
                moving.fixture.run(moving.log::flush);
                moving.settle();
                assertThat(moving.log.recoveryPoint()).as(when).isEqualTo(story.appended);
            }
            moving.die(false, 0);
            moving.restart();
            moving.settle();

            assertThat(moving.log.endOffset()).as(when).isGreaterThanOrEqualTo(story.appended);
            assertThat(moving.directories()).as(when).hasSize(1);
            moving.checkContent(when);
        }
    }

    /** Killed with both logs in place, of which the new one has more records. */
    private static MovingLog killedInTheSwitch() {
        var story = new Story();
        story.run(() -> story.moving.log.dir().name().equals("b"));
        story.moving.append(3);
        story.moving.die(false, 0);
        assertThat(story.moving.directories()).containsExactly("a/" + MARKER, "a/topic-0", "b/topic-0");
        return story.moving;
    }

    @Test
    void theMarkerHasThisFormat() {
        assertThat(new String(killedInTheSwitch().a.bytes(MARKER), UTF_8)).isEqualTo("version=1\ntarget=b\n");
    }

    @Test
    void theOldLogIsNotServedWhileTheTargetIsOffline() {
        MovingLog moving = killedInTheSwitch();
        moving.b.fail("list", new IOException("broken"));

        LogFixture without = moving.start(moving.a, moving.b, moving.c);

        assertThatThrownBy(() -> without.log(PARTITION, ReplicaStatus.IN_SYNC))
                .hasMessageContaining("could not be opened");
        without.close();
        moving.die(false, 0);
        moving.restart();
        moving.settle();
        assertThat(moving.directories()).containsExactly("b/topic-0");
    }

    @Test
    void theOldLogCountsAsIncompleteIfTheTargetIsLost() {
        MovingLog moving = killedInTheSwitch();
        moving.b.replace();

        moving.restart();

        assertThat(moving.fixture.report().mayHaveLostWrites()).isTrue();
        assertThat(moving.directories()).containsExactly("a/topic-0");
    }

    @Test
    void withoutTheMarkerTheOldLogIsOnlySetAside() {
        MovingLog moving = killedInTheSwitch();
        moving.a.remove(MARKER);

        moving.restart();
        moving.settle();

        assertThat(moving.directories()).containsExactly("a/topic-0.*-stray", "b/topic-0");
    }

    @Test
    void anOldLogWithRecordsThatTheNewOneLacksIsOnlySetAside() {
        var story = new Story();
        MovingLog moving = story.moving;
        story.run(() -> moving.log.dir().name().equals("b"));
        moving.fixture.run(() -> moving.log.truncateTo(4, moving.fixture.nowMs()));
        moving.fixture.append(moving.log, Batches.of(40, 1), 9);
        moving.die(false, 0);

        moving.restart();
        moving.settle();

        assertThat(moving.directories()).containsExactly("a/topic-0.*-stray", "b/topic-0");
    }

    @Test
    void anOldLogWhoseCopyHasOtherBytesIsOnlySetAside() {
        MovingLog moving = killedInTheSwitch();
        String segment = "topic-0/00000000000000000000.log";
        byte[] bytes = moving.b.bytes(segment);
        bytes[bytes.length - 1] ^= 1;
        moving.b.put(segment, bytes);

        moving.restart();
        moving.settle();

        assertThat(moving.directories()).containsExactly("a/topic-0.*-stray", "b/topic-0");
    }
}
