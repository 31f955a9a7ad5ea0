package io.moldau.broker.maintenance.scan;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The scans that this broker runs for its clients. Owned by {@link #loop}. The caller checks that the client may read
 * the topic.
 */
public final class Scans {
    /** The id in the request that starts a scan. */
    public static final long NEW_SCAN = 0;

    /** The heap that one scan is entitled to; its results take a fraction of that. */
    private static final long HEAP_BYTES_PER_SCAN = 256 << 20;

    private static final int MAX_SCANS = 16;
    private static final int MAX_FAILURES = 100;

    private final ScanContext context;
    private final long maxScans;
    private final Map<Long, Scan> running = new HashMap<>();

    /**
     * Why the latest scans failed, the oldest first: a client must not resume a scan that an operator has cancelled.
     */
    private final Map<Long, ApiException> failures = new LinkedHashMap<>();

    public Scans(ScanContext context, long heapBytes) {
        this.context = context;
        this.maxScans = Math.min(MAX_SCANS, 1 + heapBytes / HEAP_BYTES_PER_SCAN);
    }

    /** The loop of all other methods. Any thread may call. */
    public Loop loop() {
        return context.loop();
    }

    /**
     * Starts a scan, which reads nothing before the first poll.
     *
     * @throws ApiException THROTTLING_QUOTA_EXCEEDED if too many scans run; another error if the request is invalid
     */
    public ScanResponse start(ScanRequest request, Principal client) {
        validate(request);
        if (running.size() >= maxScans) {
            throw new ApiException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "broker " + context.brokerId() + " runs as many scans as its memory allows: see moldau job list");
        }
        long id = context.peers().random().nextLong(NEW_SCAN + 1, Long.MAX_VALUE);
        Scan scan = new Scan(context, id, request, client, error -> onEnded(id, error));
        running.put(id, scan);
        return scan.start();
    }

    private void validate(ScanRequest request) {
        ScanPattern.checkLength(request.pattern());
        MetadataImage image = context.metadata().get();
        TopicMetadata topic = image.topic(request.topic());
        if (topic == null) {
            throw new ApiException(image.unknownTopicError());
        }
        long valid = request.partitions().stream()
                .mapToInt(ScanPartition::partition)
                .filter(number -> topic.partition(number) != null)
                .distinct()
                .count();
        if (valid == 0 || valid < request.partitions().size()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "a scan needs partitions that exist, and each only once");
        }
    }

    private void onEnded(long id, @Nullable ApiException error) {
        running.remove(id);
        if (error != null) {
            failures.put(id, error);
        }
        if (failures.size() > MAX_FAILURES) {
            failures.remove(failures.keySet().iterator().next());
        }
    }

    /**
     * Answers with the next results, after half a second at the latest.
     *
     * @throws ApiException FETCH_SESSION_ID_NOT_FOUND if the client may resume with a new scan, or why the scan has
     *     failed
     */
    public void poll(ScanRequest request, ScanPoll poll) {
        find(request)
                .orElseThrow(() -> failures.getOrDefault(
                        request.scanId(), new ApiException(ErrorCode.FETCH_SESSION_ID_NOT_FOUND, "the scan has ended")))
                .poll(poll);
    }

    /** Ends the scan of a request, if it still runs. */
    public void stop(ScanRequest request, String reason) {
        find(request).ifPresent(scan -> scan.stop(reason));
    }

    /** The client is authorised for the topic of the request only. */
    private Optional<Scan> find(ScanRequest request) {
        return Optional.ofNullable(running.get(request.scanId()))
                .filter(scan -> scan.topic().equals(request.topic()));
    }

    /** The response to a Scan request that has failed. Any thread may call. */
    public static ScanResponse failure(ApiException error) {
        return ScanResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
