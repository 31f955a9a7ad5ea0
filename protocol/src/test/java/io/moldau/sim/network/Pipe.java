package io.moldau.sim.network;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a connection: packets arrive in the order in which they were sent, unless the receiving machine has
 * restarted and does not know the connection. While the link is cut or the receiving machine is down, packets wait
 * here.
 */
final class Pipe {

    private final SimNetwork network;
    private final SimEnd from;
    private final SimEnd to;

    /** Whether this direction carries the requests, and the other one the responses. */
    private final boolean requests;

    /** The APIs of the requests in flight, by correlation id: for the trace only. */
    private final Map<Integer, Short> requestApis = new HashMap<>();

    private final Queue<Packet> stalled = new ArrayDeque<>();
    private long lastArrivalNs;

    Pipe(SimNetwork network, SimEnd from, SimEnd to, boolean requests) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.requests = requests;
    }

    void send(ByteBuf frame) {
        put(Packet.frame(this, frame));
    }

    void hangUp(@Nullable IOException cause) {
        put(Packet.end(this, cause));
    }

    private void put(Packet packet) {
        if (!stalled.isEmpty() || network.isCut(from.host(), to.host())) {
            stalled.add(packet);
        } else {
            transmit(packet, network.link(from.host(), to.host()).delayNs());
        }
    }

    /** Retransmits the packets that wait. */
    void repeatStalled() {
        if (stalled.isEmpty() || network.isCut(from.host(), to.host())) {
            return;
        }
        long delayNs = network.link(from.host(), to.host()).repetitionNs();
        for (Packet packet = stalled.poll(); packet != null; packet = stalled.poll()) {
            transmit(packet, delayNs);
        }
    }

    private void transmit(Packet packet, long delayNs) {
        long nowNs = network.timeline().nowNs();
        long gapNs = network.timeline().isSteady() ? 0 : 1;
        lastArrivalNs = Math.max(lastArrivalNs + gapNs, nowNs + delayNs);
        if (to.loop().process().isDead()) {
            from.refusedByKernel(lastArrivalNs - nowNs);
        } else {
            to.loop().arrive(lastArrivalNs - nowNs, packet);
        }
    }

    /** The frame that arrives instead of this one. */
    ByteBuf tampered(ByteBuf frame) {
        if (requests) {
            network.requestListeners()
                    .forEach(listener ->
                            listener.arrives(from.host().name(), to.host().name(), frame));
        }
        Object connection = requests ? this : to.outgoing();
        return network.pass(connection, from.host().name(), to.host().name(), requests, frame);
    }

    /** Describes a frame for the trace. */
    String describe(boolean request, short apiKey, int correlationId) {
        return from.host() + ">" + to.host() + " " + ApiNames.of(apiKey) + (request ? "" : " response") + " #"
                + correlationId;
    }

    SimEnd to() {
        return to;
    }

    SimEnd from() {
        return from;
    }

    boolean carriesRequests() {
        return requests;
    }

    void onRequest(int correlationId, short apiKey) {
        requestApis.put(correlationId, apiKey);
    }

    short onResponse(int correlationId) {
        Short apiKey = requestApis.remove(correlationId);
        return apiKey == null ? -1 : apiKey;
    }
}
