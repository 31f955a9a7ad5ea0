package io.moldau.producer;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The future of a record. It is its own callback, which saves an object for each record. */
final class SendFuture extends CompletableFuture<RecordMetadata> implements SendCallback {
    @Override
    public void onCompletion(@Nullable RecordMetadata metadata, @Nullable ProduceException failure) {
        if (failure == null) {
            complete(metadata);
        } else {
            completeExceptionally(failure);
        }
    }
}
