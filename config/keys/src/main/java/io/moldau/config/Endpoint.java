package io.moldau.config;

import java.util.function.Supplier;

/**
 * A listener's address, either bound or advertised.
 *
 * @param listener the listener's name, upper case
 * @param host empty to bind every interface; without the brackets of an IPv6 address
 * @param port 0 binds any free port
 */
public record Endpoint(String listener, SecurityProtocol security, String host, int port) {

    /**
     * This listener with its actual address: the host name of the machine for an empty host, the bound port for 0.
     *
     * @param hostIfEmpty called only if the host is empty
     */
    public Endpoint resolved(Supplier<String> hostIfEmpty, int portIfZero) {
        return new Endpoint(
                listener, security, host.isEmpty() ? hostIfEmpty.get() : host, port == 0 ? portIfZero : port);
    }

    /** The host and port alone. */
    public HostPort address() {
        return new HostPort(host, port);
    }

    /** {@code host:port}, an IPv6 address in brackets. */
    public String hostAndPort() {
        return address().toString();
    }

    /** The form in properties files and in ZooKeeper. */
    @Override
    public String toString() {
        return listener + "://" + address();
    }
}
