package io.moldau.config;

import java.util.Optional;

/**
 * A broker's address.
 *
 * @param host a name or an address, without the brackets of an IPv6 address
 */
public record HostPort(String host, int port) {

    /** The inverse of {@link #toString}; empty for another text. */
    static Optional<HostPort> parse(String text) {
        int colon = text.lastIndexOf(':');
        try {
            String host = text.substring(0, colon);
            int port = Integer.parseInt(text.substring(colon + 1));
            boolean bracketed = host.startsWith("[") && host.endsWith("]");
            return host.isBlank() || port < 1 || port > 65_535
                    ? Optional.empty()
                    : Optional.of(new HostPort(bracketed ? host.substring(1, host.length() - 1) : host, port));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            return Optional.empty();
        }
    }

    /** {@code host:port}, an IPv6 address in brackets. */
    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
