package io.moldau.sim.network;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Acceptor;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Transport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.SimProcess;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** The transport of one process. */
public final class SimTransport implements Transport {

    private static final int FIRST_FREE_PORT = 20_000;

    private final SimNetwork network;
    private final SimHost host;
    private final SimProcess process;
    private List<SimLoop> acceptLoops;
    private int nextPort = FIRST_FREE_PORT;

    /**
     * The transport of {@link Timeline#process}, in a network of its own in which every name means the local host. Each
     * listener accepts on a new loop, until {@link #acceptOn}.
     */
    public SimTransport(Timeline timeline) {
        this.network = new SimNetwork(timeline);
        this.host = network.onlyHost();
        this.process = timeline.process();
        this.acceptLoops = List.of();
    }

    SimTransport(SimNetwork network, SimHost host, SimProcess process, List<SimLoop> acceptLoops) {
        this.network = network;
        this.host = host;
        this.process = process;
        this.acceptLoops = List.copyOf(acceptLoops);
    }

    /** Sets the latency of all frames that this host sends to itself from now on. */
    public void setLatencyMs(long ms) {
        network.link(host, host).setLatencyNs(ms * 1_000_000);
    }

    /** Assigns the connections that later listeners accept to this loop. */
    public void acceptOn(Loop loop) {
        acceptLoops = List.of((SimLoop) loop);
    }

    /** Ends every connection to a port, with an error, and refuses new ones. */
    public void unplug(int port) {
        host.unplugged().add(port);
        network.each(connection -> {
            if (connection.leadsTo(port)) {
                connection.fail(new IOException("unplugged"));
            }
        });
    }

    /** Allows connections to a port again. */
    public void plug(int port) {
        host.unplugged().remove(port);
    }

    /** The number of open connections in the network. */
    public int connections() {
        return network.connections();
    }

    @Override
    public void dial(
            String peer, int port, int timeoutMs, Loop loop, ConnectionOptions options, ConnectionHandler handler) {
        if (!(loop instanceof SimLoop home) || home.process() != process) {
            throw new IllegalArgumentException("not a loop of " + process.name() + ": " + loop.name());
        }
        new Dial(network, host, network.host(peer), port, home, options, handler).start(timeoutMs);
    }

    @Override
    public Listener listen(String address, int port, int backlog, ConnectionOptions options, Acceptor acceptor) {
        int chosen = port == 0 ? nextPort++ : port;
        if (host.listener(chosen) != null) {
            throw new UncheckedIOException(new IOException("cannot listen on " + host + ":" + chosen));
        }
        List<SimLoop> loops = acceptLoops.isEmpty() ? List.of(process.loop("listener-" + chosen)) : acceptLoops;
        SimListener listener = new SimListener(host, chosen, loops, options, acceptor);
        host.bind(listener);
        return listener;
    }
}
