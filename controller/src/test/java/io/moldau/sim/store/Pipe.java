package io.moldau.sim.store;

import io.moldau.sim.runtime.Timeline;
import java.util.ArrayDeque;

/**
 * One direction of a connection. Messages arrive in their order, each after a delay; while the link is cut they wait,
 * as with TCP. On a steady timeline a message arrives at once.
 */
final class Pipe {

    private static final int DELAY_MICROS = 2_000;
    private static final int LONG_DELAY_MICROS = 100_000;
    private static final int ONE_LONG_DELAY_IN = 40;
    private static final int GAP_MICROS = 100;

    private record Message(String label, Runnable arrival) {}

    private final Timeline timeline;
    private final ArrayDeque<Message> inFlight = new ArrayDeque<>();
    private boolean blocked;
    private boolean closed;

    /**
     * Whether the arrival of the first message in flight is scheduled; only the first one ever is, so that no message
     * overtakes it.
     */
    private boolean moving;

    Pipe(Timeline timeline, boolean blocked) {
        this.timeline = timeline;
        this.blocked = blocked;
    }

    void send(String label, Runnable arrival) {
        if (!closed && timeline.isSteady() && !blocked && inFlight.isEmpty()) {
            arrival.run();
        } else if (!closed) {
            inFlight.add(new Message(label, arrival));
            move(delayMicros());
        }
    }

    void setBlocked(boolean cut) {
        blocked = cut;
        move(delayMicros());
    }

    /** Accepts no further messages. A random prefix of the messages in flight still arrives. */
    void close() {
        closed = true;
        int arriving = timeline.chance().nextInt(inFlight.size() + 1);
        while (inFlight.size() > arriving) {
            inFlight.removeLast();
        }
    }

    /** Accepts no further messages, and drops those in flight. */
    void drop() {
        closed = true;
        inFlight.clear();
    }

    private void move(long delayMicros) {
        Message first = inFlight.peek();
        if (!moving && !blocked && first != null) {
            moving = true;
            timeline.afterMicros(delayMicros, first.label, this::arrive);
        }
    }

    private void arrive() {
        moving = false;
        Message first = blocked ? null : inFlight.poll();
        if (first != null) {
            first.arrival.run();
        }
        move(1 + timeline.chance().nextInt(GAP_MICROS)); // the next message was in flight for as long
    }

    private int delayMicros() {
        boolean isLong = timeline.chance().nextInt(ONE_LONG_DELAY_IN) == 0;
        return 1 + timeline.chance().nextInt(isLong ? LONG_DELAY_MICROS : DELAY_MICROS);
    }
}
