package io.moldau.broker.control.quorum;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.WritesLostException;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.controller.store.raft.QuorumImage;
import io.moldau.controller.store.raft.RaftStorage.Stored;
import io.moldau.protocol.message.quorum.StorageChange;
import io.moldau.protocol.message.quorum.StorageChange.Entry;
import io.moldau.protocol.message.quorum.StorageChange.Identity;
import io.moldau.protocol.message.quorum.StorageChange.Snapshot;
import io.moldau.protocol.message.quorum.StorageChange.Truncation;
import io.moldau.protocol.message.quorum.StorageChange.Vote;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumLogTest {
    private static final List<List<StorageChange>> WRITES = List.of(
            List.of(new Identity(bytes("me")), new Vote(1, 2)),
            List.of(entry(1, 1), entry(2, 1), entry(3, 1)),
            List.of(snapshot(1, 1)),
            List.of(new Vote(2, 3), new Truncation(3), entry(3, 2)),
            List.of(entry(4, 2)));

    /** What is stored after each number of {@link #WRITES}. */
    private static final List<String> STATES = List.of(
            " 0/-1 - []",
            "me 1/2 - []",
            "me 1/2 - [1.1=x, 2.1=x, 3.1=x]",
            "me 1/2 1.1=m[a, b] [2.1=x, 3.1=x]",
            "me 2/3 1.1=m[a, b] [2.1=x, 3.2=x]",
            "me 2/3 1.1=m[a, b] [2.1=x, 3.2=x, 4.2=x]");

    private static final String LAST_STATE = STATES.get(WRITES.size());

    private final SimDisk disk = new SimDisk("logs");

    @Test
    void keepsEverythingInOnePlainFile(@TempDir Path directory) throws IOException {
        Disk files = FileDisk.at(directory);
        write(files, WRITES);
        assertThat(restored(files)).isEqualTo(LAST_STATE);
        assertThat(files.list("")).containsExactly(QuorumLog.NAME);
    }

    /** Of the leader of two voters, with a snapshot, and after it changes of the members and of the tree. */
    @Test
    void opensTheFileOfTheFirstReleaseAndWritesItAsThatDoes() throws Exception {
        try (InputStream released = getClass().getResourceAsStream("quorum-98dde87f.log")) {
            disk.put(QuorumLog.NAME, released.readAllBytes());
        }

        QuorumImage image = QuorumFiles.read(List.of(disk)).orElseThrow();
        assertThat(image.clusterId()).contains("WNmw-g1ukRT_9oDwXedW8A");
        assertThat(image.lastIndex()).isEqualTo(23);
        assertThat(image.voters()).hasToString("[1@127.0.0.1:25501, 2@127.0.0.1:25502]");
        assertThat(image.nodes()).containsKeys("/brokers/topics/a", "/brokers/topics/last/partitions/0/state");

        write(disk, List.of());
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(disk.bytes(QuorumLog.NAME));
        assertThat(digest)
                .as("the file after 98dde87f has opened it")
                .asHexString()
                .isEqualToIgnoringCase("06e4cf45368c827f9d82f5fc258039eb7e6850ccbd53b2e1cd0cb2f4a1a9ca0d");
    }

    @Test
    void readsVersion2WithoutItsUnknownFieldsAndRefusesWhatItDoesNotKnow() throws IOException {
        String vote = "02" + "00000004" + "00000003";
        String unknownTag = "01" + "07" + "02" + "abcd";
        putFile(2, vote + unknownTag);
        assertThat(restored(disk)).isEqualTo(" 4/3 - []");
        assertThat(disk.bytes(QuorumLog.NAME)).startsWith('M', 'Q', 'L', 1);

        putFile(3, vote + unknownTag);
        assertThatThrownBy(() -> restored(disk)).hasMessageContaining("the format of a later version");

        putFile(1, vote + "09");
        assertThatThrownBy(() -> restored(disk))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("unknown StorageChange 9");
    }

    @Test
    void isFoundInAnyLogDirectoryButNotInTwo() throws IOException {
        SimDisk added = new SimDisk("added");
        List<Disk> disks = List.of(added, disk);
        assertThat(QuorumLog.locate(disks)).isSameAs(added);

        write(disk, WRITES);
        assertThat(QuorumLog.locate(disks)).isSameAs(disk);

        write(added, WRITES);
        assertThatThrownBy(() -> QuorumLog.locate(disks)).hasMessageContaining("[added, logs]");
    }

    @Test
    void theFileOfAStartWithoutTheVotersDirectoryDoesNotCount() throws IOException {
        SimDisk other = new SimDisk("other");
        write(disk, WRITES);
        write(other, List.of(List.of(new Identity(bytes("observer")))));

        assertThat(QuorumLog.locate(List.of(other, disk))).isSameAs(disk);
    }

    @Test
    void aPowerLossAtAnyStepKeepsCompletedWritesAndAllOrNothingOfTheNext() throws IOException {
        int completed = 0;
        for (int steps = 0; completed < WRITES.size(); steps++) {
            var failing = new SimDisk("logs");
            failing.failAfter(steps);
            completed = write(failing, WRITES);
            failing.heal();
            failing.crash(new SplittableRandom(steps));
            assertThat(restored(failing))
                    .as("after %d steps", steps)
                    .isIn(STATES.subList(completed, Math.min(completed + 2, STATES.size())));
        }
    }

    @Test
    void removesATornWriteWhicheverOfItsBytesIsMissing() throws IOException {
        int flushedBytes = writeWithoutForce();
        byte[] whole = disk.bytes(QuorumLog.NAME);
        for (int at = flushedBytes; at < whole.length; at++) {
            for (byte[] torn : List.of(Arrays.copyOf(whole, at), flipped(whole, at))) {
                disk.put(QuorumLog.NAME, torn);
                assertThat(restored(disk)).isEqualTo(STATES.get(0));
            }
        }
    }

    @Test
    void whatItReadsFromThePageCacheSurvivesAPowerLoss() throws IOException {
        writeWithoutForce();
        assertThat(restored(disk)).isEqualTo(STATES.get(1));
        disk.crash(new SplittableRandom(1));
        assertThat(restored(disk)).isEqualTo(STATES.get(1));
    }

    @Test
    void noDamagedByteAndNoMissingEndChangesTheStateUnnoticed() throws IOException {
        write(disk, WRITES);
        byte[] whole = disk.bytes(QuorumLog.NAME);
        for (int at = 0; at < whole.length; at++) {
            for (byte[] damaged : List.of(Arrays.copyOf(whole, at), flipped(whole, at))) {
                disk.put(QuorumLog.NAME, damaged);
                try {
                    assertThat(restored(disk)).as("byte %d", at).isEqualTo(LAST_STATE);
                } catch (IOException refusal) {
                    assertThat(refusal).hasMessageStartingWith("logs/quorum.log is damaged at");
                    assertThat(disk.bytes(QuorumLog.NAME)).isEqualTo(damaged);
                }
            }
        }
    }

    @Test
    void aSnapshotThatConflictsWithTheLogReplacesAllOfIt() throws IOException {
        write(disk, List.of(WRITES.get(1), List.of(snapshot(2, 2))));
        assertThat(restored(disk)).endsWith("2.2=m[a, b] []");
    }

    @Test
    void aTruncationLeavesTheSnapshot() throws IOException {
        write(disk, List.of(WRITES.get(1), List.of(snapshot(2, 1), new Truncation(1), entry(3, 2))));
        assertThat(restored(disk)).endsWith("2.1=m[a, b] [3.2=x]");
    }

    @Test
    void refusesAGap() {
        assertThatThrownBy(() -> write(disk, List.of(List.of(entry(2, 1)))))
                .hasMessage("the next entry has index 1, not 2");
    }

    /** One frame of changes, after an empty recovery point. */
    private void putFile(int version, String changesInHex) {
        int position = 20;
        byte[] changes = HexFormat.of().parseHex(changesInHex);
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, position));
        crc.update(changes);
        ByteBuffer file = ByteBuffer.allocate(position + 8 + changes.length)
                .put(bytes("MQL"))
                .put((byte) version);
        file.position(position)
                .putInt(changes.length)
                .putInt((int) crc.getValue())
                .put(changes);
        disk.put(QuorumLog.NAME, file.array());
    }

    /** Leaves the first write in the page cache, and returns the size of the file before it. */
    private int writeWithoutForce() throws IOException {
        try (var log = new QuorumLog(disk)) {
            log.open();
            int flushedBytes = disk.bytes(QuorumLog.NAME).length;
            disk.fail("force", new IOException("Input/output error"));
            assertThatThrownBy(() -> log.write(WRITES.get(0))).isInstanceOf(WritesLostException.class);
            disk.heal();
            assertThatThrownBy(() -> log.write(WRITES.get(1))).hasMessageContaining("an earlier write has failed");
            return flushedBytes;
        }
    }

    /** Returns how many of the writes were completed. */
    private static int write(Disk to, List<List<StorageChange>> writes) {
        int completed = 0;
        try (var log = new QuorumLog(to)) {
            log.open();
            for (List<StorageChange> changes : writes) {
                log.write(changes);
                completed++;
            }
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("the disk is gone");
        }
        return completed;
    }

    private static String restored(Disk from) throws IOException {
        try (var log = new QuorumLog(from)) {
            Stored stored = log.open();
            Snapshot last = stored.snapshot();
            return "%s %d/%d %s %s"
                    .formatted(
                            text(stored.identity()),
                            stored.vote().term(),
                            stored.vote().votedFor(),
                            last == null
                                    ? "-"
                                    : last.index() + "." + last.term() + "=" + text(last.members())
                                            + last.chunks().stream()
                                                    .map(QuorumLogTest::text)
                                                    .toList(),
                            stored.entries().stream()
                                    .map(entry -> entry.index() + "." + entry.term() + "=" + text(entry.data()))
                                    .toList());
        }
    }

    private static byte[] flipped(byte[] whole, int at) {
        byte[] copy = whole.clone();
        copy[at] ^= (byte) (1 << (at % Byte.SIZE));
        return copy;
    }

    private static Entry entry(long index, int term) {
        return new Entry(index, term, bytes("x"));
    }

    private static Snapshot snapshot(long index, int term) {
        return new Snapshot(index, term, bytes("m"), List.of(bytes("a"), bytes("b")));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }
}
