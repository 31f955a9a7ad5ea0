package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static io.moldau.broker.log.LogFixture.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.checkpoint.LeaderEpochFile;
import io.moldau.broker.log.recovery.LogSummary;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogSummaryTest {

    private static final String LIVE = "topic-0";
    private static final String STRAY = "topic-0.0123456789abcdef0123456789abcdef-stray";
    private static final String SEGMENT = LIVE + "/00000000000000000000.log";
    private static final String INDEX = LIVE + "/00000000000000000000.index";

    private final SimDisk disk = new SimDisk("disk");
    private final LogFixture fixture = new LogFixture(disk).with("index.interval.bytes", 200);

    @BeforeEach
    void append() {
        fixture.open();
        Log log = fixture.log();
        for (int i = 0; i < 50; i++) {
            fixture.append(log, Batches.of(2, 1_000 + i), i / 10);
        }
    }

    private LogSummary read(String directory) throws IOException {
        return Objects.requireNonNull(LogSummary.read(disk, directory));
    }

    @Test
    void describesALogInUse() throws IOException {
        assertThat(read(LIVE))
                .isEqualTo(new LogSummary(LIVE, PARTITION, TOPIC_ID, 0, 100, 4, 4, disk.size(SEGMENT), 1_049, null));
        assertThat(read(LIVE).isStray()).isFalse();
    }

    @Test
    void describesAStrayWithoutANote() throws IOException {
        fixture.close();
        LeaderEpochFile.write(disk, LIVE, List.of(new EpochStart(9, 100)));
        long bytes = disk.size(SEGMENT);
        disk.rename(LIVE, STRAY);

        assertThat(read(STRAY)).isEqualTo(new LogSummary(STRAY, PARTITION, TOPIC_ID, 0, 100, 4, 9, bytes, 1_049, null));
        assertThat(read(STRAY).isStray()).isTrue();
    }

    @Test
    void endsBeforeATornOrDamagedBatch() throws IOException {
        fixture.close();
        byte[] whole = disk.bytes(SEGMENT);
        disk.put(SEGMENT, Arrays.copyOf(whole, whole.length - 1));
        assertThat(read(LIVE).endOffset()).isEqualTo(98);

        whole[whole.length - 1] ^= 1;
        disk.put(SEGMENT, whole);
        assertThat(read(LIVE).endOffset()).isEqualTo(98);
    }

    @Test
    void readsTheTailOnlyUnlessTheIndexIsMissing() throws IOException {
        byte[] bytes = disk.bytes(SEGMENT);
        bytes[bytes.length / 2 - 1] ^= 1;
        disk.put(SEGMENT, bytes);
        assertThat(read(LIVE).endOffset()).isEqualTo(100);

        disk.delete(INDEX);
        assertThat(read(LIVE).endOffset()).isEqualTo(48);
    }

    @Test
    void looksBehindAnEmptySegmentAndIgnoresDamagedSmallFiles() throws IOException {
        fixture.close();
        disk.put(LIVE + "/00000000000000000100.log", new byte[0]);
        disk.put(LIVE + "/partition.metadata", new byte[] {1});
        disk.put(LIVE + "/leader-epoch-checkpoint", new byte[] {1});

        assertThat(read(LIVE))
                .isEqualTo(new LogSummary(LIVE, PARTITION, null, 0, 100, 4, 4, disk.size(SEGMENT), 1_049, null));
    }

    @Test
    void ignoresWhatIsNoLog() throws IOException {
        disk.put("file-1", new byte[1]);
        disk.createDirectory("lost+found");
        disk.createDirectory(STRAY.replace("stray", "delete"));

        assertThat(LogSummary.read(disk, "file-1")).isNull();
        assertThat(LogSummary.read(disk, "lost+found")).isNull();
        assertThat(LogSummary.read(disk, STRAY.replace("stray", "delete"))).isNull();
    }
}
