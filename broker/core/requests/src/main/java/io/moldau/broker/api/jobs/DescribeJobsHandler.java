package io.moldau.broker.api.jobs;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeJobsRequest;
import io.moldau.protocol.message.DescribeJobsResponse;
import java.util.List;

/** Answers DescribeJobs: all jobs of this broker, or one with its tasks and attempts. */
public final class DescribeJobsHandler implements ApiHandler<DescribeJobsRequest> {
    private final Jobs jobs;

    public DescribeJobsHandler(Jobs jobs) {
        this.jobs = jobs;
    }

    @Override
    public void handle(Request request, DescribeJobsRequest message) {
        jobs.describe(all -> request.respond(
                new DescribeJobsResponse(ErrorCode.NONE.code(), JobRelations.encode(all, message.jobId()))));
    }

    @Override
    public ApiMessage failure(DescribeJobsRequest message, ApiException error) {
        return new DescribeJobsResponse(error.error().code(), List.of());
    }
}
