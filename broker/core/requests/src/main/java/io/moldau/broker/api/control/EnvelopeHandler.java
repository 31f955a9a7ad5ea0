package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.EnvelopeRequest;

/**
 * Treats Envelope as Kafka does with ZooKeeper: offers it, and closes the connection that sends it. Only brokers that
 * migrate to KRaft forward requests this way (KIP-590, KIP-866).
 */
public final class EnvelopeHandler implements ApiHandler<EnvelopeRequest> {

    @Override
    public void handle(Request request, EnvelopeRequest message) {
        request.disconnect("it sends Envelope, which belongs to a migration to KRaft");
    }
}
