package io.moldau.broker.api.audit;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.StartAuditRequest;
import io.moldau.protocol.message.StartAuditResponse;
import java.util.Set;
import java.util.stream.Collectors;

/** Answers StartAudit: starts a job that audits this broker's replicas. Stateless. */
public final class StartAuditHandler implements ApiHandler<StartAuditRequest> {
    private final Auditor auditor;

    public StartAuditHandler(Auditor auditor) {
        this.auditor = auditor;
    }

    @Override
    public void handle(Request request, StartAuditRequest message) {
        Set<TopicPartition> partitions = message.partitions().stream()
                .map(each -> new TopicPartition(each.topic(), each.partition()))
                .collect(Collectors.toSet());
        request.on(auditor.loop())
                .execute(() -> request.respond(StartAuditResponse.builder()
                        .jobId(auditor.start(partitions, message.acceptLoss()))
                        .build()));
    }
}
