package io.moldau.broker.control;

import io.moldau.controller.store.ControllerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreReads;
import io.moldau.protocol.runtime.Alarm.Level;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Raises an alarm while this broker has been without the metadata store or without a controller for long. Its metadata
 * shows neither: it keeps what the last controller has sent. On the controller loop.
 *
 * <p>It counts its own looks instead of time, so that a pause of the process raises nothing.
 */
public final class MembershipAlarms {

    static final String NO_STORE = "no-store-session";
    static final String NO_CONTROLLER = "no-controller";

    /** The names of the alarms that this class raises. */
    public static final List<String> NAMES = List.of(NO_STORE, NO_CONTROLLER);

    private static final int LOOK_MS = 1_000;

    /** The bounds of the patience with the store, which is the session timeout between them. */
    private static final int MIN_PATIENCE_MS = 3_000;

    private static final int MAX_PATIENCE_MS = 20_000;

    private static final int LOOKS_PER_READ = 5;

    /** An election, and the controller's first request, take less time than this many reads. */
    private static final int READS_WITHOUT_CONTROLLER = 3;

    /**
     * What the broker knows.
     *
     * @param connected whether it has a connection to the store, with a session
     * @param registered whether it has ever registered; no controller talks to it before
     * @param controller the controller that has sent it metadata last, or −1
     */
    public record Sources(
            BooleanSupplier connected, BooleanSupplier registered, IntSupplier controller, BooleanSupplier stopping) {}

    private final StoreReads store;
    private final Loop loop;
    private final Alarms alarms;
    private final Sources broker;
    private final int patienceInLooks;

    private int looksWithoutStore;
    private int looksSinceRead;
    private int readsWithoutController;
    private boolean reading;

    private MembershipAlarms(StoreReads store, Loop loop, Alarms alarms, Sources broker, int sessionTimeoutMs) {
        this.store = store;
        this.loop = loop;
        this.alarms = alarms;
        this.broker = broker;
        this.patienceInLooks = Math.max(MIN_PATIENCE_MS, Math.min(sessionTimeoutMs, MAX_PATIENCE_MS)) / LOOK_MS;
    }

    /** Looks from now on, until the broker stops. */
    public static void start(StoreReads store, Loop loop, Alarms alarms, Sources broker, int sessionTimeoutMs) {
        loop.schedule(LOOK_MS, new MembershipAlarms(store, loop, alarms, broker, sessionTimeoutMs)::look);
    }

    private void look() {
        if (broker.stopping().getAsBoolean()) {
            return;
        }
        loop.schedule(LOOK_MS, this::look);
        if (broker.connected().getAsBoolean() && !reading) {
            looksWithoutStore = 0;
            alarms.clear(NO_STORE);
            readController();
        } else if (++looksWithoutStore >= patienceInLooks) {
            readsWithoutController = 0;
            alarms.clear(NO_CONTROLLER);
            alarms.raise(
                    NO_STORE,
                    Level.UNREADY,
                    "the metadata store does not answer, so no leader, ISR, topic or setting changes here",
                    "Unless another alarm names the cause, start ZooKeeper or a majority of the quorum's voters, or"
                            + " mend the network to them, and leave the brokers running: none can start without the store.");
        }
    }

    private void readController() {
        looksSinceRead++;
        boolean due = looksSinceRead >= LOOKS_PER_READ || alarms.isRaised(NO_CONTROLLER);
        if (due && broker.registered().getAsBoolean()) {
            looksSinceRead = 0;
            reading = true;
            store.read(StorePaths.CONTROLLER, read -> {
                reading = false;
                if (read.isDone()) {
                    onController(read.map(found ->
                            found.map(node -> ControllerNode.decode(node.data()).brokerId())));
                }
            });
        }
    }

    private void onController(Outcome<Optional<Integer>> elected) {
        if (elected.isDone()
                && elected.value().equals(Optional.of(broker.controller().getAsInt()))) {
            readsWithoutController = 0;
            alarms.clear(NO_CONTROLLER);
        } else if (++readsWithoutController < READS_WITHOUT_CONTROLLER) {
            return;
        } else if (elected.isDone() && elected.value().isPresent()) {
            int id = elected.value().get();
            alarms.raise(
                    NO_CONTROLLER,
                    Level.UNREADY,
                    "broker " + id + " is elected as controller, but has sent no metadata here",
                    "Look in the controller.log of broker " + id + " for the reason, and check that it reaches the"
                            + " inter-broker listener of this broker.");
        } else {
            alarms.raise(
                    NO_CONTROLLER,
                    Level.UNREADY,
                    "no controller is elected, so no partition gets a new leader or another ISR",
                    "Unless another alarm names the cause, look in the controller.log of a broker; with ZooKeeper,"
                            + " moldau doctor --zookeeper examines the nodes of the election.");
        }
    }
}
