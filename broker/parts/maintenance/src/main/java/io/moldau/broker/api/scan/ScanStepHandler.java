package io.moldau.broker.api.scan;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.scan.ReplicaScanner;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ScanStepRequest;

/** Answers ScanStep: searches a part of a replica for a scan that another broker runs. */
public final class ScanStepHandler implements ApiHandler<ScanStepRequest> {
    private final ReplicaScanner scanner;

    public ScanStepHandler(ReplicaScanner scanner) {
        this.scanner = scanner;
    }

    @Override
    public boolean isPipelined() {
        return true;
    }

    @Override
    public void handle(Request request, ScanStepRequest message) {
        scanner.step(message, request::respond);
        request.parked();
    }

    @Override
    public ApiMessage failure(ScanStepRequest message, ApiException error) {
        return ReplicaScanner.stepFailure(error);
    }
}
