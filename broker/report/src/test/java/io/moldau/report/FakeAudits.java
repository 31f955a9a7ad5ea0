package io.moldau.report;

import io.moldau.admin.AuditAdmin;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Audits whose descriptions a test prepares. A broker without any is a Kafka broker. */
public final class FakeAudits implements AuditAdmin {
    public final Map<Integer, Iterator<DescribeAuditResponse>> descriptions = new HashMap<>();

    @Override
    public CompletableFuture<String> start(int broker, Collection<TopicPartition> partitions, boolean acceptLoss) {
        return descriptions.containsKey(broker)
                ? CompletableFuture.completedFuture("audit")
                : CompletableFuture.failedFuture(new ApiException(ErrorCode.UNSUPPORTED_VERSION));
    }

    @Override
    public CompletableFuture<DescribeAuditResponse> describe(int broker, String jobId) {
        return CompletableFuture.completedFuture(
                Objects.requireNonNull(descriptions.get(broker)).next());
    }
}
