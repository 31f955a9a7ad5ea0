package io.moldau.broker.network;

import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.quota.ConnectionThrottle;
import io.moldau.broker.security.acl.Grants;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection: passes its requests on in their {@link RequestOrder order} and sends the responses in the
 * same order, whichever is completed first. On the connection's loop only.
 *
 * <p>Reading pauses while a quota is exceeded, while a request waits for its turn, while {@link #MAX_UNANSWERED}
 * requests lack a response that the kernel has taken, and while the client does not read its responses. The connection
 * ends after {@code maxIdleMs} without a complete request or a completely sent response, so neither a trickled frame
 * nor an unread response keeps it open. A quota's delay is not idle time: requests may wait unread.
 */
final class ClientConnection implements ConnectionHandler {

    /** Enough to keep a client busy over any distance; each costs little beside its frame, which the budget counts. */
    static final int MAX_UNANSWERED = 128;

    private final Loop loop;
    private final InetSocketAddress peer;
    private final Authenticator authenticator;
    private final Clock clock;
    private final ListenerMetrics metrics;
    private final Consumer<ClientConnection> onEnd;
    private final Runnable onSent = this::sent;
    private final RequestOrder unanswered;
    private final IdleTimeout idle;
    private final HoldTime held;
    private final ConnectionThrottle throttle;

    /** Requests whose responses are given to the connection, and that the kernel has not taken yet. */
    private final Deque<Request> unsent = new ArrayDeque<>();

    private final UnreadResponses unread;
    private final ClientDetails details;

    /** Open from {@link #onOpen} until {@link #onClosed}. */
    private @Nullable Connection connection;

    private volatile boolean closed;
    private volatile boolean peerClosed;

    private @Nullable Grants grants;

    /** What ends with this connection; created for the first entry, because few connections have any. */
    private @Nullable Set<Runnable> dependants;

    /** Whether the connection reads frames; false while a request waits for its turn. */
    private boolean reading = true;

    /** Set when the broker stops: takes no more requests, and answers those that it has. */
    private boolean shuttingDown;

    /** Set once the connection only waits until its last responses are sent. */
    private boolean draining;

    /**
     * @param maxIdleMs how long the connection may be idle; less than 1 for no limit
     * @param onEnd notified when the connection has ended
     */
    ClientConnection(
            Loop loop,
            InetSocketAddress peer,
            Authenticator.Listener listener,
            long maxIdleMs,
            ClientQuotas quotas,
            Consumer<ClientConnection> onEnd) {
        this.loop = loop;
        this.peer = peer;
        this.authenticator = new Authenticator(listener, peer);
        this.throttle = new ConnectionThrottle(quotas, loop, listener.metrics().listener(), this::onUnmuted);
        this.unanswered = new RequestOrder(authenticator, throttle);
        this.clock = listener.clock();
        this.held = new HoldTime(clock);
        this.details = new ClientDetails(clock.wallMs());
        this.idle = new IdleTimeout(loop, clock, maxIdleMs, throttle::isMuted, this::closeNow);
        this.metrics = listener.metrics();
        this.unread = listener.unread();
        this.onEnd = onEnd;
    }

    Loop loop() {
        return loop;
    }

    InetSocketAddress peer() {
        return peer;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    ClientDetails details() {
        return details;
    }

    Grants grants() {
        if (grants == null) {
            grants = new Grants();
        }
        return grants;
    }

    /** See {@link Request#onConnectionEnd}. */
    Runnable onEnd(Runnable task) {
        if (closed) {
            loop.execute(task);
            return () -> {};
        }
        Set<Runnable> tasks = dependants == null ? new LinkedHashSet<>() : dependants;
        dependants = tasks;
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    /** Lets the requests begin that have waited behind one that was undecided. */
    void onDecided() {
        if (unanswered.isHolding()) {
            resume();
        }
    }

    long nowNs() {
        return clock.nanos();
    }

    ListenerMetrics metrics() {
        return metrics;
    }

    boolean isBetweenBrokers() {
        return throttle.isBetweenBrokers();
    }

    /** Whether the connection has ended. Any thread. */
    boolean isClosed() {
        return closed;
    }

    /** Whether the client has closed its end, so that the connection lives only for its last batches. Any thread. */
    boolean isPeerClosed() {
        return peerClosed;
    }

    @Override
    public void onPeerClosed() {
        peerClosed = true;
    }

    /** Whether a response can still be sent. */
    boolean isOpen() {
        return connection != null;
    }

    @Override
    public void onOpen(Connection opened) {
        connection = opened;
        idle.start();
        authenticator.onOpen(opened, this::updateReading);
        if (shuttingDown) {
            closeNow();
        }
    }

    @Override
    public void onHandshake(@Nullable X500Principal subject, SSLSession session) {
        authenticator.onHandshake(subject, session);
    }

    @Override
    public void onFrame(ByteBuf frame) {
        idle.restart();
        held.restart();
        if (authenticator.takes(frame)) {
            updateReading();
            return;
        }
        WireReader reader = new WireReader(frame);
        RequestHeader header;
        try {
            header = RequestHeader.read(reader);
        } catch (InvalidFrameException e) {
            discard(frame);
            close("malformed request header: " + e.getMessage());
            return;
        }
        if (draining || shuttingDown) {
            discard(frame);
            return;
        }
        unanswered.add(new Request(this, header, reader, frame));
        updateReading();
    }

    private void discard(ByteBuf frame) {
        int bytes = frame.readableBytes();
        frame.release();
        frameReleased(bytes);
    }

    void frameReleased(int bytes) {
        authenticator.budget().release(bytes);
    }

    /**
     * The outcome that answers {@code request}; {@link Outcome.Silence} when the client has disconnected.
     *
     * @throws RuntimeException if the response cannot be written
     */
    Outcome encode(Request request, ApiMessage response, int version) {
        if (connection == null) {
            return Outcome.Silence.SILENCE;
        }
        metrics.of(response.apiKey()).countErrors(response);
        return Outcome.Response.of(request, response, version, connection.allocator());
    }

    /** Notes how a request ended; takes effect in the order of the requests. */
    void complete(Request request, Outcome outcome) {
        if (request.outcome() != null) {
            outcome.dispose();
            throw new IllegalStateException(request + " completed twice");
        }
        request.complete(outcome);
        request.releaseFrame();
        if (connection == null) {
            outcome.dispose();
            return;
        }
        while (!draining) {
            Request settled = unanswered.nextCompleted();
            if (settled == null) {
                break;
            }
            apply(settled);
        }
        resume();
        closeIfAnswered();
    }

    /**
     * Takes requests again after a pause, in a task of its own: the code that sends a response may be in the middle of
     * a change to what the next request changes as well.
     */
    private void resume() {
        if (reading) {
            updateReading();
        } else {
            loop.execute(() -> {
                unanswered.beginNext();
                if (!unanswered.isHolding()) {
                    held.restart();
                }
                updateReading();
            });
        }
    }

    private void onUnmuted() {
        idle.restart();
        resume();
    }

    /** Closes the connection if no request waits for its answer, and nothing has happened for this long. */
    void closeIfIdle(long idleMs) {
        if (connection != null && unanswered.size() == 0 && idle.idleMs() >= idleMs) {
            closeNow();
        }
    }

    private void closeIfAnswered() {
        if (shuttingDown && unanswered.size() == 0) {
            drain();
        }
    }

    private void apply(Request settled) {
        settled.sending();
        if (settled.outcome() instanceof Outcome.Response response && connection != null) {
            unsent.add(settled);
            unread.add(settled, response, this);
            connection.send(response.parts(), onSent);
        } else {
            settled.sent();
            if (settled.outcome() instanceof Outcome.Disconnect disconnect) {
                close(disconnect.reason());
            }
        }
    }

    private void sent() {
        idle.restart();
        unread.remove(unsent.element());
        unsent.remove().sent();
        if (draining) {
            closeWhenDrained();
        } else {
            resume();
        }
    }

    /** Closes the connection once earlier responses are sent; nothing more is read or answered. */
    private void close(String reason) {
        if (!draining) {
            authenticator.logClosing(reason);
            drain();
        }
    }

    private void drain() {
        draining = true;
        unanswered.dropQueued();
        updateReading();
        closeWhenDrained();
    }

    private void closeWhenDrained() {
        if (unsent.isEmpty()) {
            closeNow();
        }
    }

    private void closeNow() {
        if (connection != null) {
            connection.close();
        }
    }

    @Override
    public void onWritable() {
        resume();
    }

    private void updateReading() {
        if (connection != null) {
            if (throttle.isMuted() || unanswered.hasProduced()) {
                connection.allowHalfClosure();
            }
            reading = !draining
                    && !shuttingDown
                    && !throttle.isMuted()
                    && !unanswered.isHolding()
                    && unanswered.size() + unsent.size() < MAX_UNANSWERED
                    && authenticator.acceptsFrame(unanswered.size() + unsent.size())
                    && connection.isWritable();
            // May deliver frames before it returns, which may change this connection's state.
            connection.setReading(reading);
        }
    }

    /**
     * Closes the connection if a request of it holds memory for too long without being handled: one that is still
     * arriving, or a large one behind a slow one. To be called while memory is short: a few such clients could hold all
     * of it.
     */
    void checkMemory() {
        boolean holds = connection != null && (connection.isReceiving() || unanswered.isHoldingLarge());
        if (held.isTooLong(holds)) {
            authenticator.close("its request holds memory that other connections need");
        }
    }

    /**
     * Takes no more requests, as the broker stops, and closes when those under way are answered: an appended batch is
     * acknowledged, so its producer need not send it again to a broker that may not recognise it.
     *
     * @param limitMs when to close in any case
     */
    void shutDown(long limitMs) {
        if (shuttingDown) {
            return;
        }
        shuttingDown = true;
        if (connection != null) {
            updateReading();
            loop.schedule(limitMs, this::closeNow);
            closeIfAnswered();
        }
    }

    @Override
    public void onClosed(@Nullable Throwable cause) {
        connection = null;
        closed = true;
        idle.cancel();
        throttle.cancel();
        authenticator.onClosed(cause);
        unsent.forEach(unread::remove);
        unanswered.clear().forEach(Request::abandon);
        if (dependants != null) {
            dependants.forEach(loop::execute);
        }
        onEnd.accept(this);
    }
}
