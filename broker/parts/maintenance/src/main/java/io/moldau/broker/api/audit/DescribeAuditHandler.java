package io.moldau.broker.api.audit;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeAuditRequest;
import io.moldau.protocol.message.DescribeAuditResponse;

/** Answers DescribeAudit: the state and the findings of an audit that StartAudit began. Stateless. */
public final class DescribeAuditHandler implements ApiHandler<DescribeAuditRequest> {
    private final Auditor auditor;

    public DescribeAuditHandler(Auditor auditor) {
        this.auditor = auditor;
    }

    @Override
    public ApiKey api() {
        return ApiKey.DESCRIBE_AUDIT;
    }

    @Override
    public void handle(Request request, DescribeAuditRequest message) {
        request.on(auditor.loop()).execute(() -> request.respond(auditor.describe(message.jobId())));
    }

    @Override
    public ApiMessage failure(DescribeAuditRequest message, ApiException error) {
        return DescribeAuditResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
