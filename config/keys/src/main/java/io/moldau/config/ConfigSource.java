package io.moldau.config;

/** The source of a value, strongest first, with its number in DescribeConfigs. */
public enum ConfigSource {
    DYNAMIC_TOPIC_CONFIG(1),
    DYNAMIC_BROKER_CONFIG(2),
    DYNAMIC_DEFAULT_BROKER_CONFIG(3),
    STATIC_BROKER_CONFIG(4),
    DEFAULT_CONFIG(5),
    /** Logger levels, which are in no table of keys. */
    DYNAMIC_BROKER_LOGGER_CONFIG(6),
    /** A subscription to the metrics of clients, which has only the defaults below it. */
    DYNAMIC_CLIENT_METRICS_CONFIG(7),
    /** A group, whose settings are as strong as a topic's. */
    DYNAMIC_GROUP_CONFIG(8);

    private final byte code;

    ConfigSource(int code) {
        this.code = (byte) code;
    }

    /** The source's number in a DescribeConfigs response. */
    public byte code() {
        return code;
    }

    /**
     * The source with this number.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static ConfigSource of(int code) {
        for (ConfigSource source : values()) {
            if (source.code == code) {
                return source;
            }
        }
        throw new IllegalArgumentException("a configuration's source has the unknown number " + code);
    }

    /** The name that users see. */
    public String shownAs() {
        return switch (this) {
            case DYNAMIC_TOPIC_CONFIG -> "topic";
            case DYNAMIC_BROKER_CONFIG -> "broker";
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> "broker-defaults";
            case STATIC_BROKER_CONFIG -> "file";
            case DEFAULT_CONFIG -> "default";
            case DYNAMIC_BROKER_LOGGER_CONFIG -> "logger";
            case DYNAMIC_CLIENT_METRICS_CONFIG -> "subscription";
            case DYNAMIC_GROUP_CONFIG -> "group";
        };
    }
}
