package io.moldau.controller.active;

import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects the controller together with the other brokers, and watches who it is. Lives on the store's loop.
 *
 * <p>One transaction creates the controller's node and raises the controller epoch. Every write of the winner checks
 * the version of the epoch's node: once another broker is elected, the writes of the former controller
 * fail, whatever it believes.
 */
final class Election {

    private static final Logger LOG = LoggerFactory.getLogger(Election.class);
    private static final int UNKNOWN = -1;

    /** Receives the outcomes of elections. */
    interface Listener {
        /** This broker is the controller, of a new epoch. */
        void onElected(ElectedEpoch elected);

        /** This broker was the controller and is not any more. */
        void onResigned();

        /** Another broker is the controller. */
        void onStandby(int controllerId);
    }

    private sealed interface Role {
        /** Without a session, or before the controller's node was read. */
        record Idle() implements Role {}

        /** Another broker is the controller. */
        record Standby(int controllerId) implements Role {}

        record Elected(ElectedEpoch epoch) implements Role {}
    }

    private final MetadataStore store;
    private final Clock clock;
    private final int brokerId;
    private final Listener listener;
    private Role role = new Role.Idle();
    private int lastOwnEpoch = UNKNOWN;

    /** From this broker's registration to the end of its session. */
    private Lifetime session = new Lifetime();

    private boolean renewing;

    /** Whether a watch on the node is still pending: without this, every reconnection would add one. */
    private boolean controllerWatched;

    private boolean epochWatched;

    /**
     * Whether to replace a controller's node with our broker id and another session. Only at the first read after
     * registering: a paused process with the same id might wake up later, and the two would replace each other forever.
     */
    private boolean mayReplaceOwnNode;

    /**
     * The transaction that created the node which the first read found. If it is this broker's, from before a new
     * registration in the same session, its epoch is not continued: requests of that time may still be on their way.
     */
    private long foundCzxid = UNKNOWN;

    Election(MetadataStore store, Clock clock, int brokerId, Listener listener) {
        this.store = store;
        this.clock = clock;
        this.brokerId = brokerId;
        this.listener = listener;
        session.end();
    }

    /** Stands for election in the current session. To be called when the broker has registered. */
    void join() {
        onSessionEnd();
        session = new Lifetime();
        mayReplaceOwnNode = true;
        runForElection();
    }

    /**
     * Reads the controller's node again, after a reconnection or a refused write, and stands for election if there is
     * none.
     */
    void recheck() {
        if (!session.hasEnded()) {
            runForElection();
        }
    }

    /** The session ended, and with it the controller's node if it was ours. */
    void onSessionEnd() {
        session.end();
        renewing = false;
        controllerWatched = false;
        epochWatched = false;
        become(new Role.Idle());
    }

    /**
     * Replaces a controller whose process is gone or hangs although its session is alive. If that is wrong, the new
     * controller epoch fences it.
     *
     * @param symptom for the log
     */
    void replaceController(int controllerId, String symptom) {
        if (role.equals(new Role.Standby(controllerId)) && controllerId != brokerId) {
            store.read(StorePaths.CONTROLLER, session.bind(read -> {
                if (read.isDone()
                        && read.value()
                                .filter(node -> controllerId(node) == controllerId)
                                .isPresent()) {
                    LOG.info("controller {} {}: broker {} replaces it", controllerId, symptom, brokerId);
                    readEpoch(read.value());
                }
            }));
        }
    }

    /** The broker that is the controller; an id that no broker has if the node is malformed. */
    private static int controllerId(StoredNode controller) {
        try {
            return ControllerNode.decode(controller.data()).brokerId();
        } catch (MalformedNodeException e) {
            LOG.error("{} does not name a broker: {}", StorePaths.CONTROLLER, e.getMessage());
            return UNKNOWN;
        }
    }

