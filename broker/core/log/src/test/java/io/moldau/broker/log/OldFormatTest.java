package io.moldau.broker.log;

import static io.moldau.broker.log.LogFixture.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.CompressionType;
import io.moldau.sim.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs with records from before Kafka 0.11, which have format 0 or 1. */
class OldFormatTest {
    private static final long CLEANING_MS = 16_000;

    private final SimDisk disk = new SimDisk("memory");
    private LogFixture fixture = new LogFixture(disk).with("retention.ms", -1);

    static Stream<Arguments> kinds() {
        return Stream.of(0, 1)
                .flatMap(
                        format -> Stream.of("none", "gzip", "snappy", "lz4").map(codec -> Arguments.of(format, codec)));
    }

    private static String path(long baseOffset) {
        return SegmentFiles.path(PARTITION.toString(), baseOffset, SegmentFiles.LOG);
    }

    private void put(long baseOffset, byte[]... content) throws IOException {
        disk.createDirectory(PARTITION.toString());
        disk.put(path(baseOffset), Messages.join(content));
    }

    private Log open() {
        fixture.open();
        Log log = fixture.log();
        fixture.run(() -> log.setHighWatermark(log.endOffset()));
        return log;
    }

    private Log restart() {
        fixture.close();
        var next = new LogFixture(disk);
        next.topicKeys.putAll(fixture.topicKeys);
        next.brokerKeys.putAll(fixture.brokerKeys);
        fixture = next;
        return open();
    }

    private ByteBuffer read(Log log, long offset) {
        return LogFixture.bytes(fixture.onLoop(() -> log.read(offset, 1 << 20, Long.MAX_VALUE, true)));
    }

