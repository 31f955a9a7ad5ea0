package io.moldau.config;

import java.util.Arrays;
import java.util.Optional;

/** What a client quota limits. Each limit applies per broker. */
public enum QuotaType {
    /** Bytes of produce requests per second (KIP-13). */
    PRODUCE("producer_byte_rate"),
    /** Bytes of fetch responses per second (KIP-13). */
    FETCH("consumer_byte_rate"),
    /** The time that requests take, in percent of one thread (KIP-124). */
    REQUEST("request_percentage"),
    /** Partitions that are created or deleted per second (KIP-599). */
    CONTROLLER_MUTATION("controller_mutation_rate"),
    /** New connections of one IP address per second (KIP-612). */
    CONNECTION("connection_creation_rate");

    /** Requests carry every limit as a double: one that is this close to a whole number stands for that number. */
    private static final double TOLERANCE = 1e-6;

    private final String key;

    QuotaType(String key) {
        this.key = key;
    }

    /** The name in requests, in tools and in ZooKeeper. */
    public String key() {
        return key;
    }

    /** The type with this {@link #key}, if there is one. */
    public static Optional<QuotaType> find(String key) {
        return Arrays.stream(values()).filter(type -> type.key.equals(key)).findFirst();
    }

    /**
     * A limit as ZooKeeper stores it. A Kafka broker does not start if it finds a fraction where it expects a whole
     * number.
     *
     * @throws IllegalArgumentException if the limit is invalid, with the reason
     */
    public String format(double limit) {
        boolean isWhole = this != REQUEST && this != CONTROLLER_MUTATION;
        double rounded = isWhole ? Math.rint(limit) : limit;
        long max = this == CONNECTION ? Integer.MAX_VALUE : Long.MAX_VALUE;
        if (!Double.isFinite(limit) || rounded < 0 || (rounded == 0 && this != CONNECTION)) {
            throw new IllegalArgumentException(
                    key + "=" + limit + ": must be a number " + (this == CONNECTION ? "of at least 0" : "above 0"));
        } else if (isWhole && (Math.abs(rounded - limit) > TOLERANCE || rounded > (double) max)) {
            throw new IllegalArgumentException(key + "=" + limit + ": must be a whole number of at most " + max);
        }
        return isWhole ? Long.toString((long) rounded) : Double.toString(limit);
    }

    /**
     * Reads a limit.
     *
     * @throws IllegalArgumentException if the text is not a valid limit, with the reason
     */
    public double parse(String text) {
        try {
            return Double.parseDouble(format(Double.parseDouble(text)));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + ": must be a number", e);
        }
    }
}
