package io.moldau.broker.share.state;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.coordinator.sharestate.ShareStateStore;
import io.moldau.broker.coordinator.sharestate.StateCall;
import io.moldau.broker.coordinator.sharestate.StateReply;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The store of one loop. All calls that are ready for a coordinator leave as one request, and several requests are in
 * flight. No order is kept among them: the coordinator's fencing makes a late or repeated call harmless.
 */
public final class BatchingStateStore implements ShareStateStore {
    /** For each coordinator. Beyond it, calls gather and replace each other, so a slow coordinator gets less work. */
    static final int MAX_FLIGHTS = 5;

    /** A call that fails after this time is not repeated. */
    static final int PATIENCE_MS = 10_000;

    /** More than the default of {@code offsets.commit.timeout.ms}, after which a coordinator answers itself. */
    public static final int FLIGHT_TIMEOUT_MS = 8_000;

    private static final int TICK_MS = 50;

    /** Bounds a request to about one batch of the log; a call counts as {@link #CALL_WEIGHT} and a range as one. */
    private static final int MAX_WEIGHT = 100_000;

    private static final int CALL_WEIGHT = 100;

    private final StateChannel channel;
    private final Loop loop;
    private final Clock clock;

    /** By coordinator; only those that were busy since the last tick. */
    private final Map<Integer, Line> lines = new TreeMap<>();

    /** The calls that the next tick repeats. */
    private List<Pending> failed = new ArrayList<>();

    private boolean ticking;
    private long nextRead;

    public BatchingStateStore(StateChannel channel, Loop loop, Clock clock, RandomGenerator random) {
        this.channel = channel;
        this.loop = loop;
        this.clock = clock;
        // Far from the ids of every other store, also of this broker before its restart.
        this.nextRead = random.nextLong() + (clock.wallMs() << 20);
    }

    private record Waiter(long deadlineMs, Consumer<StateReply> done) {}

    /** A call, and all who wait for it or for a write that it has replaced; the earliest first. */
    private static final class Pending {
        private StateCall call;
        private final List<Waiter> waiters = new ArrayList<>(2);

        Pending(StateCall call, Waiter waiter) {
            this.call = call;
            waiters.add(waiter);
        }

        /** Takes over another write of the same key, unless a read lies between the two. */
        boolean absorb(Pending other) {
            ShareState state = call.state();
            if (state == null || !other.call.sharesReadWith(state, call.sequence())) {
                return false;
            }
            boolean isLater = other.call.sequence() > call.sequence();
            waiters.addAll(isLater ? waiters.size() : 0, other.waiters);
            call = isLater ? other.call : call;
            return true;
        }
    }

    @Override
    public void read(SharePartitionKey key, int leaderEpoch, BiConsumer<@Nullable Loaded, ErrorCode> done) {
        submit(new StateCall(key, leaderEpoch, nextRead++, null), reply -> done.accept(reply.loaded(), reply.error()));
    }

    @Override
    public void write(
            SharePartitionKey key, int leaderEpoch, long sequence, ShareState state, Consumer<ErrorCode> done) {
        submit(new StateCall(key, leaderEpoch, sequence, state), reply -> done.accept(reply.error()));
    }

    private void submit(StateCall call, Consumer<StateReply> done) {
        loop.assertOnLoop();
        route(new Pending(call, new Waiter(clock.monotonicMs() + PATIENCE_MS, done)));
    }

    private void route(Pending pending) {
        lines.computeIfAbsent(channel.coordinatorOf(pending.call.key().group()), Line::new)
                .add(pending);
        keepTicking();
    }

    private void keepTicking() {
        if (!ticking && !(lines.isEmpty() && failed.isEmpty())) {
            ticking = true;
            Loop.Timer unused = loop.schedule(TICK_MS, this::tick);
        }
    }

    private void tick() {
        List.copyOf(lines.values()).forEach(Line::abandonLost);
        List<Pending> again = failed;
        failed = new ArrayList<>();
        again.forEach(this::route);
        lines.values().removeIf(Line::isIdle);
        ticking = false;
        keepTicking();
    }

