package io.moldau.broker.api.scan;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.PlanScanRequest;

/** Answers PlanScan: divides a partition into the tasks of a scan that another broker runs. */
public final class PlanScanHandler implements ApiHandler<PlanScanRequest> {
    private final ReplicaScanner scanner;

    public PlanScanHandler(ReplicaScanner scanner) {
        this.scanner = scanner;
    }

    @Override
    public void handle(Request request, PlanScanRequest message) {
        scanner.plan(message, request::respond);
    }

    @Override
    public ApiMessage failure(PlanScanRequest message, ApiException error) {
        return ReplicaScanner.planFailure(error);
    }
}
