package io.moldau.cli.records;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanRequest.ScanPartition;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.message.ScanResponse.ScanResult;
import java.io.PrintStream;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Fetches the results of a scan. If the broker that runs it goes away, another one resumes after the last result of
 * each partition, so that no match is lost or repeated. Blocks; used once.
 */
final class ScanClient {
    /** After these errors another broker, or a new scan, may succeed. */
    private static final Set<ErrorCode> RESUMABLE = EnumSet.of(
            ErrorCode.NETWORK_EXCEPTION,
            ErrorCode.REQUEST_TIMED_OUT,
            ErrorCode.FETCH_SESSION_ID_NOT_FOUND,
            ErrorCode.THROTTLING_QUOTA_EXCEEDED,
            ErrorCode.UNSUPPORTED_VERSION,
            ErrorCode.LEADER_NOT_AVAILABLE);

    private final Admin admin;
    private final ScanRequest request;
    private final PrintStream err;

    /** What is left to scan, by partition. */
    private final Map<Integer, ScanPartition> remaining = new TreeMap<>();

    /** Scans that have failed since the last result. */
    private int failures;

    /** @param err receives warnings */
    ScanClient(Admin admin, ScanRequest request, PrintStream err) {
        this.admin = admin;
        this.request = request;
        this.err = err;
        request.partitions().forEach(each -> remaining.put(each.partition(), each));
    }

    /**
     * Passes on the results, each partition in the order of its offsets, until they end or {@code wantsMore} returns
     * false.
     */
    void run(Predicate<ScanResult> wantsMore) {
        List<BrokerDescription> brokers = Futures.await(admin.cluster()).brokers();
        String reason = "no broker can scan: Apache Kafka needs moldau consume";
        for (int turn = 0; !remaining.isEmpty(); turn++) {
            if (failures > brokers.size()) {
                throw new Failure(reason);
            }
            try {
                scanAt(brokers.get(turn % brokers.size()).id(), wantsMore);
                return;
            } catch (ApiException e) {
                if (!RESUMABLE.contains(e.error())) {
                    throw e;
                }
                reason = e.error() == ErrorCode.UNSUPPORTED_VERSION ? reason : String.valueOf(e.getMessage());
                failures++;
            }
        }
    }

    private void scanAt(int broker, Predicate<ScanResult> wantsMore) {
        ScanResponse response = send(
                broker,
                new ScanRequest(
                        request.topic(),
                        request.topicId(),
                        Scans.NEW_SCAN,
                        false,
                        request.pattern(),
                        request.options(),
                        request.sinceMs(),
                        request.untilMs(),
                        List.copyOf(remaining.values())));
        ScanRequest.Builder poll = ScanRequest.builder().topic(request.topic()).scanId(response.scanId());
        while (!response.complete()) {
            response = send(broker, poll.build());
            for (ScanResult result : response.results()) {
                advance(result);
                if (!wantsMore.test(result)) {
                    remaining.clear();
                    send(broker, poll.stop(true).build());
                    return;
                }
            }
        }
    }

    private void advance(ScanResult result) {
        failures = 0;
        if (result.nextOffset() < result.endOffset()) {
            remaining.put(
                    result.partition(), new ScanPartition(result.partition(), result.nextOffset(), result.endOffset()));
        } else {
            remaining.remove(result.partition());
        }
        if (result.deletedOffsets() > 0) {
            err.println("moldau: offsets " + (result.nextOffset() - result.deletedOffsets()) + " to "
                    + (result.nextOffset() - 1) + " of " + new TopicPartition(request.topic(), result.partition())
                    + " were deleted before the scan reached them");
        }
    }

    private ScanResponse send(int broker, ScanRequest next) {
        ScanResponse response = Futures.await(admin.jobs().scan(broker, next));
        if (response.errorCode() != ErrorCode.NONE.code()) {
            throw new ApiException(ErrorCode.of(response.errorCode()), String.valueOf(response.errorMessage()));
        }
        return response;
    }
}