    /**
     * Raises the epoch of this controller: a write of the previous epoch whose outcome is unknown may still be in
     * flight, and must not take effect after the state was read again. Does nothing if this broker is not the
     * controller.
     */
    void renew() {
        if (role instanceof Role.Elected elected && !renewing) {
            renewing = true;
            ElectedEpoch before = elected.epoch();
            ElectedEpoch next = new ElectedEpoch(before.epoch() + 1, before.epochVersion() + 1, before.facts());
            store.commit(List.of(raiseEpoch(next)), session.bind(outcome -> onRenewed(next, outcome)));
        }
    }

    private void onRenewed(ElectedEpoch next, Outcome<?> outcome) {
        renewing = false;
        if (!(role instanceof Role.Elected)) {
            return; // another broker was elected in the meantime
        }
        if (outcome.isDone()) {
            become(new Role.Elected(next));
        } else if (!outcome.failedWith(StoreError.CONNECTION_LOSS)) {
            // Another broker was elected, the node has had facts since, or an earlier renewal's answer was lost.
            become(new Role.Idle());
            runForElection();
        }
    }

    private void runForElection() {
        boolean watches = !controllerWatched;
        controllerWatched = true;
        Runnable watch = watches ? session.bind(this::onControllerChanged) : MetadataStore.NO_WATCH;
        store.read(StorePaths.CONTROLLER, watch, session.bind(read -> {
            if (!read.isDone()) {
                controllerWatched &= !watches;
            } else if (controllerWatched) {
                onController(read.value());
            } else {
                runForElection(); // the read that should have set the watch failed
            }
        }));
    }

    private void onControllerChanged() {
        controllerWatched = false;
        runForElection();
    }

    private void onController(Optional<StoredNode> controller) {
        boolean mayReplace = mayReplaceOwnNode;
        mayReplaceOwnNode = false;
        if (mayReplace) {
            foundCzxid = controller.map(StoredNode::czxid).orElse((long) UNKNOWN);
        }
        if (controller.isEmpty()) {
            readEpoch(controller);
        } else if (isOurs(controller.get())) {
            if (!(role instanceof Role.Elected)) {
                readEpoch(controller); // elected, although the answer was lost
            }
        } else if (controllerId(controller.get()) == brokerId && mayReplace) {
            // Left behind by a killed process of this broker: if it were alive, this one could not have registered.
            readEpoch(controller);
        } else {
            become(new Role.Standby(controllerId(controller.get())));
        }
    }

    private boolean isOurs(StoredNode controller) {
        return controller.ephemeralOwner() == store.sessionId();
    }

    /** @param controller the node to replace, or our own, to become the controller of the current epoch */
    private void readEpoch(Optional<StoredNode> controller) {
        store.read(StorePaths.CONTROLLER_EPOCH, session.bind(read -> {
            if (!read.isDone()) {
                return;
            } else if (read.value().isEmpty()) {
                createEpoch(controller);
            } else if (epoch(read.value().get()) == UNKNOWN) {
                awaitEpoch();
            } else {
                StoredNode epochNode = read.value().get();
                controller.ifPresentOrElse(node -> confirm(node, epochNode), () -> run(Optional.empty(), epochNode));
            }
        }));
    }

    private void createEpoch(Optional<StoredNode> controller) {
        StoreOp create = StoreOp.create(StorePaths.CONTROLLER_EPOCH, ControllerEpochNode.encode(0));
        store.commit(List.of(create), session.bind(created -> {
            if (created.isDone() || created.failedWith(StoreError.NODE_EXISTS)) {
                readEpoch(controller);
            }
        }));
    }

    /** There is no election while the controller epoch is malformed. */
    private void awaitEpoch() {
        if (epochWatched) {
            return;
        }
        epochWatched = true;
        LOG.error(
                "{} is no number, or has facts of a later release: there is no controller until that changes",
                StorePaths.CONTROLLER_EPOCH);
        Runnable changed = session.bind(() -> {
            epochWatched = false;
            runForElection();
        });
        store.read(StorePaths.CONTROLLER_EPOCH, changed, session.bind(read -> {
            epochWatched &= read.isDone();
            if (read.isDone()
                    && read.value().filter(node -> epoch(node) == UNKNOWN).isEmpty()) {
                runForElection();
            }
        }));
    }

