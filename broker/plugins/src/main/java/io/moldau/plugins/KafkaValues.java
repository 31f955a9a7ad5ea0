package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigKey;
import io.moldau.config.ConfigSource;
import io.moldau.config.ConfigType;
import io.moldau.config.KeyTable;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.Settings;
import io.moldau.config.UpdateScope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/** A broker's settings in the forms in which Kafka 3.9 hands them to plug-ins. Each map is new, and may be changed. */
final class KafkaValues {

    /** The keys that Kafka's broker defines. Its authorizer's keys are custom ones there, and stay text. */
    private static final Map<String, ConfigKey> DEFINED = KeyTable.broker().keys().stream()
            .filter(key -> key.scope() != UpdateScope.RUNTIME_ONLY)
            .filter(
                    key -> !key.name()
                            .matches(
                                    "moldau\\..*|quorum\\.voters|super\\.users|allow\\.everyone\\..*|authorizer\\.zookeeper\\..*"))
            .collect(Collectors.toUnmodifiableMap(ConfigKey::name, key -> key));

    private record Decrypted(Settings settings, Map<String, String> written) {}

    /** Each password takes milliseconds. */
    private static volatile @Nullable Decrypted last;

    private KafkaValues() {}

    /** The settings as text. Stored passwords are encrypted, and those of a change that is not stored yet are not. */
    static Map<String, String> written(BrokerConfig config) {
        Decrypted known = last;
        if (known == null || !known.settings().equals(config.settings())) {
            Map<String, String> written = config.settings().written();
            dropDynamicProviders(written, config.settings());
            List<String> encrypted = written.keySet().stream()
                    .filter(name -> PasswordEncoder.isPassword(name)
                            && written.getOrDefault(name, "").contains("encryptedPassword:"))
                    .toList();
            if (!encrypted.isEmpty()) {
                Map<String, String> clear = new PasswordEncoder(config.settings())
                        .decrypted(ignored -> {})
                        .written();
                encrypted.forEach(name -> written.compute(name, (same, stored) -> clear.get(name)));
            }
            known = new Decrypted(config.settings(), Map.copyOf(written));
            last = known;
        }
        return known.written();
    }

    /**
     * Kafka's classes for settings, which most plug-ins use, run the config providers that a map names. A client must
     * not name any, also not under the prefix by which a plug-in passes settings to a client (CVE-2024-31141).
     */
    private static void dropDynamicProviders(Map<String, String> written, Settings settings) {
        settings.entries(name -> name.contains("config.providers")).stream()
                .filter(entry -> entry.source() != ConfigSource.STATIC_BROKER_CONFIG)
                .forEach(entry -> written.remove(entry.key().name()));
    }

    static Map<String, Object> originals(BrokerConfig config) {
        return new HashMap<>(written(config));
    }

    /** Every key that Kafka defines, parsed; null for one without a value. */
    static Map<String, @Nullable Object> defined(BrokerConfig config) {
        Map<String, String> written = written(config);
        Map<String, @Nullable Object> values = new HashMap<>();
        DEFINED.forEach((name, key) -> values.put(name, parse(key, written.getOrDefault(name, key.defaultValue()))));
        return values;
    }

    /** As {@link #defined}, with the listener's values in the place of the broker's, and those of its mechanisms. */
    static Map<String, @Nullable Object> defined(BrokerConfig config, String listener) {
        Map<String, @Nullable Object> values = defined(config);
        String prefix = prefix(listener);
        written(config).forEach((setting, text) -> {
            if (setting.startsWith(prefix)) {
                String name = setting.substring(prefix.length());
                ConfigKey key = DEFINED.getOrDefault(name, DEFINED.get(afterFirstWord(name)));
                if (key != null) {
                    values.put(name, parse(key, text));
                }
            }
        });
        return values;
    }

    /** Adds the settings that Kafka does not define, as text. */
    static Map<String, @Nullable Object> withCustom(Map<String, @Nullable Object> defined, BrokerConfig config) {
        written(config).forEach((name, text) -> {
            if (!DEFINED.containsKey(name)) {
                defined.put(name, text);
            }
        });
        return defined;
    }

    /** What the plug-ins of a listener get: a setting that is there in its parsed form is not there as text as well. */
    static Map<String, @Nullable Object> ofListener(BrokerConfig config, String listener) {
        Map<String, @Nullable Object> parsed = defined(config, listener);
        Map<String, @Nullable Object> values = new HashMap<>(parsed);
        String prefix = prefix(listener);
        written(config).forEach((name, text) -> {
            if (!parsed.containsKey(name)
                    && !parsed.containsKey(afterFirstWord(name))
                    && !(name.startsWith(prefix) && parsed.containsKey(name.substring(prefix.length())))) {
                values.put(name, text);
            }
        });
        return values;
    }

    /** Moves the values of one mechanism to the names without its prefix. */
    static Map<String, @Nullable Object> ofMechanism(BrokerConfig config, String listener, String mechanism) {
        Map<String, @Nullable Object> values = ofListener(config, listener);
        String prefix = mechanism.toLowerCase(Locale.ROOT) + ".";
        for (String name : new ArrayList<>(values.keySet())) {
            if (name.startsWith(prefix) && DEFINED.containsKey(name.substring(prefix.length()))) {
                values.put(name.substring(prefix.length()), values.get(name));
            }
        }
        return values;
    }

    private static String prefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    private static String afterFirstWord(String name) {
        return name.substring(name.indexOf('.') + 1);
    }

    private static @Nullable Object parse(ConfigKey key, @Nullable String text) {
        if (key.type() != ConfigType.CLASS || text == null) {
            return ConfigDef.parseType(
                    key.name(), text, ConfigDef.Type.valueOf(key.type().name()));
        }
        try {
            return Class.forName(text.trim(), false, KafkaValues.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            return null; // the adapter of that key reports it
        }
    }
}
