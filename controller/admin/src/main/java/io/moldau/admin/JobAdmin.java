package io.moldau.admin;

import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The background work of a cluster's Moldau brokers. Futures fail as described in {@link Admin}. */
public interface JobAdmin {
    /**
     * The rows of the relation {@code jobs} on the brokers that answer, as values by column. Kafka brokers have none.
     */
    CompletableFuture<PartialResult<List<Map<String, @Nullable Object>>>> list();

    /**
     * One job's rows of {@code jobs}, {@code tasks} and {@code attempts}, by relation; empty if the broker has no such
     * job.
     */
    CompletableFuture<Map<String, List<Map<String, @Nullable Object>>>> describe(int broker, String jobId);

    /** Stops a job, or fails with the broker's reason to continue. */
    CompletableFuture<?> cancel(int broker, String jobId);

    /** Sends one request of a scan, and does not repeat it. The response may have an error. */
    CompletableFuture<ScanResponse> scan(int broker, ScanRequest request);
}
