package io.moldau.report.action;

import io.moldau.report.RefusalException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of an action, from a JSON object. Null is the same as absent. Each method throws a {@link
 * RefusalException} that names the argument.
 */
final class Arguments {

    private final String prefix;
    private final Map<?, ?> values;

    /** @param prefix the path of a nested object, for messages */
    Arguments(String prefix, Map<?, ?> values, List<String> known) {
        this.prefix = prefix;
        this.values = values;
        for (Object name : values.keySet()) {
            if (!known.contains(name.toString())) {
                throw new RefusalException(
                        "there is no argument " + prefix + name + ", only " + String.join(", ", known));
            }
        }
    }

    /** Whether the argument is there, if only as null. */
    boolean isNamed(String name) {
        return values.containsKey(name);
    }

    /** Text that is not empty. */
    String name(String name) {
        String text = required(name, optionalText(name));
        if (text.isEmpty()) {
            throw invalid(name, "must not be empty");
        }
        return text;
    }

    @Nullable
    String optionalName(String name) {
        return values.get(name) == null ? null : name(name);
    }

    @Nullable
    String optionalText(String name) {
        Object value = values.get(name);
        return value == null ? null : text(name, value);
    }

    /** Text, or the digits of a whole number of any length. */
    @Nullable
    String optionalTextOrNumber(String name) {
        Object value = values.get(name);
        return value == null ? null : textOrNumber(name, value);
    }

    @Nullable
    Integer optionalNumber(String name, int low, int high) {
        Object value = values.get(name);
        return value == null ? null : number(name, value, low, high);
    }

    /** A number from 0, also as text: JavaScript cannot write every long as a number. */
    long offset(String name) {
        String digits = required(name, optionalTextOrNumber(name));
        if (!digits.matches("\\d{1,19}") || new BigInteger(digits).bitLength() >= Long.SIZE) {
            throw invalid(name, "must be a whole number from 0 to " + Long.MAX_VALUE);
        }
        return Long.parseLong(digits);
    }

    boolean flag(String name) {
        Object value = values.get(name);
        if (value != null && !(value instanceof Boolean)) {
            throw invalid(name, "must be true or false");
        }
        return value instanceof Boolean flag && flag;
    }

    List<String> texts(String name) {
        return each(name, this::text);
    }

    /** Numbers from 0. */
    List<Integer> numbers(String name) {
        return each(name, (path, value) -> number(path, value, 0, Integer.MAX_VALUE));
    }

    List<Arguments> objects(String name, String... known) {
        return each(name, (path, value) -> new Arguments(prefix + path + ".", object(path, value), List.of(known)));
    }

    Map<String, String> settings(String name) {
        Map<String, String> settings = new LinkedHashMap<>();
        Object all = values.get(name);
        if (all != null) {
            object(name, all)
                    .forEach((key, value) -> settings.put(
                            text(name, key),
                            value instanceof Boolean ? value.toString() : textOrNumber(name + "." + key, value)));
        }
        return settings;
    }

    <T> T required(String name, @Nullable T value) {
        if (value == null) {
            throw invalid(name, "is missing");
        }
        return value;
    }

    RefusalException invalid(String name, String why) {
        return new RefusalException("the argument " + prefix + name + " " + why);
    }

    private <T> List<T> each(String name, BiFunction<String, Object, T> element) {
        Object all = values.get(name);
        if (all == null) {
            return List.of();
        }
        if (!(all instanceof List<?> list)) {
            throw invalid(name, "must be an array");
        }
        List<T> found = new ArrayList<>();
        for (Object value : list) {
            String path = name + "[" + found.size() + "]";
            found.add(element.apply(path, required(path, value)));
        }
        return found;
    }

    private Map<?, ?> object(String name, Object value) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw invalid(name, "must be an object");
    }

    private String text(String name, Object value) {
        if (!(value instanceof String text)) {
            throw invalid(name, "must be text");
        }
        // No command can pass the first, and UTF-8 cannot hold the second.
        if (text.indexOf(0) >= 0 || !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw invalid(name, "must not hold U+0000, or half of a surrogate pair");
        }
        return text;
    }

    /** A fraction may have been rounded when it was read. */
    private String textOrNumber(String name, @Nullable Object value) {
        if (value instanceof Integer || value instanceof Long || value instanceof BigInteger) {
            return value.toString();
        }
        if (value instanceof String) {
            return text(name, value);
        }
        throw invalid(name, "must be text or a whole number");
    }

    private int number(String name, Object value, int low, int high) {
        String digits = value.toString();
        if (!digits.matches("\\d{1,10}") || Long.parseLong(digits) < low || Long.parseLong(digits) > high) {
            throw invalid(name, "must be a whole number from " + low + " to " + high);
        }
        return Integer.parseInt(digits);
    }
}
