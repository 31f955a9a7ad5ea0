package io.moldau.broker.api;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.ApiMessage;

/**
 * Parks requests for cluster metadata on a broker that has just started and has received none yet. A client that gets
 * UNKNOWN_TOPIC_OR_PARTITION drops what it knew of the topic, and librdkafka does not recover from that. Because the
 * client could use another broker, the wait is short: after {@value #TIMEOUT_MS} ms the handler answers from the
 * metadata that it has.
 *
 * @param <Q> the request's message
 */
public final class AwaitMetadata<Q extends ApiMessage> extends GuardedHandler<Q> {

    /** The controller sends metadata to a newly registered broker within a fraction of this. */
    private static final int TIMEOUT_MS = 1_000;

    private final MetadataCache metadata;

    public AwaitMetadata(ApiHandler<Q> guarded, MetadataCache metadata) {
        super(guarded);
        this.metadata = metadata;
    }

    @Override
    public void handle(Request request, Q message) {
        if (metadata.image().isComplete()) {
            guarded.handle(request, message);
        } else {
            metadata.awaitComplete(TIMEOUT_MS, () -> resume(request, message));
        }
    }
}
