package io.moldau.broker.api.stray;

import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Answers requests from futures. */
final class StrayCalls {

    private StrayCalls() {}

    /** Begins work on a loop, and answers with its result, or with the handler's response to its failure. */
    static void answer(Request request, Loop owner, Supplier<CompletableFuture<ApiMessage>> work) {
        Loop loop = request.on(owner);
        loop.execute(() -> {
            CompletableFuture<?> unused = work.get()
                    .whenComplete((response, failure) -> loop.execute(() -> {
                        if (failure == null) {
                            request.respond(response);
                            return;
                        }
                        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                        if (cause instanceof IOException) {
                            throw new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, cause.toString());
                        }
                        throw cause instanceof RuntimeException unchecked
                                ? unchecked
                                : new IllegalStateException(cause);
                    }));
        });
        request.parked();
    }
}
