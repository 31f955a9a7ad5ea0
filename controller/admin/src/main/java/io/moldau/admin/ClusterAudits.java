package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeAuditRequest;
import io.moldau.protocol.message.DescribeAuditResponse;
import io.moldau.protocol.message.StartAuditRequest;
import io.moldau.protocol.message.StartAuditResponse;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** {@link AuditAdmin} over Moldau's own APIs. */
record ClusterAudits(RequestRouter router) implements AuditAdmin {
    @Override
    public CompletableFuture<String> start(int broker, Collection<TopicPartition> partitions, boolean acceptLoss) {
        var request = new StartAuditRequest(
                partitions.stream()
                        .map(each -> new StartAuditRequest.AuditedPartition(each.topic(), each.partition()))
                        .toList(),
                acceptLoss);
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), StartAuditResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    return answer.jobId();
                });
    }

    @Override
    public CompletableFuture<DescribeAuditResponse> describe(int broker, String jobId) {
        var request = new DescribeAuditRequest(jobId);
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), DescribeAuditResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    return answer;
                });
    }
}
