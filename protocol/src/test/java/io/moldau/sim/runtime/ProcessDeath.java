package io.moldau.sim.runtime;

/**
 * Unwinds the stack of a process that dies in the middle of a task: its earlier steps have taken effect, and no further
 * one does. An error and not an exception, as no code may handle it.
 */
public final class ProcessDeath extends Error {

    private static final long serialVersionUID = 1L;

    public ProcessDeath(String where) {
        super(where);
    }
}
