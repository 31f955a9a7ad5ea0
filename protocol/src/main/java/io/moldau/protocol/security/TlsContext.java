package io.moldau.protocol.security;

import io.moldau.config.ConfigException;
import io.moldau.config.SslConfig;
import io.moldau.config.SslConfig.Store;
import java.io.IOException;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The keys and trusted certificates of one end as they were at one moment, and the source of its TLS engines. New
 * certificates make a new context; open connections keep the old one. Immutable and safe for any thread.
 */
public final class TlsContext {
    /** Any peer can leave a session behind, and the JDK would keep 20,480 of them. */
    private static final int MAX_CACHED_SESSIONS = 1_000;

    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "DSA", "SHA256withDSA", "EdDSA", "EdDSA");

    private final SslConfig config;
    private final byte[] keyFile;
    private final byte[] trustFile;
    private final List<X509Certificate[]> chains = new ArrayList<>();
    private final X509TrustManager trust;
    private final SSLContext context;

    private TlsContext(SslConfig config, byte[] keyFile, byte[] trustFile) {
        this.config = config;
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
    }

    /**
     * Reads the stores. Blocks.
     *
     * @throws ConfigException that names the setting or the file that cannot be used
     */
    public static TlsContext load(SslConfig config, StoreReader files) {
        return new TlsContext(config, read(config.keyStore(), files), read(config.trustStore(), files));
    }

    /** Like {@link #load} with the stores of {@code changed}; returns this context if their content is unchanged. */
    public TlsContext reload(SslConfig changed, StoreReader files) {
        SslConfig next = config.withStoresOf(changed);
        byte[] keys = read(next.keyStore(), files);
        byte[] trusted = read(next.trustStore(), files);
        return next.equals(config) && Arrays.equals(keys, keyFile) && Arrays.equals(trusted, trustFile)
                ? this
                : new TlsContext(next, keys, trusted);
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

    /** The engine of an accepted connection. */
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
     * The engine of a connection to a broker, whose certificate must be for {@code host} as the client was given it.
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
