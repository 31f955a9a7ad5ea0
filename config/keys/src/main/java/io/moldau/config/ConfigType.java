package io.moldau.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The type of a key's value, with its number in DescribeConfigs and its parser. */
public enum ConfigType {
    /** The type of a key that is in no table. */
    UNKNOWN(0),
    BOOLEAN(1),
    STRING(2),
    INT(3),
    SHORT(4),
    LONG(5),
    DOUBLE(6),
    LIST(7),
    CLASS(8),
    PASSWORD(9);

    private final byte code;

    ConfigType(int code) {
        this.code = (byte) code;
    }

    /** The type's number in a DescribeConfigs response. */
    public byte code() {
        return code;
    }

    boolean isNumber() {
        return this == INT || this == SHORT || this == LONG || this == DOUBLE;
    }

    /**
     * Parses a value: Boolean, Integer, Short, Long, Double, a List of String, or String for the other types. Ignores
     * ASCII blanks around the text and around list elements, and no others, because Kafka brokers refuse those in the
     * dynamic settings that they share with this broker.
     *
     * @throws IllegalArgumentException if the text is not of this type; the message completes "key=value: "
     */
    Object parse(String text) {
        String trimmed = text.trim();
        try {
            return switch (this) {
                case BOOLEAN -> parseBoolean(trimmed);
                case INT -> Integer.valueOf(trimmed);
                case SHORT -> Short.valueOf(trimmed);
                case LONG -> Long.valueOf(trimmed);
                case DOUBLE -> parseDouble(trimmed);
                case LIST -> parseList(trimmed);
                case STRING, CLASS, PASSWORD, UNKNOWN -> trimmed;
            };
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("not a number of type " + name().toLowerCase(Locale.ROOT), e);
        }
    }

    private static Double parseDouble(String text) {
        double value = Double.parseDouble(text);
        if (Double.isNaN(value)) {
            throw new NumberFormatException(text);
        }
        return value;
    }

    private static Boolean parseBoolean(String text) {
        if (text.equalsIgnoreCase("true")) {
            return Boolean.TRUE;
        }
        if (text.equalsIgnoreCase("false")) {
            return Boolean.FALSE;
        }
        throw new IllegalArgumentException("must be true or false");
    }

    private static List<String> parseList(String text) {
        return text.isEmpty()
                ? List.of()
                : Arrays.stream(text.split(",", -1)).map(String::trim).toList();
    }
}
