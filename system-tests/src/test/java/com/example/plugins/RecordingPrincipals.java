package com.example.plugins;

import java.io.Closeable;
import java.security.cert.X509Certificate;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;

/** Puts the setting {@code principals.prefix} before each name, and fails for the user {@code unnamed}. */
public final class RecordingPrincipals extends DefaultKafkaPrincipalBuilder implements Configurable, Closeable {
    private static final Recorder CALLS = new Recorder("principals");

    private String prefix;

    /** Leaves Kafka's class its serialisation alone. */
    public RecordingPrincipals() {
        super(null, null);
    }

    @Override
    public void configure(Map<String, ?> configs) {
        prefix = (String) configs.get("principals.prefix");
        CALLS.record(
                "configure",
                prefix,
                configs.get("ssl.client.auth"),
                configs.get("sasl.kerberos.principal.to.local.rules"));
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
        String name = "ANONYMOUS";
        String details = "";
        if (context instanceof SslAuthenticationContext ssl) {
            name = commonName(ssl.session());
            details = ssl.session().getProtocol();
        } else if (context instanceof SaslAuthenticationContext sasl) {
            name = sasl.server().getAuthorizationID();
            details = describe(sasl.server()) + " "
                    + sasl.sslSession().map(RecordingPrincipals::commonName).orElse("unencrypted");
        }
        CALLS.record(
                "build",
                context.getClass().getSimpleName(),
                context.listenerName(),
                context.securityProtocol(),
                context.clientAddress().getHostAddress(),
                name,
                details);
        if (name.equals("unnamed")) {
            throw new IllegalStateException("hunter2");
        }
        return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, prefix + name);
    }

    private static String describe(SaslServer server) {
        if (server instanceof OAuthBearerSaslServer) {
            var token = (OAuthBearerToken) server.getNegotiatedProperty("OAUTHBEARER.token");
            return "Kafka's OAUTHBEARER " + token.principalName() + " " + token.scope() + " "
                    + server.getNegotiatedProperty("tenant") + " " + server.getNegotiatedProperty("other");
        }
        return server instanceof PlainSaslServer
                ? "Kafka's PLAIN"
                : server.getMechanismName() + " " + server.getNegotiatedProperty("tokenauth");
    }

    private static String commonName(SSLSession session) {
        try {
            var certificate = (X509Certificate) session.getPeerCertificates()[0];
            return certificate.getSubjectX500Principal().getName().replaceAll(".*CN=([^,]*).*", "$1");
        } catch (SSLPeerUnverifiedException e) {
            return "uncertified";
        }
    }

    @Override
    public void close() {
        CALLS.record("close");
    }
}
