package io.moldau.protocol.security.sasl;

import io.moldau.config.AuthenticationClasses;
import io.moldau.config.Settings;
import io.moldau.protocol.security.AuthenticationException;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Principal;
import io.moldau.protocol.security.ServerMechanism;
import java.io.IOException;
import java.security.PrivilegedExceptionAction;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;

/**
 * The broker's end of GSSAPI (RFC 4752). It checks tickets with the keytab alone, which the JDK reads again when it
 * changes; it never connects to a KDC.
 */
final class GssapiServer implements ServerMechanism {
    /** The largest token that Active Directory issues. */
    static final int MAX_TOKEN_BYTES = 64 * 1024;

    private final KerberosRules rules;
    private final boolean hasBuilder;
    private final KerberosLogin login;
    private final String service;
    private final @Nullable String host;

    GssapiServer(Settings settings, Jaas jaas) {
        Map<String, String> options = new HashMap<>(jaas.options(Jaas.KERBEROS));
        options.putAll(Map.of("isInitiator", "false", "storeKey", "true"));
        options.keySet().removeAll(Set.of("useTicketCache", "ticketCache", "renewTGT"));
        try {
            login = new KerberosLogin(options);
            String principal = login.principalWithKey()
                    .orElseThrow(() ->
                            jaas.problem("the option keyTab must name a readable keytab with a key of the principal"))
                    .getName();
            String[] parts = principal.split("[/@]", -1);
            service = parts[0];
            host = parts.length > 2 ? parts[1] : null;
            login.call(this::newServer).dispose(); // fails now instead of at the first client
        } catch (AuthenticationException | IOException e) {
            throw jaas.problem(String.valueOf(e.getMessage()));
        }
        hasBuilder = AuthenticationClasses.plugIn(settings, AuthenticationClasses.BUILDER) != null;
        rules = new KerberosRules(settings.getList(KerberosRules.KEY), defaultRealm());
    }

    /** Empty if krb5.conf names none. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("any").getRealm();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private SaslServer newServer() throws SaslException {
        return Sasl.createSaslServer(GssapiClient.NAME, service, host, Map.of(), GssapiServer::authorize);
    }

    /**
     * The name in the ticket is the identity, whichever authorization id the client sends (CVE-2017-12610). A different
     * id is not a reason to refuse: kafka-python sends the name of the broker's service.
     */
    private static void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback request) {
                request.setAuthorized(true);
                request.setAuthorizedID(request.getAuthenticationID());
            }
        }
    }

    /** A principal builder may name a client that no rule matches. */
    private String userOf(String principal) throws AuthenticationException {
        return hasBuilder ? principal : rules.userOf(principal);
    }

    @Override
    public Exchange begin() {
        return new GssapiExchange();
    }

    private final class GssapiExchange implements Exchange {
        private @Nullable SaslServer started;

        @Override
        public @Nullable Object evidence() {
            return started;
        }

        @Override
        public Step evaluate(byte[] response) throws AuthenticationException {
            SaslText.checkLength(response, MAX_TOKEN_BYTES);
            SaslServer server = started == null ? call(GssapiServer.this::newServer) : started;
            started = server;
            byte[] challenge = call(() -> Objects.requireNonNullElse(server.evaluateResponse(response), new byte[0]));
            return new Step(
                    challenge,
                    server.isComplete() ? Identity.of(Principal.user(userOf(server.getAuthorizationID()))) : null);
        }

        /** The JDK's reasons describe the broker's keys, so they are for the log alone. */
        private <T> T call(PrivilegedExceptionAction<T> step) throws AuthenticationException {
            try {
                return login.call(step);
            } catch (AuthenticationException | IOException e) {
                throw SaslText.failure("invalid Kerberos credentials", String.valueOf(e.getMessage()));
            }
        }
    }
}
