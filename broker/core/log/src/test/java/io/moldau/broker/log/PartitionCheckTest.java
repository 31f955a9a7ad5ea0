package io.moldau.broker.log;

import static io.moldau.broker.log.DamageTest.copyWith;
import static io.moldau.broker.log.DamageTest.damageEverything;
import static io.moldau.broker.log.DamageTest.files;
import static io.moldau.broker.log.DamageTest.logDirectory;
import static io.moldau.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.ShutdownMarker;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.broker.log.recovery.Damage;
import io.moldau.broker.log.recovery.PartitionCheck;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The check of a partition's files finds what is damaged, and foretells what the next start does about it. */
class PartitionCheckTest {
    private static final int LEADER_EPOCH_AT = 12;
    private static final int MAGIC_AT = 16;

    private static List<Damage> check(SimDisk disk) throws IOException {
        return new PartitionCheck(
                        new LogDir(disk, failure -> {}),
                        ShutdownMarker.read(disk).endOfLastRun("boot-1"))
                .check(PARTITION);
    }

    @Test
    void nothingIsWrongAfterACleanStopOrAKill() throws IOException {
        assertThat(check(logDirectory(true))).isEmpty();
        assertThat(check(logDirectory(false))).isEmpty();
    }

    @Test
    void theNextStartAfterAKillCutsTheLogWhereTheCheckSays() throws IOException {
        SimDisk disk = logDirectory(false);
        disk.delete("recovery-point-offset-checkpoint");
        for (String path : files(disk, ".log")) {
            damageEverything(disk, path, 1, (damaged, what) -> {
                // A segment that was cut between two batches has indexes that reach further.
                List<Damage> found = check(damaged).stream()
                        .filter(each -> each.file().endsWith(".log"))
                        .toList();
                int size = damaged.bytes(path).length;
                var fixture = DamageTest.fixture(damaged);
                fixture.open();
                if (found.isEmpty()) {
                    // A torn write is cut, too, but it is no damage.
                    assertThat(fixture.report().mayHaveLostWrites()).as(what).isFalse();
                } else {
                    assertThat(found).as(what).hasSize(1);
                    assertThat(found.get(0).consequence()).as(what).contains("cuts the log here");
                    assertThat(damaged.bytes(found.get(0).file()).length)
                            .as(what)
                            .isLessThan(size)
                            .isEqualTo((int) found.get(0).position());
                }
            });
        }
    }

    @Test
    void damageThatAStartDoesNotReadIsFoundAsWell() throws IOException {
        SimDisk disk = logDirectory(true);
        String first = files(disk, ".log").get(0);
        int batchBytes =
                new RecordBatch().wrap(ByteBuffer.wrap(disk.bytes(first)), 0).sizeInBytes();
        for (int i = 0; i < disk.bytes(first).length; i++) {
            int at = i;
            List<Damage> found = check(copyWith(disk, first, bytes -> {
                bytes[at] ^= 1;
                return bytes;
            }));
            int inBatch = at % batchBytes;
            // No checksum covers the leader epoch.
            if (inBatch < LEADER_EPOCH_AT || inBatch >= MAGIC_AT) {
                assertThat(found).as("byte " + at).hasSize(1);
                assertThat(found.get(0).consequence()).contains("does not read this at its start");
            }
        }
    }

    @Test
    void indexesThatMisleadReadersAreFound() throws IOException {
        SimDisk disk = logDirectory(true);
        for (String suffix : new String[] {".index", ".timeindex"}) {
            String path = files(disk, suffix).get(0);
            int half = disk.bytes(path).length / 2;
            assertThat(check(copyWith(disk, path, bytes -> {
                        Arrays.fill(bytes, half, bytes.length, (byte) 0);
                        return bytes;
                    })))
                    .as(suffix)
                    .extracting(Damage::file)
                    .containsExactly(path);
        }
    }
}
