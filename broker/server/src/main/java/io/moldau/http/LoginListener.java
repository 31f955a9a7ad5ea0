package io.moldau.http;

import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.config.TokenConfig;
import io.moldau.http.Login.Credentials;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The SASL listener through which visitors reach the cluster, and the properties of their clients. Immutable. */
final class LoginListener {

    private static final String PLAIN = "PLAIN";
    private static final String IDENTIFICATION = "ssl.endpoint.identification.algorithm";
    private static final List<String> TRUST_KEYS = List.of(
            "ssl.truststore.type", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.certificates");

    private final List<String> mechanisms = new ArrayList<>();
    private final Map<String, String> common = new HashMap<>();

    /**
     * Chooses the listener: the one that the client file names, or else one with TLS.
     *
     * @param file the properties of the port's own client, whose credentials are never passed on
     * @throws ConfigException if no listener takes a password
     */
    LoginListener(Settings broker, List<Endpoint> advertised, Map<String, String> file) {
        String protocol = file.getOrDefault("security.protocol", "").strip();
        List<String> servers =
                List.of(file.getOrDefault("bootstrap.servers", "").strip().split("\\s*,\\s*", -1));
        Endpoint listener = advertised.stream()
                .filter(each -> each.security().hasSasl())
                .filter(each -> !offered(broker, each, protocol).isEmpty())
                .min(Comparator.comparing((Endpoint each) -> !servers.contains(each.hostAndPort()))
                        .thenComparing(each -> !each.security().name().equalsIgnoreCase(protocol))
                        .thenComparing(each -> !each.security().hasTls()))
                .orElseThrow(
                        () -> new ConfigException(
                                "moldau.http.login.enable=true: needs a listener with SCRAM, or a SASL_SSL listener with PLAIN"));
        mechanisms.addAll(offered(broker, listener, protocol));
        if (!mechanisms.get(0).equals(PLAIN) && TokenConfig.of(broker).isEnabled()) {
            mechanisms.add(Login.TOKEN);
        }
        common.putAll(file);
        common.keySet().removeIf(key -> key.startsWith("sasl."));
        common.put("security.protocol", listener.security().name());
        common.put("bootstrap.servers", listener.hostAndPort());
        if (TRUST_KEYS.stream().noneMatch(file::containsKey)) {
            Settings own = broker.ofListener(listener.listener());
            String factory = SslConfig.engineFactoryIn(own);
            if (listener.security().hasTls()
                    && factory != null
                    && TRUST_KEYS.stream().noneMatch(own::isSet)) {
                throw new ConfigException("moldau.http.login.enable=true: visitors log in at listener "
                        + listener.listener() + ", whose certificate comes from " + SslConfig.ENGINE_FACTORY + "="
                        + factory + "; the console loads no plug-in, so set ssl.truststore.* for that certificate in"
                        + " the file of moldau.http.client.config");
            }
            common.putIfAbsent(IDENTIFICATION, own.getString(IDENTIFICATION));
            TRUST_KEYS.stream().filter(own::isSet).forEach(key -> common.put(key, own.getString(key)));
        }
    }

    /** PLAIN shows the password to the network unless there is TLS, so without it the client file must ask for that. */
    private static List<String> offered(Settings broker, Endpoint listener, String protocolOfFile) {
        boolean allowsPlain =
                listener.security().hasTls() || protocolOfFile.equalsIgnoreCase(SecurityProtocol.SASL_PLAINTEXT.name());
        return Stream.of("SCRAM-SHA-512", "SCRAM-SHA-256", PLAIN)
                .filter(broker.ofListener(listener.listener()).getList("sasl.enabled.mechanisms")::contains)
                .filter(mechanism -> allowsPlain || !mechanism.equals(PLAIN))
                .toList();
    }

    List<String> mechanisms() {
        return List.copyOf(mechanisms);
    }

    /** @param credentials with one of {@link #mechanisms} */
    Map<String, String> clientProperties(Credentials credentials) {
        boolean isToken = credentials.mechanism().equals(Login.TOKEN);
        Map<String, String> properties = new HashMap<>(common);
        properties.put("sasl.mechanism", isToken ? mechanisms.get(0) : credentials.mechanism());
        properties.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username="
                        + quoted(credentials.user()) + " password=" + quoted(credentials.password()) + " tokenauth=\""
                        + isToken + "\";");
        return Map.copyOf(properties);
    }

    /** Octal escapes keep a visitor's text from ending the value, and from looking like a config provider's variable. */
    private static String quoted(String text) {
        return text.codePoints()
                .mapToObj(
                        c -> c < 0x80 && !Character.isLetterOrDigit(c) ? "\\%03o".formatted(c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
