package io.moldau.plugins;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.Settings;
import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.Opaque;
import io.moldau.protocol.security.Principal;
import java.io.Closeable;
import java.lang.reflect.Constructor;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Names the clients of one listener with a {@link KafkaPrincipalBuilder}. As in Kafka each authentication has an instance
 * of its own, so a builder need not be safe for threads. Any thread.
 */
final class Principals implements PrincipalPort {

    private final Constructor<? extends KafkaPrincipalBuilder> constructor;
    private final Map<String, @Nullable Object> values;
    private final Endpoint listener;

    private Principals(
            Constructor<? extends KafkaPrincipalBuilder> constructor,
            Map<String, @Nullable Object> values,
            Endpoint listener) {
        this.constructor = constructor;
        this.values = values;
        this.listener = listener;
    }

    /** Creates no instance before the first client, as in Kafka. */
    static Plugin<PrincipalPort> offer(PluginHost host, BrokerConfig config, Endpoint listener) {
        Settings broker = config.settings();
        String name = listener.listener();
        String key = "listener.name." + name.toLowerCase(Locale.ROOT) + "." + AuthenticationClasses.BUILDER;
        String className = broker.ofListener(name).getString(AuthenticationClasses.BUILDER);
        String written = broker.isSetFor(name, AuthenticationClasses.BUILDER) ? key : AuthenticationClasses.BUILDER;
        var port = new Principals(constructorOf(host, written, className), host.valuesOf(config, name), listener);
        return host.offer(key, className, port);
    }

    static Constructor<? extends KafkaPrincipalBuilder> constructorOf(PluginHost host, String key, String className) {
        Class<? extends KafkaPrincipalBuilder> type = host.load(key, className, KafkaPrincipalBuilder.class);
        return host.call(key, className, "finding a public constructor without parameters", type::getConstructor);
    }

    @Override
    public Identity build(Client client) {
        KafkaPrincipalBuilder builder;
        try {
            builder = constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("its constructor failed", e);
        }
        try {
            if (builder instanceof Configurable configurable) {
                configurable.configure(new HashMap<>(values));
            }
            return identityOf(builder.build(contextOf(client)), client);
        } finally {
            if (builder instanceof Closeable closeable) {
                Utils.closeQuietly(closeable, "principal builder");
            }
        }
    }

    private AuthenticationContext contextOf(Client client) {
        if (client.sasl() != null) {
            return new SaslAuthenticationContext(
                    CompleteServers.of(client.sasl()),
                    SecurityProtocol.forName(listener.security().name()),
                    client.address(),
                    listener.listener(),
                    Optional.ofNullable(client.tls()));
        }
        return client.tls() == null
                ? new PlaintextAuthenticationContext(client.address(), listener.listener())
                : new SslAuthenticationContext(client.tls(), client.address(), listener.listener());
    }

    private static Identity identityOf(@Nullable KafkaPrincipal built, Client client) {
        if (built == null) {
            throw new IllegalStateException("it has returned no principal");
        }
        Identity found =
                client.sasl() == null ? Identity.ANONYMOUS : client.sasl().identity();
        // A copy, since a builder may return one object for many clients, such as ANONYMOUS.
        KafkaPrincipal own = found.isToken() && built.getClass() == KafkaPrincipal.class
                ? new KafkaPrincipal(built.getPrincipalType(), built.getName())
                : built;
        if (found.isToken()) {
            own.tokenAuthenticated(true);
        }
        Principal principal =
                new Principal(Objects.requireNonNull(own.getPrincipalType()), Objects.requireNonNull(own.getName()));
        return new Identity(principal, found.isToken() || own.tokenAuthenticated(), found.expiresMs(), new Opaque(own));
    }
}
