package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiVersionsResponse;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest releases of Kafka and ZooKeeper beside which a broker runs, and how to recognise older ones. {@link
 * io.moldau.config.InterBrokerProtocol} has the lowest protocol version. Stateless.
 */
public final class OldestReleases {
    public static final String KAFKA = "2.8";
    public static final String ZOOKEEPER = "3.4";

    /** What an operator does about an older Kafka broker. */
    public static final String KAFKA_REMEDY = "Upgrade every Kafka broker to a release from " + KAFKA
            + " to 3.9 first; inter.broker.protocol.version may stay as it is";

    /** What an operator does about an older ZooKeeper. */
    public static final String ZOOKEEPER_REMEDY = "Upgrade every ZooKeeper server to " + ZOOKEEPER + " or later first";

    /** The first release of ZooKeeper with transactions is 3.4. */
    private static final Pattern OLD_ZOOKEEPER = Pattern.compile("(?:Zookeeper version: )?(3\\.[0-3]\\.\\d+)");

    private OldestReleases() {}

    /** Whether the broker that gave this answer is Moldau, or Kafka {@link #KAFKA} or later. */
    public static boolean isSupported(ApiVersionsResponse broker) {
        // Kafka has this API since 2.8, whatever its inter.broker.protocol.version.
        return broker.apiKeys().stream().anyMatch(api -> api.apiKey() == ApiKey.DESCRIBE_CLUSTER.id());
    }

    /**
     * The release of a ZooKeeper server, such as {@code 3.3.6}, if it is older than {@link #ZOOKEEPER}.
     *
     * @param version the server's answer to {@code srvr} or {@code stat}, or the version in it
     */
    public static Optional<String> unsupportedZooKeeper(String version) {
        Matcher matcher = OLD_ZOOKEEPER.matcher(version.strip());
        return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
    }
}
