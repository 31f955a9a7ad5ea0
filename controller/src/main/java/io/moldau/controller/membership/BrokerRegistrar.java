package io.moldau.controller.membership;

import io.moldau.config.Endpoint;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Alarm.Level;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers one broker: creates the node that exists as long as the broker's session. Lives on the store's loop.
 *
 * <p>The node may exist already, from another session with the same broker id. The registrar replaces it at once only
 * on proof that no other live process has it: its writer held something that this process {@linkplain BrokerNode#holds
 * holds} now. Equal endpoints are no proof, because a cloned machine advertises them too. Otherwise the registrar waits
 * until the node is deleted, for as long as a session can outlive its process, before it reports that the id is taken.
 *
 * <p>It watches the node afterwards, and reports when another has deleted or replaced it.
 */
public final class BrokerRegistrar {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistrar.class);

    private static final long RETRY_MS = 1_000;

    /** The alarm of a broker whose registration another has taken or deleted. */
    static final String NOT_REGISTERED = "not-registered";

    /**
     * A holder of the same endpoints is most often this broker before a crash of its machine, or the Kafka broker that
     * it replaces. Its session may have Kafka's timeout of 18 s, and ZooKeeper ends it up to a tick late.
     */
    private static final long PREDECESSOR_WAIT_MS = 20_000;

    private static final long TICK_MS = 3_000;

    private final Alarms alarms;
    private final MetadataStore store;
    private final Loop loop;
    private final int brokerId;
    private BrokerNode node;
    private final long maxWaitMs;
    private int attempt;

    /** @param maxWaitMs how long to wait for the end of another registration: a session timeout, and a little more */
    public BrokerRegistrar(
            MetadataStore store, Loop loop, int brokerId, BrokerNode node, long maxWaitMs, Alarms alarms) {
        this.alarms = alarms;
        this.store = store;
        this.loop = loop;
        this.brokerId = brokerId;
        this.node = node;
        this.maxWaitMs = maxWaitMs;
    }

    /**
     * Registers the broker in the current session. To be called once for each session; a later call abandons an earlier
     * one that still waits.
     *
     * @param done receives the registration with its broker epoch, or why there is none; and later, once, that the
     *     registration has vanished within its session: the caller then registers again
     */
    public void register(Consumer<Outcome<BrokerRegistration>> done) {
        attempt++;
        new Attempt(attempt, done).create();
    }

    /**
     * To be called when the controller has handled this registration, and removed the broker from every ISR if it may
     * have lost writes: a later controller must not remove it again.
     */
    public void clearLastRun() {
        if (node.lostWrites() || node.wasKilled()) {
            node = node.withoutLastRun();
            LOG.info("broker {}: the controller knows how its last run has ended, clears the mark", brokerId);
            rewrite(attempt);
        }
    }

    /** Changes the advertised listeners in the registration, which keeps its broker epoch, and in all later ones. */
    public void advertise(List<Endpoint> endpoints) {
        LOG.info("broker {} advertises {}", brokerId, endpoints);
        node = node.withEndpoints(endpoints);
        rewrite(attempt);
    }

    /** Tries until it succeeds, or until another registration begins, which writes the node anew. */
    private void rewrite(int registration) {
        String path = StorePaths.broker(brokerId);
        store.read(path, read -> {
            boolean gone = read.isDone()
                    && read.value()
                            .filter(own -> own.ephemeralOwner() == store.sessionId())
                            .isEmpty();
            if (registration != attempt || gone) {
                return;
            } else if (!read.isDone()) {
                rewriteLater(registration, read);
                return;
            }
            int version = read.value().orElseThrow().version();
            store.commit(List.of(StoreOp.set(path, node.encode(), version)), written -> {
                if (!written.isDone()) {
                    rewriteLater(registration, written);
                }
            });
        });
    }

    private void rewriteLater(int registration, Outcome<?> refusal) {
        LOG.warn("broker {}: cannot change its registration yet: {}", brokerId, refusal);
        loop.schedule(RETRY_MS, () -> {
            if (registration == attempt) {
                rewrite(registration);
            }
        });
    }

    /** One session's registration. */
    private final class Attempt {
        private final int number;
        private final Consumer<Outcome<BrokerRegistration>> done;
        private final long session = store.sessionId();

        /** From the success of this attempt until the registration vanishes. */
        private boolean holding;

        private boolean mayWait = true;
        private boolean ended;
        private Loop.Timer giveUp = () -> {};

        Attempt(int number, Consumer<Outcome<BrokerRegistration>> done) {
            this.number = number;
            this.done = done;
        }

        void create() {
            String path = StorePaths.broker(brokerId);
            store.commit(List.of(StoreOp.createEphemeral(path, node.encode())), outcome -> {
                if (outcome.isDone() || outcome.failedWith(StoreError.NODE_EXISTS)) {
                    readRegistration();
                } else {
                    end(outcome.refusal());
                }
            });
        }

        private void readRegistration() {
            store.read(StorePaths.broker(brokerId), this::onHolderChanged, this::onHolder);
        }

        private void onHolderChanged() {
            if (!ended) {
                readRegistration();
            } else {
                verify();
            }
        }

        /** Looks whether the registration is still this broker's, and watches it further. */
        private void verify() {
            if (isWatching()) {
                store.read(StorePaths.broker(brokerId), this::verify, this::onVerified);
            }
        }

        private boolean isWatching() {
            return holding && number == attempt && session == store.sessionId();
        }

        private void onVerified(Outcome<Optional<StoredNode>> read) {
            if (!isWatching()) {
                return;
            } else if (!read.isDone()) {
                loop.schedule(RETRY_MS, this::verify);
                return;
            }
            Outcome<Boolean> intact = read.map(found -> found.filter(own -> own.ephemeralOwner() == session)
                    .map(own -> BrokerNode.decode(brokerId, own))
                    .isPresent());
            if (!intact.isDone() || !intact.value()) {
                holding = false;
                String problem = "its registration " + StorePaths.broker(brokerId) + " was deleted or replaced";
                alarms.raise(
                        NOT_REGISTERED,
                        Level.UNREADY,
                        problem + ", so the controller takes it for dead",
                        "The broker registers again within seconds; if it does not, its server.log says why.");
                done.accept(Outcome.refused(StoreError.NO_NODE, problem));
            }
        }

        private void onHolder(Outcome<Optional<StoredNode>> outcome) {
            if (ended || number != attempt) {
                return;
            }
            if (!outcome.isDone()) {
                end(outcome.refusal());
            } else if (outcome.value().isEmpty()) {
                create();
            } else {
                onHolder(outcome.value().get());
            }
        }

        private void onHolder(StoredNode holder) {
            Outcome<BrokerRegistration> registered =
                    Outcome.done(holder).map(found -> BrokerNode.decode(brokerId, found));
            List<Endpoint> endpoints = registered.isDone() ? registered.value().endpoints() : List.of();
            boolean ours = holder.ephemeralOwner() == store.sessionId();
            if (ours && registered.isDone()) {
                LOG.info("registered broker {} at {} with epoch {}", brokerId, endpoints, holder.czxid());
                alarms.clear(NOT_REGISTERED);
                holding = true;
                if (!endpoints.equals(node.endpoints())) {
                    rewrite(number); // they have changed while the node was being created
                }
                end(registered);
            } else if (ours || (registered.isDone() && isOrphan(holder, endpoints))) {
                LOG.info("broker {} replaces the registration of its killed process", brokerId);
                replace(holder);
            } else if (mayWait) {
                await(endpoints);
            }
        }

        /** A node without a session was copied or restored. A process that names no holds goes by its endpoints. */
        private boolean isOrphan(StoredNode holder, List<Endpoint> endpoints) {
            return node.sharesAHoldWith(holder)
                    || ((holder.ephemeralOwner() == 0 || node.holds().isEmpty()) && endpoints.equals(node.endpoints()));
        }

        private void replace(StoredNode holder) {
            String path = StorePaths.broker(brokerId);
            store.commit(
                    List.of(new StoreOp.Delete(path, holder.version()), StoreOp.createEphemeral(path, node.encode())),
                    outcome -> readRegistration());
        }

        private void await(List<Endpoint> holder) {
            mayWait = false;
            boolean same = holder.equals(node.endpoints());
            long waitMs = same ? Math.max(maxWaitMs, PREDECESSOR_WAIT_MS) + TICK_MS : maxWaitMs;
            alarms.raise(
                    NOT_REGISTERED,
                    Level.UNREADY,
                    "another process has registered broker id " + brokerId + " at " + holder,
                    "If that process has died, its session ends within " + waitMs / 1_000 + " s. If it runs, as on a"
                            + " cloned machine, stop one of the two.");
            giveUp = loop.schedule(
                    waitMs,
                    () -> end(Outcome.refused(
                            StoreError.NODE_EXISTS,
                            "broker id " + brokerId + " is taken by a live broker at " + holder
                                    + (same
                                            ? ", which this one advertises too, as a clone of its machine would: give"
                                                    + " this one a broker.id, advertised.listeners and log.dirs of its"
                                                    + " own, or stop that one"
                                            : ": give this one another broker.id, or stop that one"))));
        }

        private void end(Outcome<BrokerRegistration> outcome) {
            if (!ended && number == attempt) {
                ended = true;
                giveUp.cancel();
                done.accept(outcome);
            }
        }
    }
}
