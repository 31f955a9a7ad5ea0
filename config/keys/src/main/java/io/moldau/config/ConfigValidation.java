package io.moldau.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects every problem and warning about a configuration, so that one start reports them all. Confined to the thread
 * that builds the configuration.
 */
final class ConfigValidation {

    /** Keys of librdkafka, which appear in properties files that are shared with kcat. */
    private static final Set<String> LIBRDKAFKA_KEYS = Set.of("ssl.ca.location", "sasl.username", "sasl.password");

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}:]+:[^}]*}");

    private static final Pattern UNUSUAL = Pattern.compile("[^ -~]");

    /** The keys that protect something, and Moldau's own. */
    private static final Pattern ALWAYS_EXACT = Pattern.compile(
            "\\b(ssl|sasl|security|authorizer|acl|super|principal|policy\\.class|moldau)\\b|^quorum\\.");

    private static final String LISTENER = "listener.name.";

    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    void problem(String line) {
        problems.add(line);
    }

    void warning(String line) {
        warnings.add(line);
    }

    List<String> problems() {
        return List.copyOf(problems);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    boolean clean() {
        return problems.isEmpty();
    }

    void throwIfRefused() {
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    /**
     * Checks each value against its key. An unknown name is a warning, as it may belong to a plug-in. If it resembles a
     * key it is a problem: Kafka ignores it, and its users learn of the typo when the default has done its harm. Only
     * a file that Kafka may have run with gets a warning for that, unless the key protects something.
     */
    void values(KeyTable table, Map<String, String> values) {
        boolean hasPlugins =
                table == KeyTable.broker() && !PluginConfig.namedIn(values).isEmpty();
        new TreeMap<>(values).forEach((name, value) -> {
            ConfigKey key = table.find(name);
            Matcher variable = VARIABLE.matcher(value);
            if (variable.find()) {
                warning(name + ": no config provider has a value for " + variable.group());
            }
            if (table == KeyTable.broker() && ReporterConfig.isReadByCruiseControl(name, values)) {
                return;
            } else if (key == null) {
                // A plug-in's own keys are unknown here.
                if (!hasPlugins
                        || meant(table, name).isPresent()
                        || KeyTable.topic().has(name)) {
                    unknown(
                            table,
                            name,
                            hasPlugins || (table == KeyTable.broker() && values.containsKey("zookeeper.connect")));
                }
                return;
            }
            String lower = name.toLowerCase(Locale.ROOT);
            if (name.startsWith(LISTENER) && !lower.equals(name) && !values.containsKey(lower)) {
                problem(name + " would have no effect: listeners and mechanisms in a key are in lower case; write "
                        + lower);
            }
            check(key, value);
            Optional<String> refusal = key.refusal(value);
            if (refusal.isPresent()) {
                problem(refusal.get() + "; remove the key to start without it");
            } else if (key.scope() == UpdateScope.RUNTIME_ONLY) {
                warning(name + " is set at run time only, and has no effect in the properties file");
            } else if (name.equals("kafka.metrics.reporters") && !value.isBlank()) {
                warning(name + "=" + value + " has no effect: such a reporter reads Kafka's Yammer registry, which"
                        + " Moldau lacks; read JMX or the HTTP port's /metrics");
            } else if (name.equals("group.share.enable")) {
                warning(name + " has no effect: the feature share.version turns share groups on");
            } else if (!key.isEffective()) {
                warning(name + " is accepted, but has no effect in Moldau yet");
            }
        });
    }

    /** The keys without which Kafka would not start, or Moldau would found a cluster of its own. */
    private static boolean namesCluster(String key) {
        return key.matches("zookeeper\\.connect|process\\.roles|controller\\.quorum\\.(voters|bootstrap\\.servers)");
    }

    /** See {@link BrokerConfig#withoutHarmlessErrors}. */
    static Map<String, String> withoutHarmlessErrors(Map<String, String> values, Consumer<String> warnings) {
        Map<String, String> kept = new TreeMap<>(values);
        boolean hasPlugins = !PluginConfig.namedIn(values).isEmpty();
        new TreeMap<>(values).forEach((name, value) -> {
            ConfigKey key = KeyTable.broker().find(name);
            // A plug-in may read a key that resembles one of ours.
            if (key == null ? hasPlugins : key.effect() != KeyEffect.NONE) {
                return;
            }
            ConfigValidation alone = new ConfigValidation();
            alone.values(KeyTable.broker(), Map.of(name, value));
            String meant = key == null ? meant(KeyTable.broker(), name).orElse(name) : name;
            if (!alone.clean()
                    && !ALWAYS_EXACT.matcher(meant).find()
                    && !namesCluster(meant)
                    && !value.matches("(?s).*(SSL|SASL).*")) {
                kept.remove(name);
                warnings.accept("ignored: " + alone.problems.get(0));
            }
        });
        return kept;
    }

    /** Checks one value against its key. */
    void check(ConfigKey key, String value) {
        try {
            key.parse(value);
        } catch (IllegalArgumentException e) {
            problem(key.show(value) + ": " + e.getMessage());
        }
    }

    /** @param mayBeKafkas whether Kafka may have run with these properties, and so without the key that is meant */
    private void unknown(KeyTable table, String name, boolean mayBeKafkas) {
        if (table == KeyTable.broker() && KeyTable.topic().find(name) != null) {
            warning(name + " is a key of topics and has no effect on a broker" + brokerWide(name));
        } else if (table == KeyTable.broker() && name.startsWith("authorizer.zookeeper.")) {
            warning(name + " has no effect: the authorizer uses the broker's connection to ZooKeeper");
        } else if (table == KeyTable.broker() || !LIBRDKAFKA_KEYS.contains(name)) {
            // Producers and consumers often share a file.
            Optional<String> meant = KeyTable.isKnown(name) ? Optional.empty() : meant(table, name);
            meant.ifPresentOrElse(
                    near -> (mayBeKafkas && !ALWAYS_EXACT.matcher(near).find() ? warnings : problems)
                            .add(visible(name) + " is not a known key; did you mean " + near + "?"),
                    () -> warning(name + " is not a known key"));
        }
    }

    /**
     * The key that a name stands for despite typos, capitals, the spelling of an environment variable, or characters that
     * came with it from a web page.
     */
    private static Optional<String> meant(KeyTable table, String name) {
        String plain = name.replaceAll("[^\\w.-]", "")
                .replaceFirst("^KAFKA_(CFG_)?(?=.*_)", "")
                .toLowerCase(Locale.ROOT);
        if (table.find(plain) != null) {
            return Optional.of(plain);
        }
        if (table == KeyTable.broker() && plain.startsWith(LISTENER)) {
            for (int dot = plain.indexOf('.', LISTENER.length()); dot > 0; dot = plain.indexOf('.', dot + 1)) {
                Optional<String> near = table.nearest(plain.substring(dot + 1));
                if (near.isPresent()) {
                    return Optional.of(plain.substring(0, dot + 1) + near.get());
                }
            }
        }
        String dotted = plain.replaceAll("[_-]", ".");
        return table.nearest(name)
                .or(() -> table.find(dotted) != null ? Optional.of(dotted) : Optional.empty())
                .or(() -> KeyTable.isKnown(dotted) ? Optional.empty() : table.nearest(dotted));
    }

    /** The name with escapes for what a terminal would not show. */
    private static String visible(String name) {
        return UNUSUAL.matcher(name)
                .replaceAll(
                        found -> String.format("\\\\u%04x", (int) found.group().charAt(0)));
    }

    private static String brokerWide(String topicKey) {
        List<ConfigKey.Fallback> fallbacks = KeyTable.topic().get(topicKey).fallbacks();
        return fallbacks.isEmpty() ? "" : ": " + fallbacks.get(0).name() + " is the default of all topics";
    }
}