    private void onReply(Pending pending, StateReply reply) {
        StateReply last = switch (reply.error()) {
            case NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, UNKNOWN_SERVER_ERROR ->
                StateReply.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            // The coordinator may not know of a new topic yet.
            case UNKNOWN_TOPIC_ID -> reply;
            default -> null;
        };
        if (last == null) {
            pending.waiters.forEach(waiter -> waiter.done().accept(reply));
            return;
        }
        long nowMs = clock.monotonicMs();
        List<Waiter> overdue = pending.waiters.stream()
                .filter(waiter -> waiter.deadlineMs() <= nowMs)
                .toList();
        pending.waiters.removeIf(waiter -> waiter.deadlineMs() <= nowMs);
        if (!pending.waiters.isEmpty()) {
            failed.add(pending);
        }
        overdue.forEach(waiter -> waiter.done().accept(last));
    }

    /** The calls for one coordinator. */
    private final class Line {
        private final int coordinator;
        private final Deque<Pending> ready = new ArrayDeque<>();

        /** The last write of each key in {@link #ready}. */
        private final Map<SharePartitionKey, Pending> writes = new HashMap<>();

        private final List<Flight> flights = new ArrayList<>(MAX_FLIGHTS);
        private boolean flushPosted;

        Line(int coordinator) {
            this.coordinator = coordinator;
        }

        boolean isIdle() {
            return ready.isEmpty() && flights.isEmpty();
        }

        void add(Pending pending) {
            if (pending.call.state() != null) {
                Pending before = writes.get(pending.call.key());
                if (before != null && before.absorb(pending)) {
                    return;
                }
                writes.put(pending.call.key(), pending);
            }
            ready.add(pending);
            flushSoon();
        }

        /** After the tasks that wait on the loop, which may add more. */
        private void flushSoon() {
            if (!flushPosted && !ready.isEmpty() && flights.size() < MAX_FLIGHTS) {
                flushPosted = true;
                loop.execute(this::flush);
            }
        }

        private void flush() {
            flushPosted = false;
            List<Pending> taken = new ArrayList<>();
            List<StateCall> calls = new ArrayList<>();
            for (int weight = 0; weight < MAX_WEIGHT && !ready.isEmpty(); ) {
                Pending next = ready.remove();
                ShareState state = next.call.state();
                weight += CALL_WEIGHT + (state == null ? 0 : state.ranges().size());
                writes.remove(next.call.key(), next);
                taken.add(next);
                calls.add(next.call);
            }
            Flight flight = new Flight(broker(), clock.monotonicMs() + FLIGHT_TIMEOUT_MS, taken);
            flights.add(flight);
            if (flight.broker == StateChannel.UNKNOWN) {
                abandon(flight);
            } else {
                channel.send(flight.broker, calls, replies -> land(flight, replies));
                flushSoon();
            }
        }

        private int broker() {
            return coordinator == StateChannel.UNKNOWN ? StateChannel.UNKNOWN : channel.brokerOf(coordinator);
        }

        /** A broker that hangs closes no connection, so its calls would wait long after the coordinator has moved. */
        void abandonLost() {
            int broker = broker();
            long nowMs = clock.monotonicMs();
            for (Flight flight : List.copyOf(flights)) {
                if (flight.broker != broker || flight.deadlineMs <= nowMs) {
                    abandon(flight);
                }
            }
        }

        private void abandon(Flight flight) {
            land(
                    flight,
                    Collections.nCopies(flight.pending.size(), StateReply.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE)));
        }

        private void land(Flight flight, List<StateReply> replies) {
            if (flights.remove(flight)) {
                for (int i = 0; i < replies.size(); i++) {
                    onReply(flight.pending.get(i), replies.get(i));
                }
                flushSoon();
            }
        }
    }

    /** One request; compared by identity. */
    private static final class Flight {
        private final int broker;
        private final long deadlineMs;
        private final List<Pending> pending;

        Flight(int broker, long deadlineMs, List<Pending> pending) {
            this.broker = broker;
            this.deadlineMs = deadlineMs;
            this.pending = pending;
        }
    }
}
