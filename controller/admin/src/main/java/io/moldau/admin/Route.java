package io.moldau.admin;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import org.jspecify.annotations.Nullable;

/** The destination of a request that not every broker can answer. */
sealed interface Route {

    /** Whether the metadata has the destination's address. */
    boolean isKnown(ClusterMetadata metadata);

    /** Sends the call to the destination; on the client's loop. */
    void send(ClusterClient client, Call<?> call);

    /** Whether this error means that newer metadata has another destination. */
    boolean hasMoved(ErrorCode error);

    /** Completes "the cluster has had no ... for 10 ms". */
    String name();

    /** The controller, whichever broker that is. */
    record ToController() implements Route {
        @Override
        public boolean isKnown(ClusterMetadata metadata) {
            return metadata.brokers().containsKey(metadata.controllerId());
        }

        @Override
        public void send(ClusterClient client, Call<?> call) {
            client.sendToController(call);
        }

        @Override
        public boolean hasMoved(ErrorCode error) {
            return error == ErrorCode.NOT_CONTROLLER;
        }

        @Override
        public String name() {
            return "controller";
        }
    }

    /** Whichever broker answers at the first bootstrap address. */
    record ToFirstBootstrapServer() implements Route {
        @Override
        public boolean isKnown(ClusterMetadata metadata) {
            return true;
        }

        @Override
        public void send(ClusterClient client, Call<?> call) {
            client.sendToFirstBootstrapServer(call);
        }

        @Override
        public boolean hasMoved(ErrorCode error) {
            return false;
        }

        @Override
        public String name() {
            return "first bootstrap server";
        }
    }

    /** The broker with this id: its response is final. */
    record ToBroker(int id) implements Route {
        @Override
        public boolean isKnown(ClusterMetadata metadata) {
            return metadata.brokers().containsKey(id);
        }

        @Override
        public void send(ClusterClient client, Call<?> call) {
            client.send(id, call);
        }

        @Override
        public boolean hasMoved(ErrorCode error) {
            return false;
        }

        @Override
        public String name() {
            return "broker " + id;
        }

        /** The error message for a missing response. */
        String noResponseMessage(String reason) {
            return name() + " does not answer: " + reason;
        }

        /** Prefixes an error message with the broker's name, unless it begins with that name. */
        String withBrokerName(@Nullable String message) {
            return message != null && message.startsWith(name() + " ") ? message : name() + ": " + message;
        }
    }
}
