package io.moldau.broker.api.configs;

import io.moldau.config.ConfigKey;
import io.moldau.config.KeyTable;
import io.moldau.config.Settings;
import io.moldau.protocol.api.ApiException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The resource whose settings change, and the rules for its settings. */
public interface ConfigValidator {

    /** The known keys. */
    KeyTable keys();

    /**
     * The key to change, which may be one that only plug-ins know.
     *
     * @throws ApiException when no key can have this name
     */
    default ConfigKey key(String name) {
        ConfigKey key = keys().find(name);
        if (key == null) {
            check(name, "");
            return keys().findOrUnknown(name);
        }
        return key;
    }

    /**
     * Refuses an invalid setting.
     *
     * @throws ApiException with the reason
     */
    default void check(String name, String value) {
        problemOf(name, value).ifPresent(problem -> {
            throw refusal(problem);
        });
    }

    /** Why a setting is invalid; empty when it is valid. */
    Optional<String> problemOf(String name, String value);

    /** The error that a client receives for a refused setting. */
    ApiException refusal(String problem);

    /** The settings in force with these overrides. */
    Settings inForce(Map<String, String> overrides);

    /**
     * Contradictions between settings that are each valid alone; some of the settings may have been stored without a
     * check.
     */
    List<String> contradictions(Map<String, String> overrides);

    /** Why the overrides cannot change so now, although the new ones are valid; empty if they can. */
    default Optional<String> problemOfChange(Map<String, String> before, Map<String, String> after) {
        return Optional.empty();
    }
}
