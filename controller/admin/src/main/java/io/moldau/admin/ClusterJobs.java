package io.moldau.admin;

import io.moldau.broker.relations.Row;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CancelJobRequest;
import io.moldau.protocol.message.CancelJobResponse;
import io.moldau.protocol.message.DescribeJobsRequest;
import io.moldau.protocol.message.DescribeJobsResponse;
import io.moldau.protocol.message.DescribeJobsResponse.JobRelation;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.relations.RowCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link JobAdmin} over APIs of Moldau's own. */
final class ClusterJobs implements JobAdmin {
    private final RequestRouter router;

    ClusterJobs(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<PartialResult<List<Map<String, @Nullable Object>>>> list() {
        return router.sendToEach(broker -> describe(broker, null)
                .thenApply(relations -> relations.getOrDefault("jobs", List.of()))
                .exceptionally(Futures::nothingIfUnsupported));
    }

    @Override
    public CompletableFuture<Map<String, List<Map<String, @Nullable Object>>>> describe(
            int broker, @Nullable String jobId) {
        return send(broker, new DescribeJobsRequest(jobId), DescribeJobsResponse.class)
                .thenApply(response -> {
                    ResponseErrors.check(response.errorCode());
                    Map<String, List<Map<String, @Nullable Object>>> relations = new LinkedHashMap<>();
                    response.relations().forEach(relation -> relations.put(relation.name(), rows(relation)));
                    return relations;
                });
    }

    private static List<Map<String, @Nullable Object>> rows(JobRelation relation) {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        for (Row row : RowCodec.decode(relation.rows())) {
            Map<String, @Nullable Object> values = new LinkedHashMap<>();
            for (int i = 0; i < row.size(); i++) {
                values.put(relation.columns().get(i), row.get(i));
            }
            rows.add(values);
        }
        return rows;
    }

    @Override
    public CompletableFuture<?> cancel(int broker, String jobId) {
        return send(broker, new CancelJobRequest(jobId), CancelJobResponse.class)
                .thenAccept(response -> ResponseErrors.check(response.errorCode(), response.errorMessage()));
    }

    @Override
    public CompletableFuture<ScanResponse> scan(int broker, ScanRequest request) {
        return send(broker, request, ScanResponse.class);
    }

    private <R extends ApiMessage> CompletableFuture<R> send(int broker, ApiMessage request, Class<R> type) {
        return router.sendToBroker(broker, request, request.apiKey().highestVersion(), type, response -> response);
    }
}
