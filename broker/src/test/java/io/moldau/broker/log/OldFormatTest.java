package io.moldau.broker.log;

import static io.moldau.broker.log.LogContract.assertError;
import static io.moldau.broker.log.LogFixture.PARTITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.store.Disposal;
import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.sim.disk.SimDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs with records from before Kafka 0.11, which have format 0 or 1. */
class OldFormatTest {
    private static final String FIRST = PARTITION + "/00000000000000000000.log";
    private static final String SECOND = PARTITION + "/00000000000000000020.log";

    private final SimDisk disk = new SimDisk("memory");

    /** Twenty records of the smallest size. */
    private static byte[] records(int format) {
        var segment = new ByteArrayOutputStream();
        for (int offset = 0; offset < 20; offset++) {
            ByteBuffer record = ByteBuffer.allocate(100).put((byte) format).put((byte) 0);
            if (format == 1) {
                record.putLong(1_400_000_000_000L);
            }
            record.putInt(-1).putInt(1).put("v".getBytes(UTF_8)).flip();
            var checksum = new CRC32();
            checksum.update(record.duplicate());
            segment.writeBytes(ByteBuffer.allocate(16 + record.remaining())
                    .putLong(offset)
                    .putInt(4 + record.remaining())
                    .putInt((int) checksum.getValue())
                    .put(record)
                    .array());
        }
        return segment.toByteArray();
    }

    private void put(String path, byte[] content, boolean clean) throws IOException {
        disk.createDirectory(PARTITION.toString());
        disk.put(path, content);
        if (clean) {
            disk.put(".kafka_cleanshutdown", new byte[0]);
        }
    }

    private void assertNotServedAndUnchanged(byte[]... segments) throws IOException {
        var fixture = new LogFixture(disk);
        fixture.open();
        assertThat(fixture.failures).isEmpty();
        for (ReplicaStatus replica : ReplicaStatus.values()) {
            assertError(ErrorCode.KAFKA_STORAGE_ERROR, () -> fixture.log(PARTITION, replica));
        }
        Log other = fixture.log(new TopicPartition("other", 0));
        fixture.append(other, Batches.of(1, 1));
        assertThat(other.recoveryPoint()).as("others are served").isLessThan(other.endOffset());
        fixture.scheduler.advance(600_000);
        fixture.close();
        List<String> paths = List.of(FIRST, SECOND).subList(0, segments.length);
        for (int i = 0; i < segments.length; i++) {
            assertThat(disk.bytes(paths.get(i))).isEqualTo(segments[i]);
        }
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {0, 1})
    void areNotServedAndKeepTheirFiles(int format) throws IOException {
        byte[] old = records(format);
        put(FIRST, old, true);
        assertNotServedAndUnchanged(old);
        disk.delete(".kafka_cleanshutdown");
        assertNotServedAndUnchanged(old);
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {0, 1})
    void areNotServedIfNewerRecordsFollow(int format) throws IOException {
        byte[] old = records(format);
        var batch = Batches.of(3, 1);
        batch.setBaseOffset(20);
        byte[] since = Arrays.copyOf(batch.buffer().array(), batch.sizeInBytes());
        put(FIRST, old, true);
        put(SECOND, since, true);
        assertNotServedAndUnchanged(old, since);
        byte[] both = ByteBuffer.allocate(old.length + since.length)
                .put(old)
                .put(since)
                .array();
        disk.delete(SECOND);
        put(FIRST, both, false);
        assertNotServedAndUnchanged(both);
    }

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {0, 1})
    void areDeletedWithTheirTopic(int format) throws IOException {
        put(FIRST, records(format), true);
        var fixture = new LogFixture(disk);
        fixture.open();
        fixture.storeLoop.execute(() -> fixture.store().delete(PARTITION, Disposal.DELETE, error -> {}));
        fixture.scheduler.advance(1_000);
        assertThat(disk.paths()).noneMatch(path -> path.startsWith(PARTITION.topic()));
        assertThat(fixture.log(PARTITION).endOffset()).isZero();
    }
}
