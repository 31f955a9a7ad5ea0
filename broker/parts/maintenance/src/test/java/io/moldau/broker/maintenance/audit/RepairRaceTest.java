package io.moldau.broker.maintenance.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.LastShutdown;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever happens at any step of a repair, the log has all old segments or all new ones. */
@Tag("chaos")
class RepairRaceTest {
    /** What may happen to a log meanwhile. */
    enum Event {
        RETENTION,
        TRUNCATION,
        DELETION,
        CANCELLATION,
        SECOND_AUDIT,
        FULL_DISK
    }

    /** A replica without offsets 8 to 23: its repair replaces one segment with three. */
    private static AuditedReplica damaged() throws IOException {
        AuditedReplica replica = AuditedReplica.withRecords(2).get(0);
        replica.deleteAllFilesOf(8);
        replica.deleteAllFilesOf(16);
        replica.restart();
        return replica;
    }

    @ParameterizedTest
    @EnumSource(names = {"KILLED", "CRASHED"})
    void aRepairIsAtomic(LastShutdown end) throws IOException {
        Set<Integer> sizes = new HashSet<>();
        boolean interrupted = true;
        for (int operations = 0; interrupted; operations++) {
            AuditedReplica replica = damaged();
            CompletableFuture<Void> audit = replica.beginAudit(false);
            replica.scheduler.delayBackground(1);
            replica.scheduler.advanceUntil(() -> replica.disk.exists(AuditedReplica.path(16, ".log.cleaned")), 1_000);
            replica.disk.failAfter(operations);
            replica.await(audit);
            interrupted = replica.disk.exists(AuditedReplica.path(16, ".log.cleaned"))
                    || replica.bytes(QuarantineFile.NAME).length > 0;
            replica.disk.heal();
            if (end == LastShutdown.CRASHED) {
                replica.disk.crash(new SplittableRandom(operations));
            }
            replica.start(end);
            sizes.add(replica.bytes(".log").length / AuditedReplica.BATCH_BYTES);
            assertThat(replica.readFrom(0)).isIn(8L, 40L);
            replica.audit();
            assertThat(replica.readFrom(0))
                    .as("after %d operations", operations)
                    .isEqualTo(40);
        }
        assertThat(sizes).containsExactlyInAnyOrder(12, 20);
    }

    @ParameterizedTest
    @EnumSource
    void theLogMayChangeAtEveryStep(Event event) throws IOException {
        boolean repaired = false;
        for (int steps = 0; !repaired; steps++) {
            AuditedReplica replica = damaged();
            replica.scheduler.delayBackground(1);
            CompletableFuture<Void> audit = replica.beginAudit(false);
            replica.scheduler.advance(steps);
            repaired = !replica.findings.isEmpty();
            cause(event, replica);
            replica.await(audit);
            replica.scheduler.advance(100);
            replica.scheduler.delayBackground(0);
            assertThat(replica.log.dir().isOnline()).isTrue();
            if (event == Event.DELETION) {
                replica.start(LastShutdown.KILLED);
            }
            assertThat(replica.disk.paths()).noneMatch(path -> path.endsWith(".cleaned") || path.endsWith(".swap"));
            replica.isCancelled = false;
            replica.disk.heal();
            replica.audit();
            replica.restart();
            assertThat(replica.readFrom(event == Event.RETENTION ? 24 : 0))
                    .isEqualTo(event == Event.TRUNCATION ? 4 : 40);
            assertThat(replica.quarantine().toAudit()).isNull();
        }
    }

    private static void cause(Event event, AuditedReplica replica) {
        Log log = replica.log;
        switch (event) {
            case RETENTION ->
                replica.run(() -> {
                    log.advanceLogStartOffset(24);
                    log.deleteOldSegments(1);
                });
            case TRUNCATION -> replica.run(() -> log.truncateTo(4, 1));
            case DELETION -> replica.run(() -> log.abandon(() -> {}));
            case CANCELLATION -> replica.isCancelled = true;
            case SECOND_AUDIT -> replica.await(replica.beginAudit(false));
            case FULL_DISK -> replica.disk.limitSpace(10_000);
        }
    }
}
