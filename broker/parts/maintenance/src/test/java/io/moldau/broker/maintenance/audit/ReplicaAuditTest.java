package io.moldau.broker.maintenance.audit;

import static io.moldau.broker.maintenance.audit.AuditedReplica.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.Batches;
import io.moldau.broker.log.checkpoint.QuarantineFile;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.maintenance.audit.Finding.Result;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage of every kind is found and repaired, and healthy differences between replicas are none. */
class ReplicaAuditTest {
    private final List<AuditedReplica> replicas = AuditedReplica.withRecords(2);
    private final AuditedReplica replica = replicas.get(0);
    private final byte[] original = replica.bytes(".log");
    private final AuditedReplica other = replicas.get(1);

    ReplicaAuditTest() throws IOException {}

    private void assertRepaired(Object what) throws IOException {
        assertThat(replica.audit()).as("%s: %s", what, replica.findings).containsExactly(Result.REPAIRED);
        assertThat(replica.bytes(".log")).as("%s", what).isEqualTo(original);
        assertThat(replica.readFrom(0)).isEqualTo(40);
        assertThat(replica.quarantine().toAudit()).isNull();
    }

    @Test
    void replicasAgreeDespiteOtherSegmentsAndLogStarts() {
        other.run(() -> other.log.advanceLogStartOffset(11));
        assertThat(replica.audit()).isEmpty();
        assertThat(replica.compared).isEqualTo(3);
        assertThat(other.audit()).isEmpty();
        assertThat(other.compared).isEqualTo(2);
    }

