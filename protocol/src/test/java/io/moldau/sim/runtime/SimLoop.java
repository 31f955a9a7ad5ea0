package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Loop;

/**
 * A loop of a simulated process. Tasks run one at a time in the order in which they were posted, each after a random
 * delay, so that loops overtake each other as threads do. An exception that escapes a task ends the run.
 */
public final class SimLoop implements Loop {

    private final String name;
    private final SimProcess process;
    private final Timeline timeline;

    /** The time at which the last posted task runs. */
    private long busyUntilNs;

    SimLoop(String name, SimProcess process) {
        this.name = name;
        this.process = process;
        this.timeline = process.timeline();
    }

    @Override
    public String name() {
        return name;
    }

    public SimProcess process() {
        return process;
    }

    @Override
    public boolean onLoop() {
        return timeline.isOn(this);
    }

    @Override
    public void execute(Runnable task) {
        if (!process.isDead()) {
            long nowNs = timeline.nowNs();
            busyUntilNs = Math.max(nowNs, busyUntilNs) + process.pace().turnNs();
            timeline.add(busyUntilNs - nowNs, process, this, task);
        }
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        if (delayMs < 0) {
            throw new IllegalArgumentException("delayMs is negative: " + delayMs);
        }
        long delayNs = process.clock().timelineNs(delayMs) + process.pace().turnNs();
        return timeline.add(delayNs, process, this, task);
    }

    /** Runs an action at once, as a task of this loop, so that a test can call objects that belong to the loop. */
    public void call(Runnable action) {
        timeline.as(new Event(timeline.nowNs(), 0, process, this, action), action);
    }

    /** Runs a task when the current one has ended: a loop flushes its connections before it takes the next task. */
    public void afterTask(Runnable task) {
        assertOnLoop();
        timeline.atEndOfEvent(task);
    }

    /** Runs an event from outside the process, such as the arrival of a frame, on the loop after a delay. */
    public void arrive(long delayNs, Traced event) {
        timeline.add(delayNs, process, this, event);
    }

    /**
     * A contained exception is a defect, too, and ends a random run: as an error, which no code contains. A steady
     * timeline only logs it, as production does, so that a test can see the containment.
     */
    @Override
    public void onContained(String where, RuntimeException cause) {
        if (!timeline.isSteady()) {
            throw new AssertionError(where + " on " + name(), cause);
        }
        Loop.super.onContained(where, cause);
    }

    @Override
    public String toString() {
        return name;
    }
}
