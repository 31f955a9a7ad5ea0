package io.moldau.protocol.security;

import io.moldau.config.SslConfig;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * BoringSSL for the connections of one {@link TlsContext}. It has fewer suites, groups and types of keys than the JDK,
 * and knows nothing of the JVM's security properties. So it only gets handshakes of TLS 1.3 that the JDK would complete
 * as well; the JDK's trust manager checks the certificates. Immutable and safe for any thread.
 */
final class NativeTls {
    private static final int TLS_1_3 = 0x0304;

    /** BoringSSL cannot turn off any of these. */
    private static final Map<Integer, String> SUITES = Map.of(
            0x1301, "TLS_AES_128_GCM_SHA256", 0x1302, "TLS_AES_256_GCM_SHA384", 0x1303, "TLS_CHACHA20_POLY1305_SHA256");

    private static final Map<Integer, String> GROUPS =
            Map.of(0x11ec, "X25519MLKEM768", 29, "x25519", 23, "secp256r1", 24, "secp384r1", 25, "secp521r1");

    private static final int ECDSA_P256 = 0x0403;
    private static final int ECDSA_P384 = 0x0503;
    private static final int RSA_PSS_SHA256 = 0x0804;

    /** All that BoringSSL accepts from a peer in TLS 1.3; the last two are RSA-PSS with SHA-384 and SHA-512. */
    private static final List<Integer> SIGNATURES = List.of(ECDSA_P256, ECDSA_P384, RSA_PSS_SHA256, 0x0805, 0x0806);

    /** Connections may still use a context that a reload has replaced, so only the collector knows when it is free. */
    private static final Cleaner CLEANER = Cleaner.create();

    /** The message says why the JDK's engine has to serve all connections. */
    static final class Unsuitable extends Exception {
        Unsuitable(String reason) {
            super(reason);
        }
    }

    private final int signature;

    /** Those that the JDK allows, in its order. */
    private final List<Integer> groups;

    private final SslContext server;
    private final SslContext client;

    /** Blocks. */
    NativeTls(
            TlsContext jdk,
            SslConfig config,
            List<PrivateKey> keys,
            List<X509Certificate[]> chains,
            X509TrustManager trust)
            throws Unsuitable {
        require(config.provider() == null, "ssl.provider is set");
        require(keys.size() == 1, "the key store does not have exactly one key");
        PrivateKey key = keys.get(0);
        X509Certificate[] chain = chains.get(0);
        try {
            this.signature = signatureOf(key);
            this.groups = allowedGroups(jdk);
            require(
                    OpenSsl.isAvailable() && OpenSsl.versionString().contains("BoringSSL"),
                    "the native library is missing for this system, or cannot be loaded from java.io.tmpdir");
            this.server = build(
                    SslContextBuilder.forServer(key, chain)
                            .clientAuth(
                                    switch (config.clientAuth()) {
                                        case REQUIRED -> ClientAuth.REQUIRE;
                                        case REQUESTED -> ClientAuth.OPTIONAL;
                                        case NONE -> ClientAuth.NONE;
                                    }),
                    trust);
            requireAnswer(server, jdk);
            this.client = build(
                    SslContextBuilder.forClient()
                            .keyManager(key, chain)
                            .endpointIdentificationAlgorithm(config.endpointIdentification()),
                    trust);
        } catch (GeneralSecurityException | SSLException | RuntimeException e) {
            throw new Unsuitable("a trial with these settings has failed: " + e.getMessage());
        }
    }

    private static int signatureOf(PrivateKey key) throws Unsuitable {
        require(key.getEncoded() != null, "the private key stays in its device");
        int bits = key instanceof ECPrivateKey ec
                ? ec.getParams().getCurve().getField().getFieldSize()
                : 0;
        require(
                key.getAlgorithm().equals("RSA") || bits == 256 || bits == 384,
                "the key is none of RSA, P-256 and P-384");
        return bits == 256 ? ECDSA_P256 : bits == 384 ? ECDSA_P384 : RSA_PSS_SHA256;
    }

