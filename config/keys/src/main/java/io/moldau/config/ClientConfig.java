package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The connection settings that all clients share.
 *
 * @param bootstrapServers brokers to connect to first, at least one; not resolved
 * @param sendBufferBytes SO_SNDBUF, -1 for the system's default
 * @param receiveBufferBytes SO_RCVBUF, -1 for the system's default
 * @param settings all keys by name, for those of TLS and SASL
 */
public record ClientConfig(
        List<HostPort> bootstrapServers,
        String clientId,
        int requestTimeoutMs,
        long connectionTimeoutMs,
        long connectionTimeoutMaxMs,
        long maxIdleMs,
        long metadataMaxAgeMs,
        long reconnectBackoffMs,
        long reconnectBackoffMaxMs,
        long retryBackoffMs,
        long retryBackoffMaxMs,
        int sendBufferBytes,
        int receiveBufferBytes,
        SecurityProtocol securityProtocol,
        Settings settings) {

    /**
     * Reads and validates the properties of a client that neither produces nor consumes.
     *
     * @throws ConfigException with every problem, if there is any
     */
    public static ClientConfig of(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        ClientConfig config = of(settingsOf(properties), validation);
        validation.throwIfRefused();
        return config;
    }

    /**
     * Validates each property by itself, and requires none: for connections to servers other than brokers.
     *
     * @throws ConfigException with every invalid value
     */
    public static Settings settingsOf(Map<String, String> properties) {
        ConfigValidation validation = new ConfigValidation();
        validation.values(KeyTable.admin(), properties);
        validation.throwIfRefused();
        return Settings.of(KeyTable.admin(), properties);
    }

    static ClientConfig of(Settings settings, ConfigValidation validation) {
        return new ClientConfig(
                bootstrapServers(settings, validation),
                settings.getString("client.id"),
                settings.getInt("request.timeout.ms"),
                settings.getLong("socket.connection.setup.timeout.ms"),
                settings.getLong("socket.connection.setup.timeout.max.ms"),
                settings.getLong("connections.max.idle.ms"),
                settings.getLong("metadata.max.age.ms"),
                settings.getLong("reconnect.backoff.ms"),
                settings.getLong("reconnect.backoff.max.ms"),
                settings.getLong("retry.backoff.ms"),
                settings.getLong("retry.backoff.max.ms"),
                settings.getInt("send.buffer.bytes"),
                settings.getInt("receive.buffer.bytes"),
                SecurityProtocol.valueOf(settings.getString("security.protocol").toUpperCase(Locale.ROOT)),
                settings);
    }

    private static List<HostPort> bootstrapServers(Settings settings, ConfigValidation validation) {
        List<HostPort> servers = new ArrayList<>();
        for (String text : settings.getList("bootstrap.servers")) {
            if (text.isEmpty()) {
                continue; // Kafka's clients ignore extra commas, too
            }
            HostPort.parse(text)
                    .ifPresentOrElse(
                            servers::add,
                            () -> validation.problem("bootstrap.servers=" + text + ": must be host:port"));
        }
        if (servers.isEmpty() && validation.clean()) {
            validation.problem("bootstrap.servers=: must name at least one broker, such as localhost:9092");
        }
        return List.copyOf(servers);
    }
}
