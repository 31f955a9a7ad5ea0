package io.moldau.broker.api.scan;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.maintenance.scan.ScanPoll;
import io.moldau.broker.maintenance.scan.Scans;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ScanRequest;
import io.moldau.protocol.message.ScanResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Principal;

/** Answers Scan: starts a scan, returns its next results, or stops it. Each request needs Read on the topic. */
public final class ScanHandler implements ApiHandler<ScanRequest> {
    private final Scans scans;

    public ScanHandler(Scans scans) {
        this.scans = scans;
    }

    @Override
    public void handle(Request request, ScanRequest message) {
        Loop loop = request.on(scans.loop());
        if (message.scanId() == Scans.NEW_SCAN) {
            Principal client = request.identity().principal();
            loop.execute(() -> request.respond(scans.start(message, client)));
        } else if (message.stop()) {
            loop.execute(() -> {
                scans.stop(message, "the client needs no more results");
                request.respond(ScanResponse.builder().build());
            });
        } else {
            ScanPoll poll = new ScanPoll(request.quotas().admitScan(), request.quotas()::addWork, request::respond);
            loop.execute(() -> scans.poll(message, poll));
            request.parked();
            request.onAbandoned(() -> loop.execute(() -> scans.stop(message, "the client has disconnected")));
        }
    }

    @Override
    public ApiMessage failure(ScanRequest message, ApiException error) {
        return Scans.failure(error);
    }
}
