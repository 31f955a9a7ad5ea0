package io.moldau.broker.network.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.network.FakeSasl;
import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.Endpoint;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.TestAuthority;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.sim.runtime.SimLoop;
import io.moldau.sim.runtime.Timeline;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The certificates of an inter-broker listener, at its start and when files or settings change. */
class ListenersTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final X509Bundle FIRST = AUTHORITY.issue("CN=broker");
    private static final X509Bundle SECOND = AUTHORITY.issue("CN=broker");

    private final Timeline scheduler = new Timeline();
    private final SimLoop loop = scheduler.loop("controller");
    private final Map<String, String> properties = new HashMap<>(AUTHORITY.trust());
    private final Map<String, String> stored = new HashMap<>();
    private final Path file;

    ListenersTest(@TempDir Path directory) {
        file = directory.resolve("store");
        properties.putAll(Map.of(
                "listeners",
                "SSL://localhost:0",
                "security.inter.broker.protocol",
                "SSL",
                "password.encoder.secret",
                "secret",
                "password.encoder.iterations",
                "1024"));
    }

    private BrokerConfig under(Map<String, String> own) {
        return BrokerConfig.of(properties).withOverrides(new BrokerOverrides(own, Map.of()), Assertions::fail);
    }

    private Listeners start(Map<String, String> settings) {
        properties.putAll(settings);
        Listeners listeners =
                new Listeners(under(stored), FakeSasl.NO_CREDENTIALS, SystemSecurity.INSTANCE, SystemClock.INSTANCE);
        Map<Map<String, String>, BrokerConfig> configs = new HashMap<>();
        loop.call(() -> listeners.keepCurrent(
                () -> configs.computeIfAbsent(Map.copyOf(stored), this::under), scheduler.background(), loop));
        return listeners;
    }

    private X509Certificate presentedSoon(Listeners listeners) {
        scheduler.advance(Listeners.RELOAD_MS);
        return Objects.requireNonNull(listeners.interBroker().tls())
                .context()
                .get()
                .certificates()
                .get(0);
    }

    /** Stores the settings for the listener; returns why not, or nothing. */
    private String change(Listeners listeners, Map<String, String> settings) {
        Map<String, String> after = new HashMap<>(stored);
        settings.forEach((name, value) -> after.put("listener.name.ssl." + name, value));
        return store(
                listeners,
                after,
                settings.keySet().stream()
                        .map(name -> "listener.name.ssl." + name)
                        .collect(Collectors.toSet()));
    }

    private String store(Listeners listeners, Map<String, String> after, Set<String> named) {
        StringBuilder refusal = new StringBuilder();
        new SecurityChanges(listeners, new FakeOpenListeners(), new Random(1), scheduler.background(), loop)
                .prepare(stored, after, named, this::under, (encrypted, error) -> {
                    if (error == null) {
                        stored.putAll(after);
                        stored.putAll(encrypted);
                    } else {
                        refusal.append(error.getMessage());
                    }
                });
        scheduler.runReady();
        return refusal.toString();
    }

    private Map<String, String> write(X509Bundle certificate, String type) throws IOException {
        if (!type.equals("PEM")) {
            return TestAuthority.keyStore(certificate, type, file);
        }
        Files.writeString(file, certificate.getCertificatePathPEM() + certificate.getPrivateKeyPEM());
        return Map.of("ssl.keystore.type", type, "ssl.keystore.location", file.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"JKS", "PKCS12", "PEM"})
    void aNewFileTakesEffectAndABadOneDoesNot(String type) throws IOException {
        Listeners listeners = start(write(FIRST, type));
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 300));
        assertThat(presentedSoon(listeners)).isEqualTo(FIRST.getCertificate());
        Files.delete(file);
        assertThat(presentedSoon(listeners)).isEqualTo(FIRST.getCertificate());

        write(SECOND, type);

        assertThat(presentedSoon(listeners)).isEqualTo(SECOND.getCertificate());
    }

    @Test
    void aDynamicKeyIsStoredEncryptedAndOutlivesARestartWithAnotherSecret() {
        Listeners listeners = start(TestAuthority.key(FIRST));

        assertThat(change(listeners, TestAuthority.key(SECOND))).isEmpty();

        assertThat(stored.toString()).doesNotContain("BEGIN");
        assertThat(presentedSoon(listeners)).isEqualTo(SECOND.getCertificate());
        properties.putAll(Map.of(
                "password.encoder.old.secret",
                "secret",
                "password.encoder.secret",
                "new",
                "password.encoder.cipher.algorithm",
                "AES/GCM/NoPadding"));
        Map<String, String> next = new PasswordEncoder(under(stored).settings()).reencoded(stored, new Random(2));
        stored.replaceAll((name, value) -> next.getOrDefault(value, value));
        properties.remove("password.encoder.old.secret");
        assertThat(presentedSoon(start(Map.of()))).isEqualTo(SECOND.getCertificate());
    }

    @Test
    void storesThatWouldLockClientsOrBrokersOutAreRefused() {
        Listeners listeners = start(TestAuthority.key(FIRST));
        TestAuthority other = new TestAuthority("other");

        assertThat(change(listeners, TestAuthority.key(AUTHORITY.issue("CN=other"))))
                .contains("ssl.allow.dn.changes");
        assertThat(change(listeners, TestAuthority.key(AUTHORITY.issue(new CertificateBuilder().subject("CN=broker")))))
                .contains("ssl.allow.san.changes");
        assertThat(change(listeners, TestAuthority.key(other.issue("CN=broker"))))
                .contains("would not trust each other");
        assertThat(change(listeners, other.trust())).contains("would not trust each other");
        assertThat(change(listeners, Map.of("ssl.keystore.key", SECOND.getPrivateKeyPEM())))
                .isEqualTo("listener SSL: ssl.keystore.*: its key does not belong to its certificate");
        assertThat(stored).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listener.name.ssl.ssl.cipher.suites | NONE                                     | ssl.cipher.suites
            ssl.protocol                        | TLSv9                                    | ssl.protocol
            sasl.enabled.mechanisms             | PLAIN                                    | PlainLoginModule
            listeners                           | SSL://localhost:0,SASL_SSL://localhost:0 | Krb5LoginModule
            """)
    void aSettingThatWouldPreventTheNextStartIsRefused(String name, String value, String problem) {
        properties.putAll(Map.of(
                "listeners",
                "SSL://localhost:0,SASL_PLAINTEXT://localhost:0",
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-256",
                "listener.name.sasl_ssl.sasl.enabled.mechanisms",
                "GSSAPI"));
        Listeners listeners = start(TestAuthority.key(FIRST));

        assertThat(SecurityChanges.concerns(Map.of(name, value))).isTrue();
        assertThat(store(listeners, Map.of(name, value), Set.of(name))).contains("would not start again", problem);
    }

    @Test
    void aProblemThatExistsAlreadyBlocksNoOtherChange() {
        Listeners listeners = start(TestAuthority.key(FIRST));
        stored.put("ssl.protocol", "TLSv9");

        assertThat(change(listeners, TestAuthority.key(SECOND))).isEmpty();
    }

    /** CVE-2024-31141. */
    @Test
    void aDynamicSettingCannotUseAConfigProvider(@TempDir Path directory) throws IOException {
        Listeners listeners = start(write(FIRST, "PEM"));
        String variable = "${file:" + Files.writeString(directory.resolve("secrets"), "key=hunter2") + ":key}";
        stored.put("config.providers", "file");
        stored.put("config.providers.file.class", "org.apache.kafka.common.config.provider.FileConfigProvider");

        assertThat(change(listeners, Map.of("ssl.keystore.location", variable)))
                .endsWith(variable + ": there is no such file");
    }

    @Test
    void anExpiredCertificateIsNamedAsTheReason() {
        X509Bundle expired = AUTHORITY.issue(new CertificateBuilder()
                .subject("CN=broker")
                .notBefore(Instant.EPOCH)
                .notAfter(Instant.EPOCH.plusSeconds(1)));

        assertThatThrownBy(() -> start(TestAuthority.key(expired)))
                .hasMessageContaining("has expired")
                .hasMessageNotContaining("issuer");
    }

    @Test
    void aBrokerDoesNotStartWithoutAUsableKey() throws IOException {
        assertThatThrownBy(() -> start(Map.of())).hasMessageStartingWith("listener SSL: there is no private key");
        properties.putAll(write(FIRST, "JKS"));
        assertThatThrownBy(() -> start(Map.of("ssl.keystore.password", "hunter2")))
                .hasMessageContainingAll(file.toString(), "password was incorrect")
                .hasMessageNotContaining("hunter2");
        write(FIRST, "PEM");
        assertThatThrownBy(() -> start(Map.of())).hasMessageEndingWith("set ssl.keystore.type=PEM");
    }

    @Test
    void aDirectoryIsNotCalledMissing(@TempDir Path directory) throws IOException {
        properties.putAll(write(FIRST, "JKS"));

        assertThatThrownBy(() -> start(Map.of("ssl.keystore.location", directory.toString())))
                .hasMessageEndingWith("this is a directory, not a file");
    }

    @Test
    void aFileThatIsNoKeyStoreIsCalledSo() throws IOException {
        properties.putAll(write(FIRST, "JKS"));
        Files.writeString(file, "hello\n");

        assertThatThrownBy(() -> start(Map.of())).hasMessageEndingWith("this is no JKS store, or it is cut short");
    }

    @Test
    void theHttpPortNamesItsOwnKeyForAMissingPassword() throws IOException {
        properties.putAll(write(FIRST, "JKS"));
        properties.put("moldau.http.ssl.keystore.location", file.toString());

        assertThatThrownBy(() -> ListenerCertificates.ofHttpPort(
                        under(stored).settings(), SystemSecurity.INSTANCE, SystemClock.INSTANCE))
                .hasMessageEndingWith(": moldau.http.ssl.keystore.password is not set");
    }

    @Test
    void anHttpPortWithoutAKeyStoreNamesItsOwnKey() {
        assertThatThrownBy(() -> ListenerCertificates.ofHttpPort(
                        BrokerConfig.of(Map.of()).settings(), SystemSecurity.INSTANCE, SystemClock.INSTANCE))
                .hasMessageContainingAll("moldau.http.ssl.keystore.location", " ssl.keystore.location");
    }

    @Test
    void aListenerWithAnEngineFactoryNeedsNoKeyStoreAndClosesIt() {
        properties.put("ssl.engine.factory.class", "x.Engines");
        BrokerConfig config = under(stored);
        List<String> calls = new ArrayList<>();
        InvocationHandler recorder = (proxy, method, arguments) -> {
            calls.add(method.getName());
            return method.getName().equals("threadsFor") ? scheduler.background() : null;
        };
        Plugins plugins = new Plugins() {
            @Override
            public List<Plugin<?>> all() {
                return List.of();
            }

            @Override
            public EngineFactory engines(BrokerConfig any, Endpoint listener) {
                return (EngineFactory) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {EngineFactory.class}, recorder);
            }
        };
        var endpoints = config.network().listeners();
        var withPlugins = new ListenerPlugins(SystemSecurity.INSTANCE, plugins, false);
        var listeners = new Listeners(config, endpoints, FakeSasl.NO_CREDENTIALS, withPlugins, SystemClock.INSTANCE);
        assertThat(Objects.requireNonNull(listeners.interBroker().tls()).foreign() != null)
                .isTrue();

        listeners.reload(config);
        listeners.verify(config, config, Set.of("listener.name.ssl.ssl.keystore.location"));
        listeners.verifyNextStart(config, config);
        listeners.replace(endpoints, listeners.load(config, List.of()));
        assertThat(calls).containsExactly("threadsFor", "poll", "reload", "close", "close");
        assertThatThrownBy(() -> start(Map.of())).hasMessageContaining("loads no plug-ins here");
    }

    @Test
    void aPemKeyMayBeEncrypted() throws Exception {
        String algorithm = "PBEWithHmacSHA256AndAES_256";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec("pass".toCharArray())));
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
        parameters.init(cipher.getParameters().getEncoded());
        byte[] key = new EncryptedPrivateKeyInfo(
                        parameters,
                        cipher.doFinal(FIRST.getKeyPair().getPrivate().getEncoded()))
                .getEncoded();
        properties.putAll(TestAuthority.key(FIRST));
        properties.put(
                "ssl.keystore.key",
                "-----BEGIN ENCRYPTED PRIVATE KEY----- %s -----END ENCRYPTED PRIVATE KEY-----"
                        .formatted(Base64.getEncoder().encodeToString(key)));

        assertThatThrownBy(() -> start(Map.of("ssl.key.password", "wrong"))).hasMessageContaining("does not decrypt");
        assertThat(presentedSoon(start(Map.of("ssl.key.password", "pass")))).isEqualTo(FIRST.getCertificate());
    }

    @Test
    void aSaslListenerAsksForCertificatesOnlyByItsOwnSetting() {
        Endpoint listener = new Endpoint("OUTSIDE", SecurityProtocol.SASL_SSL, "", 0);
        properties.put("ssl.client.auth", "required");
        assertThat(SslConfig.ofListener(under(stored).settings(), listener).clientAuth())
                .isEqualTo(SslConfig.ClientAuth.NONE);

        properties.put("listener.name.outside.ssl.client.auth", "requested");
        assertThat(SslConfig.ofListener(under(stored).settings(), listener).clientAuth())
                .isEqualTo(SslConfig.ClientAuth.REQUESTED);
    }

    @Test
    void settingTheSamePathAgainReportsABadFile() throws IOException {
        Listeners listeners = start(write(FIRST, "PEM"));
        Map<String, String> same = Map.of("ssl.keystore.location", file.toString());
        assertThat(change(listeners, same)).isEmpty();

        Files.writeString(file, "damaged");

        assertThat(change(listeners, same)).startsWith("listener SSL: ssl.keystore.location=" + file);
        assertThat(change(listeners, Map.of("max.connections", "9"))).isEmpty();
    }

    @Test
    void aCertificateForServersOnlyIsNamedAsTheReason() {
        properties.put("ssl.client.auth", "required");
        X509Bundle server =
                AUTHORITY.issue(new CertificateBuilder().subject("CN=broker").addExtendedKeyUsageServerAuth());

        assertThatThrownBy(() -> start(TestAuthority.key(server)))
                .hasMessageContaining("both serverAuth and clientAuth")
                .hasMessageNotContaining("issuer");
    }

    /** Brokers do not use this listener, so no trial of a handshake refuses the certificate. */
    @ParameterizedTest
    @ValueSource(strings = {"2000-01-01T00:00:00Z", "2200-01-01T00:00:00Z"})
    void aReloadTakesNoCertificateOutsideOfItsTime(Instant from) throws IOException {
        properties.putAll(write(AUTHORITY.issue(new CertificateBuilder().subject("CN=broker")), "PEM"));
        var settings = under(stored).settings();
        var certificates = new ListenerCertificates(
                new Endpoint("SSL", SecurityProtocol.SSL, "", 0),
                false,
                settings,
                SystemSecurity.INSTANCE,
                SystemClock.INSTANCE);
        var present = certificates.get();

        write(
                AUTHORITY.issue(new CertificateBuilder()
                        .subject("CN=broker")
                        .notBefore(from)
                        .notAfter(from.plusSeconds(1))),
                "PEM");
        certificates.reload(settings);

        assertThat(certificates.get()).isSameAs(present);
        assertThatThrownBy(() -> certificates.verified(settings))
                .hasMessageContaining("has expired, or is not valid yet");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listener.name.out.ssl.client.auth     | required                 | [OUT://:1]
            listener.name.out.ssl.keystore.type   | PKCS12                   | []
            sasl.enabled.mechanisms               | PLAIN                    | []
            listeners                             | SSL://:0,OUT://:2        | [OUT://:2]
            listeners                             | SSL://:3,OUT://:1        | brokers use listener SSL, so listeners cannot
            ssl.client.auth                       | required                 | brokers use listener SSL, so ssl.client.auth cannot
            listener.security.protocol.map        | SSL:SSL,OUT:PLAINTEXT    | listener OUT is open with SSL
            """)
    void onlyAListenerOfClientsOpensAgainWithOtherSettings(String key, String value, String outcome) {
        properties.putAll(
                Map.of("listeners", "SSL://:0,OUT://:1", "listener.security.protocol.map", "SSL:SSL,OUT:SSL"));
        Supplier<ListenerChange> change = () -> ListenerChange.between(under(Map.of()), under(Map.of(key, value)));

        if (outcome.startsWith("[")) {
            assertThat(change.get().opened()).hasToString(outcome);
            assertThat(change.get().removed()).isEmpty();
        } else {
            assertThatThrownBy(change::get).hasMessageStartingWith(outcome);
        }
    }
}
