package io.moldau.protocol.security;

/**
 * An object of a plug-in that the broker keeps for other plug-ins. It equals only itself, and none of its methods runs
 * the plug-in's code, so a loop may compare and print it. Any thread.
 */
public final class Opaque {
    private final Object value;

    /** Keeps the object without calling it. */
    public Opaque(Object value) {
        this.value = value;
    }

    /** The plug-in's object, whose methods no loop calls. */
    public Object value() {
        return value;
    }

    @Override
    public String toString() {
        return value.getClass().getName();
    }
}
