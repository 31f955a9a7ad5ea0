package io.moldau.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MemoryRecordsBuilder;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/** Records of any format, written and read by Kafka's own classes. */
public final class Messages {
    /** A record has this timestamp plus its offset, where the format has timestamps. */
    public static final long EPOCH_MS = 1_400_000_000_000L;

    private Messages() {}

    /** Consecutive records of {@code "key=value"}, and {@code "key"} for tombstones. */
    public static byte[] of(int format, String codec, long firstOffset, String... records) {
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(1024),
                (byte) format,
                Compression.of(codec).build(),
                TimestampType.CREATE_TIME,
                firstOffset);
        for (int i = 0; i < records.length; i++) {
            String[] parts = records[i].split("=", 2);
            builder.append(
                    EPOCH_MS + firstOffset + i,
                    parts[0].isEmpty() ? null : parts[0].getBytes(UTF_8),
                    parts.length < 2 ? null : parts[1].getBytes(UTF_8));
        }
        ByteBuffer built = builder.build().buffer();
        byte[] bytes = new byte[built.remaining()];
        built.get(bytes);
        return bytes;
    }

    public static byte[] join(byte[]... parts) {
        var all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /** Each record as {@code "3:key=value"}; verifies all checksums. */
    public static List<String> read(ByteBuffer bytes) {
        List<String> lines = new ArrayList<>();
        for (RecordBatch batch : batches(bytes)) {
            batch.ensureValid();
            for (Record record : batch) {
                record.ensureValid();
                lines.add(record.offset() + ":" + text(record.key())
                        + (record.hasValue() ? "=" + text(record.value()) : ""));
            }
        }
        return lines;
    }

    public static List<Long> timestamps(ByteBuffer bytes) {
        List<Long> timestamps = new ArrayList<>();
        batches(bytes).forEach(batch -> batch.forEach(record -> timestamps.add(record.timestamp())));
        return timestamps;
    }

    /** The format and codec of each batch, such as {@code "1 gzip"}. */
    public static List<String> kinds(ByteBuffer bytes) {
        return batches(bytes).stream()
                .map(batch -> batch.magic() + " " + batch.compressionType().name)
                .toList();
    }

    private static List<RecordBatch> batches(ByteBuffer bytes) {
        List<RecordBatch> batches = new ArrayList<>();
        MemoryRecords.readableRecords(bytes.slice()).batches().forEach(batches::add);
        return batches;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "" : UTF_8.decode(bytes).toString();
    }
}
