package io.moldau.broker.telemetry;

import io.moldau.config.TelemetryConfig;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/** The latest push of each client, until it expires. Any thread may read; all else is for one loop. */
public final class ClientMetrics {

    private final TelemetryConfig config;
    private final Loop loop;
    private final Map<Uuid, Loop.Timer> expiries = new TreeMap<>();

    private volatile TreePMap<Uuid, Push> latest = TreePMap.empty();
    private volatile long dropped;
    private long bytes;

    /**
     * The latest values of one client.
     *
     * @param atMs the wall time of their arrival
     */
    public record Push(Client client, long atMs, List<Series> series) {

        /** Counts the client's id with each series, as /metrics repeats it. */
        long bytes() {
            return series.stream()
                    .mapToLong(each -> each.bytes() + 2L * client.clientId().length())
                    .sum();
        }
    }

    ClientMetrics(TelemetryConfig config, Loop loop) {
        this.config = config;
        this.loop = loop;
    }

    /** Whether clients may push. */
    public boolean isEnabled() {
        return config.isEnabled();
    }

    /** One push of each client. Immutable. */
    public Collection<Push> latest() {
        return latest.values();
    }

    /** How many series were not kept because of a bound or their kind, since the start. */
    public long dropped() {
        return dropped;
    }

    /**
     * Replaces the values of a client, unless they are another principal's or there is no room. Clients that are here
     * keep their place.
     */
    boolean put(Push push, long lifetimeMs) {
        Uuid id = push.client().id();
        Push before = latest.get(id);
        long nextBytes = bytes + push.bytes() - (before == null ? 0 : before.bytes());
        boolean hasPlace = before == null
                ? latest.size() < config.maxClients()
                : before.client().principal().equals(push.client().principal());
        if (!hasPlace || nextBytes > config.memoryBytes()) {
            countDropped(push.series().size());
            return false;
        }
        bytes = nextBytes;
        latest = latest.plus(id, push);
        long pushBytes = push.bytes();
        Loop.Timer replaced = expiries.put(id, loop.schedule(lifetimeMs, () -> expire(id, pushBytes)));
        if (replaced != null) {
            replaced.cancel();
        }
        return true;
    }

    private void expire(Uuid id, long pushBytes) {
        expiries.remove(id);
        latest = latest.minus(id);
        bytes -= pushBytes;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    void countDropped(int series) {
        dropped += series;
    }
}
