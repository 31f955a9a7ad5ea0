package io.moldau.controller.publish;

import io.moldau.protocol.metrics.Distribution;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/** The metrics of the controller's requests to other brokers. The controller's loop writes; any thread reads. */
public final class ChannelMetrics {

    /** The requests to one registration of a broker. */
    public static final class Requests {

        private final Distribution queueing = new Distribution();
        private volatile int waiting;

        /** How long each answered request had waited before it was sent, in microseconds. */
        public Distribution queueing() {
            return queueing;
        }

        /** How many requests wait to be sent. */
        public int waiting() {
            return waiting;
        }

        void setWaiting(int requests) {
            waiting = requests;
        }
    }

    private final ConcurrentMap<Integer, Requests> brokers = new ConcurrentHashMap<>();

    /** The requests to each broker to which the controller is connected, by broker id: a live view. */
    public Map<Integer, Requests> byBroker() {
        return Collections.unmodifiableMap(brokers);
    }

    /** Creates fresh metrics for a newly registered broker. */
    public Requests open(int brokerId) {
        Requests requests = new Requests();
        brokers.put(brokerId, requests);
        return requests;
    }

    /** The controller sends nothing more to a broker. */
    public void close(int brokerId) {
        brokers.remove(brokerId);
    }
}
