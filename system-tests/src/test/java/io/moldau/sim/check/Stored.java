package io.moldau.sim.check;

import io.moldau.chaos.history.Value;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import io.moldau.sim.bucket.SimObjectStore;
import io.moldau.sim.disk.SimDisk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Reads the records that lie on a disk or in a bucket from the files, whatever any broker knows of them. */
final class Stored {

    /** A segment of a replica, or of a log that is set aside; not one that waits for its deletion. */
    private static final Pattern SEGMENT = Pattern.compile("(([^/]+)-(\\d+))(\\.\\w+-stray)?/\\d+\\.log");

    private static final Pattern IN_BUCKET = Pattern.compile("topics/([^/]+)-[^/]{22}/(\\d+)/");

    private static final int MAX_DECOMPRESSED_BYTES = 1 << 20;

    /** Identifies a record, wherever and at whichever offset it lies. */
    record Id(TopicPartition partition, Value value) {}

    /**
     * The records in one directory.
     *
     * @param values in the order of their offsets
     * @param unbroken how many of them precede the first gap in the offsets
     */
    record Log(String place, TopicPartition partition, boolean isStray, List<Value> values, int unbroken) {}

    private final List<Value> values = new ArrayList<>();
    private long nextOffset = -1;
    private int unbroken = -1;

    private Stored() {}

    /** The logs of these topics on a disk. */
    static List<Log> logs(SimDisk disk, Set<String> topics) {
        Map<String, Log> logs = new LinkedHashMap<>();
        Map<String, Stored> readers = new HashMap<>();
        for (String path : disk.paths()) {
            Matcher name = SEGMENT.matcher(path);
            if (path.endsWith(".log") && name.matches() && topics.contains(name.group(2))) {
                String place = disk.name() + "/" + path.substring(0, path.indexOf('/'));
                Stored log = readers.computeIfAbsent(place, key -> new Stored());
                log.read(ByteBuffer.wrap(disk.bytes(path)));
                TopicPartition partition = new TopicPartition(name.group(2), Integer.parseInt(name.group(3)));
                int unbroken = log.unbroken < 0 ? log.values.size() : log.unbroken;
                logs.put(place, new Log(place, partition, name.group(4) != null, log.values, unbroken));
            }
        }
        return List.copyOf(logs.values());
    }

    /**
     * The logs of these topics in a bucket. What a manifest has set aside is a stray, and so is all in a directory without
     * a manifest. The orphans are a stray too, whose place ends with {@code /orphans}.
     */
    static List<Log> logs(SimObjectStore bucket, Set<String> topics) {
        Map<String, List<String>> objects = new LinkedHashMap<>();
        for (String key : bucket.keys("topics/")) {
            if (key.endsWith(".log")) {
                objects.computeIfAbsent(BucketLog.directoryOf(key), directory -> new ArrayList<>())
                        .add(key);
            }
        }
        List<Log> logs = new ArrayList<>();
        objects.forEach((directory, keys) -> {
            Matcher name = IN_BUCKET.matcher(directory);
            if (name.matches() && topics.contains(name.group(1))) {
                TopicPartition partition = new TopicPartition(name.group(1), Integer.parseInt(name.group(2)));
                BucketLog listed = BucketLog.read(bucket, directory);
                List<String> live = listed == null
                        ? List.of()
                        : listed.live().stream().map(listed::keyOf).toList();
                List<String> aside = listed == null
                        ? keys
                        : listed.setAside().stream().map(listed::keyOf).toList();
                List<String> orphans = keys.stream()
                        .filter(key -> !live.contains(key) && !aside.contains(key))
                        .toList();
                logs.add(log(bucket, directory, partition, false, live));
                logs.add(log(bucket, directory + "stray", partition, true, aside));
                logs.add(log(bucket, directory + "orphans", partition, true, orphans));
            }
        });
        return logs;
    }

    private static Log log(
            SimObjectStore bucket, String place, TopicPartition partition, boolean isStray, List<String> keys) {
        Stored log = new Stored();
        keys.stream().filter(bucket::has).forEach(key -> log.read(ByteBuffer.wrap(bucket.bytes(key))));
        return new Log(place, partition, isStray, log.values, log.values.size());
    }

    /** The batches of a segment, up to the first that is torn. */
    static List<BatchMark> marks(byte[] segment) {
        List<BatchMark> marks = new ArrayList<>();
        forEachIntact(ByteBuffer.wrap(segment), batch -> marks.add(BatchMark.of(batch)));
        return marks;
    }

    private void read(ByteBuffer segment) {
        try (RecordReader reader = new RecordReader(MAX_DECOMPRESSED_BYTES)) {
            forEachIntact(segment, batch -> add(batch, reader));
        }
    }

    /** Reads up to the first batch that is torn. */
    private static void forEachIntact(ByteBuffer segment, Consumer<RecordBatch> action) {
        for (int at = 0; at + RecordBatch.HEADER_SIZE <= segment.limit(); ) {
            int bytes = RecordBatch.LENGTH_OVERHEAD + segment.getInt(at + RecordBatch.LENGTH_AT);
            if (bytes < RecordBatch.HEADER_SIZE
                    || bytes > segment.limit() - at
                    || !isIntact(segment.slice(at, bytes))) {
                return;
            }
            RecordBatches batches = new RecordBatches(segment.slice(at, bytes));
            while (batches.next()) {
                action.accept(batches.batch());
            }
            at += bytes;
        }
    }

    private static boolean isIntact(ByteBuffer batch) {
        CRC32C crc = new CRC32C();
        crc.update(batch.duplicate().position(RecordBatch.ATTRIBUTES_AT));
        return (int) crc.getValue() == batch.getInt(RecordBatch.CRC_AT);
    }

    private void add(RecordBatch batch, RecordReader reader) {
        if (unbroken < 0 && nextOffset >= 0 && batch.baseOffset() != nextOffset) {
            unbroken = values.size();
        }
        nextOffset = batch.nextOffset();
        for (RecordIterator records = reader.read(batch); !batch.isControl() && records.hasNext(); ) {
            LogRecord record = records.next();
            ByteBuffer value = record.value();
            ByteBuffer content = Objects.requireNonNull(value == null || !value.hasRemaining() ? record.key() : value);
            values.add(
                    new Value(content.getInt(content.position()), content.getLong(content.position() + Integer.BYTES)));
        }
    }
}
