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
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers one broker: creates the node that exists as long as the broker's session. Lives on the store's loop.
 *
 * <p>The node may exist already, from the session of a killed process with the same broker id. If it has the same
 * endpoints, that process must be gone, because this one has bound them: the registrar replaces the node at once.
 * Otherwise it waits until the node is deleted, for as long as a session can outlive its process, before it reports
 * that the id is taken.
 */
public final class BrokerRegistrar {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistrar.class);

    private static final long RETRY_MS = 1_000;

    private final MetadataStore store;
    private final Loop loop;
    private final int brokerId;
    private BrokerNode node;
    private final long maxWaitMs;
    private int attempt;

    /** @param maxWaitMs how long to wait for the end of another registration: a session timeout, and a little more */
    public BrokerRegistrar(MetadataStore store, Loop loop, int brokerId, BrokerNode node, long maxWaitMs) {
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
     * @param done receives the registration with its broker epoch, or why there is none
     */
    public void register(Consumer<Outcome<BrokerRegistration>> done) {
        attempt++;
        new Attempt(attempt, done).create();
    }

    /**
     * To be called when the controller has handled this registration, and removed the broker from every ISR if it may
     * have lost writes: a later controller must not remove it again.
     */
    public void clearLostWrites() {
        if (node.lostWrites()) {
            node = node.withoutLostWrites();
            clear(attempt);
        }
    }

    /** Tries until it succeeds, or until another registration begins, which has no such mark. */
    private void clear(int registration) {
        String path = StorePaths.broker(brokerId);
        store.read(path, read -> {
            boolean gone = read.isDone()
                    && read.value()
                            .filter(own -> own.ephemeralOwner() == store.sessionId())
                            .isEmpty();
            if (registration != attempt || gone) {
                return;
            } else if (!read.isDone()) {
                clearLater(registration, read);
                return;
            }
            int version = read.value().orElseThrow().version();
            store.commit(List.of(StoreOp.set(path, node.encode(), version)), written -> {
                if (written.isDone()) {
                    LOG.info("broker {}: the controller knows of its lost writes, clears the mark", brokerId);
                } else {
                    clearLater(registration, written);
                }
            });
        });
    }

    private void clearLater(int registration, Outcome<?> refusal) {
        LOG.warn("broker {}: cannot clear the mark of lost writes yet: {}", brokerId, refusal);
        loop.schedule(RETRY_MS, () -> {
            if (registration == attempt) {
                clear(registration);
            }
        });
    }

    /** One session's registration. */
    private final class Attempt {
        private final int number;
        private final Consumer<Outcome<BrokerRegistration>> done;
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
                end(registered);
            } else if (ours || endpoints.equals(node.endpoints())) {
                LOG.info("broker {} replaces the registration of its killed process", brokerId);
                replace(holder);
            } else if (mayWait) {
                await(endpoints);
            }
        }

        private void replace(StoredNode holder) {
            String path = StorePaths.broker(brokerId);
            store.commit(
                    List.of(new StoreOp.Delete(path, holder.version()), StoreOp.createEphemeral(path, node.encode())),
                    outcome -> readRegistration());
        }

        private void await(List<Endpoint> holder) {
            mayWait = false;
            LOG.warn(
                    "broker id {} is registered at {}: waits up to {} ms for the end of that session",
                    brokerId,
                    holder,
                    maxWaitMs);
            giveUp = loop.schedule(
                    maxWaitMs,
                    () -> end(Outcome.refused(
                            StoreError.NODE_EXISTS,
                            "broker id " + brokerId + " is taken by a live broker at " + holder
                                    + ": give this one another broker.id, or stop that one")));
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
