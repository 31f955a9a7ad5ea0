package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.controller.publish.Publisher;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brokers that refuse connections although their sessions are alive: this reveals a killed process seconds before its
 * session ends. They count as dead for the rest of the controller epoch, or until they accept a connection. A false
 * suspicion briefly costs availability but loses no records, because leader epochs fence the former leader. Lives on
 * the controller's loop.
 */
final class Suspects {

    private static final Logger LOG = LoggerFactory.getLogger(Suspects.class);

    static final long PROBE_MS = 500;

    private final Loop loop;
    private final Publisher publisher;
    private final Lifetime lifetime;
    private final Predicate<BrokerRegistration> isHung;
    private final Runnable onReturned;
    private final Map<Integer, BrokerRegistration> suspects = new HashMap<>();

    /**
     * @param lifetime of the controller epoch
     * @param isHung whether a broker counts as dead although it may accept connections
     * @param onReturned runs when one of the brokers accepts connections again
     */
    Suspects(
            Loop loop,
            Publisher publisher,
            Lifetime lifetime,
            Predicate<BrokerRegistration> isHung,
            Runnable onReturned) {
        this.loop = loop;
        this.publisher = publisher;
        this.lifetime = lifetime;
        this.isHung = isHung;
        this.onReturned = onReturned;
    }

    /** Adds a broker with its current registration; false if it was added before. */
    boolean add(BrokerRegistration broker) {
        if (broker.equals(suspects.put(broker.id(), broker))) {
            return false;
        }
        LOG.info("broker {} refuses connections: it counts as dead until it accepts them", broker.id());
        probeLater(broker);
        return true;
    }

    /**
     * Adds those of some brokers that refuse a connection now.
     *
     * @param done runs once, and receives whether each of the others has accepted one within {@link #PROBE_MS}
     */
    void probe(Collection<BrokerRegistration> brokers, Consumer<Boolean> done) {
        Set<BrokerRegistration> open = new HashSet<>(brokers);
        List<BrokerRegistration> refusing = new ArrayList<>();
        Lifetime waiting = new Lifetime();
        Runnable once = lifetime.bind(waiting.bind(() -> {
            waiting.end();
            refusing.forEach(this::add); // no sooner: the return of a suspect needs the state of the cluster
            done.accept(open.isEmpty());
        }));
        if (open.isEmpty()) {
            once.run();
            return;
        }
        loop.schedule(PROBE_MS, once);
        for (BrokerRegistration broker : brokers) {
            publisher.probe(broker, lifetime.bind(waiting.bind((ProbeResult result) -> {
                if (result == ProbeResult.REFUSED) {
                    refusing.add(broker);
                }
                if (result != ProbeResult.SILENT && open.remove(broker) && open.isEmpty()) {
                    once.run();
                }
            })));
        }
    }

    /** Removes the brokers whose registration ended, was replaced, or has other addresses. */
    void onRegistered(Map<Integer, BrokerRegistration> registered) {
        suspects.values().removeIf(suspect -> !isRegistered(suspect, registered));
    }

    /** The registered brokers that count as live. */
    Map<Integer, BrokerRegistration> without(Map<Integer, BrokerRegistration> registered) {
        Map<Integer, BrokerRegistration> reachable = new TreeMap<>(registered);
        reachable.values().removeIf(isHung);
        suspects.values().stream()
                .filter(suspect -> isRegistered(suspect, registered))
                .forEach(suspect -> reachable.remove(suspect.id()));
        return reachable;
    }

    private static boolean isRegistered(BrokerRegistration suspect, Map<Integer, BrokerRegistration> registered) {
        BrokerRegistration now = registered.get(suspect.id());
        return now != null && now.epoch() == suspect.epoch() && now.endpoints().equals(suspect.endpoints());
    }

    private void probeLater(BrokerRegistration broker) {
        loop.schedule(PROBE_MS, lifetime.bind(() -> {
            if (isSuspect(broker)) {
                publisher.probe(broker, lifetime.bind(result -> onProbed(broker, result)));
            }
        }));
    }

    private void onProbed(BrokerRegistration broker, ProbeResult result) {
        if (!isSuspect(broker)) {
            return;
        } else if (result == ProbeResult.ACCEPTED) {
            LOG.info("broker {} accepts connections again", broker.id());
            suspects.remove(broker.id());
            onReturned.run();
        } else {
            probeLater(broker);
        }
    }

    private boolean isSuspect(BrokerRegistration broker) {
        return broker.equals(suspects.get(broker.id()));
    }
}
