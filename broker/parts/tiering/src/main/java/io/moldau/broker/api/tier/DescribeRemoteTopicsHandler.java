package io.moldau.broker.api.tier;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeRemoteTopicsRequest;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse;
import org.jspecify.annotations.Nullable;

/**
 * Describes some of the topics' directories in the bucket; lists them all if the request names none.
 *
 * @param topics null on a broker without a bucket
 */
public record DescribeRemoteTopicsHandler(@Nullable RemoteTopics topics)
        implements ApiHandler<DescribeRemoteTopicsRequest> {
    private static final int MAX_DIRECTORIES = 100;

    @Override
    public void handle(Request request, DescribeRemoteTopicsRequest message) {
        if (message.directories().size() > MAX_DIRECTORIES) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST, "a request describes at most " + MAX_DIRECTORIES + " directories");
        }
        var response = DescribeRemoteTopicsResponse.builder();
        BucketCalls.answer(
                request,
                topics,
                bucket -> message.directories().isEmpty()
                        ? bucket.directories()
                                .thenApply(all -> response.directories(all).build())
                        : bucket.describe(message.directories())
                                .thenApply(found -> response.topics(found).build()),
                error -> failure(message, error));
    }

    @Override
    public ApiMessage failure(DescribeRemoteTopicsRequest message, ApiException error) {
        return DescribeRemoteTopicsResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
