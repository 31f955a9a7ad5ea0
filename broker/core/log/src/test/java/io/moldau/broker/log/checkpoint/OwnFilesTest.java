package io.moldau.broker.log.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Stored samples of the first version of each format: every later release must read them. */
class OwnFilesTest {

    private final SimDisk disk = new SimDisk("disk");

    @Test
    void theNoteOfAStray() throws Exception {
        String sample = """
                version=1
                compacted=true
                log.start.offset=7
                partition=3
                reason=the cluster has no such partition\\: größer
                time.ms=1798230000000
                topic=orders
                """;
        var note = new StrayNote(
                new TopicPartition("orders", 3), 1798230000000L, 7, true, "the cluster has no such partition: größer");
        disk.createDirectory("stray");
        note.write(disk, "stray");

        assertThat(WholeFile.readText(disk, "stray/" + StrayNote.NAME)).isEqualTo(sample);
        assertThat(StrayNote.read(disk, "stray")).isEqualTo(note);
    }

    @Test
    void theWitnessOnDisk() throws Exception {
        var file =
                new WitnessFile(42, List.of("/config/brokers/<default>", "/config/topics/orders"), Map.of(), List.of());
        file.write(disk);

        assertThat(WholeFile.readText(disk, WitnessFile.NAME)).isEqualTo("""
                version=1
                count=42
                settings.0=/config/brokers/<default>
                settings.1=/config/topics/orders
                """);
        assertThat(WitnessFile.read(disk)).isEqualTo(file);
    }

    @Test
    void theOtherDirectories() throws Exception {
        var file = new DirectoriesFile("/data/a", List.of("/data/b c"));
        file.write(disk);

        assertThat(WholeFile.readText(disk, DirectoriesFile.NAME))
                .isEqualTo("version=1\nother.0=/data/b c\nself=/data/a\n");
        assertThat(DirectoriesFile.read(disk)).isEqualTo(file);
    }

    @Test
    void theQuarantine() throws Exception {
        var file = new QuarantineFile(List.of(new OffsetRange(9, 10)), List.of(new OffsetRange(20, 25)));
        disk.createDirectory("log");
        file.write(disk, "log");
        assertThat(WholeFile.readText(disk, "log/moldau-quarantine")).isEqualTo("0\n2\ndamaged 9 10\ngap 20 25\n");
        assertThat(QuarantineFile.read(disk, "log")).isEqualTo(file);
    }

    @Test
    void theCountsOfAbortedTransactions() throws Exception {
        var counts = List.of(new AbortCountsFile.Count(100, 4096, 2));
        disk.createDirectory("log");
        AbortCountsFile.writeLazily(disk, "log", counts);
        assertThat(WholeFile.readText(disk, "log/moldau-abort-counts")).isEqualTo("0\n1\n100 4096 2\n");
        assertThat(AbortCountsFile.read(disk, "log")).isEqualTo(counts);
    }

    @Test
    void anUnknownVersionIsNotMisread() throws Exception {
        WholeFile.replaceText(disk, WitnessFile.NAME, "version=2\ncount=1\n");

        assertThatThrownBy(() -> WitnessFile.read(disk)).hasMessageContaining("unknown version");
    }

    @Test
    void theWitnessWithLevelsAndTieredTopics() throws Exception {
        var file = new WitnessFile(42, List.of(), Map.of("share.version", 1), List.of("orders"));
        file.write(disk);

        assertThat(WholeFile.readText(disk, WitnessFile.NAME))
                .isEqualTo("version=1\ncount=42\nlevel.share.version=1\ntiered.0=orders\n");
        assertThat(WitnessFile.read(disk)).isEqualTo(file);
    }
}
