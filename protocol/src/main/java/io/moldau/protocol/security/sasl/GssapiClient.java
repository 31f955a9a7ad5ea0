package io.moldau.protocol.security.sasl;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.ClientMechanism;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of GSSAPI (RFC 4752). Before its ticket expires it logs in again: at the KDC with a keytab, or from
 * the ticket cache, which another program keeps current.
 */
final class GssapiClient implements ClientMechanism {
    static final String NAME = "GSSAPI";

    private static final String SERVICE = "sasl.kerberos.service.name";

    private final String service;
    private final Refreshed<KerberosLogin> logins;

    GssapiClient(Settings settings, Jaas jaas, Clock clock) {
        Map<String, String> options = jaas.options(Jaas.KERBEROS);
        if (Stream.of("useKeyTab", "useTicketCache").map(options::get).noneMatch(Boolean::parseBoolean)) {
            throw jaas.problem("must have useKeyTab=true or useTicketCache=true");
        }
        List<String> services = Stream.of(settings.findString(SERVICE), options.get("serviceName"))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (services.size() != 1) {
            throw new ConfigException(SERVICE
                    + (services.isEmpty()
                            ? ": must be set, usually to kafka"
                            : ": differs from the JAAS option serviceName"));
        }
        service = services.get(0);
        logins = new Refreshed<>(
                "a Kerberos ticket",
                () -> logIn(options, settings, clock),
                Refreshed.Retries.of(settings, "sasl.login."),
                clock);
    }

    private static Refreshed.Expiring<KerberosLogin> logIn(Map<String, String> options, Settings settings, Clock clock)
            throws AuthenticationException, IOException {
        KerberosLogin login = new KerberosLogin(options);
        KerberosTicket ticket = login.ticket();
        long startMs = ticket.getStartTime().toInstant().toEpochMilli();
        long endMs = ticket.getEndTime().toInstant().toEpochMilli();
        double share = settings.getDouble("sasl.kerberos.ticket.renew.window.factor")
                + settings.getDouble("sasl.kerberos.ticket.renew.jitter")
                        * ThreadLocalRandom.current().nextDouble();
        long earliestMs = clock.wallMs() + settings.getLong("sasl.kerberos.min.time.before.relogin");
        return new Refreshed.Expiring<>(
                login, Math.max(earliestMs, startMs + (long) ((endMs - startMs) * share)), endMs);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Exchange begin(String host) {
        return new Exchange() {
            private @Nullable Exchange started;

            @Override
            public byte @Nullable [] evaluate(byte[] challenge) throws AuthenticationException, IOException {
                SaslText.checkLength(challenge, GssapiServer.MAX_TOKEN_BYTES);
                if (started == null) {
                    started = start(host);
                }
                return started.evaluate(challenge);
            }
        };
    }

    private Exchange start(String host) throws AuthenticationException, IOException {
        KerberosLogin login = logins.get();
        SaslClient client =
                login.call(() -> Sasl.createSaslClient(new String[] {NAME}, null, service, host, Map.of(), null));
        return challenge -> client.isComplete()
                ? null
                : login.call(() -> Objects.requireNonNullElse(client.evaluateChallenge(challenge), new byte[0]));
    }
}
