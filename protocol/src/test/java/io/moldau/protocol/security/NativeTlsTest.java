package io.moldau.protocol.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.SslConfig;
import io.moldau.protocol.security.TlsContext.Engine;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.util.ReferenceCountUtil;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.Security;
import java.security.spec.RSAKeyGenParameterSpec;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class NativeTlsTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("authority");
    private static final Map<String, String> KEY = TestAuthority.key(AUTHORITY.issue("CN=broker"));

    private static TlsContext listener(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(AUTHORITY.trust());
        all.putAll(KEY);
        all.putAll(more);
        var endpoint = new Endpoint("SSL", SecurityProtocol.SSL, "", 0);
        return TlsContext.load(
                SslConfig.ofListener(BrokerConfig.of(all).settings(), endpoint), Engine.AUTO, store -> new byte[0]);
    }

    @ParameterizedTest
    @CsvSource({
        "ssl.client.auth, none, the native engine for TLS 1.3",
        "ssl.client.auth, requested, it asks clients for certificates",
        "ssl.provider, SunJSSE, ssl.provider is set",
        "ssl.enabled.protocols, TLSv1.2, TLS 1.3 is not enabled",
        "ssl.cipher.suites, TLS_AES_256_GCM_SHA384, not all three cipher suites"
    })
    void theSettingsChooseTheEngine(String key, String value, String expected) {
        assertThat(listener(Map.of(key, value)).engines()).contains(expected);
    }

    @Test
    void aCertificateThatOnlyTheJdkPresentsKeepsTheNativeEngineOut() {
        var notForSignatures =
                AUTHORITY.issue(new CertificateBuilder().subject("CN=broker").setKeyUsage(true, KeyUsage.keyAgreement));

        assertThat(listener(TestAuthority.key(notForSignatures)).engines())
                .contains("the native engine refuses the key or its certificate");
    }

    @Test
    void aKeyThatOnlyTheJdkSignsWithKeepsTheNativeEngineOut() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(
                new RSAKeyGenParameterSpec(2048, BigInteger.TWO.pow(40).nextProbablePrime()));
        var largeExponent =
                AUTHORITY.issue(new CertificateBuilder().subject("CN=broker").keyPair(generator.generateKeyPair()));

        assertThat(listener(TestAuthority.key(largeExponent)).engines())
                .contains("the native engine refuses the key or its certificate");
    }

    @Test
    void aHelloThatIsCutOrDamagedGetsAnEngine() throws Exception {
        TlsContext context = listener(Map.of());
        SSLEngine dialing = context.clientEngine("localhost", 0);
        ByteBuffer hello = ByteBuffer.allocate(dialing.getSession().getPacketBufferSize());
        dialing.wrap(ByteBuffer.allocate(0), hello);

        assertThat(isNative(context, hello.flip())).isTrue();
        for (int i = 0; i < hello.limit(); i++) {
            assertThat(isNative(context, hello.slice(0, i))).isFalse();
            byte sent = hello.get(i);
            boolean isNative = isNative(context, hello.put(i, (byte) 0xff));
            if (i == 0 || i == 3 || i == 5 || i == 6) { // the types and lengths of record and message
                assertThat(isNative).isFalse();
            }
            hello.put(i, sent);
        }
    }

    private static boolean isNative(TlsContext context, ByteBuffer hello) {
        SSLEngine engine = context.serverHandler(hello, ByteBufAllocator.DEFAULT, Runnable::run)
                .engine();
        ReferenceCountUtil.release(engine);
        return engine instanceof ReferenceCountedOpenSslEngine;
    }

    /** A JVM reads the property once. */
    @ParameterizedTest
    @CsvSource({"TLS_CHACHA20_POLY1305_SHA256, not all three", "rsa_pss_rsae_sha384, forbids a signature scheme"})
    void whatTheJvmForbidsKeepsTheNativeEngineOut(String disabled, String expected) throws Exception {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        NativeTlsTest.class.getName(),
                        disabled)
                .redirectErrorStream(true)
                .start();

        assertThat(jvm.getInputStream()).asString(UTF_8).contains(expected);
    }

    public static void main(String[] disabled) {
        Security.setProperty("jdk.tls.disabledAlgorithms", disabled[0]);
        System.out.println(listener(Map.of()).engines());
    }
}
