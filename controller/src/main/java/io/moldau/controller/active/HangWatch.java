package io.moldau.controller.active;

import io.moldau.config.HostPort;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds brokers that hang, or whose network is gone, long before their sessions end. The controller watches every
 * broker, and a standby watches the controller, if their registrations name a timeout. A broker hangs when it has
 * answered neither {@link Pings} nor a {@link Challenge} for that long, and until it answers one of them. The watcher
 * counts its own ticks, so that its own pause blames nobody. Lives on the store's loop, except {@link #doubts}.
 */
public final class HangWatch {
    private static final Logger LOG = LoggerFactory.getLogger(HangWatch.class);
    private static final int TICKS_PER_TIMEOUT = 6;

    /** A return counts for this long: each further one doubles the patience with that broker. */
    private static final long RETURN_COUNTS_MS = 300_000;

    /** Receives the verdicts. */
    interface Listener {
        /** Repeated with each tick while the store confirms it. */
        void onHung(int brokerId);

        /** A broker that hung has answered. */
        void onReturned();
    }

    /** The roles of this broker's replicas; called, and answers, on the store's loop. */
    @FunctionalInterface
    public interface Roles {
        /** {@code done} receives whether the store has given none of the partitions that it leads another leader. */
        void check(Consumer<Outcome<Boolean>> done);
    }

    private record Returned(long atMs, long patienceMs) {}

    private final int brokerId;
    private final int sessionTimeoutMs;
    private final long tickMs;
    private final MetadataStore store;
    private final Dialer dialer;
    private final Loop loop;
    private final Clock clock;
    private final String interBrokerListener;
    private final LeaderLease doubt;
    private final Map<Integer, Watched> watched = new TreeMap<>();
    private final Map<Integer, Returned> returned = new HashMap<>();
    private @Nullable Listener listener;

    /** From this broker's registration to the end of its session. */
    private Lifetime session = new Lifetime();

    /** While this broker is the standby of one controller. */
    private Lifetime standby = new Lifetime();

    private long storeContactMs = Long.MIN_VALUE;
    private boolean ticking;

    /**
     * @param timeoutMs the timeout in this broker's registration, above 0
     * @param sessionTimeoutMs of the sessions with the store
     * @param dialer on the store's loop
     */
    public HangWatch(
            int brokerId,
            int timeoutMs,
            int sessionTimeoutMs,
            MetadataStore store,
            Dialer dialer,
            String interBrokerListener,
            Roles roles) {
        RpcOptions usual = dialer.options();
        this.brokerId = brokerId;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.tickMs = Math.max(1, timeoutMs / TICKS_PER_TIMEOUT);
        this.store = store;
        this.loop = dialer.loop();
        this.clock = dialer.clock();
        // After an outage a new connection gets through sooner than the retransmissions of an old one.
        this.dialer = new Dialer(
                dialer.transport(),
                clock,
                loop,
                new RpcOptions(usual.clientId(), timeoutMs, timeoutMs, 1, usual.connection(), usual.security()));
        this.interBrokerListener = interBrokerListener;
        this.doubt = new LeaderLease(clock, timeoutMs, sessionTimeoutMs, roles);
    }

    /** Whether the partitions of this broker may have other leaders without its knowledge. Any thread may call. */
    public boolean doubts() {
        return doubt.exists();
    }

    /** Watches nobody any more; to be called when the broker has left the cluster. */
    public void close() {
        onSessionEnd();
        watch(List.of());
        doubt.close();
    }

    void listen(Listener verdicts) {
        listener = verdicts;
    }

    /** Answers the challenges of this broker, which has registered. */
    void join() {
        onSessionEnd();
        Lifetime current = new Lifetime();
        session = current;
        follow(StorePaths.challenge(brokerId), current, node -> node.ifPresent(posed -> answer(current)));
    }

    /** The pings go on: the brokers that were watched last still tell whether this one is cut off. */
    void onSessionEnd() {
        session.end();
        standby.end();
    }

    private void answer(Lifetime current) {
        StoreOp delete = new StoreOp.Delete(StorePaths.challenge(brokerId), StoreOp.ANY_VERSION);
        store.commit(List.of(delete), current.bind(deleted -> {
            if (!deleted.isDone() && !deleted.failedWith(StoreError.NO_NODE)) {
                loop.schedule(tickMs, current.bind(() -> answer(current)));
            }
        }));
    }

    /** Reads a node now and after each change. */
    private void follow(String path, Lifetime lifetime, Consumer<Optional<StoredNode>> onRead) {
        Runnable again = lifetime.bind(() -> follow(path, lifetime, onRead));
        store.read(path, again, lifetime.bind(read -> {
            if (read.isDone()) {
                onRead.accept(read.value());
            } else {
                loop.schedule(tickMs, again);
            }
        }));
    }

