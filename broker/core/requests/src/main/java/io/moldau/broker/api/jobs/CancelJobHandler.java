package io.moldau.broker.api.jobs;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CancelJobRequest;
import io.moldau.protocol.message.CancelJobResponse;

/** Answers CancelJob: stops a job of this broker, or says why it continues. */
public final class CancelJobHandler implements ApiHandler<CancelJobRequest> {
    private final Jobs jobs;

    public CancelJobHandler(Jobs jobs) {
        this.jobs = jobs;
    }

    @Override
    public void handle(Request request, CancelJobRequest message) {
        jobs.cancel(
                message.jobId(),
                "cancelled by " + request.identity().principal(),
                refusal -> request.respond(new CancelJobResponse(
                        (refusal.isEmpty() ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST).code(),
                        refusal.orElse(null))));
    }

    @Override
    public ApiMessage failure(CancelJobRequest message, ApiException error) {
        return new CancelJobResponse(error.error().code(), error.getMessage());
    }
}
