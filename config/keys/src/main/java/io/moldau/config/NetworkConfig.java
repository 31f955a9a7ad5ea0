package io.moldau.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A broker's listeners, and the limits on connections and requests.
 *
 * @param listeners listeners to bind
 * @param advertised listeners that clients receive; an empty host stands for the host name of the machine, port 0 for
 *     the bound port
 * @param interBrokerListener name of the listener for connections between brokers
 * @param controlPlaneListener name of an additional listener for connections between brokers, or null
 *     (KIP-291)
 * @param loops network loops
 * @param maxRequestBytes a larger frame closes its connection
 * @param maxQueuedRequestBytes limit on the bytes of requests in progress; -1 derives it from the heap
 * @param sendBufferBytes SO_SNDBUF, -1 for the system's default
 * @param receiveBufferBytes SO_RCVBUF, -1 for the system's default
 * @param maxConnectionsPerIpOverrides limits for individual hosts, by IP address or by name
 */
public record NetworkConfig(
        List<Endpoint> listeners,
        List<Endpoint> advertised,
        String interBrokerListener,
        @Nullable String controlPlaneListener,
        int loops,
        int maxRequestBytes,
        long maxQueuedRequestBytes,
        int sendBufferBytes,
        int receiveBufferBytes,
        int listenBacklog,
        int maxConnections,
        QuotaConfig quotas,
        int maxConnectionsPerIp,
        Map<String, Integer> maxConnectionsPerIpOverrides,
        long maxIdleMs,
        int maxFetchSessions,
        int maxFetchBytes) {

    private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|[0-9a-f]+(:[0-9a-f]+){7}");

    /** The inter-broker listener, as bound. */
    public Optional<Endpoint> interBroker() {
        return listeners.stream()
                .filter(each -> each.listener().equals(interBrokerListener))
                .findFirst();
    }

    /** The maximum number of open connections from {@code address}. */
    public int maxConnectionsOf(String address) {
        return maxConnectionsPerIpOverrides.getOrDefault(address, maxConnectionsPerIp);
    }

    /** Those of {@link #maxConnectionsPerIpOverrides} that name a host, or write an address in a short form. */
    public Map<String, Integer> maxConnectionsByHostName() {
        Map<String, Integer> named = new HashMap<>(maxConnectionsPerIpOverrides);
        named.keySet().removeIf(host -> ADDRESS.matcher(host).matches());
        return named;
    }

    /** Whether brokers connect to each other through this listener; clients may use it as well. */
    public boolean isBetweenBrokers(String listener) {
        return listener.equals(interBrokerListener) || listener.equals(controlPlaneListener);
    }

    /** Whether only brokers use this listener, because clients have another one. */
    public boolean isForBrokersAlone(String listener) {
        return isBetweenBrokers(listener)
                && listeners.stream().anyMatch(endpoint -> !isBetweenBrokers(endpoint.listener()));
    }

    static NetworkConfig of(Settings settings, ConfigValidation validation) {
        ListenerParser parser = new ListenerParser(settings, validation);
        List<Endpoint> listeners = parser.listeners();
        List<Endpoint> advertised = parser.advertised(listeners);
        long queuedBytes = settings.getLong("queued.max.request.bytes");
        int requestBytes = settings.getInt("socket.request.max.bytes");
        if (queuedBytes > 0 && queuedBytes < requestBytes) {
            validation.problem("queued.max.request.bytes=" + queuedBytes
                    + ": must hold one request of socket.request.max.bytes=" + requestBytes);
        }
        String controlPlane = settings.findString("control.plane.listener.name");
        return new NetworkConfig(
                listeners,
                advertised,
                parser.interBroker(advertised),
                controlPlane == null ? null : controlPlane.toUpperCase(Locale.ROOT), // listener names are upper case
                settings.getInt("num.network.threads"),
                requestBytes,
                queuedBytes,
                settings.getInt("socket.send.buffer.bytes"),
                settings.getInt("socket.receive.buffer.bytes"),
                settings.getInt("socket.listen.backlog.size"),
                settings.getInt("max.connections"),
                QuotaConfig.of(settings, listeners),
                settings.getInt("max.connections.per.ip"),
                overrides(settings.getList("max.connections.per.ip.overrides"), validation),
                settings.getLong("connections.max.idle.ms"),
                settings.getInt("max.incremental.fetch.session.cache.slots"),
                settings.getInt("fetch.max.bytes"));
    }

    private static Map<String, Integer> overrides(List<String> pairs, ConfigValidation validation) {
        Map<String, Integer> limits = new HashMap<>();
        for (String pair : pairs) {
            int colon = pair.lastIndexOf(':');
            try {
                String address = pair.substring(0, colon).trim();
                limits.put(address, Integer.valueOf(pair.substring(colon + 1).trim()));
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                validation.problem("max.connections.per.ip.overrides=" + pair + ": must be host:limit");
            }
        }
        return Map.copyOf(limits);
    }
}
