package com.example.plugins;

import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.security.auth.SslEngineFactory;

/** Takes its stores from the directory {@code vault.path}, and hangs for {@code CN=hanging}. {@code ssl.keystore.type} names the key, since Kafka reconfigures a listener only for keys that it defines. */
public final class VaultEngines implements SslEngineFactory {
    private static final char[] PASSWORD = "changeit".toCharArray();

    private final Recorder calls = new Recorder("engines");
    private SSLContext context;
    private String key;
    private boolean needsClient;

    static KeyManager[] keyManagers(Object file) throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(KeyStore.getInstance(new File(file.toString()), PASSWORD), PASSWORD);
        return keys.getKeyManagers();
    }

    private static String keyIn(Map<String, ?> settings) {
        return settings.get("ssl.keystore.type").toString();
    }

    @Override
    public void configure(Map<String, ?> settings) {
        key = keyIn(settings);
        needsClient = "required".equals(settings.get("ssl.client.auth"));
        calls.record(
                "configure",
                key,
                settings.get("ssl.client.auth"),
                settings.get("ssl.engine.factory.class"),
                settings.get("ssl.enabled.protocols"));
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(KeyStore.getInstance(new File(settings.get("vault.path") + "/trust"), PASSWORD));
            context = SSLContext.getInstance("TLS");
            context.init(
                    keyManagers(settings.get("vault.path") + "/" + key),
                    new TrustManager[] {new Trust((X509TrustManager) trust.getTrustManagers()[0])},
                    null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the vault has no " + key, e);
        }
    }

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
        calls.record("client", host, identification);
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(true);
        return engine;
    }

    @Override
    public SSLEngine createServerSslEngine(String host, int port) {
        calls.record("server", host);
        SSLEngine engine = context.createSSLEngine(host, port);
        engine.setUseClientMode(false);
        engine.setNeedClientAuth(needsClient);
        return engine;
    }

    @Override
    public boolean shouldBeRebuilt(Map<String, Object> next) {
        boolean differs = !keyIn(next).equals(key);
        // Kafka also asks when nothing has changed.
        if (differs) {
            calls.record("shouldBeRebuilt", key, keyIn(next));
        }
        return differs;
    }

    @Override
    public Set<String> reconfigurableConfigs() {
        return Set.of("ssl.keystore.type");
    }

    @Override
    public KeyStore keystore() {
        return null;
    }

    @Override
    public KeyStore truststore() {
        return null;
    }

    @Override
    public void close() {
        calls.record("close", key);
    }

    private record Trust(X509TrustManager issuers) implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (chain[0].getSubjectX500Principal().getName().equals("CN=hanging")) {
                new Recorder("hanging").record(Thread.currentThread().getName());
                new Semaphore(0).acquireUninterruptibly();
            }
            issuers.checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            issuers.checkServerTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return issuers.getAcceptedIssuers();
        }
    }
}
