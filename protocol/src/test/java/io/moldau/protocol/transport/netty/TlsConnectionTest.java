package io.moldau.protocol.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.EngineSource;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.Tls;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.TlsContext.Engine;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.LeasedFileRegion;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.SslHandler;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(LeakGuard.class)
@Timeout(300)
@ParameterizedClass
@CsvSource({"JDK, false", "NATIVE, false", "JDK, true"})
class TlsConnectionTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final Map<String, String> BROKER = TestAuthority.key(AUTHORITY.issue("CN=broker"));
    private static final Map<String, String> STRANGER = TestAuthority.key(new TestAuthority("other").issue("CN=alice"));
    private static final Map<String, String> MUTUAL = Map.of("ssl.client.auth", "required");

    private final Queue<Throwable> faults = new ConcurrentLinkedQueue<>();
    private final NettyLoopGroup group = new NettyLoopGroup("test", 1, (where, cause) -> faults.add(cause));
    private final BackgroundThreads background = new BackgroundThreads("handshakes", 1, 10);
    private final NettyTransport transport = new NettyTransport(group, background);
    private final End server = new End();
    private final End client = new End();

    private final Engine engine;

    /** Whether the engines come from an {@link EngineSource}. */
    private final boolean isForeign;

    TlsConnectionTest(Engine engine, boolean isForeign) {
        this.engine = engine;
        this.isForeign = isForeign;
    }

    @BeforeEach
    void needsItsLibrary() {
        assumeTrue(engine == Engine.JDK || OS.LINUX.isCurrentOs());
    }

    @AfterEach
    void close() {
        background.close();
        group.close();
        assertThat(faults).isEmpty();
        for (End end : List.of(server, client)) {
            if (end.ssl != null && end.ssl.engine() instanceof ReferenceCounted memory) {
                assertThat(memory.refCnt()).isZero();
            }
        }
    }

    private Tls tls(Map<String, String> key, Map<String, String> more) {
        return tls(engine, key, more);
    }

    private Tls tls(Engine engine, Map<String, String> key, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(AUTHORITY.trust());
        all.putAll(key);
        all.putAll(more);
        SslConfig config =
                SslConfig.ofListener(BrokerConfig.of(all).settings(), new Endpoint("SSL", SecurityProtocol.SSL, "", 0));
        TlsContext context = TlsContext.load(config, engine, SystemSecurity.INSTANCE);
        return new Tls(
                () -> context,
                background,
                isForeign
                        ? source(isClient -> isClient ? context.clientEngine("127.0.0.1", 0) : context.serverEngine())
                        : null);
    }

    private EngineSource source(Function<Boolean, SSLEngine> engines) {
        return new EngineSource() {
            @Override
            public SSLEngine create(boolean isClient, String host, int port) {
                assertThat(host).isEqualTo("127.0.0.1");
                assertThat(Thread.currentThread().getName()).contains("handshakes");
                return engines.apply(isClient);
            }

            @Override
            public Background threadsFor(String host) {
                return background;
            }
        };
    }

    private Tls anonymous() {
        return tls(Map.of(), Map.of());
    }

    /** Only a broker, which has a key, dials with the native engine. */
    private Tls broker() {
        return tls(BROKER, Map.of());
    }

    private int listen(@Nullable Tls tls) {
        return transport
                .listen("127.0.0.1", 0, 1, ConnectionOptions.defaults().with(tls), (peer, loop) -> server)
                .port();
    }

    private void connect(@Nullable Tls ofServer, @Nullable Tls ofClient) {
        transport.dial(
                "127.0.0.1",
                listen(ofServer),
                240_000,
                group.loops().get(0),
                ConnectionOptions.defaults().with(ofClient),
                client);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void buffersAndFilesArriveInOrder(String version, @TempDir Path directory) throws Exception {
        byte[] content = new byte[200_000];
        new Random(1).nextBytes(content);
        connect(
                tls(BROKER, MUTUAL),
                tls(TestAuthority.key(AUTHORITY.issue("CN=alice")), Map.of("ssl.enabled.protocols", version)));
        CountDownLatch returned = new CountDownLatch(1);

        try (FileChannel file = FileChannel.open(Files.write(directory.resolve("segment"), content))) {
            server.send(
                    Unpooled.copyInt(content.length),
                    Unpooled.wrappedBuffer(content, 0, 70_000),
                    new LeasedFileRegion(file, 70_000, 130_000, wasRead -> returned.countDown()),
                    Unpooled.EMPTY_BUFFER);
            server.send(Unpooled.copyInt(4, 7));

            assertThat(client.frames.take()).isEqualTo(content);
            assertThat(client.frames.take()).containsExactly(0, 0, 0, 7);
            returned.await();
        }
        server.sent.acquire(2);
        assertThat(server.subject.get()).isEqualTo("CN=alice");
        assertThat(List.of(server.isNative(), client.isNative()))
                .containsOnly(engine == Engine.NATIVE && version.equals("TLSv1.3"));
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, TLS_AES_128_GCM_SHA256",
        "TLSv1.3, TLS_CHACHA20_POLY1305_SHA256",
        "TLSv1.2, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384" // BoringSSL lacks it
    })
    void aClientWithOneSuiteOfTheJdkIsServed(String version, String suite) throws Exception {
        try (SSLSocket socket = socket()) {
            socket.setEnabledProtocols(new String[] {version});
            socket.setEnabledCipherSuites(new String[] {suite});
            socket.getOutputStream().write(new byte[Integer.BYTES]);

            assertThat(server.frames.take()).isEmpty();
            assertThat(server.isNative()).isEqualTo(engine == Engine.NATIVE && version.equals("TLSv1.3"));
        }
    }

    @ParameterizedTest
    @CsvSource({"rsa2048, true", "ecp384, true", "ed25519, false"})
    void aListenerServesWithEachTypeOfKey(Algorithm type, boolean isKnown) throws Exception {
        connect(tls(keyOf(type), Map.of()), anonymous());

        assertThat(client.subject.get()).isEqualTo("CN=" + type);
        server.subject.get();
        assertThat(server.isNative()).isEqualTo(engine == Engine.NATIVE && isKnown);
    }

    private static Map<String, String> keyOf(Algorithm type) {
        return TestAuthority.key(AUTHORITY.issue(
                new CertificateBuilder().algorithm(type).subject("CN=" + type).addSanIpAddress("127.0.0.1")));
    }

    @Test
    void byDefaultAPeerMayHaveAKeyThatTheNativeEngineLacks() throws Exception {
        Tls unusual = tls(keyOf(Algorithm.ed25519), Map.of());
        connect(tls(Engine.AUTO, BROKER, Map.of("ssl.client.auth", "requested")), unusual);
        assertThat(server.subject.get()).isEqualTo("CN=ed25519");

        End dialing = new End();
        ConnectionOptions options = ConnectionOptions.defaults().with(tls(Engine.AUTO, BROKER, Map.of()));
        transport.dial("127.0.0.1", listen(unusual), 240_000, group.loops().get(0), options, dialing);
        assertThat(dialing.subject.get()).isEqualTo("CN=ed25519");
    }

    @Test
    void aSuiteThatIsNotEnabledIsRefused() throws Exception {
        connect(
                tls(BROKER, Map.of("ssl.cipher.suites", "TLS_AES_256_GCM_SHA384")),
                tls(BROKER, Map.of("ssl.cipher.suites", "TLS_AES_128_GCM_SHA256")));

        assertThat(server.closed.get()).hasMessageEndingWith("no cipher suites in common");
    }

    @Test
    void aHelloThatArrivesByteByByteIsAnswered() throws Exception {
        SSLEngine dialing = anonymous().context().get().clientEngine("127.0.0.1", 0);
        ByteBuffer hello = ByteBuffer.allocate(dialing.getSession().getPacketBufferSize());
        dialing.wrap(ByteBuffer.allocate(0), hello);

        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listen(broker()))) {
            socket.setTcpNoDelay(true);
            for (hello.flip(); hello.hasRemaining(); ) {
                socket.getOutputStream().write(hello.get());
            }
            assertThat(socket.getInputStream().read()).isEqualTo(hello.get(0));
            assertThat(server.isNative()).isEqualTo(engine == Engine.NATIVE);
        }
        server.closed.get();
    }

    @Test
    void aClientUpdatesItsKeys() throws Exception {
        try (SSLSocket socket = socket()) {
            for (int i = 0; i < 3; i++) {
                socket.startHandshake();
                socket.getOutputStream().write(new byte[Integer.BYTES]);
                server.frames.take();
                server.send(Unpooled.wrappedBuffer(new byte[] {7}));
                assertThat(socket.getInputStream().read()).isEqualTo(7);
            }
        }
    }

    @Test
    void aResponseThatIsNotReadStaysInItsFile(@TempDir Path directory) throws Exception {
        CountDownLatch returned = new CountDownLatch(1);
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("sparse").toFile(), "rw")) {
            file.setLength(Integer.MAX_VALUE);
            try (SSLSocket socket = socket()) {
                server.send(new LeasedFileRegion(file.getChannel(), 0, file.length(), wasRead -> returned.countDown()));
                assertThat(socket.getInputStream().read()).isZero();
                Connection connection = server.opened.get();
                assertThat(CompletableFuture.supplyAsync(connection::isWritable, connection.loop())
                                .get())
                        .isFalse();
                assertThat(returned.getCount()).isOne();
            }
            returned.await();
        }
    }

    private SSLSocket socket() throws IOException {
        return (SSLSocket) anonymous()
                .context()
                .get()
                .sslContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", listen(tls(BROKER, Map.of())));
    }

    @Test
    void aRenegotiationEndsTheConnection() throws Exception {
        try (SSLSocket socket = socket()) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.getOutputStream().write(new byte[Integer.BYTES]);
            server.frames.take();

            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getInputStream().read();
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"https", ""})
    void aClientRefusesAnUnknownIssuer(String hostCheck) throws Exception {
        connect(tls(STRANGER, Map.of()), tls(BROKER, Map.of("ssl.endpoint.identification.algorithm", hostCheck)));

        assertThat(client.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("PKIX");
    }

    @Test
    void aListenerNamesTheAlertOfItsClient() throws Exception {
        assumeTrue(!isForeign, "the connection may end before another thread has read the alert");
        connect(tls(STRANGER, Map.of()), anonymous());

        assertThat(server.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessage("the TLS handshake has failed: Received fatal alert: certificate_unknown");
    }

    @Test
    void aClientRefusesTheCertificateOfAnotherHost() throws Exception {
        connect(ofAnotherHost(), broker());

        assertThat(client.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("127.0.0.1");
    }

    @Test
    void theCheckOfTheHostCanBeSwitchedOff() throws Exception {
        connect(ofAnotherHost(), tls(BROKER, Map.of("ssl.endpoint.identification.algorithm", "")));

        assertThat(client.subject.get()).isEqualTo("CN=other");
    }

    private Tls ofAnotherHost() {
        return tls(
                TestAuthority.key(AUTHORITY.issue(
                        new CertificateBuilder().subject("CN=other").addSanDnsName("other.example"))),
                Map.of());
    }

    @Test
    void noFrameArrivesFromAClientWithoutATrustedCertificate() throws Exception {
        connect(tls(BROKER, MUTUAL), tls(STRANGER, Map.of()));
        client.send(Unpooled.copyInt(0));

        assertThat(server.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageEndingWith("Empty client certificate chain");
        assertThat(server.frames).isEmpty();
        assertThat(server.subject).isNotDone();
    }

    @Test
    void bothEndsLearnOfARefusedCertificate() throws Exception {
        Map<String, String> forged = TestAuthority.key(new TestAuthority("authority").issue("CN=alice"));
        connect(tls(BROKER, MUTUAL), tls(forged, Map.of()));

        assertThat(server.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("PKIX");
        assertThat(client.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("Received fatal alert: ");
    }

    @Test
    void plainTextOnATlsPortIsNamedAndNotAnswered() throws Exception {
        connect(tls(BROKER, Map.of()), null);
        client.send(Unpooled.copyInt(4, 7));

        assertThat(server.closed.get()).hasMessage("the peer speaks plain text, and this end TLS");
        assertThat(client.closed.get()).isNull();
    }

    @Test
    void aClientOfMoldauLearnsThatThePortHasTls() throws Exception {
        connect(tls(BROKER, Map.of()), null);
        client.send(Unpooled.wrappedBuffer("\0\0\0\7\7moldau".getBytes(StandardCharsets.US_ASCII)));

        assertThat(client.closed.get()).hasMessageContaining("the peer speaks TLS");
    }

    @Test
    void tlsOnAPlainPortIsNamedAtBothEnds() throws Exception {
        connect(null, broker());

        assertThat(server.closed.get()).hasMessageContaining("the peer speaks TLS");
        assertThat(client.closed.get()).hasMessageContaining("does its listener use TLS?");
    }

    @Test
    void aSourceThatThrowsEndsItsConnection() throws Exception {
        assumeTrue(isForeign);
        connect(
                Tls.of(source(isClient -> {
                    throw new NoClassDefFoundError("kafka/Gone");
                })),
                anonymous());

        assertThat(server.closed.get())
                .hasMessage("the TLS engine has failed: java.lang.NoClassDefFoundError: kafka/Gone");
        assertThat(server.subject).isNotDone();
    }

    /** The JDK's engine keeps its lock meanwhile, which closing it takes. */
    @Test
    void aConnectionClosesWhileItsTrustManagerHangs() throws Exception {
        assumeTrue(isForeign);
        CompletableFuture<Boolean> asked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        InvocationHandler hanging = (proxy, method, arguments) -> {
            asked.complete(true);
            return released.join();
        };
        SSLContext context = SSLContext.getInstance("TLS");
        Object trust =
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {X509TrustManager.class}, hanging);
        context.init(null, new TrustManager[] {(TrustManager) trust}, null);
        connect(broker(), Tls.of(source(isClient -> {
            SSLEngine dialing = context.createSSLEngine();
            dialing.setUseClientMode(true);
            return dialing;
        })));
        try {
            asked.get();
            Connection connection = client.opened.get();
            connection.loop().execute(connection::close);

            assertThat(client.closed.get()).isNull();
            assertThat(client.subject).isNotDone();
        } finally {
            released.complete(true);
        }
    }

    private static final class End implements ConnectionHandler {
        final CompletableFuture<Connection> opened = new CompletableFuture<>();
        final CompletableFuture<String> subject = new CompletableFuture<>();
        final CompletableFuture<@Nullable Throwable> closed = new CompletableFuture<>();
        final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
        final Semaphore sent = new Semaphore(0);
        volatile @Nullable SslHandler ssl;

        boolean isNative() throws Exception {
            TlsConnection connection = (TlsConnection) opened.get();
            return CompletableFuture.supplyAsync(connection::isNative, connection.loop())
                    .get();
        }

        void send(ReferenceCounted... parts) throws Exception {
            Connection connection = opened.get();
            connection.loop().execute(() -> connection.send(List.of(parts), sent::release));
        }

        @Override
        public void onOpen(Connection connection) {
            opened.complete(connection);
        }

        @Override
        public void onHandshake(@Nullable X500Principal peer) {
            subject.complete(String.valueOf(peer));
        }

        @Override
        public void onFrame(ByteBuf frame) {
            frames.add(ByteBufUtil.getBytes(frame));
            frame.release();
        }

        @Override
        public void onClosed(@Nullable Throwable cause) {
            if (opened.getNow(null) instanceof TlsConnection connection) {
                ssl = connection.channel.pipeline().get(SslHandler.class);
            }
            closed.complete(cause);
        }
    }
}
