package io.moldau.broker.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.moldau.broker.api.control.QuorumOnly;
import io.moldau.broker.plugin.HeldCalls;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PluginMetric;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.api.ResponseHeader;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.Messages;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.message.SaslAuthenticateRequest;
import io.moldau.protocol.message.SaslAuthenticateResponse;
import io.moldau.protocol.message.SaslHandshakeRequest;
import io.moldau.protocol.message.SaslHandshakeResponse;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.Frames;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.BrokerClient;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.WireReader;
import io.moldau.sim.network.SimTransport;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A SASL listener in virtual time, with clients that follow the protocol and with others. */
class AuthenticatorTest {
    private static final long SESSION_MS = 60_000;
    private static final long TOKEN_MS = 20_000;
    private static final int ROOM = 32;
    private static final ApiVersionsRequest VERSIONS =
            ApiVersionsRequest.builder().build();
    private static final MetadataRequest METADATA = MetadataRequest.builder().build();

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("network");
    private final SimTransport transport = new SimTransport(scheduler);
    private final Map<String, Identity> users = new HashMap<>(Map.of(
            "alice",
            Identity.of(Principal.user("alice")),
            "bob",
            Identity.of(Principal.user("bob")),
            "token",
            new Identity(Principal.user("alice"), true, scheduler.clock().wallMs() + TOKEN_MS)));

    /** The users of the requests that have reached a handler. */
    private final List<String> served = new ArrayList<>();

    private final HeldCalls lanes = new HeldCalls(scheduler.background());
    private @Nullable Plugin<?> handlerPlugin;

    private SocketServer server = server(this::handle);

    private SocketServer server(RequestHandler handler) {
        return new SocketServer(
                BrokerConfig.of(FakeSasl.SETTINGS).network(),
                transport,
                List.of(loop),
                scheduler.clock(),
                handler,
                1 << 20);
    }

    @BeforeEach
    void start() {
        transport.acceptOn(loop);
        server.start(Map.of("SASL_PLAINTEXT", FakeSasl.listener(users, SESSION_MS, scheduler.background())));
    }

    @AfterEach
    void noMemoryIsLeft() {
        assertThat(server.requestMemoryBytes()).isZero();
        assertThat(server.defectCount()).isZero();
    }

    private void handle(Request request) {
        if (request.header().apiKey() == ApiKey.API_VERSIONS) {
            request.respond(
                    ApiVersionsResponse.builder()
                            .apiKeys(Stream.of(ApiKey.METADATA, ApiKey.SASL_AUTHENTICATE)
                                    .map(api -> new ApiVersionsResponse.ApiVersion(api.id(), (short) 0, (short) 2))
                                    .toList())
                            .build(),
                    Math.min(request.header().apiVersion(), ApiKey.API_VERSIONS.highestVersion()));
        } else {
            served.add(request.identity().principal().name());
            request.respond(MetadataResponse.builder().build());
        }
    }

    @Test
    void noOtherApiReachesAHandlerBeforeTheAuthentication() {
        for (ApiKey api : EnumSet.complementOf(EnumSet.of(ApiKey.API_VERSIONS))) {
            for (Peer peer : List.of(new Peer(), new Peer().handshake(1))) {
                peer.raw(Unpooled.buffer()
                        .writeShort(api.id())
                        .writeShort(api.highestVersion())
                        .writeZero(7));
                assertThat(peer.closed).as("%s", api).isTrue();
            }
        }
        assertThat(served).isEmpty();
    }

    @Test
    void aRequestThatFollowsTheCredentialsWaitsForTheirCheck() {
        scheduler.delayBackground(50);
        Peer right = new Peer().login("alice").send(METADATA, 1);
        Peer wrong = new Peer().login("mallory").send(METADATA, 1);
        assertThat(served).isEmpty();

        scheduler.advance(1_000);

        assertThat(served).containsExactly("alice");
        assertThat(right.closed).isFalse();
        assertThat(wrong.closed).isTrue();
    }

    /** Some clients begin with SASL, and take a refused password as final. */
    @Test
    void aBrokerThatWaitsForItsQuorumRefusesNoPassword() {
        server.unbind();
        server = server(new QuorumOnly(this::handle));
        start();

        Peer peer = new Peer().handshake(1);

        assertThat(peer.frames).isEmpty();
        assertThat(peer.closed).isTrue();
        assertThat(count(ConnectionMetric.AUTHENTICATION_FAILED)).isZero();
    }

