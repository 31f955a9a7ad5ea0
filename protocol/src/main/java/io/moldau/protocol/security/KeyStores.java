package io.moldau.protocol.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.moldau.config.SslConfig.Store;
import io.moldau.config.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/** Decodes key stores and trust stores: the types that the JDK knows, and PEM (KIP-651). Stateless. */
final class KeyStores {
    /** A value in a properties file has blanks, or nothing, where a file has line ends. */
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----([^-]*+)");

    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");

    private KeyStores() {}

    /**
     * Decodes a key store; {@link #keyPassword} opens its keys.
     *
     * @param file the content of the store's file; ignored if it has none
     */
    static KeyStore keys(Store store, byte[] file) throws GeneralSecurityException, IOException {
        if (!isPem(store)) {
            if (store.password() == null) {
                throw new KeyStoreException(store.prefix() + ".password is not set");
            }
            return binary(store, file);
        }
        KeyStore keys = empty();
        keys.setKeyEntry(
                "key",
                privateKey(pem(store.key(), file), store.keyPassword()),
                keyPassword(store),
                certificates(pem(store.certificates(), file)).toArray(Certificate[]::new));
        return keys;
    }

    /** Decodes a trust store. */
    static KeyStore trusted(Store store, byte[] file) throws GeneralSecurityException, IOException {
        if (!isPem(store)) {
            return binary(store, file);
        }
        KeyStore trusted = empty();
        for (Certificate certificate : certificates(pem(store.certificates(), file))) {
            trusted.setCertificateEntry("certificate-" + trusted.size(), certificate);
        }
        return trusted;
    }

    static char[] keyPassword(Store store) {
        return Objects.requireNonNullElse(store.keyPassword(), Objects.requireNonNullElse(store.password(), ""))
                .toCharArray();
    }

    private static boolean isPem(Store store) throws KeyStoreException {
        boolean isPem = store.type().equalsIgnoreCase("PEM");
        if (store.isInline() && (!isPem || store.location() != null)) {
            throw new KeyStoreException(
                    "keys and certificates in the settings need " + store.prefix() + ".type=PEM, and no location");
        }
        return isPem;
    }

    private static KeyStore binary(Store store, byte[] file) throws GeneralSecurityException, IOException {
        if (BLOCK.matcher(pem(null, file)).find()) {
            throw new KeyStoreException("this is a PEM file: set " + store.prefix() + ".type=PEM");
        }
        KeyStore decoded = KeyStore.getInstance(store.type());
        try {
            decoded.load(
                    new ByteArrayInputStream(file),
                    store.password() == null ? null : store.password().toCharArray());
        } catch (EOFException e) {
            throw new KeyStoreException("this is no " + store.type() + " store, or it is cut short", e);
        }
        return decoded;
    }

    /** In memory only; PKCS12 would spend time on protecting the key. */
    private static KeyStore empty() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static String pem(@Nullable String inline, byte[] file) {
        return inline == null
                ? new String(file, Objects.requireNonNullElse(TextFile.utf16(file, file.length), ISO_8859_1))
                : inline;
    }

    private static List<byte[]> blocks(String pem, String label) {
        return BLOCK.matcher(pem)
                .results()
                .filter(block -> block.group(1).equals(label))
                .map(block -> Base64.getMimeDecoder().decode(block.group(2)))
                .toList();
    }

    private static List<Certificate> certificates(String pem) throws GeneralSecurityException {
        List<Certificate> certificates = new ArrayList<>();
        for (byte[] encoded : blocks(pem, "CERTIFICATE")) {
            certificates.add(
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded)));
        }
        if (certificates.isEmpty()) {
            throw new KeyStoreException("there is no certificate in it");
        }
        return certificates;
    }

    private static PrivateKey privateKey(String pem, @Nullable String password)
            throws GeneralSecurityException, IOException {
        List<byte[]> plain = blocks(pem, "PRIVATE KEY");
        List<byte[]> encrypted = blocks(pem, "ENCRYPTED PRIVATE KEY");
        if (plain.size() + encrypted.size() != 1) {
            throw new KeyStoreException(
                    "it must have one private key in PKCS #8; openssl pkcs8 -topk8 converts other forms");
        }
        PKCS8EncodedKeySpec encoded =
                plain.isEmpty() ? decrypt(encrypted.get(0), password) : new PKCS8EncodedKeySpec(plain.get(0));
        KeyStoreException unknown = new KeyStoreException("its key is none of " + KEY_ALGORITHMS);
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
            } catch (InvalidKeySpecException e) {
                unknown.addSuppressed(e);
            }
        }
        throw unknown;
    }

    private static PKCS8EncodedKeySpec decrypt(byte[] encoded, @Nullable String password)
            throws GeneralSecurityException, IOException {
        if (password == null) {
            throw new KeyStoreException("its key is encrypted, and ssl.key.password is not set");
        }
        EncryptedPrivateKeyInfo key = new EncryptedPrivateKeyInfo(encoded);
        // With PBES2, which OpenSSL uses by default, only the parameters name the cipher.
        String algorithm =
                key.getAlgName().equals("PBES2") ? key.getAlgParameters().toString() : key.getAlgName();
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())),
                key.getAlgParameters());
        try {
            return key.getKeySpec(cipher);
        } catch (InvalidKeySpecException e) {
            throw new KeyStoreException("ssl.key.password does not decrypt its key", e);
        }
    }
}
