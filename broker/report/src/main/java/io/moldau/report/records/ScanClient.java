package io.moldau.report.records;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import io.moldau.report.Instants;
import io.moldau.report.PartitionChoice;
import io.moldau.report.RefusalException;
import io.moldau.report.TopicFinder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the results of a scan. If the broker that runs it goes away, another one resumes after the last result of
 * each partition, so that no match is lost or repeated. The brokers work only while it
 * polls. Blocks; one thread at a time.
 */
public final class ScanClient {
    /** For a time or an end offset in a request. */
    public static final long UNLIMITED = -1;

    /** The id in the request that starts a scan. */
    private static final long NEW_SCAN = 0;

    /** After these errors another broker, or a new scan, may succeed. */
    private static final Set<ErrorCode> RESUMABLE = EnumSet.of(
            ErrorCode.NETWORK_EXCEPTION,
            ErrorCode.REQUEST_TIMED_OUT,
            ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
            ErrorCode.THROTTLING_QUOTA_EXCEEDED,
            ErrorCode.UNSUPPORTED_VERSION,
            ErrorCode.LEADER_NOT_AVAILABLE);

    private final ScanRequest request;
    private final List<BrokerDescription> brokers;

    /** What is left to scan, by partition. */
    private final Map<Integer, ScanPartition> remaining = new TreeMap<>();

    /** Scans that have failed since the last result. */
    private int failures;

    /** Scans that have failed in all; chooses the broker. */
    private int turn;

    private String reason = "no broker can scan: Apache Kafka needs moldau consume";
    private long scanId = NEW_SCAN;
    private boolean started;
    private boolean ended;

    /**
     * Prepares a scan, which the first poll starts.
     *
     * @param what the pattern, the options and the times
     * @param fromOffset where to start in each partition
     * @throws io.moldau.report.NotFoundException if the topic does not exist
     * @throws RefusalException if a partition does not exist
     */
    public ScanClient(Admin admin, PartitionChoice where, long fromOffset, ScanRequest.Builder what) {
        TopicDescription topic = TopicFinder.find(admin, where.topic());
        where.of(topic)
                .forEach(each ->
                        remaining.put(each.partition(), new ScanPartition(each.partition(), fromOffset, UNLIMITED)));
        this.request = what.topic(topic.name()).topicId(topic.id()).build();
        this.brokers = Futures.await(admin.cluster()).brokers();
    }

    /**
     * A bound of the timestamps to scan, in ms since the epoch; {@link #UNLIMITED} for null.
     *
     * @throws RefusalException if the text is no time
     */
    public static long timeMs(@Nullable String text, Instant now, ZoneId zone) {
        try {
            return text == null
                    ? UNLIMITED
                    : Math.max(0, Instants.parse(text, now, zone).toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            String advice = Instants.explicitForm(String.valueOf(text))
                    .map(time -> "; for that time write " + time)
                    .orElse("");
            throw new RefusalException(
                    "'" + text + "' is neither how long ago, such as 2h, nor a time such as 2026-11-01T10:00" + advice,
                    e);
        }
    }

    /** The partitions that are left to scan. */
    public List<TopicPartition> remaining() {
        return remaining.keySet().stream()
                .map(partition -> new TopicPartition(request.topic(), partition))
                .toList();
    }

    /** Whether the scan is complete or stopped. */
    public boolean hasEnded() {
        return ended;
    }

    /**
     * The next results, each partition in the order of its offsets; there may be none. A broker answers within half a
     * second.
     *
     * @throws ApiException if the scan is refused, or no broker can continue it
     */
    public List<ScanResult> poll(Admin admin) {
        while (!ended) {
            if (failures > brokers.size()) {
                throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, reason);
            }
            try {
                return fetch(admin);
            } catch (ApiException e) {
                if (!RESUMABLE.contains(e.error())) {
                    throw e;
                }
                reason = e.error() == ErrorCode.UNSUPPORTED_VERSION ? reason : String.valueOf(e.getMessage());
                failures++;
                turn++;
                started = false;
                ended = remaining.isEmpty();
            }
        }
        return List.of();
    }

    private List<ScanResult> fetch(Admin admin) {
        if (!started) {
            scanId = send(
                            admin,
                            new ScanRequest(
                                    request.topic(),
                                    request.topicId(),
                                    NEW_SCAN,
                                    false,
                                    request.pattern(),
                                    request.options(),
                                    request.sinceMs(),
                                    request.untilMs(),
                                    List.copyOf(remaining.values())))
                    .scanId();
            started = true;
        }
        ScanResponse response = send(admin, next().build());
        response.results().forEach(this::advance);
        ended = response.complete();
        return response.results();
    }

    private void advance(ScanResult result) {
        failures = 0;
        if (result.nextOffset() < result.endOffset()) {
            remaining.put(
                    result.partition(), new ScanPartition(result.partition(), result.nextOffset(), result.endOffset()));
        } else {
            remaining.remove(result.partition());
        }
    }

    /**
     * Ends a scan that has been polled. May be repeated.
     *
     * @throws ApiException if this client may not read the topic, even if the scan has ended, or if no broker answers
     */
    public void stop(Admin admin) {
        ended = true;
        // Any broker checks the ACLs, and a scan that no client polls ends by itself.
        for (int left = brokers.size(); ; left--) {
            try {
                send(admin, next().stop(true).build());
                return;
            } catch (ApiException e) {
                if (left <= 1 || !RESUMABLE.contains(e.error())) {
                    throw e;
                }
                turn++;
            }
        }
    }

    private ScanRequest.Builder next() {
        return ScanRequest.builder().topic(request.topic()).scanId(scanId);
    }

    private ScanResponse send(Admin admin, ScanRequest next) {
        ScanResponse response = Futures.await(
                admin.jobs().scan(brokers.get(turn % brokers.size()).id(), next));
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new ApiException(ErrorCode.of(response.errorCode()), String.valueOf(response.errorMessage()));
        }
        return response;
    }
}