    @Test
    void aRefusalIsDelayedAndEndsTheConnection() {
        Peer peer = new Peer().login("mallory").login("alice");
        scheduler.advance(FakeSasl.LIMITS.failureDelayMs() - 1);
        assertThat(peer.frames).hasSize(1);

        scheduler.advance(1);

        assertThat(peer.lastAuthentication().errorMessage()).isEqualTo("no such user");
        assertThat(peer.closed).isTrue();
        assertThat(count(ConnectionMetric.AUTHENTICATION_FAILED)).isOne();
        assertThat(count(ConnectionMetric.AUTHENTICATED)).isZero();
    }

    @Test
    void anUnknownMechanismIsAnsweredWithTheEnabledOnes() {
        Peer peer = new Peer().send(new SaslHandshakeRequest("OTHER"), 1);
        scheduler.advance(1_000);

        assertThat(peer.last(ApiKey.SASL_HANDSHAKE))
                .isEqualTo(
                        new SaslHandshakeResponse(ErrorCode.UNSUPPORTED_SASL_MECHANISM.code(), List.of(FakeSasl.NAME)));
        assertThat(peer.closed).isTrue();
    }

    @Test
    void afterVersionZeroOfTheHandshakeMessagesAreFramesOfTheirOwn() {
        Peer peer = new Peer().handshake(0).raw(Unpooled.copiedBuffer("bob", UTF_8));
        assertThat(peer.frames.getLast()).isEmpty();

        peer.send(METADATA, 1);

        assertThat(served).containsExactly("bob");
    }

    @Test
    void aClientOfKafka09BeginsGssapiWithoutAHandshake() {
        String token = "`token";
        users.put(token, Identity.of(Principal.user("carol")));
        assertThat(new Peer().raw(Unpooled.copiedBuffer(token, UTF_8)).closed)
                .as("without GSSAPI")
                .isTrue();

        server.unbind();
        server = server(this::handle);
        ListenerSecurity fake = FakeSasl.listener(users, 0, scheduler.background());
        server.start(Map.of(
                "SASL_PLAINTEXT",
                new ListenerSecurity(
                        fake.protocol(),
                        null,
                        fake.principalRules(),
                        Map.of(
                                "GSSAPI",
                                Objects.requireNonNull(fake.mechanisms().get(FakeSasl.NAME))),
                        fake.limits())));
        new Peer().raw(Unpooled.copiedBuffer(token, UTF_8)).send(METADATA, 1);
        Peer wrong = new Peer().raw(Unpooled.copiedBuffer("`other", UTF_8)).send(METADATA, 1);
        Peer late = new Peer().send(VERSIONS, 1).raw(Unpooled.copiedBuffer(token, UTF_8));
        scheduler.advance(1_000);
        assertThat(served).containsExactly("carol");
        assertThat(List.of(wrong, late)).allMatch(peer -> peer.closed);
    }

    @Test
    void apiVersionsIsAnsweredOnceBeforeTheExchangeAndAgainAfterIt() {
        Peer regular =
                new Peer().send(VERSIONS, 1).login("alice").send(VERSIONS, 1).send(VERSIONS, 1);
        Peer repeating = new Peer().send(VERSIONS, 1).send(VERSIONS, 1);
        Peer within = new Peer().handshake(1).send(VERSIONS, 1);
        Peer renewing = new Peer().login("alice").handshake(1).send(VERSIONS, 1);
        scheduler.advance(1_000);
        assertThat(regular.frames).hasSize(5);
        assertThat(regular.closed).isFalse();
        assertThat(repeating.frames).hasSize(1);
        assertThat(List.of(repeating, within, renewing)).allMatch(peer -> peer.closed);
        assertThat(List.of(within, renewing))
                .map(peer -> ((ApiVersionsResponse) peer.last(ApiKey.API_VERSIONS)).errorCode())
                .containsOnly(ErrorCode.ILLEGAL_SASL_STATE.code());
    }

    @Test
    void aSessionEndsUnlessItIsRenewed() {
        Peer renewing = new Peer().login("alice");
        Peer other = new Peer().login("bob");
        assertThat(other.lastAuthentication().sessionLifetimeMs()).isEqualTo(SESSION_MS);
        scheduler.advance(SESSION_MS);

        renewing.login("alice").send(METADATA, 1);
        other.send(METADATA, 1);

        assertThat(served).containsExactly("alice");
        assertThat(other.closed).isTrue();
        assertThat(count(ConnectionMetric.EXPIRED)).isOne();
    }

