package io.moldau.protocol.security;

import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.config.SslConfig.Store;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The keys and trusted certificates of one end as they were at one moment, and the source of its TLS engines. New
 * certificates make a new context; open connections keep the old one. Immutable and safe for any thread.
 */
public final class TlsContext {
    /** Any peer can leave a session behind, and the JDK would keep 20,480 of them. */
    static final int MAX_CACHED_SESSIONS = 1_000;

    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    /** The values of {@code moldau.ssl.engine}. */
    public enum Engine {
        /** The native engine where it need not verify a signature of the peer, whose type of key it might lack. */
        AUTO,
        JDK,
        /** The native engine also for clients with certificates, and for connections to brokers. */
        NATIVE;

        /** The choice for one listener of a broker. */
        public static Engine of(Settings broker, Endpoint listener) {
            return valueOf(broker.ofListener(listener.listener())
                    .getString("moldau.ssl.engine")
                    .toUpperCase(Locale.ROOT));
        }

        /** Whether a listener with these settings tries the native engine. */
        public boolean allowsNative(SslConfig listener) {
            return this == NATIVE || (this == AUTO && listener.clientAuth() == SslConfig.ClientAuth.NONE);
        }
    }

    private final SslConfig config;
    private final Engine choice;
    private final byte[] keyFile;
    private final byte[] trustFile;
    private final List<X509Certificate[]> chains = new ArrayList<>();
    private final List<PrivateKey> privateKeys = new ArrayList<>();
    private final X509TrustManager trust;
    private final SSLContext context;
    private final @Nullable NativeTls nativeTls;
    private final String engines;

    private TlsContext(SslConfig config, Engine engine, byte[] keyFile, byte[] trustFile) {
        this.config = config;
        this.choice = engine;
        this.keyFile = keyFile;
        this.trustFile = trustFile;
        KeyManager[] keys = config.keyStore().isSet() ? checked(config.keyStore(), this::keyManagers) : null;
        this.trust = checked(config.trustStore(), this::trustManager);
        this.context = checked("ssl.protocol, ssl.provider", () -> {
            SSLContext created = config.provider() == null
                    ? SSLContext.getInstance(config.protocol())
                    : SSLContext.getInstance(config.protocol(), config.provider());
            created.init(keys, new TrustManager[] {trust}, null);
            created.getServerSessionContext().setSessionCacheSize(MAX_CACHED_SESSIONS);
            return created;
        });
        checked("ssl.enabled.protocols, ssl.cipher.suites", this::serverEngine);
        NativeTls usable = null;
        String description = "the JDK's engine, because ";
        if (engine == Engine.JDK) {
            description += "moldau.ssl.engine is jdk";
        } else if (!engine.allowsNative(config)) {
            description += "it asks clients for certificates and moldau.ssl.engine is not native";
        } else {
            try {
                usable = new NativeTls(this, config, privateKeys, chains, trust);
                description = "the native engine for TLS 1.3, and the JDK's for other clients";
            } catch (NativeTls.Unsuitable e) {
                description += e.getMessage();
            }
        }
        this.nativeTls = usable;
        this.engines = description;
    }

    /**
     * Reads the stores. Blocks.
     *
     * @throws ConfigException that names the setting or the file that cannot be used
     */
    public static TlsContext load(SslConfig config, StoreReader files) {
        return load(config, Engine.JDK, files);
    }

    /** Like {@link #load(SslConfig, StoreReader)}, for a listener that may use the native engine. */
    public static TlsContext load(SslConfig config, Engine engine, StoreReader files) {
        return new TlsContext(config, engine, read(config.keyStore(), files), read(config.trustStore(), files));
    }

    /** Like {@link #load} with the stores of {@code changed}; returns this context if their content is unchanged. */
    public TlsContext reload(SslConfig changed, StoreReader files) {
        SslConfig next = config.withStoresOf(changed);
        byte[] keys = read(next.keyStore(), files);
        byte[] trusted = read(next.trustStore(), files);
        return next.equals(config) && Arrays.equals(keys, keyFile) && Arrays.equals(trusted, trustFile)
                ? this
                : new TlsContext(next, choice, keys, trusted);
    }

    private static byte[] read(Store store, StoreReader files) {
        String location = store.location();
        return location == null ? new byte[0] : checked(store, () -> files.read(location));
    }

    /** The JDK's decoders fail on a damaged file with unchecked exceptions as well. */
    private static <T> T checked(Object setting, Callable<T> step) {
        try {
            return step.call();
        } catch (Exception e) {
            throw new ConfigException(
                    List.of(setting + ": " + Objects.requireNonNullElse(e.getMessage(), "the content is incomplete")));
        }
    }

