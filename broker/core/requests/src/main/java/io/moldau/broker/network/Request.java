package io.moldau.broker.network;

import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.broker.quota.ConnectionThrottle;
import io.moldau.broker.quota.RequestQuotas;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.broker.security.acl.Grants;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.BrokenStateException;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.transport.Parts;
import io.moldau.protocol.wire.WireReader;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request that the broker handles: its header, its body, and the place of its response among those of its
 * connection. Any thread may read the header and may complete the request, once ({@link #respond}, {@link
 * #respondNothing}, {@link #disconnect}); the rest belongs to the connection's loop.
 *
 * <p>The request holds its frame, and the frame's share of the request memory, until it completes, or until {@link
 * #releaseFrame} when no slice of the body is needed any more. If the client disconnects first, the response is
 * dropped.
 *
 * <p>A task that fails affects its request alone if it runs on {@link #loop}, or on another loop through {@link #on}:
 * an {@link ApiException} becomes the response, and any other exception is a defect, which is logged, counted and
 * answered with UNKNOWN_SERVER_ERROR.
 */
public final class Request {

    /** The logger that has a line for each answered request at DEBUG, under Kafka's name. */
    public static final String LOGGER = "kafka.request.logger";

    private static final Logger COMPLETED = LoggerFactory.getLogger(LOGGER);

    /** How long the requests of a connection that ends may wait for their answers. */
    private static final long MAX_ANSWER_MS = 30_000;

    /** How many turns of its loop a connection gets to report an end that has arrived right behind a request. */
    private static final int TURNS_TO_SEE_END = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Request.class);

    private final ClientConnection connection;
    private final Loop loop;
    private final RequestHeader header;
    private final WireReader body;
    private final int frameBytes;

    private RequestQuotas quotas = RequestQuotas.NONE;

    /** A second metric name for this request, such as FetchFollower, or null. */
    private @Nullable String variant;

    private @Nullable Access access;
    private boolean isUndecided;
    private @Nullable ByteBuf frame;
    private @Nullable Outcome outcome;
    private @Nullable Runnable whenAbandoned;
    private volatile boolean abandoned;

    /** Turns an error into a response, or null if the API has none for it; set when the body has been read. */
    private Function<ApiException, @Nullable ApiMessage> failure = error -> null;

    /** When each stage was reached, in nanoseconds of the broker's clock; 0 until then. */
    private final long arrivedNs;

    private long begunNs;
    private long parkedNs;
    private long completedNs;
    private long sendingNs;

    Request(ClientConnection connection, RequestHeader header, WireReader body, ByteBuf frame) {
        this.connection = connection;
        this.loop = on(connection.loop());
        this.header = header;
        this.body = body;
        this.frame = frame;
        this.frameBytes = frame.readableBytes();
        arrivedNs = connection.nowNs();
    }

    /** The header. */
    public RequestHeader header() {
        return header;
    }

    /** The bytes after the header, to be read once; slices are valid as long as the frame is held. */
    public WireReader body() {
        return body;
    }

    /** The size of the frame. */
    public int frameBytes() {
        return frameBytes;
    }

    /** The loop of the connection. A task that fails on it fails the request. */
    public Loop loop() {
        return loop;
    }

    /** Another loop, for tasks of this request: a task that fails on it fails the request. */
    public Loop on(Loop other) {
        return new ContainedLoop(other, this::fail);
    }

    /**
     * Sets how errors are answered; to be called before anything that may fail. On the connection's loop.
     *
     * @param response makes the response for an error, or null, which closes the connection
     */
    public void answerErrorsWith(Function<ApiException, @Nullable ApiMessage> response) {
        failure = response;
    }

    /** The address of the client. */
    public InetSocketAddress peer() {
        return connection.peer();
    }

    /** Who the client is; {@link Identity#ANONYMOUS} if it has not authenticated. */
    public Identity identity() {
        return connection.authenticator().identity();
    }

    /** The security protocol of the listener. */
    public SecurityProtocol securityProtocol() {
        return connection.authenticator().protocol();
    }

    /** What the client may do; known when a handler has the request. */
    public Access access() {
        return Objects.requireNonNull(access);
    }

    /** Sets {@link #access}; on the connection's loop. */
    public void authorizeWith(Access granted) {
        access = granted;
    }

    /** This request as a plug-in sees it; on the connection's loop. */
    public AuthorizerPort.Caller caller() {
        Software software = software();
        return new AuthorizerPort.Caller(
                identity(),
                peer(),
                listener(),
                securityProtocol(),
                isOnBrokerListener(),
                header,
                software.name(),
                software.version());
    }

    /** What a plug-in has lately allowed on this connection; on its loop. */
    public Grants grants() {
        return connection.grants();
    }

    /** {@link Access#decide} on the connection's loop; any thread. Disconnects rather than omit what is undecided. */
    public <T> void decide(Function<Access, T> decisions, Consumer<T> then) {
        loop.run(() -> access().decide(loop, decisions, decided -> {
            if (!access().lacksListing()) {
                then.accept(decided);
            } else if (outcome == null) {
                disconnect("the authorizer has failed on a listing");
            }
        }));
    }

    /** Completes the request with a response that depends on permissions: see {@link #decide}. */
    public void respondWith(Function<Access, ApiMessage> response) {
        decide(response, this::respond);
    }

    /** {@link Access#decide} before a handler begins; later requests wait, even pipelined ones. On {@link #loop}. */
    public void decideInOrder(Function<Access, ?> decisions, Runnable then) {
        isUndecided = true;
        access().decide(loop, decisions, decided -> {
            isUndecided = false;
            try {
                then.run();
            } finally {
                connection.onDecided();
            }
        });
    }

    /** Whether this request waits for a plug-in, so that a later one would overtake it. */
    boolean isUndecided() {
        return isUndecided && outcome == null;
    }

    /** Notes what the client says about its software; on the connection's loop. */
    public void identifyClient(String name, String version) {
        connection.details().identify(Software.of(name, version));
    }

    /** What the client has said about its software; on the connection's loop. */
    public Software software() {
        return connection.details().software();
    }

    /** Counts this request against the quotas of its client. */
    public RequestQuotas quotas() {
        return quotas;
    }

    /** Whether brokers use the listener that accepted the client. */
    public boolean isOnBrokerListener() {
        return connection.isBetweenBrokers();
    }

    /** The name of the listener that accepted the client. */
    public String listener() {
        return connection.metrics().listener();
    }

    /** Releases the frame before the request completes; its slices are invalid from now on. May be called again. */
    public void releaseFrame() {
        loop().assertOnLoop();
        ByteBuf held = frame;
        if (held != null) {
            frame = null;
            held.release();
            connection.frameReleased(frameBytes);
        }
    }

    /**
     * Counts this request also under a name of its own, because its API serves different workloads. On the
     * connection's loop.
     *
     * @param name a constant, such as {@code FetchFollower}
     */
    public void countAlsoAs(String name) {
        variant = name;
    }

    /**
     * Notes that from now on the request waits for others: replicas, records, members of a group, the controller. On
     * the connection's loop.
     */
    public void parked() {
        if (outcome == null && parkedNs == 0) {
            parkedNs = connection.nowNs();
            connection.metrics().of(header.apiKey()).addParked(1);
        }
    }

    /** Whether the request has to wait until the quotas of its client are known. */
    boolean awaitsQuotas(ConnectionThrottle throttle) {
        return throttle.hasCallback()
                && connection.authenticator().isAuthenticated()
                && !throttle.isReady(identity(), header);
    }

    /** The handler receives the request. A client must authenticate before it can use up the quota of a client id. */
    void begin(ConnectionThrottle throttle) {
        begunNs = connection.nowNs();
        if (connection.authenticator().isAuthenticated()) {
            connection.details().onRequest(header);
            quotas = throttle.begin(identity().principal(), header, frameBytes);
        }
    }

    /** All responses before this one are sent. */
    void sending() {
        sendingNs = connection.nowNs();
        if (outcome instanceof Outcome.Response response) {
            connection.metrics().countResponse(Parts.sizeInBytes(response.parts()));
        }
    }

    /** The kernel has the response, or there is none: counts this request. */
    void sent() {
        long sentNs = connection.nowNs();
        ListenerMetrics metrics = connection.metrics();
        metrics.countRequest(frameBytes);
        Software software = connection.details().software();
        metrics.deprecated().count(header.apiKey(), header.apiVersion(), software);
        recordIn(metrics.of(header.apiKey()), sentNs);
        if (variant != null) {
            recordIn(metrics.of(variant), sentNs);
        }
        if (COMPLETED.isDebugEnabled()) {
            log(sentNs);
        }
    }

    private void log(long sentNs) {
        ConnectionStatus client = connection.details().status(connection);
        COMPLETED.debug(
                "Completed request: {} v{} {} from {} on {}, principal {}, client id {}, software {}: {} bytes, {} ms",
                header.apiKey().apiName(),
                header.apiVersion(),
                header.correlationId(),
                peer(),
                listener(),
                LogSafe.safe(String.valueOf(client.principal())),
                LogSafe.safe(String.valueOf(header.clientId())),
                LogSafe.safe(client.software().name() + " " + client.software().version()),
                frameBytes,
                micros(arrivedNs, sentNs) / 1e3);
    }

    /** Counts the request, with how long each step took. */
    private void recordIn(RequestMetrics metrics, long sentNs) {
        metrics.countVersion(header.apiVersion());
        metrics.record(RequestMetric.REQUEST_BYTES, frameBytes);
        metrics.record(RequestMetric.THROTTLE_TIME, quotas.throttleTimeMs() * 1_000L);
        long handledNs = parkedNs == 0 ? completedNs : parkedNs;
        metrics.record(RequestMetric.TOTAL_TIME, micros(arrivedNs, sentNs));
        metrics.record(RequestMetric.REQUEST_QUEUE_TIME, micros(arrivedNs, begunNs));
        metrics.record(RequestMetric.LOCAL_TIME, micros(begunNs, handledNs));
        metrics.record(RequestMetric.REMOTE_TIME, micros(handledNs, completedNs));
        metrics.record(RequestMetric.RESPONSE_QUEUE_TIME, micros(completedNs, sendingNs));
        metrics.record(RequestMetric.RESPONSE_SEND_TIME, micros(sendingNs, sentNs));
    }

    private static long micros(long fromNs, long toNs) {
        return (toNs - fromNs) / 1_000;
    }

    /** Completes the request with a response in the request's version. */
    public void respond(ApiMessage response) {
        respond(response, header.apiVersion());
    }

    /** Completes the request with a response in another version than the request's: for ApiVersions (KIP-511). */
    public void respond(ApiMessage response, int version) {
        loop().run(() -> connection.complete(this, connection.encode(this, response, version)));
    }

    /**
     * Completes the request with a response that holds resources, such as leases of segment files.
     *
     * @param release runs on the connection's loop if the response is not sent, because the client has disconnected or
     *     because the response cannot be written: releases the resources that were not written. The transport releases
     *     the rest
     */
    public void respond(ApiMessage response, Runnable release) {
        loop().run(() -> {
            Outcome outcome = Outcome.Silence.SILENCE;
            try {
                outcome = connection.encode(this, response, header.apiVersion());
            } finally {
                if (outcome == Outcome.Silence.SILENCE) {
                    release.run();
                }
            }
            connection.complete(this, outcome);
        });
    }

    /**
     * Runs {@code task} on the connection's loop if the client disconnects before the request is completed, so that
     * nothing waits on the client's behalf any more. On the connection's loop.
     */
    public void onAbandoned(Runnable task) {
        loop().assertOnLoop();
        if (connection.isOpen()) {
            whenAbandoned = task;
        } else {
            task.run();
        }
    }

    /** Tells on any thread, also after this request is answered, whether its connection has ended. */
    public BooleanSupplier connectionEnded() {
        return connection::isClosed;
    }

    /**
     * Runs {@code task} on the connection's loop when the connection has ended, also long after this request. On that
     * loop.
     *
     * @return cancels the task, unless the connection has ended; on the same loop
     */
    public Runnable onConnectionEnd(Runnable task) {
        loop().assertOnLoop();
        return connection.onEnd(task);
    }

    /** The loop of the connection, for state that outlives this request. */
    public Loop connectionLoop() {
        return connection.loop();
    }

    /** Whether the client is still connected, as far as this broker has noticed. Any thread. */
    public boolean isAwaited() {
        return !abandoned && !connection.isPeerClosed();
    }

    /**
     * Stops a change that its client has given up; to be called right before the change is stored. Any thread.
     *
     * @throws ApiException unless the request {@link #isAwaited is awaited}
     */
    public void requireAwaited() {
        if (!isAwaited()) {
            throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "the client has disconnected");
        }
    }

    /**
     * Runs {@code task} on the connection's loop, or drops the request if its client has disconnected already. A client
     * closes its connection when a request times out; a broker that was paused reads the request before it sees that.
     */
    public void runIfAwaited(Runnable task) {
        runIfAwaited(task, TURNS_TO_SEE_END);
    }

    private void runIfAwaited(Runnable task, int turns) {
        if (!isAwaited()) {
            LOG.info("drops {}: the client has disconnected", this);
            respondNothing();
        } else if (turns == 0) {
            task.run();
        } else {
            // Unlike a posted task, a timer lets the loop read its sockets first.
            loop.schedule(0, () -> runIfAwaited(task, turns - 1));
        }
    }

    /** The client has disconnected: drops the response, or runs the task of {@link #onAbandoned} if there is none. */
    void abandon() {
        abandoned = true;
        Runnable task = whenAbandoned;
        if (outcome != null) {
            outcome.dispose();
        } else if (task != null) {
            loop.run(task);
        }
    }

    /** Completes the request without a response, as a producer with acks=0 expects. */
    public void respondNothing() {
        loop().run(() -> connection.complete(this, Outcome.Silence.SILENCE));
    }

    /**
     * Makes the client reconnect: its connection takes no more requests, and ends when those that it has are answered.
     * Any thread.
     */
    public void endConnection() {
        loop().run(() -> connection.shutDown(MAX_ANSWER_MS));
    }

    /**
     * Completes the request by closing the connection once the responses to earlier requests are sent.
     *
     * @param reason for the log; text from the client must be escaped
     */
    public void disconnect(String reason) {
        loop().run(() -> connection.complete(this, new Outcome.Disconnect(reason)));
    }

    /**
     * The error to answer for a part of the request that failed, when the other parts can still be answered. On any
     * thread.
     *
     * @param cause an {@link ApiException} is returned as it is; any other exception is a defect, which is logged and
     *     counted
     * @throws BrokenStateException if that is the cause: it must end the process
     */
    public ApiException errorOf(RuntimeException cause) {
        if (cause instanceof BrokenStateException broken) {
            throw broken;
        }
        return cause instanceof ApiException known ? known : defect(cause);
    }

    /** Fails the request because a task of it failed; on any thread. */
    private void fail(RuntimeException cause) {
        connection.loop().run(() -> {
            ApiException error = errorOf(cause);
            LOG.debug("{}: {} {}", this, error.error(), error.getMessage());
            if (outcome == null) {
                connection.complete(this, failed(error));
            }
        });
    }

    private ApiException defect(RuntimeException cause) {
        connection.metrics().connections().increment(ConnectionMetric.DEFECTS);
        loop.onContained(toString(), cause);
        return new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    private Outcome failed(ApiException error) {
        try {
            ApiMessage response = failure.apply(error);
            if (response != null) {
                return connection.encode(this, response, header.apiVersion());
            }
        } catch (RuntimeException e) {
            defect(e);
        }
        return new Outcome.Disconnect(header.apiKey().apiName() + " failed: " + error.error());
    }

    @Nullable
    Outcome outcome() {
        return outcome;
    }

    void complete(Outcome result) {
        outcome = result;
        completedNs = connection.nowNs();
        if (parkedNs != 0) {
            connection.metrics().of(header.apiKey()).addParked(-1);
        }
    }

    @Override
    public String toString() {
        return header.apiKey().apiName() + " " + header.correlationId() + " from " + peer();
    }
}
