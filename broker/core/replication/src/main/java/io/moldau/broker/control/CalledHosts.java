package io.moldau.broker.control;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The IP addresses of the hosts that an observer calls, which may call it in turn. On one loop, except for {@link #has}. */
public final class CalledHosts {
    /** A container that restarts may get another address. */
    private static final long REFRESH_MS = 500;

    private final Supplier<List<String>> hosts;
    private final Function<String, List<String>> resolver;
    private final Background background;
    private final Loop loop;
    private final Lifetime lifetime = new Lifetime();
    private final Set<String> resolving = new HashSet<>();
    private final Map<String, List<String>> addresses = new ConcurrentHashMap<>();

    /** @param resolver gives the addresses of a host, or none; it blocks, on {@code background} */
    public CalledHosts(
            Supplier<List<String>> hosts, Function<String, List<String>> resolver, Background background, Loop loop) {
        this.hosts = hosts;
        this.resolver = resolver;
        this.background = background;
        this.loop = loop;
    }

    /** Looks the hosts up until {@link #close}. While the name service fails, a host keeps its last addresses. */
    public void follow() {
        List<String> called = hosts.get();
        addresses.keySet().retainAll(called);
        for (String host : called) {
            if (resolving.add(host)) {
                background.run(() -> resolver.apply(host), loop, (found, error) -> {
                    resolving.remove(host);
                    if (found != null && !found.isEmpty()) {
                        addresses.put(host, found);
                    }
                });
            }
        }
        loop.schedule(REFRESH_MS, lifetime.bind(this::follow));
    }

    /** Any thread. A process that listens on one loopback address may call from another. */
    public boolean has(InetAddress caller) {
        String text = caller.getHostAddress();
        return addresses.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.equals(text) || (caller.isLoopbackAddress() && each.startsWith("127.")));
    }

    public void close() {
        lifetime.end();
    }
}
