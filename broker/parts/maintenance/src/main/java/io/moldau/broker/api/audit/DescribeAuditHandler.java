package io.moldau.broker.api.audit;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.DescribeAuditRequest;

/** Answers DescribeAudit: the state and the findings of an audit that StartAudit began. Stateless. */
public final class DescribeAuditHandler implements ApiHandler<DescribeAuditRequest> {
    private final Auditor auditor;

    public DescribeAuditHandler(Auditor auditor) {
        this.auditor = auditor;
    }

    @Override
    public void handle(Request request, DescribeAuditRequest message) {
        request.on(auditor.loop()).execute(() -> request.respond(auditor.describe(message.jobId())));
    }
}
