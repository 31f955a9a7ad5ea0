package io.moldau.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the listener keys of a broker, which depend on each other. Adds problems to the review. */
final class ListenerParser {

    private static final Pattern ENDPOINT =
            Pattern.compile("([A-Za-z0-9_.-]+)://(?:\\[([^\\]]*)]|([^:/]*)):(\\d{1,5})");
    static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private final Settings settings;
    private final ConfigValidation validation;
    private final Map<String, SecurityProtocol> protocols = new HashMap<>();

    ListenerParser(Settings settings, ConfigValidation validation) {
        this.settings = settings;
        this.validation = validation;
        for (String pair : settings.getList("listener.security.protocol.map")) {
            addProtocol(pair);
        }
    }

    private void addProtocol(String pair) {
        int colon = pair.indexOf(':');
        SecurityProtocol protocol = colon < 0 ? null : protocolOf(pair.substring(colon + 1));
        if (protocol == null) {
            validation.problem("listener.security.protocol.map=" + pair
                    + ": must be NAME:PROTOCOL with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL");
        } else if (protocols.put(upper(pair.substring(0, colon)), protocol) != null) {
            validation.warning("listener.security.protocol.map=" + pair
                    + ": this listener is mapped twice; the last protocol counts");
        }
    }

    private static @Nullable SecurityProtocol protocolOf(String name) {
        for (SecurityProtocol protocol : SecurityProtocol.values()) {
            if (protocol.name().equals(upper(name))) {
                return protocol;
            }
        }
        return null;
    }

    /** The listeners to bind. */
    List<Endpoint> listeners() {
        List<Endpoint> endpoints = endpoints("listeners");
        Set<String> addresses = new HashSet<>();
        for (Endpoint endpoint : endpoints) {
            if (endpoint.port() != 0 && !addresses.add(endpoint.hostAndPort())) {
                validation.problem("listeners=" + endpoint + ": another listener has this address");
            }
        }
        if (endpoints.isEmpty() && validation.clean()) {
            validation.problem("listeners=: a broker needs at least one, such as PLAINTEXT://localhost:9092");
        }
        return endpoints;
    }

    /** The advertised listeners; one with an empty host is advertised with the host name of the machine. */
    List<Endpoint> advertised(List<Endpoint> listeners) {
        List<Endpoint> advertised = endpoints("advertised.listeners");
        Set<String> bound = new HashSet<>();
        listeners.forEach(listener -> bound.add(listener.listener()));
        for (Endpoint endpoint : advertised) {
            if (ANY_ADDRESS.contains(endpoint.host())) {
                validation.problem("advertised.listeners=" + endpoint + ": clients cannot connect to " + endpoint.host()
                        + "; set advertised.listeners to a name or address they can reach, such as "
                        + endpoint.listener() + "://localhost:" + endpoint.port());
            }
            if (!bound.contains(endpoint.listener())) {
                validation.problem("advertised.listeners=" + endpoint + ": listeners has no such listener");
            }
        }
        return advertised;
    }

    /** The name of the inter-broker listener; empty after a problem. */
    String interBroker(List<Endpoint> advertised) {
        String name = settings.findString("inter.broker.listener.name");
        if (name != null && settings.isSet("security.inter.broker.protocol")) {
            validation.problem("inter.broker.listener.name=" + name
                    + ": cannot be set together with security.inter.broker.protocol");
        }
        String wanted = name == null ? settings.getString("security.inter.broker.protocol") : upper(name);
        if (advertised.stream().noneMatch(endpoint -> endpoint.listener().equals(wanted))) {
            String key = name == null ? "security.inter.broker.protocol" : "inter.broker.listener.name";
            validation.problem(key + "=" + wanted + ": no advertised listener has this name");
            return "";
        }
        return wanted;
    }

    private List<Endpoint> endpoints(String key) {
        List<Endpoint> endpoints = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (String text : settings.getList(key)) {
            Endpoint endpoint = endpoint(key, text);
            if (endpoint != null) {
                if (!names.add(endpoint.listener())) {
                    validation.problem(key + "=" + text + ": this listener appears twice");
                }
                endpoints.add(endpoint);
            }
        }
        return List.copyOf(endpoints);
    }

    @Nullable
    Endpoint endpoint(String key, String text) {
        Matcher matcher = ENDPOINT.matcher(text);
        if (!matcher.matches() || Integer.parseInt(matcher.group(4)) > 65_535) {
            validation.problem(key + "=" + text + ": must be NAME://host:port");
            return null;
        }
        String name = upper(matcher.group(1));
        SecurityProtocol protocol = protocols.get(name);
        if (protocol == null) {
            validation.problem(key + "=" + text + ": listener.security.protocol.map has no protocol for " + name);
            return null;
        }
        String host = matcher.group(2) == null ? matcher.group(3) : matcher.group(2);
        return new Endpoint(name, protocol, host, Integer.parseInt(matcher.group(4)));
    }

    private static String upper(String name) {
        return name.strip().toUpperCase(Locale.ROOT);
    }
}