    /**
     * Continues only if the controller's node is still the same after the epoch was read: otherwise that epoch may be
     * that of another broker, elected in between.
     */
    private void confirm(StoredNode controller, StoredNode epochNode) {
        store.read(StorePaths.CONTROLLER, session.bind(read -> {
            boolean unchanged = read.isDone()
                    && read.value()
                            .filter(node -> node.czxid() == controller.czxid())
                            .isPresent();
            boolean isUsed = epoch(epochNode) == lastOwnEpoch && !(role instanceof Role.Elected);
            if (unchanged && (!isOurs(controller) || controller.czxid() == foundCzxid || isUsed)) {
                run(Optional.of(controller), epochNode);
            } else if (unchanged && !(role instanceof Role.Elected)) {
                become(new Role.Elected(new ElectedEpoch(
                        epoch(epochNode), epochNode.version(), ControllerEpochNode.facts(epochNode.data()))));
            } else if (read.isDone() && !unchanged) {
                runForElection();
            }
        }));
    }

    private void run(Optional<StoredNode> replaced, StoredNode epochNode) {
        OptionalInt deposed = replaced.stream()
                .mapToInt(Election::controllerId)
                .filter(id -> id != brokerId)
                .findFirst();
        // The node of an earlier epoch of this process names nobody who has failed.
        boolean succeedsOwnProcess = replaced.isPresent() && deposed.isEmpty() && lastOwnEpoch == UNKNOWN;
        ElectedEpoch next = new ElectedEpoch(
                epoch(epochNode) + 1,
                epochNode.version() + 1,
                deposed,
                succeedsOwnProcess,
                ControllerEpochNode.facts(epochNode.data()));
        List<StoreOp> ops = new ArrayList<>();
        replaced.ifPresent(node -> ops.add(new StoreOp.Delete(StorePaths.CONTROLLER, node.version())));
        ops.add(StoreOp.createEphemeral(StorePaths.CONTROLLER, new ControllerNode(brokerId, clock.wallMs()).encode()));
        ops.add(raiseEpoch(next));
        store.commit(ops, session.bind(outcome -> {
            if (outcome.isDone()) {
                become(new Role.Elected(next));
            } else if (!outcome.failedWith(StoreError.CONNECTION_LOSS)) {
                runForElection();
            }
            // After a lost connection the outcome is unknown: the reconnection triggers a recheck.
        }));
    }

    private static StoreOp raiseEpoch(ElectedEpoch next) {
        return StoreOp.set(
                StorePaths.CONTROLLER_EPOCH,
                ControllerEpochNode.encode(next.epoch(), next.facts()),
                next.epochVersion() - 1);
    }

    private void become(Role next) {
        Role before = role;
        if (before.equals(next)) {
            return;
        }
        role = next;
        if (before instanceof Role.Elected elected && !(next instanceof Role.Elected)) {
            LOG.info(
                    "broker {} resigns as controller of epoch {}",
                    brokerId,
                    elected.epoch().epoch());
            listener.onResigned();
        }
        if (next instanceof Role.Elected elected) {
            lastOwnEpoch = elected.epoch().epoch();
            LOG.info(
                    "broker {} is the controller of epoch {}",
                    brokerId,
                    elected.epoch().epoch());
            listener.onElected(elected.epoch());
        } else if (next instanceof Role.Standby standby && standby.controllerId() != UNKNOWN) {
            LOG.info("broker {} is the controller", standby.controllerId());
            listener.onStandby(standby.controllerId());
        }
    }

    private static int epoch(StoredNode node) {
        try {
            var unused = ControllerEpochNode.facts(node.data());
            return ControllerEpochNode.decode(node.data());
        } catch (MalformedNodeException e) {
            return UNKNOWN;
        }
    }
}
