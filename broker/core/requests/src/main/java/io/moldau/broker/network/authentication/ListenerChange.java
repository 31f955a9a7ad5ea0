package io.moldau.broker.network.authentication;

import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.ConfigKey;
import io.moldau.config.Endpoint;
import io.moldau.config.KeyTable;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a running broker does to get from one configuration of its listeners to another. A listener with another address
 * or other settings is in both lists.
 *
 * @param closed as they were configured
 * @param opened as they are configured now
 */
public record ListenerChange(List<Endpoint> closed, List<Endpoint> opened) {

    private static final String CLIENT_AUTH = "ssl.client.auth";

    /**
     * Blocks: it decrypts passwords.
     *
     * @throws ConfigException if a running broker cannot make the change
     */
    public static ListenerChange between(BrokerConfig before, BrokerConfig after) {
        Settings present = new PasswordEncoder(before.settings()).decrypted(ignored -> {});
        Settings next = new PasswordEncoder(after.settings()).decrypted(ignored -> {});
        List<Endpoint> closed = new ArrayList<>(before.network().listeners());
        List<Endpoint> opened = new ArrayList<>(after.network().listeners());
        for (Endpoint old : before.network().listeners()) {
            String name = old.listener();
            Set<String> changed = new TreeSet<>(Set.of("listeners"));
            for (Endpoint same : after.network().listeners()) {
                if (same.listener().equals(name)) {
                    if (same.security() != old.security()) {
                        throw new ConfigException("listener " + name + " is open with " + old.security()
                                + ": add a listener of another name for " + same.security());
                    } else if (same.equals(old)) {
                        changed.clear();
                    }
                    changed.addAll(differences(securityOf(old, present), securityOf(old, next)));
                }
            }
            if (changed.isEmpty()) {
                closed.remove(old);
                opened.remove(old);
            } else if (before.network().isBetweenBrokers(name)) {
                throw new ConfigException("brokers use listener " + name + ", so " + String.join(", ", changed)
                        + " cannot change for it while this one runs: change the properties file and restart, or set"
                        + " the key for another listener alone, as listener.name.<listener>.<key>");
            }
        }
        return new ListenerChange(closed, opened);
    }

    /** The names of the listeners that do not open again. */
    public List<String> removed() {
        List<String> names =
                new ArrayList<>(closed.stream().map(Endpoint::listener).toList());
        opened.forEach(endpoint -> names.remove(endpoint.listener()));
        return names;
    }

    private static List<String> differences(Map<String, String> before, Map<String, String> after) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .toList();
    }

    /** The values that a listener reads when it opens. Its stores are not among them: they change while it is open. */
    private static Map<String, String> securityOf(Endpoint endpoint, Settings broker) {
        Map<String, String> values = new HashMap<>();
        Settings own = broker.ofListener(endpoint.listener());
        values.put(AuthenticationClasses.BUILDER, own.getString(AuthenticationClasses.BUILDER));
        if (endpoint.security().hasTls()) {
            collect(own, true, "", values);
            values.put(
                    CLIENT_AUTH,
                    SslConfig.ofListener(broker, endpoint).clientAuth().name());
        }
        if (endpoint.security().hasSasl()) {
            collect(own, false, "", values);
            for (String mechanism : own.getList("sasl.enabled.mechanisms")) {
                collect(broker.ofListener(endpoint.listener(), mechanism), false, " of " + mechanism, values);
            }
        }
        return values;
    }

    private static void collect(Settings settings, boolean ofTls, String suffix, Map<String, String> values) {
        for (ConfigKey key : KeyTable.broker().keys()) {
            String name = key.name();
            if (BrokerOverrides.isReadOnOpening(name) && name.startsWith("ssl.") == ofTls) {
                String value = settings.findString(name);
                if (value != null && (suffix.isEmpty() || !value.equals(values.get(name)))) {
                    values.put(name + suffix, value);
                }
            }
        }
    }
}
