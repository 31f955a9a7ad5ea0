package io.moldau.report.records;

import io.moldau.report.records.RecordReader.Incoming;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Some records of a topic, for people who browse it.
 *
 * @param records as JSON values, in the order of each partition; the latest ones in the order of their timestamps
 * @param next where the next page begins, as an argument of {@link #read}
 * @param scanned how many records were read to find these
 * @param atEnd whether the page reaches the end that the log had when reading began
 */
public record RecordPage(List<Map<String, @Nullable Object>> records, String next, int scanned, boolean atEnd) {

    /** The start of a page with the latest records of all partitions. */
    public static final String LATEST = "latest";

    private static final Duration POLL = Duration.ofMillis(200);

    /** Partitions and offsets, such as {@code 0:17,1:4}. */
    private static final Pattern NEXT = Pattern.compile("\\d{1,9}:\\d{1,18}(,\\d{1,9}:\\d{1,18})*");

    /** The limits of a page. */
    public record Limits(int records, Duration time) {}

    /**
     * Reads a page.
     *
     * @param from {@link #LATEST}, a {@link StartPosition} with times in UTC, or the {@link #next} of another page
     * @param filter only records with this text in the key, the value or a header; empty for all. With {@link #LATEST}
     *     the search covers one page's worth of records in each partition
     * @throws IllegalArgumentException when {@code from} is none of these
     */
    public static RecordPage read(
            RecordReader reader,
            String topic,
            List<Integer> partitions,
            String from,
            String filter,
            Limits limits,
            InstantSource clock) {
        long deadlineMs = clock.millis() + limits.time().toMillis();
        boolean latest = from.equalsIgnoreCase(LATEST);
        Map<Integer, Long> ends = reader.ends(topic, partitions);
        Map<Integer, Long> next = new TreeMap<>(
                NEXT.matcher(from).matches()
                        ? offsets(from, reader.beginnings(topic, partitions), ends)
                        : StartPosition.parse(
                                        latest ? "end-" + limits.records() : from, clock.instant(), ZoneOffset.UTC)
                                .offsets(reader, topic, partitions));
        reader.start(topic, next);
        FoundRecords found = new FoundRecords(limits.records(), latest);
        int scanned = 0;
        while (!isAt(next, ends) && clock.millis() < deadlineMs) {
            for (Incoming record : reader.poll(POLL)) {
                if (found.isFull()) {
                    return new RecordPage(found.fields(), text(next), scanned, false);
                }
                scanned++;
                next.put(record.partition(), record.offset() + 1);
                if (filter.isEmpty() || contains(record, filter)) {
                    found.add(record);
                }
            }
            // The position also advances over offsets without a record: markers of transactions, and gaps that
            // compaction left.
            next.replaceAll((partition, offset) -> Math.max(offset, reader.position(topic, partition)));
        }
        return new RecordPage(found.fields(), text(next), scanned, isAt(next, ends));
    }

    /**
     * Parses the offsets and clamps them to the log: records may have been deleted since the last page.
     */
    private static Map<Integer, Long> offsets(String next, Map<Integer, Long> beginnings, Map<Integer, Long> ends) {
        Map<Integer, Long> offsets = new TreeMap<>(ends);
        for (String pair : next.split(",", -1)) {
            int colon = pair.indexOf(':');
            long offset = Long.parseLong(pair.substring(colon + 1));
            offsets.computeIfPresent(
                    Integer.valueOf(pair.substring(0, colon)),
                    (partition, end) -> Math.max(beginnings.getOrDefault(partition, 0L), Math.min(offset, end)));
        }
        return offsets;
    }

    private static String text(Map<Integer, Long> next) {
        return next.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(","));
    }

    private static boolean isAt(Map<Integer, Long> next, Map<Integer, Long> ends) {
        return next.entrySet().stream().allMatch(entry -> entry.getValue() >= ends.getOrDefault(entry.getKey(), 0L));
    }

    private static boolean contains(Incoming record, String text) {
        return contains(record.key(), text)
                || contains(record.value(), text)
                || record.headers().stream()
                        .anyMatch(header -> header.key().contains(text) || contains(header.value(), text));
    }

    private static boolean contains(byte @Nullable [] bytes, String text) {
        // One byte per character, so that a large value does not grow.
        return bytes != null
                && new String(bytes, StandardCharsets.ISO_8859_1)
                        .contains(new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
    }

    /** The page as a JSON document. */
    public Map<String, Object> document() {
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("records", records);
        document.put("next", next);
        document.put("scanned", scanned);
        document.put("at_end", atEnd);
        return document;
    }
}