    @Test
    void aFlippedBitIsRepairedInEveryByte() throws IOException {
        for (int position = 0; position < 4 * BATCH_BYTES; position++) {
            replica.flip(8, ".log", position);
            assertRepaired(position);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShortSegmentIsNotSkippedAndIsRepaired(boolean restarts) throws IOException {
        for (int size : new int[] {0, 5, BATCH_BYTES, BATCH_BYTES + 70, 3 * BATCH_BYTES, 4 * BATCH_BYTES - 1}) {
            replica.cut(8, ".log", size);
            if (restarts) {
                replica.restart();
            }
            assertThat(replica.readFrom(0)).isBetween(8L, 14L);
            assertThat(replica.quarantine().toAudit()).isNotNull();
            assertRepaired(size);
        }
    }

    @ParameterizedTest
    @CsvSource({"0,false", "0,true", "16,false", "16,true"})
    void aMissingFileIsNotSkippedAndIsRepaired(long base, boolean restarts) throws IOException {
        replica.run(replica.log::closeIdleFiles);
        replica.disk.delete(AuditedReplica.path(base, ".log"));
        if (restarts) {
            replica.restart();
            assertThat(replica.quarantine().damaged()).containsExactly(new OffsetRange(base, base + 8));
        }
        assertThat(replica.readFrom(0)).isEqualTo(base);
        assertRepaired(base);
    }

    @Test
    void segmentsThatLeftNoTraceAreRepaired() throws IOException {
        replica.deleteAllFilesOf(8);
        replica.deleteAllFilesOf(16);
        replica.restart();
        assertThat(replica.readFrom(0)).isEqualTo(8);
        assertRepaired("two segments");
        assertThat(replica.log.segmentCount()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {".index", ".timeindex"})
    void anIndexIsRepairedWithoutAnotherReplica(String suffix) throws IOException {
        other.isLive = false;
        byte[] indexes = replica.bytes(suffix);
        replica.flip(8, suffix, 13);
        assertRepaired("flipped");
        replica.run(replica.log::closeIdleFiles);
        replica.cut(8, suffix, 0);
        assertRepaired("emptied");
        replica.disk.delete(AuditedReplica.path(8, suffix));
        assertRepaired("deleted");
        assertThat(replica.bytes(suffix)).isEqualTo(indexes);
    }

    @Test
    void knownDamageIsNeitherServedNorPassedEvenAfterARestart() throws IOException {
        other.isLive = false;
        replica.flip(8, ".log", BATCH_BYTES + 70);
        assertThat(replica.await(replica.beginAudit(true))).containsExactly(Result.WAITING);
        replica.restart();
        assertThat(replica.readFrom(0)).isEqualTo(10);
        assertThat(replica.readFrom(12)).isEqualTo(40);
        assertThatThrownBy(() -> replica.run(() -> replica.log.offsetForTimestamp(1_015)))
                .hasMessage("offsets 10 to 11 of orders-0 are damaged");
        replica.quarantine().onAuditNeeded(() -> {});
        assertThatThrownBy(() -> replica.read(10))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.KAFKA_STORAGE_ERROR));
        other.isLive = true;
        assertRepaired("the other replica is back");
        assertThat(replica.bytes(QuarantineFile.NAME)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"8,70", "8,7", "8,11", "32,70"})
    void verifiedReadsStopAtDamageThatNoAuditHasFound(long base, int position) throws IOException {
        replica.log.integrity().verifyReadsWith(new BatchChecksum(64));
        replica.flip(base, ".log", BATCH_BYTES + position);
        assertThat(replica.readFrom(0)).isEqualTo(base + 2);
        assertRepaired(position);
    }

    @Test
    void twoDamagedReplicasRepairEachOther() throws IOException {
        replica.flip(0, ".log", 70);
        replica.flip(0, ".log", 3 * BATCH_BYTES + 70);
        other.flip(0, ".log", BATCH_BYTES + 70);
        assertRepaired("offsets 0 and 6");
        assertThat(other.audit()).containsExactly(Result.REPAIRED);
        assertThat(other.bytes(".log")).isEqualTo(original);
    }

    @Test
    void withoutAHealthyCopyNothingChangesUntilTheLossIsAccepted() throws IOException {
        replica.cut(0, ".log", BATCH_BYTES);
        other.flip(0, ".log", 2 * BATCH_BYTES + 70);
        byte[] damaged = replica.bytes(".log");
        other.audit();
        assertThat(replica.audit()).containsExactly(Result.NO_HEALTHY_COPY);
        assertThat(replica.findings.get(0).detail()).endsWith("broker 1: its offsets 4 to 5 are damaged");
        assertThat(replica.bytes(".log")).isEqualTo(damaged);
        for (AuditedReplica each : replicas) {
            assertThat(each.await(each.beginAudit(true))).containsExactly(Result.DROPPED);
            assertThat(each.findings.get(0).detail()).endsWith("; offsets 4 to 5 are lost");
            assertThat(each.audit()).isEmpty();
        }
        assertThat(replica.bytes(".log")).hasSize(19 * BATCH_BYTES).isEqualTo(other.bytes(".log"));
    }

    @Test
    void aFollowerThatCannotPassTheDamageProvidesWhatItHas() throws IOException {
        other.run(() -> other.log.truncateTo(12, 1));
        replica.cut(8, ".log", 0);

        assertThat(replica.audit()).containsExactly(Result.NO_HEALTHY_COPY);
        assertThat(replica.await(replica.beginAudit(true))).containsExactly(Result.DROPPED);
        assertThat(replica.findings.get(0).detail()).endsWith("; offsets 12 to 15 are lost");
    }

    @Test
    void aReplicaWithAnotherHistoryIsNoSource() throws IOException {
        rewriteFrom(other, 16, 3);
        replica.flip(16, ".log", 70);
        assertThat(replica.audit()).containsExactly(Result.WAITING);
        assertThat(replica.findings.get(0).detail()).endsWith("from another leader epoch");
    }

    @Test
    void onlyAMajorityReplacesValidBatches() throws IOException {
        rewriteFrom(replica, 30, 2);
        assertThat(replica.audit()).containsExactly(Result.UNDECIDED);
        List<AuditedReplica> three = AuditedReplica.withRecords(3);
        rewriteFrom(three.get(0), 30, 2);
        assertThat(three.get(2).audit()).isEmpty();
        assertThat(three.get(0).audit()).containsExactly(Result.REPAIRED);
        assertThat(three.get(0).bytes(".log")).startsWith(Arrays.copyOf(original, 16 * BATCH_BYTES));
    }

    private static void rewriteFrom(AuditedReplica replica, long offset, int epoch) {
        replica.run(() -> replica.log.truncateTo(offset, 1));
        while (replica.log.endOffset() < 40) {
            replica.append(Batches.of(2, 5_000), epoch);
        }
    }

    @Test
    void retentionDeletesAMissingSegmentBelowTheLogStart() throws IOException {
        replica.restart();
        replica.disk.delete(AuditedReplica.path(0, ".log"));
        replica.run(() -> {
            replica.log.advanceLogStartOffset(8);
            assertThat(replica.log.deleteOldSegments(1)).isOne();
        });
        assertThat(replica.audit()).isEmpty();
    }

    @Test
    void theThrottleCountsBothReplicas() {
        replica.bytesPerSecond = BATCH_BYTES;
        long startMs = replica.scheduler.clock().monotonicMs();
        replica.audit();
        assertThat(replica.scheduler.clock().monotonicMs() - startMs).isBetween(31_900L, 32_100L);
    }
}
