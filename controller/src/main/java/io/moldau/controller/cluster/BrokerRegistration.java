package io.moldau.controller.cluster;

import io.moldau.config.Endpoint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The registration of a live broker.
 *
 * @param epoch the broker epoch: higher with each registration of the same id
 * @param endpoints one per listener, in the order the broker listed them
 * @param rack null if the broker has none
 * @param lostWrites whether its machine crashed, or its disk is new: replicas in an ISR may lack acknowledged records
 * @param isMoldau whether it is a Moldau broker, which has APIs that Kafka lacks
 * @param hangTimeoutMs the silence after which it may count as hung; 0 if only the end of its session shows that
 * @param wasKilled whether its last run has ended without a clean stop, so that it cannot know where its logs ended
 */
public record BrokerRegistration(
        int id,
        long epoch,
        List<Endpoint> endpoints,
        @Nullable String rack,
        boolean lostWrites,
        boolean isMoldau,
        int hangTimeoutMs,
        boolean wasKilled) {

    public BrokerRegistration {
        endpoints = List.copyOf(endpoints);
    }

    /** A broker that nobody watches for hangs. */
    public BrokerRegistration(
            int id, long epoch, List<Endpoint> endpoints, @Nullable String rack, boolean lostWrites, boolean isMoldau) {
        this(id, epoch, endpoints, rack, lostWrites, isMoldau, 0, false);
    }

    /** A Kafka broker, or a broker of unknown kind. */
    public BrokerRegistration(int id, long epoch, List<Endpoint> endpoints, @Nullable String rack) {
        this(id, epoch, endpoints, rack, false, false);
    }

    /** The advertised address on {@code listener}, if this broker has that listener. */
    public Optional<Endpoint> endpoint(String listener) {
        return endpoints.stream().filter(e -> e.listener().equals(listener)).findFirst();
    }
}
