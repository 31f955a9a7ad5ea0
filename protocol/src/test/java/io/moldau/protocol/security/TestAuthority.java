package io.moldau.protocol.security;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Map;
import java.util.concurrent.Callable;

/** A certificate authority for tests, and the settings with which brokers and clients use its certificates. */
public final class TestAuthority {
    /** Of every store and key. */
    public static final String PASSWORD = "changeit";

    private final X509Bundle root;

    public TestAuthority(String name) {
        root = unchecked(() -> new CertificateBuilder()
                .subject("CN=" + name)
                .setIsCertificateAuthority(true)
                .buildSelfSigned());
    }

    /** A certificate for this machine. */
    public X509Bundle issue(String subject) {
        return issue(new CertificateBuilder()
                .subject(subject)
                .addSanDnsName("localhost")
                .addSanIpAddress("127.0.0.1"));
    }

    public X509Bundle issue(CertificateBuilder certificate) {
        return unchecked(() -> certificate.buildIssuedBy(root));
    }

    public String certificatePem() {
        return root.getCertificatePEM();
    }

    /** The settings that trust this authority, without a file. */
    public Map<String, String> trust() {
        return Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", certificatePem());
    }

    /** The settings that present a certificate, without a file. */
    public static Map<String, String> key(X509Bundle certificate) {
        return Map.of(
                "ssl.keystore.type", "PEM",
                "ssl.keystore.key", certificate.getPrivateKeyPEM(),
                "ssl.keystore.certificate.chain", certificate.getCertificatePathPEM());
    }

    /** Writes a trust store of a type such as JKS, and returns the settings that use it. */
    public Map<String, String> trustStore(String type, Path file) {
        return unchecked(() -> {
            KeyStore store = empty(type);
            store.setCertificateEntry("authority", root.getCertificate());
            return write(store, file, "ssl.truststore.");
        });
    }

    /** Writes a key store of a type such as JKS, and returns the settings that use it. */
    public static Map<String, String> keyStore(X509Bundle certificate, String type, Path file) {
        return unchecked(() -> {
            KeyStore store = empty(type);
            store.setKeyEntry(
                    "key",
                    certificate.getKeyPair().getPrivate(),
                    PASSWORD.toCharArray(),
                    certificate.getCertificatePath());
            return write(store, file, "ssl.keystore.");
        });
    }

    private static KeyStore empty(String type) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        return store;
    }

    private static Map<String, String> write(KeyStore store, Path file, String prefix) throws Exception {
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, PASSWORD.toCharArray());
        }
        return Map.of(
                prefix + "type", store.getType(), prefix + "location", file.toString(), prefix + "password", PASSWORD);
    }

    private static <T> T unchecked(Callable<T> work) {
        try {
            return work.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