    @Test
    void aSessionEndsWithItsToken() {
        assertThat(new Peer().login("token").lastAuthentication().sessionLifetimeMs())
                .isEqualTo(TOKEN_MS);
    }

    @Test
    void aReauthenticationCannotChangeTheUserNorBeLeftUnfinished() {
        Peer changing = new Peer().login("alice").login("bob").send(METADATA, 1);
        Peer leaving = new Peer().login("alice").handshake(1).send(METADATA, 1);
        scheduler.advance(1_000);

        assertThat(served).isEmpty();
        assertThat(List.of(changing, leaving)).allMatch(peer -> peer.closed);
    }

    @Test
    void aClientHasLimitedTimeAndRequestsToAuthenticate() {
        Peer silent = new Peer();
        Peer authenticated = new Peer().login("alice");
        Peer talking = new Peer();
        for (int i = 0; i < 20; i++) {
            // A client may ask again after a version that the broker does not know.
            assertThat(talking.closed).isEqualTo(i > 16);
            talking.raw(Unpooled.buffer()
                    .writeShort(ApiKey.API_VERSIONS.id())
                    .writeShort(99)
                    .writeZero(7));
        }
        assertThat(talking.closed).isTrue();
        assertThat(silent.closed).isFalse();

        scheduler.advance(FakeSasl.LIMITS.timeoutMs());

        assertThat(silent.closed).isTrue();
        assertThat(authenticated.closed).isFalse();
    }

    @Test
    void aFloodGetsNoMoreConnectionsUntilItsOwnHaveEnded() {
        Peer authenticated = new Peer().login("alice");
        List<Peer> silent = Stream.generate(Peer::new).limit(ROOM).toList();
        scheduler.advance(UnauthenticatedConnections.GRACE_MS);
        assertThat(new Peer().closed).isTrue();
        assertThat(silent).noneMatch(peer -> peer.closed);
        authenticated.send(METADATA, 1);

        scheduler.advance(FakeSasl.LIMITS.timeoutMs());
        new Peer().login("bob").send(METADATA, 1);

        assertThat(served).containsExactly("alice", "bob");
    }

    @Test
    void aNewClientDisplacesOneThatHasHadItsTime() throws IOException {
        var connections = new UnauthenticatedConnections(scheduler.clock(), 0, 100_000);
        List<InetAddress> closed = new ArrayList<>();
        for (int i = 1; i <= ROOM; i++) {
            InetAddress address = InetAddress.getByName("127.0.1." + i);
            connections.add(address, () -> closed.add(address));
        }
        assertThat(connections.makeRoom(InetAddress.getLoopbackAddress())).isFalse();

        scheduler.advance(UnauthenticatedConnections.GRACE_MS);

        assertThat(connections.makeRoom(InetAddress.getLoopbackAddress())).isTrue();
        assertThat(closed).hasToString("[/127.0.1.1]");
    }

    @Test
    void aFloodFromOneAddressGivesWayToOthersAtOnce() throws IOException {
        var connections = new UnauthenticatedConnections(scheduler.clock(), 0, 100_000);
        InetAddress flooding = InetAddress.getByName("127.0.0.2");
        List<Integer> closed = new ArrayList<>();
        IntStream.range(0, ROOM).forEach(i -> connections.add(flooding, () -> closed.add(i)));

        assertThat(connections.makeRoom(flooding)).isFalse();
        assertThat(connections.makeRoom(InetAddress.getByName("127.0.0.3"))).isTrue();
        assertThat(closed).containsExactly(0);
    }

    @Test
    void messagesThatWaitForTheirCheckCountAsMemory() {
        String large = "x".repeat(FakeSasl.LIMITS.maxFrameBytes() * 2 / 3);
        scheduler.delayBackground(50);

        new Peer().login(large);
        new Peer().login(large);
        assertThat(server.connectionCount()).isOne();
        new Peer().login("alice").send(METADATA, 1);
        scheduler.advance(1_000);

        assertThat(served).containsExactly("alice");
        new Peer().login(large);
        assertThat(server.connectionCount()).as("the memory is free again").isEqualTo(2);
    }

    @Test
    void largeFramesOfAFloodLeaveRoomForCredentials() {
        var memory = new UnauthenticatedConnections(scheduler.clock(), 0, 100_000);

        assertThat(memory.reserve(100_000, 100_000)).isTrue();
        assertThat(memory.reserve(100_000, 512)).isFalse();
        assertThat(memory.reserve(2_000, 2_000)).isTrue();
    }