    /** This broker is a standby. */
    void watchController(int controllerId) {
        standby.end();
        standby = new Lifetime();
        follow(StorePaths.broker(controllerId), standby, found -> {
            Outcome<List<BrokerRegistration>> controller = Outcome.done(found)
                    .map(nodes -> nodes.map(node -> BrokerNode.decode(controllerId, node)).stream()
                            .toList());
            watch(controller.isDone() ? controller.value() : List.of());
        });
    }

    /** This broker is the controller. A predecessor that it has found hung stays so. */
    void watchBrokers(Collection<BrokerRegistration> registered) {
        standby.end();
        watch(registered);
    }

    boolean isHung(BrokerRegistration broker) {
        Watched known = watched.get(broker.id());
        return known != null && known.hung && known.is(broker);
    }

    private void watch(Collection<BrokerRegistration> brokers) {
        for (Watched known : List.copyOf(watched.values())) {
            if (brokers.stream().noneMatch(known::is)) {
                watched.remove(known.broker.id());
                known.close();
            }
        }
        for (BrokerRegistration broker : brokers) {
            if (broker.id() != brokerId && broker.hangTimeoutMs() > 0 && !watched.containsKey(broker.id())) {
                broker.endpoint(interBrokerListener)
                        .ifPresent(endpoint -> watched.put(broker.id(), new Watched(broker, endpoint.address())));
            }
        }
        renewLease();
        tickLater();
    }

    private void tickLater() {
        if (!ticking && (!watched.isEmpty() || doubt.needsTicks())) {
            ticking = true;
            loop.schedule(tickMs, () -> {
                ticking = false;
                doubt.tick(tickMs);
                List.copyOf(watched.values()).forEach(Watched::tick);
                tickLater();
            });
        }
    }

    /** The brokers that this one watches also watch it. While it reaches the store, it answers their challenges. */
    private void renewLease() {
        long contactMs = LeaderLease.UNWATCHED;
        for (Watched each : watched.values()) {
            contactMs = Math.min(contactMs, each.contactMs);
        }
        doubt.onContact(Math.max(contactMs, storeContactMs));
    }

    /** One registration of another broker. */
    private final class Watched implements Challenge.Listener {
        private final BrokerRegistration broker;
        private final Pings pings;
        private long contactMs = clock.monotonicMs();

        /** Since the last tick. A new connection has the time until the second tick. */
        private boolean heard = true;

        /** The part of a silence that lies before the first unanswered ping. */
        private long unaskedMs;

        private @Nullable Challenge challenge;
        private boolean hung;

        Watched(BrokerRegistration broker, HostPort address) {
            this.broker = broker;
            this.pings = new Pings(broker.id(), address, dialer, tickMs, this::onPingAnswered, this::onRefused);
        }

        boolean is(BrokerRegistration other) {
            return other.id() == broker.id()
                    && other.epoch() == broker.epoch()
                    && other.endpoints().equals(broker.endpoints());
        }

        void tick() {
            if (!heard) {
                if (challenge == null) {
                    challenge = new Challenge(store, loop, clock, broker.id(), unaskedMs, patienceMs(), this);
                }
                challenge.tick(tickMs);
            }
            heard = false;
            pings.send();
        }

        private long patienceMs() {
            return lastReturn().map(Returned::patienceMs).orElse((long) broker.hangTimeoutMs());
        }

        private Optional<Returned> lastReturn() {
            return Optional.ofNullable(returned.get(broker.id()))
                    .filter(last -> clock.monotonicMs() - last.atMs() < RETURN_COUNTS_MS);
        }

        private void onPingAnswered(long sentMs) {
            heard = true;
            onContact(sentMs);
            onAnswered();
            unaskedMs = tickMs;
        }

        /** The process has ended, which {@link Suspects} sees to; and the network works. */
        private void onRefused() {
            onContact(clock.monotonicMs());
            if (!hung) {
                heard = true;
                endChallenge();
            }
        }

        private void onContact(long atMs) {
            contactMs = Math.max(contactMs, atMs);
            renewLease();
        }

        @Override
        public void onStoreReached(long sentMs) {
            storeContactMs = Math.max(storeContactMs, sentMs);
            renewLease();
        }

        @Override
        public void onAnswered() {
            unaskedMs = 0;
            endChallenge();
            if (hung) {
                hung = false;
                long longerMs = lastReturn().isPresent() ? Math.min(2 * patienceMs(), sessionTimeoutMs) : 0;
                returned.put(broker.id(), new Returned(clock.monotonicMs(), Math.max(patienceMs(), longerMs)));
                LOG.info("broker {} answers again; its next silence may last {} ms", broker.id(), patienceMs());
                Objects.requireNonNull(listener).onReturned();
            }
        }

        @Override
        public void onUnanswered() {
            if (!hung) {
                hung = true;
                LOG.warn(
                        "broker {} hangs or is cut off: it answers neither over the network nor through the metadata"
                                + " store, and counts as dead until it does",
                        broker.id());
            }
            Objects.requireNonNull(listener).onHung(broker.id());
        }

        private void endChallenge() {
            if (challenge != null) {
                challenge.end();
                challenge = null;
            }
        }

        void close() {
            endChallenge();
            pings.close();
        }
    }
}
