package io.moldau.protocol.transport.client;

import io.moldau.config.HostPort;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.AuthenticationException;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to one broker that reconnects whenever it ends, until {@link #close}. On the dialer's loop only.
 *
 * <p>The backoff grows with the failures in a row. The end of a stable connection is not a failure: the next attempt
 * may follow at once, and if the broker refuses it, its process has ended.
 */
public final class ReconnectingChannel {

    /** Receives the events of the channel, on its loop; none after {@link #close}. */
    public interface Listener {

        /** The channel is connected, for the first time or again, and accepts calls. */
        void onReady();

        /** A call ended or the connection is writable again, so {@link #canSend} may have become true. */
        default void onCapacity() {}

        /**
         * The broker could not be reached; another attempt follows.
         *
         * @param cause a {@link io.moldau.protocol.transport.ConnectionRefusedException} if no process listens there
         */
        default void onUnreachable(@Nullable Throwable cause) {}

        /** Whether to reconnect, when the connection has ended and the backoff is over. */
        default boolean needsConnection() {
            return true;
        }
    }

    /**
     * A connection that ends sooner counts as a failure, so that the client does not reconnect in a loop to a broker
     * that closes every connection.
     */
    private static final long STABLE_MS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(ReconnectingChannel.class);

    private final String broker;
    private final Supplier<@Nullable HostPort> address;
    private final Dialer dialer;
    private final IntToLongFunction backoffMs;
    private final Listener listener;
    private @Nullable RpcChannel channel;
    private Loop.@Nullable Timer retry;
    private boolean connected;
    private long connectedSinceMs;

    /** Failures in a row. */
    private int failures;

    /** Whether the last connection has failed its authentication. */
    private boolean isRefused;

    private boolean closed;

    /**
     * Opens no connection.
     *
     * @param broker names the broker in log lines
     * @param address called before each attempt; null, which counts as a failure, while the address is unknown
     * @param backoffMs the wait before the next attempt, by the number of failures in a row, which may be 0
     */
    public ReconnectingChannel(
            String broker,
            Supplier<@Nullable HostPort> address,
            Dialer dialer,
            IntToLongFunction backoffMs,
            Listener listener) {
        this.broker = broker;
        this.address = address;
        this.dialer = dialer;
        this.backoffMs = backoffMs;
        this.listener = listener;
    }

    /** Connects, unless the channel is connected or connecting, or waits for its backoff. */
    public void open() {
        dialer.loop().assertOnLoop();
        if (channel == null && retry == null && !closed) {
            dial();
        }
    }

    private void dial() {
        HostPort to = address.get();
        if (to == null) {
            LOG.debug("the address of {} is not known", broker);
            failures++;
            retryLater();
        } else {
            channel = RpcChannel.open(dialer, to, new Events());
        }
    }

    private void retryLater() {
        retry = dialer.loop().schedule(backoffMs.applyAsLong(failures), () -> {
            retry = null;
            if (listener.needsConnection()) {
                dial();
            }
        });
    }

    /** Whether the channel is connected; it may have too many calls in flight to accept another. */
    boolean isReady() {
        return channel != null && channel.isReady();
    }

    /** Whether the connection has ended and the next attempt waits for its backoff. */
    boolean isBackingOff() {
        return retry != null || (connected && !isReady());
    }

    /** The number of calls in flight. */
    int inFlight() {
        return channel == null ? 0 : channel.inFlight();
    }

    /** Whether {@link #send} accepts a call now. */
    public boolean canSend() {
        return channel != null && channel.canSend();
    }

    /** Sends a call. Only while {@link #canSend}. */
    public void send(Call<?> call) {
        if (channel == null) {
            throw new IllegalStateException("not connected to " + broker);
        }
        channel.send(call);
    }

    /** Closes the current connection; its calls fail. This does not count as a failure. */
    public void disconnect() {
        if (channel == null) {
            return;
        }
        channel.close();
        if (retry != null) {
            retry.cancel();
            failures = 0;
            retryLater();
        }
    }

    /** Closes the channel permanently; calls in flight fail before this returns. */
    public void close() {
        closed = true;
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        if (channel != null) {
            channel.close();
        }
    }

    /** Receives the events of each connection. */
    private final class Events implements RpcChannel.Listener {

        @Override
        public void onReady() {
            LOG.debug("connected to {}", broker);
            connected = true;
            connectedSinceMs = dialer.clock().monotonicMs();
            listener.onReady();
        }

        @Override
        public void onCapacity() {
            listener.onCapacity();
        }

        @Override
        public void onEnd(@Nullable Throwable cause) {
            boolean wasConnected = connected;
            connected = false;
            channel = null;
            if (closed) {
                return;
            }
            boolean wasStable = wasConnected && dialer.clock().monotonicMs() - connectedSinceMs >= STABLE_MS;
            failures = wasStable ? 0 : failures + 1;
            boolean wasRefused = isRefused;
            isRefused = cause instanceof AuthenticationException;
            String reason = cause == null ? "closed" : cause.getMessage();
            if (wasConnected) {
                LOG.debug("lost the connection to {}: {}", broker, reason);
            } else if (isRefused && !wasRefused) {
                LOG.warn("cannot authenticate with {}: {}", broker, reason);
            } else if (failures == 1) {
                LOG.info("cannot connect to {}: {}", broker, reason);
            } else {
                LOG.debug("still cannot connect to {}: {}", broker, reason);
            }
            retryLater();
            if (!wasConnected) {
                listener.onUnreachable(cause);
            }
        }
    }
}