    @Test
    void ourClientRenewsItsSessionOnOneConnectionAndReportsARefusal() {
        RpcOptions options = new RpcOptions(
                "c", 1_000, 1_000, 5, ConnectionOptions.defaults(), FakeSasl.client("alice", scheduler.background()));
        BrokerClient client = new BrokerClient(
                new HostPort("localhost", server.port("SASL_PLAINTEXT")),
                new Dialer(transport, scheduler.clock(), loop, options),
                new Backoff(10, 10, new Random(1)),
                0);
        List<RpcFailure> failures = new ArrayList<>();
        Runnable call = () -> client.send(Call.of(METADATA, MetadataResponse.class, 1_000, new RpcCallback<>() {
            @Override
            public void onResponse(MetadataResponse response, int version) {}

            @Override
            public void onFailure(RpcFailure failure) {
                failures.add(failure);
            }
        }));
        transport.setLatencyMs(100);
        for (int i = 0; i < 1_000; i++) {
            loop.call(call);
            scheduler.advance(150);
        }
        assertThat(served).hasSize(1_000);
        assertThat(count(ConnectionMetric.CREATED)).isOne();
        assertThat(count(ConnectionMetric.REAUTHENTICATED)).isEqualTo(3);

        users.remove("alice");
        scheduler.advance(SESSION_MS);
        loop.call(call);
        scheduler.advance(5_000);

        assertThat(failures)
                .singleElement()
                .matches(RpcFailure::isAuthenticationFailure)
                .asString()
                .endsWith("no such user");
    }

    @Test
    void aFloodLogsFewLinesAndCountsTheRest() {
        Logger logger = (Logger) LoggerFactory.getLogger(Authenticator.class.getPackageName());
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            for (int i = 0; i < 15; i++) {
                new Peer().send(METADATA, 1);
                new Peer().login("mallory");
            }
            assertThat(log.list).hasSize(10);

            scheduler.advance(1_000);
            new Peer().send(METADATA, 1);
            assertThat(log.list).hasSize(12).element(10).asString().contains("omitted 20 lines");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
    }

    /** Restarts with plug-ins: a handler that throws for "broken", and a builder. */
    private void startWithPlugins(SecurityProtocol protocol, PrincipalPort builder) {
        server.unbind();
        server = server(this::handle);
        ListenerSecurity fake = FakeSasl.listener(users, 0, scheduler.background());
        ServerMechanism known =
                Objects.requireNonNull(fake.mechanisms().get(FakeSasl.NAME)).server();
        ServerMechanism handler = () -> message -> {
            String user = new String(message, UTF_8).replace("\0", "");
            if (user.equals("broken")) {
                throw new IllegalStateException("hunter2");
            }
            return known.begin().evaluate(user.getBytes(UTF_8));
        };
        handlerPlugin = lanes.offer(handler, scheduler.clock());
        var mechanism = new ListenerSecurity.Mechanism(handler, scheduler.background(), 0, handlerPlugin);
        var limits = new ListenerSecurity.Limits(100_000, 10L * HeldCalls.TIMEOUT_MS, 100);
        server.start(Map.of(
                "SASL_PLAINTEXT",
                new ListenerSecurity(
                        protocol,
                        null,
                        fake.principalRules(),
                        Map.of("PLAIN", mechanism),
                        limits,
                        lanes.offer(builder, scheduler.clock()))));
    }

    private static Identity renamed(PrincipalPort.Client client) {
        String name = client.sasl() == null
                ? "host"
                : client.sasl().identity().principal().name();
        if (name.equals("bob")) {
            throw new IllegalStateException("hunter2");
        }
        return Identity.of(Principal.user("my-" + name));
    }

    private Peer plain(String user) {
        return new Peer()
                .send(new SaslHandshakeRequest("PLAIN"), 1)
                .send(new SaslAuthenticateRequest(("\0" + user + "\0").getBytes(UTF_8)), 1);
    }

