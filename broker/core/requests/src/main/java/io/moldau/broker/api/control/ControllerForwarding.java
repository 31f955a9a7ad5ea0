package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.GuardedHandler;
import io.moldau.broker.control.Forwarder;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.ApiMessage;

/**
 * Offers a controller's API on every broker: a broker that is not the controller forwards the request and returns the
 * controller's response. When it finds no controller, its own handler answers with NOT_CONTROLLER.
 *
 * <p>A broker with an authorizer forwards nothing, like Kafka with ZooKeeper: the controller would authorise and audit
 * the broker's principal in place of the client's, and that may have more permissions or fewer. Nor does a broker
 * forward requests that {@code controller_mutation_rate} limits: the controller has to charge them to the client.
 *
 * @param <Q> the request's message
 */
public final class ControllerForwarding<Q extends ApiMessage> extends GuardedHandler<Q> {

    /** Longer than a controller's session timeout and the election after it. */
    private static final int TIMEOUT_MS = 15_000;

    private final Forwarder forwarder;

    public ControllerForwarding(ApiHandler<Q> guarded, Forwarder forwarder) {
        super(guarded);
        this.forwarder = forwarder;
    }

    @Override
    public void handle(Request request, Q message) {
        if (!forwarder.isElsewhere()
                || request.access().isRestricted()
                || request.quotas().isLimitedMutation()) {
            guarded.handle(request, message);
            return;
        }
        Runnable cancel =
                forwarder.forward(message, request.header().apiVersion(), TIMEOUT_MS, new Forwarder.Listener() {
                    @Override
                    public void onAnswer(ApiMessage response) {
                        request.respond(response);
                    }

                    @Override
                    public void onUnsent() {
                        resume(request, message);
                    }

                    @Override
                    public void onLost() {
                        // The client sees the same as if it had sent the request to the controller itself, and knows
                        // whether a
                        // retry is safe.
                        request.disconnect("the connection to the controller ended before the response");
                    }
                });
        request.onAbandoned(cancel);
        request.parked();
    }
}
