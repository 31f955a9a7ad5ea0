package io.moldau.admin;

/**
 * The owner of a configuration: a topic, a broker, all brokers, or a broker's loggers.
 *
 * @param name of the topic, the id of the broker, or empty for the defaults of all brokers
 */
public record ConfigResource(Type type, String name) {

    /** The defaults of all brokers: a broker's own dynamic settings override them. */
    public static final ConfigResource BROKER_DEFAULTS = new ConfigResource(Type.BROKER, "");

    /** The kind of a resource, with its number in requests. */
    public enum Type {
        TOPIC(2),
        BROKER(4),
        /** The loggers of a broker, whose values are their levels until it restarts. */
        BROKER_LOGGER(8);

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

    /** Whether only the broker of this name can answer. */
    boolean isOneBroker() {
        return type != Type.TOPIC && !name.isEmpty();
    }

    /** Such as "topic orders", for messages. */
    @Override
    public String toString() {
        if (type == Type.BROKER_LOGGER) {
            return "broker-logger " + name;
        }
        return type == Type.TOPIC ? "topic " + name : name.isEmpty() ? "the defaults of all brokers" : "broker " + name;
    }
}
