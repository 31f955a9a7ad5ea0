package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The one queue of a simulated world: events in the order of their virtual time, those of one moment in the order in
 * which they were made. Each step runs one event; nothing happens between steps. Every random choice of the world comes
 * from the one generator, so the seed decides the whole run, and {@link #hash} differs from the first event on that
 * differs between two runs.
 *
 * <p>A unit test uses a {@linkplain #Timeline() steady} timeline, and moves it with {@link #runReady} and {@link
 * #advance}.
 *
 * <p>One thread only.
 */
public final class Timeline {

    /** 2026-01-01. */
    static final long START_WALL_MS = 1_767_225_600_000L;

    private static final int MAX_WAKING_NS = 2_000_000;

    private static final int MAX_EVENTS_AT_ONE_MOMENT = 10_000_000;

    private final RandomGenerator chance;
    private final boolean steady;
    private @Nullable SimProcess own;
    private long backgroundDelayNs;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final Trace trace = new Trace();
    private long nowNs;
    private long nextSequence;
    private @Nullable Event current;

    private @Nullable Event last;

    private @Nullable Consumer<String> noteListener;
    private boolean observing;
    private Runnable afterEvent = () -> {};

    /** Whether a thread waits in the middle of its event. */
    private boolean waiting;

    /** What follows the current event at once. */
    private Queue<Runnable> followUps = new ArrayDeque<>();

    /** A timeline on which every delay is random. */
    public Timeline(RandomGenerator chance) {
        this.chance = chance;
        this.steady = false;
    }

    /**
     * A steady timeline, on which a test can check each step: tasks, background work and messages take no time unless
     * the test says so, clocks are exact, and the call that runs a task throws the exception of that task.
     */
    public Timeline() {
        this.chance = new SplittableRandom(0);
        this.steady = true;
    }

    public boolean isSteady() {
        return steady;
    }

    /** The process of a test that needs only one. */
    public SimProcess process() {
        if (own == null) {
            own = new SimProcess("test", this, new SimClock(this));
        }
        return own;
    }

    /** A new loop of {@link #process}. */
    public SimLoop loop(String name) {
        return new SimLoop(name, process());
    }

    /** The clock of {@link #process}. */
    public SimClock clock() {
        return process().clock();
    }

    /** The background threads of {@link #process}. */
    public Background background() {
        return process().background();
    }

    /** Delays background work by {@code ms} from now on, like a slow disk. */
    public void delayBackground(long ms) {
        backgroundDelayNs = ms * 1_000_000;
    }

    long backgroundDelayNs() {
        return backgroundDelayNs;
    }

    /** Runs all events that are due now, including new ones, until none is due. */
    public void runReady() {
        advance(0);
    }

    /** Advances the time by {@code ms} and runs each event at its due time. */
    public void advance(long ms) {
        long untilNs = nowNs + ms * 1_000_000;
        as(null, () -> {
            int atOneMoment = 0;
            for (long beforeNs = nowNs; stepUntil(untilNs); beforeNs = nowNs) {
                atOneMoment = nowNs == beforeNs ? atOneMoment + 1 : 0;
                if (atOneMoment == MAX_EVENTS_AT_ONE_MOMENT) {
                    throw new AssertionError("tasks keep posting tasks and time stands still");
                }
            }
        });
    }

    /** Advances the time by milliseconds until the condition holds; fails if it does not within {@code limitMs}. */
    public void advanceUntil(BooleanSupplier condition, long limitMs) {
        runReady();
        for (long passedMs = 0; !condition.getAsBoolean(); passedMs++) {
            if (passedMs == limitMs) {
                throw new AssertionError("condition not reached within " + limitMs + " ms of virtual time");
            }
            advance(1);
        }
    }

    /** Events that have not run yet; cancelled timers count until their time comes. */
    public int pending() {
        return queue.size();
    }

    /** Advances the time and runs nothing: the events that fall due are late. */
    void pass(long ns) {
        nowNs += ns;
    }

    /** Runs an action at once as the given event, or outside of any; then the interrupted event continues. */
    void as(@Nullable Event event, Runnable action) {
        Event interrupted = current;
        Queue<Runnable> itsFollowUps = followUps;
        current = event;
        followUps = new ArrayDeque<>();
        try {
            runWithFollowUps(action);
        } finally {
            current = interrupted;
            followUps = itsFollowUps;
        }
    }

    /** Sets what runs after each event. */
    public void afterEachEvent(Runnable action) {
        afterEvent = action;
    }

    /** The generator of every random choice in the world. */
    public RandomGenerator chance() {
        return chance;
    }

    /** Virtual time since the world began. */
    public long nowNs() {
        return nowNs;
    }

    /** {@link #nowNs} in whole milliseconds. */
    public long nowMs() {
        return nowNs / 1_000_000;
    }

    /** The number of events so far. */
    public long steps() {
        return trace.length();
    }

    /** A hash of all events so far, in their order. */
    public long hash() {
        return trace.hash();
    }

    /** Descriptions of the last {@link Traced} events, oldest first. */
    public List<String> story() {
        return trace.story();
    }

    /**
     * Passes a description of every event from now on to {@code listener}: to find the first difference between two
     * runs.
     */
    public void traceAll(Consumer<String> listener) {
        trace.traceAll(listener);
    }

    /** Adds a line to the story that is not an event. */
    public void note(String words) {
        trace.note(nowNs, words);
        if (noteListener != null) {
            noteListener.accept(Trace.time(nowNs) + "  " + words);
        }
    }

    /** Passes each later {@link #note} to {@code listener}, with its time. */
    public void onNote(Consumer<String> listener) {
        noteListener = listener;
    }

    /** Runs an event of the whole world after a delay. */
    public void after(long delayNs, Traced action) {
        add(delayNs, null, null, action);
    }

    /** The same for an event with a fixed description. */
    public void afterMicros(long delayMicros, String words, Runnable action) {
        after(delayMicros * 1_000, Traced.of(words, action));
    }

    /** The same for an event that is too frequent for the story. */
    public void afterUntraced(long delayNs, Runnable action) {
        add(delayNs, null, null, action);
    }

    /** Runs events until the condition holds; false if it does not within {@code limitMs}. */
    public boolean runUntil(BooleanSupplier condition, long limitMs) {
        long untilNs = nowNs + limitMs * 1_000_000;
        while (!condition.getAsBoolean()) {
            if (!stepUntil(untilNs)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the running code is a task of some loop. */
    public boolean isOnALoop() {
        return current != null && current.loop != null;
    }

    /** Whether the running code may access the state of a loop. */
    boolean isOn(SimLoop loop) {
        return observing || (current != null && current.loop == loop);
    }

    /**
     * Whether the last event can have changed the state of a process, or of one of its loops: an event of the whole
     * world can change any state, an event on a loop only the state of that loop.
     *
     * @param loop null for the process as a whole
     */
    public boolean mayHaveChanged(@Nullable SimProcess process, @Nullable Loop loop) {
        Event event = last;
        return event == null
                || event.process == null
                || (event.process == process && (loop == null || event.loop == null || event.loop == loop));
    }

    /**
     * Runs {@code look} between two events with read access to the state of every loop; it must not change any state.
     */
    public <T> T observe(Supplier<T> look) {
        boolean before = observing;
        observing = true;
        try {
            return look.get();
        } finally {
            observing = before;
        }
    }

    /** Whether a thread waits in the middle of its event: no other one may {@link #await} until it has ended. */
    public boolean isWaiting() {
        return waiting;
    }

    /**
     * Runs other events until a condition holds, at most for {@code limitNs}, while the thread of the current event
     * waits. The thread runs again a moment after that, and more may happen until then.
     */
    void await(BooleanSupplier condition, long limitNs) {
        Event waiter = current;
        if (waiting || !followUps.isEmpty()) {
            throw new IllegalStateException("another thread waits, or the current one is a loop");
        }
        waiting = true;
        long untilNs = nowNs + limitNs;
        boolean inTime = true;
        while (inTime && !condition.getAsBoolean()) {
            inTime = stepUntil(untilNs);
        }
        long awakeNs = nowNs + 1 + chance.nextInt(MAX_WAKING_NS);
        while (stepUntil(awakeNs)) {
            // Other threads run.
        }
        waiting = false;
        current = waiter;
        last = waiter;
    }

    /** Runs an action as the last part of the current event, unless the event fails. */
    void atEndOfEvent(Runnable action) {
        followUps.add(action);
    }

    Event add(long delayNs, @Nullable SimProcess process, @Nullable SimLoop loop, Runnable action) {
        Event event = new Event(nowNs + Math.max(0, delayNs), nextSequence++, process, loop, action);
        queue.add(event);
        return event;
    }

    /** Puts back an event that waited for its paused process. */
    void putBack(Event event) {
        event.postponeTo(nowNs);
        queue.add(event);
    }

    /** Runs the next event; false if none is due until {@code untilNs}, which is then the present time. */
    public boolean stepUntil(long untilNs) {
        for (Event next = queue.peek(); next != null && next.atNs() <= untilNs; next = queue.peek()) {
            queue.poll();
            Runnable action = next.action();
            if (action != null && (next.process == null || next.process.admits(next))) {
                nowNs = Math.max(nowNs, next.atNs());
                run(next, action);
                afterEvent.run();
                return true;
            }
        }
        nowNs = Math.max(nowNs, untilNs);
        return false;
    }

    private void run(Event event, Runnable action) {
        trace.add(event, action);
        current = event;
        last = event;
        try {
            runWithFollowUps(action);
        } catch (ProcessDeath death) {
            note(event.place() + " dies at " + death.getMessage());
        } catch (DefectException e) {
            throw e; // of an event during a wait
        } catch (RuntimeException | Error e) {
            if (steady) {
                throw e;
            }
            throw new DefectException(event.place() + " at " + Trace.time(nowNs) + ": " + e, e);
        } finally {
            current = null;
            followUps.clear();
        }
    }

    private void runWithFollowUps(Runnable action) {
        action.run();
        for (Runnable next = followUps.poll(); next != null; next = followUps.poll()) {
            next.run();
        }
    }
}
