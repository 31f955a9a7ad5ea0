package io.moldau.sim.network;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A machine in the network: its name, its address and its listeners. */
final class SimHost {

    private final String name;
    private final InetAddress address;
    private final TreeMap<Integer, SimListener> listeners = new TreeMap<>();
    private final Set<Integer> unplugged = new HashSet<>();
    private boolean up = true;

    SimHost(String name, byte[] ip) {
        this.name = name;
        try {
            this.address = InetAddress.getByAddress(name, ip);
        } catch (UnknownHostException e) {
            throw new AssertionError("four bytes are an address", e);
        }
    }

    String name() {
        return name;
    }

    InetSocketAddress socket(int port) {
        return new InetSocketAddress(address, port);
    }

    boolean isUp() {
        return up;
    }

    void setUp(boolean running) {
        up = running;
        if (!running) {
            listeners.clear();
        }
    }

    /** The listener of a live process on a port, or null. */
    @Nullable
    SimListener listener(int port) {
        SimListener listener = listeners.get(port);
        return listener == null || listener.isDead() ? null : listener;
    }

    /** The ports that refuse connections although a process may listen. */
    Set<Integer> unplugged() {
        return unplugged;
    }

    void bind(SimListener listener) {
        listeners.put(listener.port(), listener);
    }

    void unbind(SimListener listener) {
        listeners.remove(listener.port(), listener);
    }

    @Override
    public String toString() {
        return name;
    }
}
