package io.moldau.broker.maintenance.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.KeyedBatches;
import io.moldau.broker.maintenance.audit.Finding.Result;
import io.moldau.protocol.record.ControlRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A repair brings back neither deleted keys nor aborted records. */
class RepairContentTest {
    /** The first replica has removed a key with its tombstone; the second has not compacted at all. */
    private static List<AuditedReplica> compacted() throws IOException {
        List<AuditedReplica> replicas = AuditedReplica.empty(2, "compact");
        for (int i = 0; i < 30; i++) {
            for (AuditedReplica replica : replicas) {
                replica.append(KeyedBatches.of(i == 1 ? "gone=1" : i == 13 ? "gone" : "key" + i + "=1"), 1);
            }
            replicas.get(0).compact();
        }
        assertThat(new String(replicas.get(0).bytes(".log"), StandardCharsets.ISO_8859_1))
                .doesNotContain("gone");
        return replicas;
    }

    @Test
    void anotherProgressOfCompactionIsNoDamage() throws IOException {
        for (AuditedReplica replica : compacted()) {
            assertThat(replica.audit()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aCompactedLogIsCopiedFromOneReplica(int damaged) throws IOException {
        List<AuditedReplica> replicas = compacted();
        AuditedReplica replica = replicas.get(damaged);
        replica.cut(0, ".log", 0);
        replica.restart();
        assertThat(replica.readFrom(0)).isZero();
        assertThat(replica.audit()).containsExactly(Result.REPAIRED);
        assertThat(replica.bytes(".log")).isEqualTo(replicas.get(1 - damaged).bytes(".log"));
        assertThat(replica.log.compaction().firstDirtyOffset()).isLessThanOrEqualTo(1);
    }

    @Test
    void aRepairWaitsForTheCleaningThatItAborts() throws IOException {
        AuditedReplica replica = compacted().get(1);
        replica.bytesPerSecond = 1_000;
        replica.compact();
        replica.scheduler.advanceUntil(() -> replica.disk.exists(AuditedReplica.path(0, ".log.cleaned")), 60_000);
        replica.bytesPerSecond = Double.MAX_VALUE;
        replica.flip(0, ".log", 65);
        assertThat(replica.audit()).containsExactly(Result.REPAIRED);
        replica.scheduler.advance(60_000);
        replica.compact();
        assertThat(replica.log.compaction().firstDirtyOffset())
                .isEqualTo(replica.log.integrity().sealedEnd());
        assertThat(replica.audit()).isEmpty();
    }

    /** Two producers whose transactions overlap each other and the ends of segments; every third one commits. */
    private static List<AuditedReplica> transactional() throws IOException {
        List<AuditedReplica> replicas = AuditedReplica.empty(2, "delete");
        for (AuditedReplica replica : replicas) {
            for (int i = 0; i < 12; i++) {
                replica.append(Batches.inTransaction(1, 7 + i % 2, 0, i / 2), 1);
                replica.append(
                        Batches.marker(
                                i % 3 == 0 ? ControlRecord.Type.COMMIT : ControlRecord.Type.ABORT, 8 - i % 2, 0, 0),
                        1);
            }
        }
        assertThat(replicas.get(0).audit()).isEmpty();
        return replicas;
    }

    @Test
    void abortedTransactionsAreNotDerivedFromDamagedBatches() throws IOException {
        List<AuditedReplica> replicas = transactional();
        AuditedReplica replica = replicas.get(0);
        byte[] original = replica.bytes(".txnindex");
        replica.cut(4, ".log", 0);
        replica.disk.delete(AuditedReplica.path(8, ".snapshot"));
        replica.disk.delete(AuditedReplica.path(8, ".index"));
        replicas.get(1).isLive = false;
        replica.audit();
        assertThat(replica.bytes(".txnindex")).isEqualTo(original);

        replicas.get(1).isLive = true;
        replica.audit();

        assertThat(replica.bytes(".txnindex")).isEqualTo(original);
        assertThat(replica.audit()).isEmpty();
    }

    @Test
    void everyByteOfAnAbortedTransactionIsRepaired() throws IOException {
        AuditedReplica replica = transactional().get(0);
        byte[] original = replica.bytes(".txnindex");
        for (int position = 0; position < 34; position++) {
            replica.flip(8, ".txnindex", position);
            assertThat(replica.audit()).as("byte %d", position).containsExactly(Result.REPAIRED);
            assertThat(replica.bytes(".txnindex")).isEqualTo(original);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingSegmentGetsItsAbortedTransactionsBack(boolean restarts) throws IOException {
        AuditedReplica replica = transactional().get(0);
        byte[] original = replica.bytes(".txnindex");
        replica.deleteAllFilesOf(8);
        if (restarts) {
            replica.restart();
        }
        assertThat(replica.audit()).containsExactly(Result.REPAIRED);
        assertThat(replica.bytes(".txnindex")).isEqualTo(original);
    }
}
