package io.moldau.protocol.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.NettyLoopGroup;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.Tls;
import io.moldau.protocol.security.TlsContext;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.protocol.transport.Connection;
import io.moldau.protocol.transport.ConnectionHandler;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.LeakGuard;
import io.moldau.protocol.transport.LeasedFileRegion;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.util.ReferenceCounted;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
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
import javax.net.ssl.SSLSocket;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(LeakGuard.class)
@Timeout(300)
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

    @AfterEach
    void close() {
        background.close();
        group.close();
        assertThat(faults).isEmpty();
    }

    private Tls tls(Map<String, String> key, Map<String, String> more) {
        Map<String, String> all = new HashMap<>(AUTHORITY.trust());
        all.putAll(key);
        all.putAll(more);
        SslConfig config =
                SslConfig.ofListener(BrokerConfig.of(all).settings(), new Endpoint("SSL", SecurityProtocol.SSL, "", 0));
        TlsContext context = TlsContext.load(config, SystemSecurity.INSTANCE);
        return new Tls(() -> context, background);
    }

    private Tls anonymous() {
        return tls(Map.of(), Map.of());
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

    @Test
    void aClientRefusesAnUnknownIssuer() throws Exception {
        connect(tls(STRANGER, Map.of()), anonymous());

        assertThat(client.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("PKIX");
    }

    @Test
    void aClientRefusesTheCertificateOfAnotherHost() throws Exception {
        connect(ofAnotherHost(), anonymous());

        assertThat(client.closed.get())
                .isInstanceOf(AuthenticationException.class)
                .hasMessageContaining("127.0.0.1");
    }

    @Test
    void theCheckOfTheHostCanBeSwitchedOff() throws Exception {
        connect(ofAnotherHost(), tls(Map.of(), Map.of("ssl.endpoint.identification.algorithm", "")));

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

        assertThat(server.closed.get()).isInstanceOf(AuthenticationException.class);
        assertThat(server.frames).isEmpty();
        assertThat(server.subject).isNotDone();
    }

    @Test
    void plainTextOnATlsPortIsNamedAndNotAnswered() throws Exception {
        connect(tls(BROKER, Map.of()), null);
        client.send(Unpooled.copyInt(4, 7));

        assertThat(server.closed.get()).hasMessage("the peer speaks plain text, and this end TLS");
        assertThat(client.closed.get()).isNull();
    }

    @Test
    void tlsOnAPlainPortIsNamedAtBothEnds() throws Exception {
        connect(null, anonymous());

        assertThat(server.closed.get()).hasMessageContaining("the peer speaks TLS");
        assertThat(client.closed.get()).hasMessageContaining("does its listener use TLS?");
    }

    private static final class End implements ConnectionHandler {
        final CompletableFuture<Connection> opened = new CompletableFuture<>();
        final CompletableFuture<String> subject = new CompletableFuture<>();
        final CompletableFuture<@Nullable Throwable> closed = new CompletableFuture<>();
        final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
        final Semaphore sent = new Semaphore(0);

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
            closed.complete(cause);
        }
    }
}
