package io.moldau.report.records;

import io.moldau.admin.Admin;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.MatchedRecords;
import io.moldau.protocol.record.ScanOption;
import io.moldau.report.LogRange;
import io.moldau.report.PartitionChoice;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A search of a topic for people who browse it: a scan with its progress and its first matches, as bounded as a {@link
 * RecordPage}. Blocks; one thread at a time.
 */
public final class TopicSearch {

    private final String topic;
    private final ScanClient scan;
    private final FoundRecords found;

    /** The offsets of each partition when the search began. */
    private final LogRange range;

    private final Map<TopicPartition, Long> reached = new HashMap<>();
    private long scannedBytes;
    private long deletedOffsets;
    private boolean atLimit;

    /**
     * Prepares a search, which {@link #advance} starts.
     *
     * @param what the pattern, the {@link ScanOption}s and the times
     * @param limit the number of records after which it stops
     */
    public TopicSearch(Admin admin, PartitionChoice where, ScanRequest.Builder what, int limit) {
        this.topic = where.topic();
        this.scan = new ScanClient(admin, where, 0, what);
        this.found = new FoundRecords(limit, false);
        this.range = LogRange.of(admin.logs(), scan.remaining()).found();
    }

    /**
     * Searches on for about half a second.
     *
     * @throws ApiException if the search has failed; also after its end, if this client may not read the topic
     */
    public void advance(Admin admin) {
        if (scan.hasEnded()) {
            stop(admin); // which has a broker check the ACLs for the records that are kept
            return;
        }
        List<ScanResult> results = scan.poll(admin);
        scannedBytes += results.stream().mapToLong(ScanResult::scannedBytes).sum();
        for (ScanResult result : results) {
            for (LogRecord match : MatchedRecords.read(result.matches())) {
                found.add(ConsumerReader.incoming(topic, result.partition(), match));
                if (found.isFull()) {
                    atLimit = true;
                    reached.put(new TopicPartition(topic, result.partition()), match.offset() + 1);
                    stop(admin);
                    return;
                }
            }
            reached.put(new TopicPartition(topic, result.partition()), result.nextOffset());
            deletedOffsets += result.deletedOffsets();
        }
    }

    /** Ends the work of the brokers. */
    public void stop(Admin admin) {
        scan.stop(admin);
    }

    /** Whether the brokers have nothing left to do. */
    public boolean hasEnded() {
        return scan.hasEnded();
    }

    /**
     * The progress and the records, as JSON values.
     *
     * @param after how many records to leave out: the {@code next} of an earlier document
     */
    public Map<String, @Nullable Object> document(int after) {
        List<Map<String, @Nullable Object>> records = found.fields(after);
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("topic", topic);
        document.put("state", atLimit ? "limit" : hasEnded() ? "done" : "running");
        document.put("percent_done", hasEnded() && !atLimit ? 100 : percent());
        document.put("scanned_bytes", scannedBytes);
        document.put("deleted_offsets", deletedOffsets);
        document.put("records", records);
        document.put("next", after + records.size());
        return document;
    }

    private int percent() {
        double total = 0;
        double done = 0;
        for (Map.Entry<TopicPartition, Long> end : range.ends().entrySet()) {
            long start = range.starts().getOrDefault(end.getKey(), 0L);
            total += end.getValue() - start;
            done += Math.max(0, Math.min(end.getValue(), reached.getOrDefault(end.getKey(), start)) - start);
        }
        return total <= 0 ? 0 : (int) (100 * done / total);
    }
}
