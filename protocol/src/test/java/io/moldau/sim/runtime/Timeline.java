package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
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
 * <p>One thread only.
 */
public final class Timeline {

    /** 2026-01-01. */
    static final long START_WALL_MS = 1_767_225_600_000L;

    private static final int MAX_WAKING_NS = 2_000_000;

    private final RandomGenerator chance;
    private final PriorityQueue<Event> queue = new PriorityQueue<>();
    private final Trace trace = new Trace();
    private long nowNs;
    private long nextSequence;
    private @Nullable Event current;

    private @Nullable Event last;

    private boolean observing;
    private Runnable afterEvent = () -> {};

    /** Whether a thread waits in the middle of its event. */
    private boolean waiting;

    /** What follows the current event at once. */
    private final Queue<Runnable> followUps = new ArrayDeque<>();

    public Timeline(RandomGenerator chance) {
        this.chance = chance;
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
    }

    /** Runs an event of the whole world after a delay. */
    public void after(long delayNs, Traced action) {
        add(delayNs, null, null, action);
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
                nowNs = next.atNs();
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
            action.run();
            for (Runnable next = followUps.poll(); next != null; next = followUps.poll()) {
                next.run();
            }
        } catch (ProcessDeath death) {
            note(event.place() + " dies at " + death.getMessage());
        } catch (DefectException e) {
            throw e; // of an event during a wait
        } catch (RuntimeException | Error e) {
            throw new DefectException(event.place() + " at " + Trace.time(nowNs) + ": " + e, e);
        } finally {
            current = null;
            followUps.clear();
        }
    }
}