    @Test
    void aPlugInThatThrowsRefusesWithoutItsCause() {
        startWithPlugins(SecurityProtocol.SASL_PLAINTEXT, AuthenticatorTest::renamed);
        List<Peer> peers = Stream.of("broken", "bob", "mallory", "alice")
                .map(user -> plain(user).send(METADATA, 1))
                .toList();
        scheduler.advance(1_000);

        assertThat(served).containsExactly("my-alice");
        assertThat(peers.subList(0, 3))
                .allMatch(peer -> peer.closed)
                .map(peer -> peer.lastAuthentication().errorMessage())
                .containsExactly(
                        "Authentication failed: the credentials could not be verified",
                        "Authentication failed: the credentials could not be verified",
                        "no such user");
        assertThat(Objects.requireNonNull(handlerPlugin).counts().get(PluginMetric.ERRORS))
                .as("wrong credentials are no error of the plug-in")
                .isOne();
    }

    @Test
    void aHandlerThatHangsDelaysOneUserWhoMayTryAgain() {
        startWithPlugins(SecurityProtocol.SASL_PLAINTEXT, AuthenticatorTest::renamed);
        lanes.hold("User:token");
        Peer waiting = plain("token").send(METADATA, 1);
        plain("alice").send(METADATA, 1);
        assertThat(served).containsExactly("my-alice");
        assertThat(waiting.closed).isFalse();

        scheduler.advance(HeldCalls.TIMEOUT_MS);
        lanes.release();
        scheduler.advance(1_000);

        assertThat(waiting.closed).isTrue();
        assertThat(waiting.frames).as("a client gives up after a refusal").hasSize(1);
        assertThat(served).containsExactly("my-alice");
    }

    @Test
    void withoutSaslRequestsWaitForTheBuilder() {
        startWithPlugins(SecurityProtocol.PLAINTEXT, AuthenticatorTest::renamed);
        scheduler.delayBackground(50);
        new Peer().send(METADATA, 1).send(METADATA, 1);
        assertThat(served).isEmpty();

        scheduler.advance(1_000);

        assertThat(served).containsExactly("my-host", "my-host");
    }

    @Test
    void withoutSaslABuilderThatFailsOrHangsEndsTheConnection() {
        startWithPlugins(SecurityProtocol.PLAINTEXT, client -> {
            throw new IllegalStateException("broken");
        });
        Peer failing = new Peer().send(METADATA, 1);
        assertThat(failing.closed).isTrue();
        scheduler.delayBackground(2 * HeldCalls.TIMEOUT_MS);
        Peer waiting = new Peer().send(METADATA, 1);

        scheduler.advance(HeldCalls.TIMEOUT_MS);

        assertThat(waiting.closed).isTrue();
        assertThat(served).isEmpty();
        assertThat(count(ConnectionMetric.AUTHENTICATION_FAILED)).isEqualTo(2);
    }

    private long count(ConnectionMetric metric) {
        return server.metrics().get(0).connections().get(metric);
    }

    /** A client that sends whatever the test says, without waiting for answers. */
    private final class Peer implements ConnectionHandler {
        final Deque<byte[]> frames = new ArrayDeque<>();
        boolean closed;
        private @Nullable Connection connection;

        Peer() {
            transport.dial("localhost", server.port("SASL_PLAINTEXT"), 1_000, loop, ConnectionOptions.defaults(), this);
            scheduler.runReady();
        }

        Peer handshake(int version) {
            return send(new SaslHandshakeRequest(FakeSasl.NAME), version);
        }

        Peer login(String user) {
            return handshake(1).send(new SaslAuthenticateRequest(user.getBytes(UTF_8)), 1);
        }

        Peer send(ApiMessage request, int version) {
            return transmit(Frames.request(
                    ByteBufAllocator.DEFAULT, new RequestHeader(request.apiKey(), (short) version, 0, ""), request));
        }

        Peer raw(ByteBuf frame) {
            return transmit(List.of(Unpooled.copyInt(frame.readableBytes()), frame));
        }

        private Peer transmit(List<? extends ReferenceCounted> parts) {
            loop.call(() -> Objects.requireNonNull(connection).send(parts, null));
            scheduler.runReady();
            return this;
        }

        ApiMessage last(ApiKey api) {
            WireReader in = new WireReader(Unpooled.wrappedBuffer(frames.getLast()));
            ResponseHeader.read(in, api, 1);
            return Messages.readResponse(api, in, 1);
        }

        SaslAuthenticateResponse lastAuthentication() {
            return (SaslAuthenticateResponse) last(ApiKey.SASL_AUTHENTICATE);
        }

        @Override
        public void onOpen(Connection opened) {
            connection = opened;
        }

        @Override
        public void onFrame(ByteBuf frame) {
            frames.add(ByteBufUtil.getBytes(frame));
            frame.release();
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
            closed = true;
        }
    }
}
