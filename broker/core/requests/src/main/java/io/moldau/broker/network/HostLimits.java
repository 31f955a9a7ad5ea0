package io.moldau.broker.network;

import io.moldau.config.NetworkConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves the names in {@code max.connections.per.ip.overrides}, once for each value of that key. On one loop. */
public final class HostLimits {

    private static final Logger LOG = LoggerFactory.getLogger(HostLimits.class);

    private final Function<String, List<String>> resolver;
    private final Background background;
    private final Loop loop;
    private final Consumer<Map<String, Integer>> onResolved;
    private Map<String, Integer> byName = Map.of();

    /**
     * @param resolver the addresses of a host, or none; blocks
     * @param onResolved receives the limits by address
     */
    public HostLimits(
            Function<String, List<String>> resolver,
            Background background,
            Loop loop,
            Consumer<Map<String, Integer>> onResolved) {
        this.resolver = resolver;
        this.background = background;
        this.loop = loop;
        this.onResolved = onResolved;
    }

    /** Resolves the names in this configuration, unless they are those of the last one. */
    public void configure(NetworkConfig config) {
        Map<String, Integer> wanted = config.maxConnectionsByHostName();
        if (!wanted.equals(byName)) {
            byName = wanted;
            background.run(() -> resolve(wanted), loop, (byAddress, error) -> {
                if (byAddress == null) {
                    LOG.warn("cannot resolve the hosts in max.connections.per.ip.overrides", error);
                } else if (wanted.equals(byName)) {
                    onResolved.accept(byAddress);
                }
            });
        }
    }

    private Map<String, Integer> resolve(Map<String, Integer> limits) {
        Map<String, Integer> byAddress = new HashMap<>();
        limits.forEach((host, limit) -> {
            List<String> addresses = resolver.apply(host);
            if (addresses.isEmpty()) {
                LOG.warn("max.connections.per.ip.overrides={}:{} has no effect: there is no such host", host, limit);
            }
            addresses.forEach(address -> byAddress.merge(address, limit, Math::max));
        });
        return Map.copyOf(byAddress);
    }
}