    /** Sets of three records; some are larger than any window or index interval, even when compressed. */
    private static byte[] sets(int format, String codec, int from, int to) {
        var random = new SplittableRandom(from);
        return Messages.join(IntStream.iterate(from, offset -> offset < to, offset -> offset + 3)
                .mapToObj(offset -> {
                    byte[] noise = new byte[offset % 15 == 0 ? 3_000 : 0];
                    random.nextBytes(noise);
                    return Messages.of(
                            format, codec, offset, "a=" + HexFormat.of().formatHex(noise), "b", "=");
                })
                .toArray(byte[][]::new));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void areServedFromEachOffsetBesideNewerRecords(int format, String codec) throws IOException {
        byte[] first = sets(format, codec, 0, 60);
        byte[] second = sets(format, codec, 60, 90);
        put(0, first);
        put(60, second);
        Log log = open();
        fixture.append(log, KeyedBatches.of("new=1"), 7);

        for (int run = 0; run < 2; run++, log = restart()) {
            assertThat(log.endOffset()).isEqualTo(91);
            for (int offset = 0; offset < 90; offset++) {
                assertThat(Messages.read(read(log, offset)).get(0))
                        .startsWith((codec.equals("none") ? offset : offset / 3 * 3) + ":");
            }
            assertThat(KeyedBatches.records(fixture, log))
                    .isEqualTo(Messages.read(
                            ByteBuffer.wrap(Messages.join(first, second, Messages.of(2, "none", 90, "new=1")))));
            assertThat(log.epochs().epochFor(89)).isEqualTo(-1);
            assertThat(log.epochs().epochFor(90)).isEqualTo(7);
        }
        assertThat(disk.bytes(path(0))).isEqualTo(first);
        assertThat(fixture.failures).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void areSearchedByTimeWhereTheyHaveOne(int format, String codec) throws IOException {
        put(0, sets(format, codec, 0, 60));
        put(60, sets(2, codec, 60, 63));
        Log log = open();

        for (long offset = 0; offset < 63; offset++) {
            long timestamp = Messages.EPOCH_MS + offset;
            assertThat(fixture.onLoop(() -> log.offsetForTimestamp(timestamp)).offset())
                    .isEqualTo(format == 0 ? Math.max(60, offset) : offset);
        }
    }

    @Test
    void aSegmentWithoutTimestampsKeepsItsIndexes() throws IOException {
        put(0, sets(0, "none", 0, 600));
        put(600, sets(0, "none", 600, 603));
        fixture.with("index.interval.bytes", 100);
        open();
        String index = SegmentFiles.path(PARTITION.toString(), 0, SegmentFiles.OFFSET_INDEX);
        Log log = restart();
        byte[] before = disk.bytes(index);

        assertThat(fixture.onLoop(() -> log.offsetForTimestamp(1))).isNull();

        assertThat(disk.bytes(index)).isEqualTo(before).hasSizeGreaterThan(1_000);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void recoveryCutsATornOrDamagedEndAndNothingElse(int format, String codec) throws IOException {
        byte[] whole = Messages.of(format, codec, 0, "a=1", "b=2");
        byte[] last = Messages.of(format, codec, 2, "c=" + "x".repeat(40));
        for (int at = 1; at < last.length; at++) {
            byte[] damaged = last.clone();
            damaged[at] ^= 0x41;
            for (byte[] end : List.of(Arrays.copyOf(last, at), damaged)) {
                var other = new SimDisk("other");
                other.createDirectory(PARTITION.toString());
                other.put(path(0), Messages.join(whole, end));
                var restarted = new LogFixture(other);
                restarted.open();

                assertThat(restarted.log().endOffset()).as("byte %d", at).isEqualTo(2);
                assertThat(other.bytes(path(0))).isEqualTo(whole);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void aFollowerCopiesThemUnchangedAndTruncatesAtWholeMessages(int format, String codec) {
        byte[] leaders = Messages.join(sets(format, codec, 0, 30), sets(2, codec, 30, 33));
        Log log = open();
        fixture.run(() -> log.startEpoch(3));

        fixture.onLoop(() -> log.appendAsFollower(ByteBuffer.wrap(leaders), fixture.nowMs()));

        assertThat(disk.bytes(path(0))).isEqualTo(leaders);
        assertThat(log.epochs().latestEpoch())
                .as("the copied records are of no such epoch")
                .isEqualTo(-1);
        fixture.run(() -> log.truncateTo(7, fixture.nowMs()));
        assertThat(log.endOffset()).isEqualTo(codec.equals("none") ? 7 : 6);
    }

    /** An earlier leader may have compacted the end of that message away, or an election was unclean. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFollowerTakesTheRestOfAMessageThatBeginsBeforeItsEnd(int format) {
        Log log = open();
        byte[] earlier = Messages.of(format, "gzip", 0, "a=1", "b=1");
        byte[] leaders = Messages.join(
                Messages.of(format, "gzip", 0, "a=1", "b=1", "c=1", "d"),
                Messages.of(format, "gzip", 4, "e=1", "f=1"),
                Messages.of(format, "gzip", 5, "f=1", "g=1"));
        fixture.onLoop(() -> log.appendAsFollower(ByteBuffer.wrap(earlier), fixture.nowMs()));

        int taken = fixture.onLoop(() -> log.appendAsFollower(ByteBuffer.wrap(leaders), fixture.nowMs()));

        assertThat(taken).isEqualTo(leaders.length);
        assertThatThrownBy(() -> fixture.onLoop(() -> log.appendAsFollower(ByteBuffer.wrap(earlier), fixture.nowMs())))
                .hasMessageContaining("ends at offset 7 and received offset 0");
        ByteBuffer stored = read(restart(), 0);
        assertThat(Messages.read(stored)).containsExactly("0:a=1", "1:b=1", "2:c=1", "3:d", "4:e=1", "5:f=1", "6:g=1");
        assertThat(Messages.kinds(stored)).containsOnly(format + " gzip");
        assertThat(Messages.timestamps(stored).get(2)).isEqualTo(format == 0 ? -1 : Messages.EPOCH_MS + 2);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void compactionKeepsFormatOffsetsAndTimestamps(int format, String codec) throws IOException {
        fixture.with("cleanup.policy", "compact").with("min.cleanable.dirty.ratio", 0.01);
        put(0, Messages.of(format, codec, 0, "a=1", "b=1", "c=1", "d=1", "e=1"), Messages.of(format, codec, 5, "a=2"));
        put(6, Messages.of(format, codec, 6, "a=3", "c", "e=2"));
        put(9, Messages.of(2, "none", 9, "z=1"));
        open();
        Log log = restart();

        fixture.scheduler.advance(CLEANING_MS);

        ByteBuffer cleaned = read(log, 0);
        assertThat(Messages.read(cleaned)).containsExactly("1:b=1", "3:d=1", "6:a=3", "7:c", "8:e=2");
        assertThat(Messages.kinds(cleaned)).containsOnly(format + " " + codec);
        assertThat(Messages.timestamps(cleaned).get(1)).isEqualTo(format == 0 ? -1 : Messages.EPOCH_MS + 3);
        Log restarted = restart();
        assertThat(KeyedBatches.records(fixture, restarted))
                .containsExactly("1:b=1", "3:d=1", "6:a=3", "7:c", "8:e=2", "9:z=1");
    }

    /** Kafka's follower does this after DeleteRecords, and after a change of leader. */
    @ParameterizedTest
    @MethodSource("kinds")
    void compressedMessagesMayBeginBeforeTheirSegmentAndOverlap(int format, String codec) throws IOException {
        byte[] overlapping = Messages.join(
                Messages.of(format, codec, 0, "a=0", "b=1", "c=2"),
                Messages.of(format, codec, 2, "c=2", "d=3"),
                Messages.of(format, codec, 4, "e=4"));
        put(1, overlapping);

        Log log = open();

        if (codec.equals("none")) {
            assertThat(log.endOffset()).as("plain messages never overlap").isOne();
        } else {
            assertThat(disk.bytes(path(1))).isEqualTo(overlapping);
            assertThat(Messages.read(read(log, 1))).startsWith("0:a=0", "1:b=1").endsWith("4:e=4");
            assertThat(Messages.read(read(log, 3))).containsExactly("2:c=2", "3:d=3", "4:e=4");
        }
    }

    private Log openInFormat(String release) {
        fixture.brokerKeys.put("inter.broker.protocol.version", "2.8");
        fixture.with("message.format.version", release);
        return open();
    }

    @Test
    void tombstonesExpireOnceAMuchYoungerSegmentIsClean() {
        fixture.with("cleanup.policy", "compact")
                .with("min.cleanable.dirty.ratio", 0.01)
                .with("segment.bytes", 130)
                .with("delete.retention.ms", 20_000);
        Log log = openInFormat("0.10.2");
        List<List<String>> seen = new ArrayList<>();
        for (String[] records : new String[][] {
            {"a=1", "a", "b=1"},
            {"c=1", "d=1", "e=1"},
            {"f=1", "g=1", "h=1"},
            {"i=1", "j=1", "k=1"},
            {"l=1", "m=1", "n=1"}
        }) {
            fixture.append(log, KeyedBatches.of(records));
            fixture.run(() -> log.setHighWatermark(log.endOffset()));
            fixture.scheduler.advance(CLEANING_MS);
            seen.add(KeyedBatches.records(fixture, log).subList(0, 1));
        }

        assertThat(seen)
                .containsExactly(List.of("0:a=1"), List.of("1:a"), List.of("1:a"), List.of("1:a"), List.of("2:b=1"));
    }

    @Test
    void aLeaderConvertsNoMoreThanASixthOfItsHeap() {
        Log log = openInFormat("0.10.2");
        String value = "x".repeat(11 << 20);

        assertThatThrownBy(() -> fixture.append(log, KeyedBatches.of(CompressionType.GZIP, 5, "a=" + value)))
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.error()).isEqualTo(ErrorCode.INVALID_RECORD));
        assertThat(log.endOffset()).isZero();
    }

    @Test
    void aLeaderWritesTheTopicsFormatWithoutEpochs() {
        Log log = openInFormat("0.9.0");
        fixture.run(() -> log.startEpoch(4));

        fixture.append(log, KeyedBatches.of(CompressionType.GZIP, 5, "a=1", "b=2"), 4);
        AppendResult second = fixture.append(log, KeyedBatches.of("c=3", "d"), 4);

        assertThat(List.of(second.baseOffset(), second.lastOffset())).containsExactly(2L, 3L);
        assertThat(Messages.kinds(read(log, 0))).containsExactly("0 gzip", "0 none", "0 none");
        assertThat(Messages.read(read(log, 0))).containsExactly("0:a=1", "1:b=2", "2:c=3", "3:d");
        fixture.run(() -> log.startEpoch(5));
        assertThat(log.epochs().entries()).isEmpty();
        assertThatThrownBy(() -> fixture.append(log, KeyedBatches.of(CompressionType.NONE, 5, 9, 0, "e=4"), 5))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        e -> assertThat(e.error()).isEqualTo(ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT));

        fixture.run(() ->
                log.configure(fixture.with("message.format.version", "2.8").topicConfig()));
        fixture.append(log, KeyedBatches.of("e=4"), 5);
        assertThat(Messages.kinds(read(log, 4))).containsExactly("2 none");
        assertThat(restart().epochs().epochFor(4)).isEqualTo(5);
    }

    @Test
    void fromProtocolVersion3OnTheTopicsFormatIsIgnored() {
        fixture.with("message.format.version", "0.9.0");
        Log log = open();

        fixture.append(log, KeyedBatches.of("a=1"));

        assertThat(Messages.kinds(read(log, 0))).containsExactly("2 none");
    }
}
