package io.moldau.broker.api.tier;

import io.moldau.broker.network.Request;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.broker.tier.restore.Steps;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers a request with the result of work on the bucket's loop. Stateless. */
final class BucketCalls {
    private BucketCalls() {}

    /**
     * Runs the work, and responds.
     *
     * @param topics null on a broker without a bucket
     * @param failure the response for an error
     */
    static void answer(
            Request request,
            @Nullable RemoteTopics topics,
            Function<RemoteTopics, CompletableFuture<? extends ApiMessage>> work,
            Function<ApiException, ApiMessage> failure) {
        if (topics == null) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "the broker has no bucket: set " + RemoteConfig.ENABLE + " and " + RemoteConfig.URL);
        }
        var unused = CompletableFuture.completedFuture(topics)
                .<ApiMessage>thenComposeAsync(
                        present -> work.apply(present).thenApply(ApiMessage.class::cast),
                        topics.bucket().loop())
                .whenComplete((response, error) ->
                        request.respond(error == null ? response : failure.apply(reason(topics.bucket(), error))));
        request.parked();
    }

    private static ApiException reason(Bucket bucket, Throwable error) {
        Throwable cause = Steps.cause(error);
        if (cause instanceof ApiException refusal) {
            return refusal;
        } else if (cause instanceof RuntimeException defect) {
            bucket.loop().onContained("reading the bucket", defect);
        }
        return new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR, bucket.store().name() + ": " + cause.getMessage());
    }
}
