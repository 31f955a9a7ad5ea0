package io.moldau.broker.share;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.broker.log.Assert;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stores the state of a {@link Window} whenever it has changed, and tells those that wait for it. A write that fails may
 * have taken effect all the same, so it is repeated rather than undone. Owned by the partition's loop.
 */
final class StateWriter {
    private static final long RETRY_MS = 200;

    /** Further changes wait, and share a write. */
    private static final int MAX_IN_FLIGHT = 16;

    private record Waiter(long write, Consumer<ErrorCode> done) {}

    private final SharePartitionKey key;
    private final int leaderEpoch;
    private final Supplier<ShareState> state;
    private final Window window;
    private final SharePorts ports;
    private final Consumer<ErrorCode> onAnswer;

    /** In the order of their writes; bounded by the unanswered requests that connections may have. */
    private final Queue<Waiter> waiters = new ArrayDeque<>();

    private int inFlight;
    private boolean planned;
    private boolean failing;
    private boolean closed;

    /** @param onAnswer receives NONE after each answer of the store, or an error after which no write succeeds */
    StateWriter(
            SharePartitionKey key,
            int leaderEpoch,
            Supplier<ShareState> state,
            Window window,
            SharePorts ports,
            Consumer<ErrorCode> onAnswer) {
        this.key = key;
        this.leaderEpoch = leaderEpoch;
        this.state = state;
        this.window = window;
        this.ports = ports;
        this.onAnswer = onAnswer;
    }

    boolean isFailing() {
        return failing;
    }

    boolean isIdle() {
        return inFlight == 0 && !window.needsWrite();
    }

    /** @param write one that is stored, or the next one */
    void await(long write, Consumer<ErrorCode> done) {
        if (write <= window.stored()) {
            done.accept(ErrorCode.NONE);
        } else {
            waiters.add(new Waiter(write, done));
        }
    }

    /** Writes in a later task, which takes the changes of the tasks before it along. */
    void plan() {
        if (window.needsWrite() && !planned && inFlight < MAX_IN_FLIGHT) {
            planned = true;
            if (failing) {
                ports.loop().schedule(RETRY_MS, this::write);
            } else {
                ports.loop().execute(this::write);
            }
        }
    }

    private void write() {
        planned = false;
        if (!closed) {
            long sequence = window.beginWrite();
            inFlight++;
            Assert.atMost(inFlight, MAX_IN_FLIGHT, key, "the unanswered writes are bounded");
            ports.count(ShareCount.WRITES, 1);
            ports.store().write(key, leaderEpoch, sequence, state.get(), error -> onWritten(sequence, error));
        }
    }

    private void onWritten(long sequence, ErrorCode error) {
        inFlight--;
        ports.count(ShareCount.FAILED_WRITES, error == ErrorCode.NONE ? 0 : 1);
        if (closed) {
            return;
        } else if (error == ErrorCode.FENCED_LEADER_EPOCH
                || error == ErrorCode.FENCED_STATE_EPOCH
                || error == ErrorCode.GROUP_ID_NOT_FOUND) {
            onAnswer.accept(error);
            return;
        } else if (error == ErrorCode.NONE) {
            failing = false;
            window.onStored(sequence);
        } else if (sequence > window.stored()) {
            failing = true;
            window.demandWrite();
        }
        answer(sequence, error);
        onAnswer.accept(ErrorCode.NONE);
    }

    void close(ErrorCode error) {
        closed = true;
        answer(Long.MAX_VALUE, error);
    }

    private void answer(long sequence, ErrorCode error) {
        while (!waiters.isEmpty() && waiters.element().write() <= sequence) {
            waiters.remove().done().accept(error);
        }
    }
}
