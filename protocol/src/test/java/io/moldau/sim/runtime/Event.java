package io.moldau.sim.runtime;

import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/** An event at a moment of virtual time, which runs unless it is cancelled or its process dies first. */
final class Event implements Comparable<Event>, Loop.Timer {

    private long atNs;
    private final long sequence;

    /** The process that the event belongs to; null for an event of the whole world. */
    final @Nullable SimProcess process;

    /** The loop that runs the event; null for background work and the kernel. */
    final @Nullable SimLoop loop;

    private @Nullable Runnable action;

    Event(long atNs, long sequence, @Nullable SimProcess process, @Nullable SimLoop loop, Runnable action) {
        this.atNs = atNs;
        this.sequence = sequence;
        this.process = process;
        this.loop = loop;
        this.action = action;
    }

    long atNs() {
        return atNs;
    }

    /** The action; null after a cancellation. */
    @Nullable
    Runnable action() {
        return action;
    }

    /** Postpones the event, which must not be in the queue. */
    void postponeTo(long laterNs) {
        atNs = Math.max(atNs, laterNs);
    }

    String place() {
        if (loop != null) {
            return loop.name();
        }
        return process == null ? "world" : process.name();
    }

    @Override
    public void cancel() {
        action = null;
    }

    @Override
    public int compareTo(Event other) {
        int byTime = Long.compare(atNs, other.atNs);
        return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
}