    private KeyManager[] keyManagers() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStores.keys(config.keyStore(), keyFile);
        char[] password = KeyStores.keyPassword(config.keyStore());
        for (String alias : Collections.list(store.aliases())) {
            if (store.getKey(alias, password) instanceof PrivateKey key) {
                X509Certificate[] chain = Arrays.stream(store.getCertificateChain(alias))
                        .map(X509Certificate.class::cast)
                        .toArray(X509Certificate[]::new);
                requirePair(key, chain[0]);
                chains.add(chain);
                privateKeys.add(key);
            }
        }
        KeyManagerFactory factory = KeyManagerFactory.getInstance(config.keyManagerAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    /** The JDK accepts a new certificate with the old key; every handshake would fail with them. */
    private static void requirePair(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        String algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm != null) {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(key);
            signer.update(certificate.getEncoded());
            Signature verifier = Signature.getInstance(algorithm);
            verifier.initVerify(certificate.getPublicKey());
            verifier.update(certificate.getEncoded());
            if (!verifier.verify(signer.sign())) {
                throw new KeyStoreException("its key does not belong to its certificate");
            }
        }
    }

    private X509TrustManager trustManager() throws GeneralSecurityException, IOException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(config.trustManagerAlgorithm());
        factory.init(config.trustStore().isSet() ? KeyStores.trusted(config.trustStore(), trustFile) : null);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    /** The certificates that this end can present, without those of their issuers. */
    public List<X509Certificate> certificates() {
        return chains.stream().map(chain -> chain[0]).toList();
    }

    /** Whether this end asks its clients for certificates although it trusts none. */
    public boolean trustsNoClient() {
        return config.clientAuth() != SslConfig.ClientAuth.NONE && trust.getAcceptedIssuers().length == 0;
    }

    /** Why a broker with this context refuses every certificate of {@code peer}; empty if it accepts one. */
    public Optional<String> refusalOf(TlsContext peer) {
        String refusal = "there is no certificate";
        for (X509Certificate[] chain : peer.chains) {
            try {
                trust.checkServerTrusted(chain, "UNKNOWN"); // the key exchange of TLS 1.3
                if (config.clientAuth() != SslConfig.ClientAuth.NONE) {
                    trust.checkClientTrusted(chain, "UNKNOWN");
                }
                return Optional.empty();
            } catch (GeneralSecurityException | RuntimeException e) {
                refusal = String.valueOf(e.getMessage());
            }
        }
        return Optional.of(refusal);
    }

    /** For libraries that create their own engines. */
    public SSLContext sslContext() {
        return context;
    }

    /** Which engine serves the clients of a listener and, if that is only the JDK's, why; a phrase for the log. */
    public String engines() {
        return engines;
    }

    /**
     * The handler of an accepted connection. Its removal from a pipeline frees its native memory.
     *
     * @param firstRecord what the client has sent so far, which chooses the engine; not consumed
     * @param handshakes runs the slow steps of the handshake
     */
    public SslHandler serverHandler(ByteBuffer firstRecord, ByteBufAllocator allocator, Executor handshakes) {
        SslHandler handler = nativeTls == null ? null : nativeTls.accept(firstRecord, allocator, handshakes);
        return handler != null ? handler : new SslHandler(serverEngine(), handshakes);
    }

    /** Like {@link #serverHandler}, for a connection to a broker; checks its host like {@link #clientEngine}. */
    public SslHandler clientHandler(String host, int port, ByteBufAllocator allocator, Executor handshakes) {
        return nativeTls != null && choice == Engine.NATIVE
                ? nativeTls.dial(host, port, allocator, handshakes)
                : new SslHandler(clientEngine(host, port), handshakes);
    }

    /** The JDK's engine for an accepted connection. */
    public SSLEngine serverEngine() {
        SSLEngine engine = configured(context.createSSLEngine(), false);
        switch (config.clientAuth()) {
            case REQUIRED -> engine.setNeedClientAuth(true);
            case REQUESTED -> engine.setWantClientAuth(true);
            case NONE -> {}
        }
        return engine;
    }

    /**
     * The JDK's engine for a connection to a broker, whose certificate must be for {@code host} as the client was given it.
     */
    public SSLEngine clientEngine(String host, int port) {
        SSLEngine engine = configured(context.createSSLEngine(host, port), true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(config.endpointIdentification());
        engine.setSSLParameters(parameters);
        return engine;
    }

    private SSLEngine configured(SSLEngine engine, boolean isClient) {
        engine.setUseClientMode(isClient);
        if (!config.protocols().isEmpty()) {
            engine.setEnabledProtocols(config.protocols().toArray(String[]::new));
        }
        if (!config.cipherSuites().isEmpty()) {
            engine.setEnabledCipherSuites(config.cipherSuites().toArray(String[]::new));
        }
        return engine;
    }
}
