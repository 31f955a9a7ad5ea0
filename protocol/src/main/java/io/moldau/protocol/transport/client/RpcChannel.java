package io.moldau.protocol.transport.client;

import io.moldau.config.HostPort;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.Parts;
import io.moldau.protocol.transport.client.InFlightCalls.InFlight;
import io.moldau.protocol.transport.client.RpcFailure.Kind;
import io.moldau.protocol.wire.InvalidFrameException;
import io.moldau.protocol.wire.UnsupportedFieldException;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to one broker for calls: opened once, closed once, on one loop. It is ready after its {@link
 * Negotiation}, matches responses to calls, and closes itself when a response is late: responses arrive in the
 * order of the requests, so all later calls would be late as well.
 *
 * <p>Every accepted call ends with exactly one callback. {@link Listener#onEnd} is called last, after the callbacks of
 * the calls that fail with the connection.
 */
public final class RpcChannel {

    /** Receives the events of the channel, on its loop. */
    public interface Listener {

        /** The channel accepts calls. */
        void onReady();

        /** A call ended or the connection is writable again, so {@link RpcChannel#canSend} may have become true. */
        default void onCapacity() {}

        /**
         * The connection ended or could not be opened; called once.
         *
         * @param cause null after {@link RpcChannel#close} and after an orderly close by the broker
         */
        void onEnd(@Nullable Throwable cause);
    }

    private static final Logger LOG = LoggerFactory.getLogger(RpcChannel.class);

    private final String broker;
    private final RpcOptions options;
    private final Loop loop;
    private final Listener listener;
    private final Clock clock;
    private final CallMetrics metrics;
    private final Events events = new Events();
    private final Negotiation negotiation;
    private final InFlightCalls inFlight;

    /** Calls without a response that the kernel has not taken yet. */
    private final Deque<Call<?>> unsentOneWay = new ArrayDeque<>();

    private State state = new Dialing();
    private int nextCorrelationId;

    /** The state of a channel. */
    private sealed interface State {}

    private record Dialing() implements State {}

    private sealed interface Open extends State {
        Connection connection();
    }

    private record Negotiating(Connection connection) implements Open {}

    private record Ready(Connection connection, PeerVersions versions) implements Open {}

    /** @param begun false while calls are in flight, behind which the authentication might time out */
    private record Reauthenticating(Connection connection, boolean begun) implements Open {}

    private record Ended() implements State {}

    private RpcChannel(Dialer dialer, HostPort broker, Listener listener) {
        this.broker = broker.toString();
        this.options = dialer.options();
        this.loop = dialer.loop();
        this.listener = listener;
        this.clock = dialer.clock();
        this.metrics = dialer.calls();
        this.negotiation = new Negotiation(dialer, broker.host(), events);
        this.inFlight = new InFlightCalls(dialer.clock(), loop, this::onTimeout);
    }

    /** Starts to open a connection; on the dialer's loop. */
    public static RpcChannel open(Dialer dialer, HostPort broker, Listener listener) {
        Loop loop = dialer.loop();
        loop.assertOnLoop();
        RpcChannel channel = new RpcChannel(dialer, broker, listener);
        RpcOptions options = dialer.options();
        dialer.transport()
                .dial(
                        broker.host(),
                        broker.port(),
                        options.dialTimeoutMs(),
                        loop,
                        options.connection().with(options.security().tls()),
                        channel.events);
        return channel;
    }

    /** Whether the connection is open and the broker's versions are known. */
    boolean isReady() {
        return state instanceof Ready || state instanceof Reauthenticating;
    }

    /** Whether {@link #send} accepts a call now. */
    public boolean canSend() {
        return state instanceof Ready ready
                && inFlight() < options.maxInFlight()
                && ready.connection().isWritable();
    }

    /** The number of calls in flight. */
    public int inFlight() {
        return inFlight.size() + unsentOneWay.size();
    }

    /** Sends a call. Only while {@link #canSend}. */
    public void send(Call<?> call) {
        loop.assertOnLoop();
        if (!canSend() || !(state instanceof Ready ready)) {
            throw new IllegalStateException("the channel to " + broker + " accepts no call now");
        }
        int version = ready.versions().highestCommon(call.api(), call.minVersion(), call.highestUsable());
        if (version == PeerVersions.NONE) {
            String message = broker + " knows " + call.api().apiName() + " "
                    + ready.versions().describe(call.api()) + ", but " + call.minVersion() + " to "
                    + call.highestUsable() + " is needed";
            loop.execute(() -> call.fail(new RpcFailure(Kind.UNSUPPORTED_VERSION, message)));
            return;
        }
        try {
            transmit(ready.connection(), call, version);
        } catch (UnsupportedFieldException | IllegalArgumentException e) {
            // The value comes from the caller's user: it concerns this call alone.
            String message = "cannot write " + call.api().apiName() + " " + version + " for " + broker;
            RpcFailure failure = e instanceof UnsupportedFieldException
                    ? new RpcFailure(Kind.INVALID_REQUEST, message, e)
                    : new RpcFailure(Kind.INVALID_REQUEST, String.valueOf(e.getMessage()));
            loop.execute(() -> call.fail(failure));
        }
    }

    private void transmit(Connection connection, Call<?> call, int version) {
        int correlationId = nextCorrelationId++;
        RequestHeader header = new RequestHeader(call.api(), (short) version, correlationId, options.clientId());
        List<ReferenceCounted> parts =
                Frames.request(connection.allocator(), header, call.request().apply(version));
        metrics.requested((int) Parts.sizeInBytes(parts));
        if (call.expectsResponse()) {
            inFlight.add(correlationId, call, version);
            connection.send(parts, null);
        } else {
            unsentOneWay.add(call);
            connection.send(parts, this::oneWaySent);
        }
    }

    private void oneWaySent() {
        unsentOneWay.remove().callback().onSent();
        reportRoom();
    }

    /** A callback may have closed the channel; the listener receives no event after {@link Listener#onEnd}. */
    private void reportRoom() {
        if (state instanceof Reauthenticating waiting && !waiting.begun() && inFlight.size() == 0) {
            state = new Reauthenticating(waiting.connection(), true);
            negotiation.authenticate();
        } else if (!(state instanceof Ended)) {
            listener.onCapacity();
        }
    }

    /** Closes the connection; calls in flight fail before this returns. */
    public void close() {
        loop.assertOnLoop();
        end(null, Kind.DISCONNECTED);
    }

    private void onTimeout() {
        LOG.info("closing the connection to {}: no response in time", broker);
        end(null, Kind.DISCONNECTED);
    }

    /** Fails the calls in flight: with TIMEOUT after their deadline, otherwise with {@code kind}. */
    private void end(@Nullable Throwable cause, Kind kind) {
        State before = state;
        if (before instanceof Ended) {
            return;
        }
        state = new Ended();
        negotiation.close();
        if (before instanceof Open open) {
            metrics.closed();
            open.connection().close();
        }
        inFlight.drainTo(call -> fail(call.call(), inFlight.isLate(call) ? Kind.TIMEOUT : kind, cause));
        for (Call<?> call = unsentOneWay.poll(); call != null; call = unsentOneWay.poll()) {
            fail(call, kind, cause);
        }
        listener.onEnd(cause);
    }

    private void fail(Call<?> call, Kind kind, @Nullable Throwable cause) {
        String what = switch (kind) {
            case TIMEOUT -> "no response in " + call.timeoutMs() + " ms from ";
            case MALFORMED_RESPONSE -> "malformed response of ";
            default -> "lost the connection to ";
        };
        call.fail(new RpcFailure(kind, what + broker + " during " + call.api().apiName(), cause));
    }

    /** Receives the events of the connection and of its negotiation. */
    private final class Events implements ConnectionHandler, Negotiation.Channel {

        @Override
        public void onOpen(Connection connection) {
            if (state instanceof Ended) {
                connection.close();
                return;
            }
            metrics.opened();
            state = new Negotiating(connection);
            negotiation.begin();
        }

        @Override
        public void transmit(Call<?> call, int version) {
            RpcChannel.this.transmit(((Open) state).connection(), call, version);
        }

        @Override
        public void onNegotiated(PeerVersions versions) {
            Open before = (Open) state;
            state = new Ready(before.connection(), versions);
            if (before instanceof Negotiating) {
                listener.onReady();
            } else {
                listener.onCapacity();
            }
        }

        @Override
        public void onSessionEnding() {
            state = new Reauthenticating(((Open) state).connection(), false);
            reportRoom();
        }

        @Override
        public void onFailed(Throwable cause) {
            end(cause, Kind.DISCONNECTED);
        }

        @Override
        public void onFrame(ByteBuf frame) {
            try {
                if (!(state instanceof Ended)) {
                    receive(frame);
                    reportRoom();
                }
            } catch (InvalidFrameException e) {
                LOG.warn("closing the connection to {}: {}", broker, e.getMessage());
                end(e, Kind.MALFORMED_RESPONSE);
            } finally {
                frame.release();
            }
        }

        private void receive(ByteBuf frame) {
            InFlight next = inFlight.peek();
            int bytes = frame.readableBytes();
            WireReader in = new WireReader(frame);
            if (next == null) {
                throw new InvalidFrameException("a response without a request");
            }
            ApiKey api = next.call().api();
            int correlationId = ResponseHeader.read(in, api, next.version()).correlationId();
            if (correlationId != next.correlationId()) {
                throw new InvalidFrameException("response " + correlationId + " instead of " + next.correlationId());
            }
            int version =
                    api == ApiKey.API_VERSIONS ? Negotiation.responseVersion(frame, next.version()) : next.version();
            ApiMessage response = Messages.readResponse(api, in, version);
            inFlight.remove();
            inFlight.onThrottled(response.throttleTimeMs());
            metrics.responded(response, bytes, clock.nanos() - next.sentNs());
            ContainedLoop.contain(() -> next.call().answer(response, version), failure -> refuse(next.call(), failure));
        }

        /** The caller may fail on a broker's response: that must not end the process. */
        private void refuse(Call<?> call, RuntimeException failure) {
            loop.onContained(
                    "handling the response of " + broker + " to " + call.api().apiName(), failure);
            fail(call, Kind.MALFORMED_RESPONSE, failure);
            throw new InvalidFrameException("a response that the caller cannot handle");
        }

        @Override
        public void onWritable() {
            reportRoom();
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
            end(cause, Kind.DISCONNECTED);
        }
    }
}
