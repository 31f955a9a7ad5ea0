package io.moldau.broker.api.configs;

import io.moldau.broker.api.Duplicates;
import io.moldau.config.ConfigKey;
import io.moldau.config.ConfigType;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One change of one setting (KIP-339): sets it, removes it, or appends to or subtracts from its list. */
record ConfigEdit(
        String name, Operation operation, @Nullable String value) {

    /** The operations, in the order of their numbers in the protocol. */
    enum Operation {
        SET,
        DELETE,
        APPEND,
        SUBTRACT
    }

    static ConfigEdit of(String name, byte operation, @Nullable String value) {
        Operation[] operations = Operation.values();
        if (operation < 0 || operation >= operations.length) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "unknown config operation " + operation);
        }
        return new ConfigEdit(name, operations[operation], value);
    }

    /** Refuses two edits of the same setting: it is ambiguous which one applies. */
    static void requireDistinct(List<ConfigEdit> edits) {
        if (!Duplicates.in(edits.stream().map(ConfigEdit::name).toList()).isEmpty()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the request changes a setting twice");
        }
    }

    /**
     * The overrides after these edits.
     *
     * @param before the stored overrides
     * @throws ApiException when an edit is invalid or its result is not a valid value
     */
    static Map<String, String> apply(List<ConfigEdit> edits, Map<String, String> before, ConfigValidator validator) {
        requireDistinct(edits);
        Map<String, String> after = new TreeMap<>(before);
        for (ConfigEdit edit : edits) {
            edit.apply(after, validator);
        }
        return after;
    }

    /** Every stored setting can be removed, even one that this broker does not know. */
    private void apply(Map<String, String> overrides, ConfigValidator validator) {
        if (operation == Operation.DELETE) {
            overrides.remove(name);
            return;
        }
        ConfigKey key = validator.key(name);
        if (value == null) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, name + " has no value");
        }
        String next = operation == Operation.SET ? value : edited(key, value, overrides, validator);
        validator.check(name, next);
        overrides.put(name, next);
    }

    /** Lists start from the value in force, so that the first append extends the default. */
    private String edited(ConfigKey key, String change, Map<String, String> overrides, ConfigValidator validator) {
        if (key.type() != ConfigType.LIST) {
            throw new ApiException(ErrorCode.INVALID_CONFIG, name + " is not a list: it can only be set or removed");
        }
        List<String> elements = new ArrayList<>(validator.inForce(overrides).getList(name));
        for (String part : change.split(",", -1)) {
            String element = part.trim();
            if (operation == Operation.SUBTRACT) {
                elements.remove(element);
            } else if (!element.isEmpty() && !elements.contains(element)) {
                elements.add(element);
            }
        }
        return String.join(",", elements);
    }
}
