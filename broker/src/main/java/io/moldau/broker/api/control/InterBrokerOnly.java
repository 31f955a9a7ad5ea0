package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.GuardedHandler;
import io.moldau.broker.network.Request;
import io.moldau.config.NetworkConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;

/**
 * Accepts requests of an inter-broker API only from the listeners that brokers use, and refuses them on any other.
 *
 * @param <Q> the request's message
 */
public final class InterBrokerOnly<Q extends ApiMessage> extends GuardedHandler<Q> {

    private final NetworkConfig network;

    public InterBrokerOnly(ApiHandler<Q> guarded, NetworkConfig network) {
        super(guarded);
        this.network = network;
    }

    @Override
    public boolean isPipelined() {
        return guarded.isPipelined();
    }

    @Override
    public boolean keepsFrame() {
        return guarded.keepsFrame();
    }

    @Override
    public void handle(Request request, Q message) {
        if (!network.isBetweenBrokers(request.listener())) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        guarded.handle(request, message);
    }
}
