package io.moldau.broker.api.tier;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.tier.restore.RemoteTopics;
import io.moldau.broker.tier.writer.WriterGuard;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OwnBucketRequest;
import io.moldau.protocol.message.OwnBucketResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes this cluster the writer of a contested bucket.
 *
 * @param topics null on a broker without a bucket, and so is {@code guard}
 */
public record OwnBucketHandler(
        @Nullable RemoteTopics topics, @Nullable WriterGuard guard) implements ApiHandler<OwnBucketRequest> {

    @Override
    public void handle(Request request, OwnBucketRequest message) {
        BucketCalls.answer(
                request,
                topics,
                bucket -> Objects.requireNonNull(guard)
                        .own(message.fromBackup())
                        .thenApply(wasContested -> OwnBucketResponse.builder()
                                .wasContested(wasContested)
                                .build()),
                error -> failure(message, error));
    }

    @Override
    public ApiMessage failure(OwnBucketRequest message, ApiException error) {
        return OwnBucketResponse.builder()
                .errorCode(error.error().code())
                .errorMessage(error.getMessage())
                .build();
    }
}
