package io.moldau.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A value of {@code inter.broker.protocol.version}: the release of Kafka whose requests the Kafka brokers of a cluster
 * send to each other. A Moldau broker chooses the versions of its own requests by what its peer offers, so the value
 * decides only what no peer can tell it.
 */
public record InterBrokerProtocol(int major, int minor) {
    public static final String KEY = "inter.broker.protocol.version";

    /** The lowest value beside which a broker runs: below it, a controller does not know of failed log directories. */
    public static final InterBrokerProtocol LOWEST = new InterBrokerProtocol(1, 0);

    /** What an operator does about a lower value. */
    public static final String REMEDY = "Raise " + KEY + " to " + LOWEST
            + " or later on every Kafka broker, restart them one by one, and then start Moldau with the same value";

    private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\D.*)?");

    /**
     * Reads a value such as {@code 2.7}, {@code 2.7.1} or {@code 2.7-IV2}.
     *
     * @throws ConfigException if it names no release
     */
    public static InterBrokerProtocol parse(String value) {
        Matcher matcher = RELEASE.matcher(value.trim());
        if (!matcher.matches()) {
            throw new ConfigException(KEY + "=" + value + ": not a release of Kafka, such as 2.8");
        }
        return new InterBrokerProtocol(Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2)));
    }

    /** The value in a broker's settings. */
    public static InterBrokerProtocol of(Settings settings) {
        return parse(settings.getString(KEY));
    }

    /** Whether this is that release or a later one. */
    public boolean isAtLeast(int otherMajor, int otherMinor) {
        return major != otherMajor ? major > otherMajor : minor >= otherMinor;
    }

    /** Whether a Moldau broker runs beside Kafka brokers with this value. */
    public boolean isSupported() {
        return isAtLeast(LOWEST.major, LOWEST.minor);
    }

    /** Whether Kafka's brokers keep topic ids with their logs (KIP-516). */
    public boolean hasTopicIds() {
        return isAtLeast(2, 8);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
