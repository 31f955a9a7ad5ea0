package io.moldau.report;

import io.moldau.admin.JobAdmin;
import io.moldau.admin.PartialResult;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Jobs from rows that the test provides, and scans that return prepared responses. */
public final class FakeJobs implements JobAdmin {

    private static final long NEW_SCAN = 0;
    public final Map<String, List<Map<String, @Nullable Object>>> relations = new HashMap<>();
    public final List<String> cancelled = new ArrayList<>();
    public final Queue<ScanResponse> responses = new ArrayDeque<>();
    public final List<ScanRequest> requests = new ArrayList<>();
    public final List<Integer> down = new ArrayList<>();

    @Override
    public CompletableFuture<PartialResult<List<Map<String, @Nullable Object>>>> list() {
        return CompletableFuture.completedFuture(PartialResult.complete(relations.getOrDefault("jobs", List.of())));
    }

    @Override
    public CompletableFuture<Map<String, List<Map<String, @Nullable Object>>>> describe(int broker, String jobId) {
        return CompletableFuture.completedFuture(relations);
    }

    @Override
    public CompletableFuture<?> cancel(int broker, String jobId) {
        return CompletableFuture.completedFuture(cancelled.add(jobId + " at " + broker));
    }

    @Override
    public CompletableFuture<ScanResponse> scan(int broker, ScanRequest request) {
        if (down.contains(broker)) {
            return CompletableFuture.failedFuture(new ApiException(ErrorCode.NETWORK_EXCEPTION));
        }
        requests.add(request);
        boolean isPoll = request.scanId() != NEW_SCAN && !request.stop();
        return CompletableFuture.completedFuture(
                isPoll ? responses.remove() : ScanResponse.builder().scanId(1).build());
    }
}
