package io.moldau.broker.coordinator.txn;

import io.moldau.broker.control.BrokerCalls;
import io.moldau.broker.control.Peers;
import io.moldau.config.HostPort;
import io.moldau.protocol.transport.client.BrokerClient;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Batches items ("parts") into requests of one API to other brokers: one request is in flight to each broker, and the
 * parts that come meanwhile go into the next. So the answers come in the order of the parts. On the controller loop.
 *
 * @param <P> a part
 * @param <R> the response
 */
final class BatchedRequests<P, R> {

    /** Bounds a request where thousands of transactions end at once: a transactional id may have 32 KB. */
    private static final int MAX_PARTS = 1_000;

    /** Builds requests from parts, and handles the responses. */
    interface Api<P, R> {

        /** The key of a part, such as its producer; a request contains each key once. */
        Object key(P part);

        /** The value for the key: parts with the same key but a different value go into the next request. */
        Object content(P part);

        /** Builds the request, with its range of versions. */
        Call<?> call(List<P> parts, RpcCallback<R> callback);

        void onResponse(List<P> parts, R response);

        void onFailure(List<P> parts, RpcFailure failure);
    }

    private final Api<P, R> api;
    private final Peers peers;
    private final BrokerCalls calls;
    private final Map<Integer, Queue> byBroker = new HashMap<>();

    BatchedRequests(Api<P, R> api, Peers peers) {
        this.api = api;
        this.peers = peers;
        this.calls = new BrokerCalls(peers);
    }

    /** Sends a part; false if the broker is not live or has no inter-broker listener. */
    boolean send(int broker, P part) {
        HostPort address = peers.addresses().apply(broker);
        if (address == null) {
            return false;
        }
        queue(broker, address).add(part);
        return true;
    }

    private Queue queue(int broker, HostPort address) {
        BrokerClient client = calls.client(broker, address);
        return byBroker.compute(
                broker, (id, known) -> known != null && known.client == client ? known : new Queue(client));
    }

    /** The parts for one broker. */
    private final class Queue implements RpcCallback<R> {

        private final BrokerClient client;
        private List<P> waiting = new ArrayList<>();
        private List<P> inFlight = List.of();

        Queue(BrokerClient client) {
            this.client = client;
        }

        void add(P part) {
            waiting.add(part);
            if (inFlight.isEmpty()) {
                sendNext();
            }
        }

        private void sendNext() {
            if (waiting.isEmpty()) {
                return;
            }
            Map<Object, Object> contents = new HashMap<>();
            List<P> next = new ArrayList<>();
            List<P> later = new ArrayList<>();
            for (P part : waiting) {
                Object content = api.content(part);
                Object existing = contents.putIfAbsent(api.key(part), content);
                boolean fits = next.size() < MAX_PARTS && (existing == null || existing.equals(content));
                (fits ? next : later).add(part);
            }
            waiting = later;
            inFlight = next;
            client.send(api.call(next, this));
        }

        @Override
        public void onResponse(R response, int version) {
            List<P> answered = inFlight;
            inFlight = List.of();
            api.onResponse(answered, response);
            continueSending();
        }

        @Override
        public void onFailure(RpcFailure failure) {
            List<P> failed = inFlight;
            inFlight = List.of();
            api.onFailure(failed, failure);
            continueSending();
        }

        /** A callback may have added a part, and so have sent the next request already. */
        private void continueSending() {
            if (inFlight.isEmpty()) {
                sendNext();
            }
        }
    }
}
