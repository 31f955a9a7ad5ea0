package io.moldau.broker.maintenance.audit;

import static io.moldau.broker.maintenance.audit.AuditedReplica.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.maintenance.audit.Finding.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An audit tells the gaps of compaction from lost records, and never mixes two states of compaction. */
class CompactedAuditTest {
    private final List<AuditedReplica> replicas = AuditedReplica.empty(2, "compact");
    private final AuditedReplica replica = replicas.get(0);
    private final AuditedReplica other = replicas.get(1);

    CompactedAuditTest() throws IOException {}

    @Test
    void aValueDoesNotOutliveATombstoneInAMissingSegment() throws IOException {
        replica.appendAllBut();
        other.appendAllBut(2, 16, 18, 20, 22);
        replica.disk.delete(AuditedReplica.path(16, ".log"));
        replica.restart();

        assertCopied();
    }

    @Test
    void aValueDoesNotReturnWhoseTombstoneTheActiveSegmentLacks() throws IOException {
        replica.appendAllBut(2, 36);
        other.appendAllBut();
        replica.flip(0, ".log", 70);

        assertCopied();
    }

    @Test
    void aSegmentThatLeftNoTraceIsCopied() throws IOException {
        replicas.forEach(AuditedReplica::appendAllBut);
        replica.deleteAllFilesOf(8);
        replica.restart();

        assertCopied();
    }

    private void assertCopied() throws IOException {
        assertThat(replica.audit()).containsExactly(Result.REPAIRED);
        assertThat(replica.bytes(".log")).hasSameSizeAs(other.bytes(".log")).isEqualTo(other.bytes(".log"));
    }

    @Test
    void aGapThatKafkaHasLeftHoldsNoReaderBack() throws IOException {
        replica.appendAllBut(8);
        replica.restartAfterKafka();
        other.appendAllBut();
        other.run(() -> other.log.advanceLogStartOffset(2));

        assertThat(replica.audit()).containsExactly(Result.UNDECIDED);
        assertThat(replica.await(replica.beginAudit(true))).containsExactly(Result.UNDECIDED);
        assertThat(replica.quarantine().toAudit()).isNull();
    }

    @Test
    void aMissingIndexDoesNotMakeDamageOfAGap() throws IOException {
        replica.appendAllBut(8);
        replica.disk.delete(AuditedReplica.path(0, ".index"));
        replica.restartAfterKafka();
        other.isLive = false;

        assertThat(replica.audit()).isEmpty();
        assertThat(replica.quarantine().toAudit()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void theOnlyReplicaRemembersThatASegmentIsShorterThanItsIndex(int restarts) throws IOException {
        AuditedReplica only = AuditedReplica.empty(1, "compact").get(0);
        only.appendAllBut();
        only.cut(8, ".log", BATCH_BYTES);
        for (int i = 0; i < restarts; i++) {
            only.restart();
        }

        assertThat(only.readFrom(0)).isEqualTo(10);
        assertThat(only.audit()).containsExactly(Result.NO_HEALTHY_COPY);
        assertThat(only.await(only.beginAudit(true))).containsExactly(Result.DROPPED);
    }

    @Test
    void replicasThatWereOnceCompactedDoNotOverruleAWholeOne() throws IOException {
        List<AuditedReplica> three = AuditedReplica.empty(3, "delete");
        three.get(0).appendAllBut();
        three.get(1).appendAllBut(12);
        three.get(2).appendAllBut(12);

        assertThat(three.get(0).audit()).isEmpty();
        assertThat(three.get(0).readFrom(0)).isEqualTo(40);
    }
}