    /** No API tells what the JVM's properties forbid, but the JDK's own hello shows it. */
    private static List<Integer> allowedGroups(TlsContext jdk)
            throws Unsuitable, GeneralSecurityException, SSLException {
        require(
                jdk.sslContext().getProvider().getName().equals("SunJSSE")
                        && Cipher.getInstance("AES/GCM/NoPadding")
                                .getProvider()
                                .getName()
                                .equals("SunJCE"),
                "the JVM prefers another security provider");
        require(
                System.getProperty("jdk.tls.server.SignatureSchemes") == null,
                "jdk.tls.server.SignatureSchemes is set");
        require(
                Stream.of(Objects.toString(Security.getProperty("jdk.tls.keyLimits"), "")
                                .split(","))
                        .allMatch(limit -> limit.isBlank() || limit.strip().endsWith(" 2^37")),
                "jdk.tls.keyLimits is changed");
        SSLEngine accepting = jdk.serverEngine();
        ByteBuffer first = helloOf(jdk);
        ClientHello hello = Objects.requireNonNull(ClientHello.of(first), "the JDK's hello is malformed");
        require(
                hello.versions().contains(TLS_1_3)
                        && List.of(accepting.getEnabledProtocols()).contains("TLSv1.3"),
                "TLS 1.3 is not enabled");
        require(
                hello.suites().containsAll(SUITES.keySet())
                        && List.of(accepting.getEnabledCipherSuites()).containsAll(SUITES.values()),
                "not all three cipher suites of TLS 1.3 are enabled");
        require(hello.signatures().containsAll(SIGNATURES), "the JVM forbids a signature scheme of the native engine");
        List<Integer> groups =
                hello.groups().stream().filter(GROUPS::containsKey).toList();
        require(!groups.isEmpty(), "the JVM forbids all groups of the native engine");

        // The answer fails if the JVM forbids this key, as it may for its size.
        answer(accepting, first);
        return groups;
    }

    /**
     * BoringSSL gets the key only in a handshake, and refuses some that the JDK uses: an EC certificate that is not for
     * signatures, or an RSA key with a large exponent.
     */
    private static void requireAnswer(SslContext server, TlsContext jdk) throws Unsuitable, SSLException {
        ByteBuffer hello = helloOf(jdk);
        SSLEngine accepting = server.newEngine(ByteBufAllocator.DEFAULT);
        try {
            answer(accepting, hello);
        } catch (SSLException e) {
            throw new Unsuitable("the native engine refuses the key or its certificate");
        } finally {
            ReferenceCountUtil.release(accepting);
        }
    }

    private static ByteBuffer helloOf(TlsContext jdk) throws SSLException {
        SSLEngine dialing = jdk.clientEngine("localhost", 0);
        ByteBuffer hello = ByteBuffer.allocate(dialing.getSession().getPacketBufferSize());
        dialing.wrap(ByteBuffer.allocate(0), hello);
        return hello.flip();
    }

    /** Lets a server write all that it answers to a hello, and drops it. */
    private static void answer(SSLEngine accepting, ByteBuffer hello) throws SSLException {
        ByteBuffer answer = ByteBuffer.allocate(2 * accepting.getSession().getPacketBufferSize());
        accepting.unwrap(hello, answer);
        SSLEngineResult written;
        do {
            for (Runnable task = accepting.getDelegatedTask(); task != null; task = accepting.getDelegatedTask()) {
                task.run();
            }
            written = accepting.wrap(ByteBuffer.allocate(0), answer.clear());
        } while (written.bytesProduced() > 0 || written.getHandshakeStatus() == HandshakeStatus.NEED_TASK);
    }

    private static void require(boolean condition, String reason) throws Unsuitable {
        if (!condition) {
            throw new Unsuitable(reason);
        }
    }

    private SslContext build(SslContextBuilder builder, X509TrustManager trust) throws SSLException {
        SslContext context = builder.sslProvider(SslProvider.OPENSSL_REFCNT)
                .protocols("TLSv1.3")
                .keyStoreType("JKS") // only in memory, where PKCS12 would derive keys for nothing
                .trustManager(trust)
                .sessionCacheSize(TlsContext.MAX_CACHED_SESSIONS)
                .option(
                        OpenSslContextOption.GROUPS,
                        groups.stream().map(GROUPS::get).toArray(String[]::new))
                .option(OpenSslContextOption.USE_TASKS, true)
                .option(
                        OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES,
                        Integer.getInteger("jdk.tls.maxHandshakeMessageSize", 32 * 1024))
                .build();
        // Each engine holds a reference of its own.
        CLEANER.register(this, () -> ReferenceCountUtil.release(context));
        return context;
    }

    /** The handler for a client that has sent this record first; null if the JDK has to answer. */
    @Nullable
    SslHandler accept(ByteBuffer firstRecord, ByteBufAllocator allocator, Executor handshakes) {
        ClientHello hello = ClientHello.of(firstRecord);
        try {
            return hello != null && suits(hello) ? server.newHandler(allocator, handshakes) : null;
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private boolean suits(ClientHello hello) {
        return hello.versions().contains(TLS_1_3)
                && !Collections.disjoint(hello.suites(), SUITES.keySet())
                && hello.signatures().contains(signature)
                // Without this key BoringSSL would ask for a second hello, and then sign on the loop.
                && groups.stream()
                        .filter(hello.groups()::contains)
                        .findFirst()
                        .filter(hello.keyShares()::contains)
                        .isPresent();
    }

    /** The handler of a connection to a broker. */
    SslHandler dial(String host, int port, ByteBufAllocator allocator, Executor handshakes) {
        try {
            return client.newHandler(allocator, host, port, handshakes);
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
