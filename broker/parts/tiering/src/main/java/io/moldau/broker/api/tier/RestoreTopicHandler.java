package io.moldau.broker.api.tier;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.broker.tier.restore.TopicRestore;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.RestoreTopicRequest;
import io.moldau.protocol.message.RestoreTopicResponse;
import org.jspecify.annotations.Nullable;

/**
 * Restores a topic from the bucket, on the controller.
 *
 * @param topics null on a broker without a bucket
 */
public record RestoreTopicHandler(@Nullable RemoteTopics topics, TopicRestore.Cluster cluster)
        implements ApiHandler<RestoreTopicRequest> {

    @Override
    public void handle(Request request, RestoreTopicRequest message) {
        String client = request.identity().principal().toString();
        BucketCalls.answer(
                request,
                topics,
                bucket -> new TopicRestore(bucket, cluster).run(client, message),
                error -> failure(message, error));
    }

    @Override
    public ApiMessage failure(RestoreTopicRequest message, ApiException error) {
        return RestoreTopicResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
