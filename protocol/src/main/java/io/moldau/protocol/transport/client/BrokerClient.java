package io.moldau.protocol.transport.client;

import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.transport.client.RpcFailure.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to one broker over a connection that it opens for the first call and closes when idle. Calls wait here
 * until the connection accepts them; if it cannot be opened they fail, so that the caller can use another broker. On
 * the dialer's loop only.
 */
public final class BrokerClient {

    /** Callers limit their own calls to far fewer: a higher number is a caller's defect, which the refusal shows. */
    static final int MAX_WAITING = 10_000;

    private static final long IDLE_RECHECK_MS = 1_000;

    private final HostPort address;
    private final Dialer dialer;
    private final long maxIdleMs;
    private final ReconnectingChannel connection;
    private final Deque<Call<?>> waiting = new ArrayDeque<>();
    private Loop.Timer idleCheck = () -> {};
    private Consumer<String> onRefused = reason -> {};
    private long lastCallMs;
    private boolean closed;

    /**
     * Opens no connection.
     *
     * @param maxIdleMs time after which an idle connection is closed; 0 for never
     */
    public BrokerClient(HostPort address, Dialer dialer, Backoff backoff, long maxIdleMs) {
        this.address = address;
        this.dialer = dialer;
        this.maxIdleMs = maxIdleMs;
        // The next attempt waits even after a stable connection: this broker may be down, and others are available
        // sooner.
        this.connection = new ReconnectingChannel(
                address.toString(),
                () -> address,
                dialer,
                failures -> backoff.delayMs(Math.max(1, failures)),
                new Events());
    }

    /** Passes the reason for each failed authentication to {@code listener}. */
    void onAuthenticationFailure(Consumer<String> listener) {
        onRefused = listener;
    }

    /** The address it connects to. */
    public HostPort address() {
        return address;
    }

    /** Whether the connection is open. */
    boolean isReady() {
        return connection.isReady();
    }

    /** Whether the connection is down and the next attempt waits for its backoff. */
    boolean isBackingOff() {
        return connection.isBackingOff();
    }

    /** Calls that are in flight or waiting. */
    int load() {
        return waiting.size() + connection.inFlight();
    }

    /** Sends a call as soon as the connection accepts it. */
    public void send(Call<?> call) {
        if (closed) {
            refuse(call, Kind.NO_BROKER, "the client is closed");
        } else if (waiting.size() >= MAX_WAITING) {
            refuse(call, Kind.OVERLOADED, waiting.size() + " calls wait for " + this);
        } else {
            waiting.add(call);
            connection.open();
            sendWaiting();
        }
    }

    private void refuse(Call<?> call, Kind kind, String message) {
        dialer.loop().execute(() -> call.fail(new RpcFailure(kind, message)));
    }

    private void sendWaiting() {
        while (!waiting.isEmpty() && connection.canSend()) {
            lastCallMs = dialer.clock().monotonicMs();
            connection.send(waiting.remove());
        }
    }

    /**
     * Closes the connection a little earlier than the broker would, so that no call is sent while the broker closes it.
     */
    private void closeIfIdle() {
        long leftMs = lastCallMs + maxIdleMs - dialer.clock().monotonicMs();
        if (leftMs <= 0 && load() == 0) {
            connection.disconnect();
        } else {
            idleCheck = dialer.loop().schedule(Math.max(leftMs, IDLE_RECHECK_MS), this::closeIfIdle);
        }
    }

    private void failWaiting(String message, @Nullable Throwable cause) {
        Deque<Call<?>> failed = new ArrayDeque<>(waiting);
        waiting.clear();
        failed.forEach(call -> call.fail(new RpcFailure(Kind.DISCONNECTED, message, cause)));
    }

    /** Closes the connection if no calls are in flight or waiting; a later call opens it again. */
    void disconnectWhenIdle() {
        dialer.loop().execute(() -> {
            if (load() == 0) {
                connection.disconnect();
            }
        });
    }

    /** Closes the connection; calls that are in flight or waiting fail. */
    public void close() {
        closed = true;
        idleCheck.cancel();
        connection.close();
        failWaiting("the client was closed", null);
    }

    @Override
    public String toString() {
        return address.toString();
    }

    private final class Events implements ReconnectingChannel.Listener {

        @Override
        public void onReady() {
            lastCallMs = dialer.clock().monotonicMs();
            if (maxIdleMs > 0) {
                idleCheck.cancel();
                idleCheck = dialer.loop().schedule(maxIdleMs, BrokerClient.this::closeIfIdle);
            }
            sendWaiting();
        }

        @Override
        public void onCapacity() {
            sendWaiting();
        }

        @Override
        public void onUnreachable(@Nullable Throwable cause) {
            if (cause instanceof AuthenticationException) {
                String message = "cannot authenticate with " + address;
                onRefused.accept(message + ": " + cause.getMessage());
                failWaiting(message, cause);
            } else {
                failWaiting(
                        cause == null ? address + " does not answer the first request" : "cannot reach " + address,
                        cause);
            }
        }

        @Override
        public boolean needsConnection() {
            return !waiting.isEmpty();
        }
    }
}
