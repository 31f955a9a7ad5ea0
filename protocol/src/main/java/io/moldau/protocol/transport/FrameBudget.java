package io.moldau.protocol.transport;

import io.moldau.protocol.runtime.Loop;

/**
 * Limits the memory of received frames over all connections that share the budget. A connection calls {@link #admits}
 * before it starts a frame, and stops reading if the result is false. It {@link #reserve reserves} bytes as they
 * arrive, not by the size that the peer claims. The receiver of a frame {@link #release releases} its size.
 *
 * <p>A frame that has started must be able to finish, or unfinished frames could occupy all the memory forever: so
 * reservations may exceed the admission limit, up to a hard limit at which the connection is closed. Both limits may
 * depend on the size of the frame, so that large frames do not block small ones. Safe from any thread.
 */
public interface FrameBudget {

    /** No limit. */
    FrameBudget UNLIMITED = new FrameBudget() {
        @Override
        public boolean admits(int frameBytes) {
            return true;
        }

        @Override
        public void whenAdmitting(Loop loop, Runnable resume) {
            loop.execute(resume);
        }

        @Override
        public boolean reserve(int frameBytes, int bytes) {
            return true;
        }

        @Override
        public void release(int bytes) {}
    };

    /** Whether a new frame of this size may start. */
    boolean admits(int frameBytes);

    /** Runs {@code resume} on {@code loop}, once, as soon as new frames of any size may start. */
    void whenAdmitting(Loop loop, Runnable resume);

    /** Reserves {@code bytes} for a frame of {@code frameBytes}; false, without a reservation, at the hard limit. */
    boolean reserve(int frameBytes, int bytes);

    /** Releases reserved bytes. */
    void release(int bytes);
}
