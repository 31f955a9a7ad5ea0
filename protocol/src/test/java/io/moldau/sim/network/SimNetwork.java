package io.moldau.sim.network;

import io.moldau.protocol.transport.Transport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All hosts, the links between them, and all connections with at least one open end. */
public final class SimNetwork {

    private record Way(String from, String to) implements Comparable<Way> {
        @Override
        public int compareTo(Way other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }
    }

    private final Timeline timeline;
    private final Map<String, SimHost> hosts = new TreeMap<>();
    private final Map<Way, Link> links = new TreeMap<>();
    private final List<SimConnection> connections = new ArrayList<>();

    private final List<RequestListener> requestListeners = new ArrayList<>();
    private @Nullable SimHost only;
    private Tamper tamper = Tamper.NONE;
    private Tamper watcher = Tamper.NONE;

    public SimNetwork(Timeline timeline) {
        this.timeline = timeline;
    }

    /** The transport of a process on a host; accepted connections go to {@code acceptLoops} in turn. */
    public Transport transport(String host, SimProcess process, List<SimLoop> acceptLoops) {
        return new SimTransport(this, host(host), process, acceptLoops);
    }

    /** Passes every frame through {@code tamper}, to plant bugs for the checkers to find. */
    public void tamperWith(Tamper newTamper) {
        tamper = newTamper;
    }

    /** Shows every frame to {@code newWatcher} as the client has sent it, or gets it: a planted bug is the server's. */
    public void watchWith(Tamper newWatcher) {
        watcher = newWatcher;
    }

    /** Shows each request to {@code listener} when it arrives. */
    public void onEachRequest(RequestListener listener) {
        requestListeners.add(listener);
    }

    /** Sees requests, and changes none. */
    @FunctionalInterface
    public interface RequestListener {

        /** A frame arrives, without its size prefix; it is valid during the call. */
        void arrives(String from, String to, ByteBuf frame);
    }

    List<RequestListener> requestListeners() {
        return requestListeners;
    }

    /** The frame that arrives instead of this one. */
    ByteBuf pass(Object connection, String from, String to, boolean request, ByteBuf frame) {
        Tamper first = request ? watcher : tamper;
        Tamper second = request ? tamper : watcher;
        return second.arrives(connection, from, to, request, first.arrives(connection, from, to, request, frame));
    }

    /** Cuts the link from one host to the other; the opposite direction does not change. */
    public void cut(String from, String to) {
        link(host(from), host(to)).cut(true);
    }

    /** Cuts both links between two hosts. */
    public void partition(String a, String b) {
        cut(a, b);
        cut(b, a);
    }

    /** Multiplies the delay of both links between two hosts. */
    public void slow(String a, String b, int times) {
        link(host(a), host(b)).slow(times);
        link(host(b), host(a)).slow(times);
    }

    /** Restores the link from one host to the other. */
    public void mend(String from, String to) {
        link(host(from), host(to)).cut(false);
        each(SimConnection::repeatStalled);
    }

    /** Restores every link, and its normal delay. */
    public void heal() {
        links.values().forEach(link -> {
            link.cut(false);
            link.slow(1);
        });
        each(SimConnection::repeatStalled);
    }

    /** Ends every connection between two hosts with an error, as a firewall that forgot them does. */
    public void reset(String a, String b) {
        each(connection -> {
            if (connection.joins(a, b)) {
                connection.fail(new IOException("connection reset"));
            }
        });
    }

    /** Whether a packet sent now would arrive. */
    public boolean reaches(String from, String to) {
        return !link(host(from), host(to)).isCut() && host(to).isUp();
    }

    /** Whether a live process listens on a port of a host. */
    public boolean isListening(String host, int port) {
        return host(host).listener(port) != null;
    }

    /** The kernel resets the connections of a process that died. */
    public void processDied(SimProcess process) {
        each(connection -> connection.onDeath(process, true));
    }

    /** A machine has crashed; its peers receive no reset. */
    public void machineCrashed(String host) {
        host(host).setUp(false);
    }

    /** A machine has booted; it does not know its former connections. */
    public void machineBooted(String host) {
        host(host).setUp(true);
        each(SimConnection::repeatStalled);
    }

    Timeline timeline() {
        return timeline;
    }

    SimHost host(String name) {
        if (only != null) {
            return only;
        }
        int number = hosts.size() + 1;
        return hosts.computeIfAbsent(
                name, key -> new SimHost(key, new byte[] {10, 0, (byte) (number >> 8), (byte) number}));
    }

    Link link(SimHost from, SimHost to) {
        return links.computeIfAbsent(new Way(from.name(), to.name()), way -> new Link(timeline));
    }

    boolean isCut(SimHost from, SimHost to) {
        return link(from, to).isCut() || !to.isUp();
    }

    /** A host with the loopback address, which every name means. */
    SimHost onlyHost() {
        only = new SimHost("localhost", new byte[] {127, 0, 0, 1});
        return only;
    }

    int connections() {
        return connections.stream().mapToInt(SimConnection::openEnds).sum() / 2;
    }

    void add(SimConnection connection) {
        connections.add(connection);
    }

    void remove(SimConnection connection) {
        connections.remove(connection);
    }

    void each(Consumer<SimConnection> action) {
        List.copyOf(connections).forEach(action);
    }

    /** The IP address of a machine, as ACLs name it. */
    public String address(String name) {
        return host(name).socket(0).getAddress().getHostAddress();
    }
}
