package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.message.ApiMessage;
import java.util.Collection;
import java.util.function.Consumer;

/**
 * The port through which the controller sends requests to brokers, itself included. A broker receives its requests in
 * order and one at a time; each is repeated until the broker answers or its registration ends. Called on the
 * controller's loop, which also runs the callbacks.
 */
public interface BrokerChannel {

    /** The outcome of an attempt to connect to a broker. */
    enum ProbeResult {
        /** The broker accepts connections. */
        ACCEPTED,
        /** The machine refuses the connection: no process listens on the port. */
        REFUSED,
        /** No answer in time: the broker may be alive or not. */
        SILENT
    }

    /**
     * Connects to these brokers and disconnects from all others. Drops the requests to brokers that are not among them,
     * or have another broker epoch.
     *
     * @param onRefused runs each time one of them refuses a connection
     */
    void connect(Collection<BrokerRegistration> live, Consumer<BrokerRegistration> onRefused);

    /**
     * Sends a request to a broker that is {@link #connect connected}.
     *
     * @param onResponse runs at most once; never when the broker's registration ends before the answer. Requests that
     *     wait for a slow broker may be merged, and then have one response
     */
    void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse);

    /** Puts a shorter request with the same effect in the place of this very one, if that still waits. A channel may ignore this. */
    default void replace(int brokerId, ApiMessage request, ApiMessage shorter) {}

    /**
     * Checks whether a broker accepts connections.
     *
     * @param onResult receives the outcome once, and never before this method returns
     */
    void probe(BrokerRegistration broker, Consumer<ProbeResult> onResult);
}
