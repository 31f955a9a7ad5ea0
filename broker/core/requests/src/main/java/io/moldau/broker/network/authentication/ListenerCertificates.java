package io.moldau.broker.network.authentication;

import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.TlsContext;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The certificates of one listener. New ones replace them only if the clients and brokers that accept the current
 * ones will accept them, too. Any thread may {@link #get}; the other methods block, and one thread at a time calls
 * them.
 */
public final class ListenerCertificates implements Supplier<TlsContext> {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCertificates.class);

    private final String listener;
    private final Function<Settings, SslConfig> stores;
    private final boolean isInterBroker;
    private final SecurityPort files;
    private final Clock clock;
    private volatile TlsContext current;

    /** Why the last reload has failed, so that each problem is logged once. */
    private volatile List<String> problems = List.of();

    /** @throws ConfigException if the stores cannot be used */
    ListenerCertificates(Endpoint listener, boolean isInterBroker, Settings broker, SecurityPort files, Clock clock) {
        this(
                listener.listener(),
                settings -> SslConfig.ofListener(settings, listener),
                TlsContext.Engine.of(broker, listener),
                isInterBroker,
                broker,
                files,
                clock);
    }

    /**
     * The certificates of the HTTP port, which the log calls the listener {@code http}. Blocks.
     *
     * @throws ConfigException if the key store cannot be used
     */
    public static ListenerCertificates ofHttpPort(Settings broker, SecurityPort files, Clock clock) {
        if (!SslConfig.ofHttpPort(broker).keyStore().isSet()) {
            throw new ConfigException("there is no private key; set moldau.http.ssl.keystore.location, or a listener's"
                    + " ssl.keystore.location or ssl.keystore.key. The port does not use " + SslConfig.ENGINE_FACTORY);
        }
        ListenerCertificates loaded = new ListenerCertificates(
                "http", SslConfig::ofHttpPort, TlsContext.Engine.JDK, false, broker, files, clock);
        loaded.logCertificates();
        return loaded;
    }

    private ListenerCertificates(
            String listener,
            Function<Settings, SslConfig> stores,
            TlsContext.Engine engine,
            boolean isInterBroker,
            Settings broker,
            SecurityPort files,
            Clock clock) {
        this.listener = listener;
        this.stores = stores;
        this.isInterBroker = isInterBroker;
        this.files = files;
        this.clock = clock;
        this.current = TlsContext.load(stores.apply(broker), engine, files);
        requireUsable(current);
    }

    @Override
    public TlsContext get() {
        return current;
    }

    /**
     * Loads the key and trust stores that these settings name if they have changed and can be used; otherwise logs why
     * not.
     */
    public void reload(Settings broker) {
        try {
            TlsContext next = verified(broker);
            if (next != current) {
                current = next;
                log();
            }
            problems = List.of();
        } catch (ConfigException e) {
            if (!e.problems().equals(problems)) {
                LOG.error("listener {} keeps its present certificates: {}", listener, e.getMessage());
            }
            problems = e.problems();
        }
    }

    /**
     * The context that {@link #reload} would install.
     *
     * @throws ConfigException if it would keep the current one because of a problem
     */
    TlsContext verified(Settings broker) {
        TlsContext next = current.reload(stores.apply(broker), files);
        if (next == current) {
            return next;
        }
        requireUsable(next);
        if (!next.certificates().equals(current.certificates())) {
            Settings own = broker.ofListener(listener);
            require(
                    next.certificates().stream().anyMatch(this::isValidNow),
                    "the new certificate has expired, or is not valid yet");
            require(
                    own.getBoolean("ssl.allow.dn.changes") || subjects(next).equals(subjects(current)),
                    "the new certificate is for " + subjects(next) + " instead of " + subjects(current)
                            + ", and ssl.allow.dn.changes is false");
            require(
                    own.getBoolean("ssl.allow.san.changes") || names(next).containsAll(names(current)),
                    "the new certificate lacks some of the names " + names(current)
                            + ", and ssl.allow.san.changes is false");
        }
        // Other brokers still have the stores that this one has now.
        requireTrust(current, next);
        if (current.certificates().stream().anyMatch(this::isValidNow)) {
            requireTrust(next, current);
        }
        return next;
    }

    private void requireUsable(TlsContext context) {
        require(
                !context.certificates().isEmpty(),
                "there is no private key; set ssl.keystore.location, or ssl.keystore.key");
        require(!context.trustsNoClient(), "ssl.client.auth asks for certificates, and the trust store has none");
        require(
                !isInterBroker
                        || context.certificates().stream().anyMatch(this::isValidNow)
                        || context.refusalOf(context).isEmpty(),
                "the certificate has expired, or is not valid yet");
        requireTrust(context, context);
    }

    private void requireTrust(TlsContext broker, TlsContext peer) {
        if (isInterBroker) {
            broker.refusalOf(peer)
                    .ifPresent(refusal ->
                            require(false, "brokers would not trust each other; " + remedy(refusal) + ": " + refusal));
        }
    }

    private static String remedy(String refusal) {
        return refusal.toLowerCase(Locale.ROOT).contains("key usage")
                ? "on this listener a broker presents its certificate as a server and, with ssl.client.auth, as a"
                        + " client; have it issued for both serverAuth and clientAuth"
                : "add the issuer to the trust store first";
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new ConfigException(problem);
        }
    }

    private boolean isValidNow(X509Certificate certificate) {
        Instant now = Instant.ofEpochMilli(clock.wallMs());
        return !now.isBefore(certificate.getNotBefore().toInstant())
                && now.isBefore(certificate.getNotAfter().toInstant());
    }

    private static Set<X500Principal> subjects(TlsContext context) {
        return context.certificates().stream()
                .map(X509Certificate::getSubjectX500Principal)
                .collect(Collectors.toSet());
    }

    /** The host names and addresses among the subject alternative names. */
    private static Set<String> names(TlsContext context) {
        Set<String> names = new TreeSet<>();
        try {
            for (X509Certificate certificate : context.certificates()) {
                for (List<?> typed :
                        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.<List<?>>of())) {
                    if (typed.get(1) instanceof String name) {
                        names.add(name);
                    }
                }
            }
        } catch (CertificateParsingException e) {
            throw new ConfigException("the names in the certificate are malformed: " + e.getMessage());
        }
        return names;
    }

    /** Logs the engine of the listener, and the certificates that it presents. */
    void log() {
        LOG.info("listener {} uses {}", listener, current.engines());
        logCertificates();
    }

    private void logCertificates() {
        for (X509Certificate certificate : current.certificates()) {
            LOG.atLevel(isValidNow(certificate) ? Level.INFO : Level.WARN)
                    .log(
                            "listener {} presents the certificate {} of {}, valid from {} to {}",
                            listener,
                            certificate.getSerialNumber().toString(16),
                            certificate.getSubjectX500Principal(),
                            certificate.getNotBefore().toInstant(),
                            certificate.getNotAfter().toInstant());
        }
    }
}
