package io.moldau.admin;

/**
 * The owner of a configuration: a topic, a broker, all brokers, a broker's loggers, a group, or a subscription.
 *
 * @param name of the topic or subscription, the id of the group or broker, or empty for the defaults of all brokers
 */
public record ConfigResource(Type type, String name) {

    /** The defaults of all brokers: a broker's own dynamic settings override them. */
    public static final ConfigResource BROKER_DEFAULTS = new ConfigResource(Type.BROKER, "");

    /** The kind of a resource, with its number in requests. */
    public enum Type {
        TOPIC(2),
        BROKER(4),
        /** The loggers of a broker, whose values are their levels until it restarts. */
        BROKER_LOGGER(8),
        /** A subscription to the metrics of clients (KIP-714). It exists while it has a setting. */
        CLIENT_METRICS(16),
        /** A group of the consumer protocol, which need not exist. */
        GROUP(32);

        private final byte code;

        Type(int code) {
            this.code = (byte) code;
        }

        byte code() {
            return code;
        }
    }

    /** A topic. */
    public static ConfigResource topic(String name) {
        return new ConfigResource(Type.TOPIC, name);
    }

    /** A broker. */
    public static ConfigResource broker(int id) {
        return new ConfigResource(Type.BROKER, Integer.toString(id));
    }

    /** A group. */
    public static ConfigResource group(String id) {
        return new ConfigResource(Type.GROUP, id);
    }

    /** A subscription to the metrics of clients. */
    public static ConfigResource subscription(String name) {
        return new ConfigResource(Type.CLIENT_METRICS, name);
    }

    /** Whether only the broker of this name can answer. */
    boolean isOneBroker() {
        return (type == Type.BROKER || type == Type.BROKER_LOGGER) && !name.isEmpty();
    }

    /** Such as "topic orders", for messages. */
    @Override
    public String toString() {
        return switch (type) {
            case TOPIC -> "topic " + name;
            case BROKER -> name.isEmpty() ? "the defaults of all brokers" : "broker " + name;
            case BROKER_LOGGER -> "broker-logger " + name;
            case CLIENT_METRICS -> "client-metric " + name;
            case GROUP -> "group " + name;
        };
    }
}
