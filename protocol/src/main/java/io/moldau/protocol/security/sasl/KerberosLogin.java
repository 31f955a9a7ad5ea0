package io.moldau.protocol.security.sasl;

import com.sun.security.auth.module.Krb5LoginModule;
import io.moldau.protocol.api.LogSafe;
import io.moldau.protocol.security.AuthenticationException;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.kerberos.KeyTab;
import javax.security.auth.login.LoginException;
import org.ietf.jgss.GSSException;

/** The keys or tickets that the JDK's Kerberos module has found. Safe from any thread. */
final class KerberosLogin {
    private final Subject subject = new Subject();

    /**
     * Logs in with the options of {@link Krb5LoginModule}. Blocks, within the timeouts of krb5.conf.
     *
     * @throws IOException if no KDC answers
     */
    KerberosLogin(Map<String, String> options) throws AuthenticationException, IOException {
        Map<String, String> unattended = new HashMap<>(options);
        unattended.put("doNotPrompt", "true");
        Krb5LoginModule module = new Krb5LoginModule();
        try {
            module.initialize(subject, null, new HashMap<>(), unattended);
            module.login();
            module.commit();
        } catch (LoginException | RuntimeException e) {
            throwIfUnreachable(e);
            throw new AuthenticationException(
                    "the Kerberos login fails ("
                            + String.valueOf(e.getMessage()).strip()
                            + "); check krb5.conf, the principal, and its keytab or ticket cache",
                    e);
        }
    }

    /** The principal, if a keytab has a key of it. */
    Optional<KerberosPrincipal> principalWithKey() {
        return subject.getPrincipals(KerberosPrincipal.class).stream()
                .filter(principal -> subject.getPrivateCredentials(KeyTab.class).stream()
                        .anyMatch(keytab -> keytab.getKeys(principal).length > 0))
                .findFirst();
    }

    /** The ticket-granting ticket. Call it before {@link #call}, which adds service tickets. */
    KerberosTicket ticket() throws AuthenticationException {
        return subject.getPrivateCredentials(KerberosTicket.class).stream()
                .findFirst()
                .orElseThrow(() ->
                        new AuthenticationException("the Kerberos login gives no ticket; remove isInitiator=false"));
    }

    /**
     * Runs a step of GSSAPI with these credentials. The JDK answers some malformed tokens with runtime exceptions.
     *
     * @throws IOException if no KDC answers
     */
    <T> T call(PrivilegedExceptionAction<T> step) throws AuthenticationException, IOException {
        try {
            return Subject.doAs(subject, step);
        } catch (PrivilegedActionException | RuntimeException e) {
            throwIfUnreachable(e);
            Throwable reason =
                    causes(e).filter(GSSException.class::isInstance).findFirst().orElse(e);
            throw SaslText.failure(LogSafe.safe(reason.toString()));
        }
    }

    private static void throwIfUnreachable(Exception failure) throws IOException {
        Optional<Throwable> network = causes(failure)
                .filter(cause -> cause instanceof SocketException
                        || cause instanceof SocketTimeoutException
                        || cause instanceof UnknownHostException)
                .findFirst();
        if (network.isPresent()) {
            throw new IOException("no KDC answers: " + network.get(), failure);
        }
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
