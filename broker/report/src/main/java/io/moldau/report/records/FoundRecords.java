package io.moldau.report.records;

import io.moldau.report.records.RecordReader.Incoming;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The records of a page while it is read: the first ones, or those with the latest timestamps. It keeps only the part
 * of a record that a page shows.
 */
final class FoundRecords {

    /** The size limit of a page. */
    private static final int MAX_BYTES = 4 << 20;

    /** The size limit for the key, for the value, and for all headers of a record. */
    static final int SHOWN_BYTES = 64 << 10;

    /** The overhead of a header, beyond its name and its value. */
    private static final int HEADER_BYTES = 100;

    private static final int MAX_CHARACTER_BYTES = 4;

    /**
     * A record, truncated for display.
     *
     * @param keyBytes of the whole key
     * @param valueBytes of the whole value
     * @param headers how many the record has
     */
    private record Excerpt(Incoming record, int keyBytes, int valueBytes, int headers) {

        static Excerpt of(Incoming whole) {
            Incoming shown = new Incoming(
                    whole.topic(),
                    whole.partition(),
                    whole.offset(),
                    whole.timestampMs(),
                    truncate(whole.key()),
                    truncate(whole.value()),
                    first(whole.headers()));
            return new Excerpt(
                    shown,
                    length(whole.key()),
                    length(whole.value()),
                    whole.headers().size());
        }

        long size() {
            return (long) length(record.key())
                    + length(record.value())
                    + record.headers().stream().mapToLong(FoundRecords::size).sum();
        }

        Map<String, @Nullable Object> fields() {
            Map<String, @Nullable Object> fields = RecordJson.fields(record);
            if (keyBytes > length(record.key())) {
                fields.put("key_bytes", keyBytes);
            }
            if (valueBytes > length(record.value())) {
                fields.put("value_bytes", valueBytes);
            }
            if (headers > record.headers().size()) {
                fields.put("headers_count", headers);
            }
            return fields;
        }
    }

    private static final Comparator<Excerpt> BY_TIME = Comparator.<Excerpt>comparingLong(
                    found -> found.record().timestampMs())
            .thenComparingInt(found -> found.record().partition())
            .thenComparingLong(found -> found.record().offset());

    private final int limit;
    private final boolean latest;
    private final Collection<Excerpt> records;
    private long bytes;

    FoundRecords(int limit, boolean latest) {
        this.limit = limit;
        this.latest = latest;
        this.records = latest ? new PriorityQueue<>(BY_TIME) : new ArrayDeque<>();
    }

    /** Whether the page is complete; always false for a page of the latest records, as a later one may follow. */
    boolean isFull() {
        return !latest && (records.size() >= limit || bytes >= MAX_BYTES);
    }

    void add(Incoming record) {
        Excerpt added = Excerpt.of(record);
        records.add(added);
        bytes += added.size();
        if (records instanceof PriorityQueue<Excerpt> queue) {
            while (queue.size() > limit || bytes > MAX_BYTES) {
                bytes -= queue.remove().size();
            }
        }
    }

    private static byte @Nullable [] truncate(byte @Nullable [] bytes) {
        if (bytes == null || bytes.length <= SHOWN_BYTES) {
            return bytes;
        }
        int end = SHOWN_BYTES;
        // Half a character would make a text look like binary data.
        while (end > SHOWN_BYTES - MAX_CHARACTER_BYTES && (bytes[end] & 0xc0) == 0x80) {
            end--;
        }
        return Arrays.copyOf(bytes, end);
    }

    private static List<Header> first(List<Header> headers) {
        List<Header> first = new ArrayList<>();
        long size = 0;
        for (Header header : headers) {
            size += size(header);
            if (size > SHOWN_BYTES) {
                break;
            }
            first.add(header);
        }
        return first;
    }

    private static long size(Header header) {
        return (long) HEADER_BYTES + header.key().length() + length(header.value());
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** The records as JSON values. */
    List<Map<String, @Nullable Object>> fields() {
        return fields(0);
    }

    /** The records after the first {@code skipped}, as JSON values. */
    List<Map<String, @Nullable Object>> fields(int skipped) {
        return (latest ? records.stream().sorted(BY_TIME) : records.stream())
                .skip(skipped)
                .map(Excerpt::fields)
                .toList();
    }
}
