package io.moldau.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * A broker's dynamic settings, which override its properties file (KIP-226). Immutable.
 *
 * @param own settings for this broker alone
 * @param defaults settings for all brokers without one of their own
 */
public record BrokerOverrides(Map<String, String> own, Map<String, String> defaults) {

    /** No dynamic settings. */
    public static final BrokerOverrides NONE = new BrokerOverrides(Map.of(), Map.of());

    private static final Set<String> ENDPOINTS =
            Set.of("listeners", "advertised.listeners", "listener.security.protocol.map");

    private static final Pattern STORES = Pattern.compile("ssl\\.(keystore\\.|truststore\\.|key\\.password).*");

    private static final Pattern SECURITY = Pattern.compile(
            "(ssl|sasl)\\..*|connections\\.max\\.reauth\\.ms|connection\\.failed\\.authentication\\.delay\\.ms"
                    + "|principal\\.builder\\.class");

    /** One entry of JAAS, for a module that loads no class, reads no file and opens no connection. */
    private static final Pattern HARMLESS_JAAS = Pattern.compile(
            "\\s*+org\\.apache\\.kafka\\.common\\.security\\.(?:plain\\.Plain|scram\\.Scram)LoginModule\\s++\\w++"
                    + "(?:\\s++[\\w.$-]++\\s*+=\\s*+(?:[\\w.$-]++|\"(?:[^\"\\\\\\r\\n]++|\\\\[\"\\\\])*+\"))*+\\s*+;\\s*+");

    private static final Pattern JAAS_OF_MECHANISM =
            Pattern.compile("listener\\.name\\..+\\.[^.]+\\.sasl\\.jaas\\.config");

    /** Kafka applies these at run time, and Moldau has nothing in their place. */
    private static final Set<String> NOT_APPLIED =
            Set.of("ssl.secure.random.implementation", "sasl.kerberos.kinit.cmd");

    public BrokerOverrides {
        own = Map.copyOf(own);
        defaults = Map.copyOf(defaults);
    }

    /**
     * Why a dynamic setting is refused, with key and value; empty if it is accepted. Moldau accepts every setting that
     * works in Kafka and weakens no protection, with or without an effect here: plug-ins and Kafka brokers read the
     * same settings.
     *
     * @param forAll whether the setting is for all brokers
     */
    public static Optional<String> problemOf(String name, String value, boolean forAll) {
        ConfigKey key = KeyTable.broker().find(name);
        if (name.endsWith("sasl.jaas.config") && !HARMLESS_JAAS.matcher(value).matches()) {
            // CVE-2025-27819
            return Optional.of(name + ": no client may choose login modules other than one PlainLoginModule or"
                    + " ScramLoginModule, with values in double quotes; set it in the broker's properties file");
        } else if (key != null && baseOf(name).endsWith(".endpoint.url")) {
            // CVE-2025-27817
            return Optional.of(name + ": no client may choose what a broker reads; set it in its properties file");
        } else if (key != null && STORES.matcher(name).matches()) {
            return Optional.of(name + ": changes for one listener at a time, as listener.name.<listener>." + name);
        }
        return settingProblem(name, value, forAll)
                .or(() -> Optional.ofNullable(key).flatMap(known -> known.refusal(value)))
                .or(() -> key == null ? Optional.empty() : spellingProblem(name));
    }

    /** Why no listener would read a known key under this name. Kafka stores such a setting, and ignores it. */
    private static Optional<String> spellingProblem(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (!baseOf(name).equals(name) && !lower.equals(name)) {
            return Optional.of(name + " would have no effect: listeners and mechanisms in a key are in lower case;"
                    + " write " + lower);
        } else if (baseOf(name).equals("sasl.jaas.config")
                && !JAAS_OF_MECHANISM.matcher(name).matches()) {
            return Optional.of(
                    name + " would have no effect: write listener.name.<listener>.<mechanism>.sasl.jaas.config");
        }
        return Optional.empty();
    }

    private static Optional<String> settingProblem(String name, String value, boolean forAll) {
        ConfigKey key = KeyTable.broker().find(name);
        if (key == null) {
            return Optional.empty();
        }
        boolean isOfOneListener = !baseOf(name).equals(name) && isReadOnOpening(name);
        if (key.scope() == UpdateScope.READ_ONLY && !isOfOneListener) {
            return Optional.of(name + ": a change takes a restart; set it in the broker's properties file");
        } else if (forAll && (key.scope() == UpdateScope.PER_BROKER || isOfOneListener)) {
            return Optional.of(name + ": applies to a single broker, and cannot be set for all");
        }
        try {
            key.parse(value);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(key.show(value) + ": " + e.getMessage());
        }
    }

    /** The key itself, without the prefix of a listener. */
    private static String baseOf(String name) {
        ConfigKey key = KeyTable.broker().find(name);
        return key == null || KeyTable.broker().has(name)
                ? name
                : key.fallbacks().get(0).name();
    }

    /** Whether a listener reads this key of TLS or SASL once, when it opens. The name may have a listener's prefix. */
    public static boolean isReadOnOpening(String name) {
        String base = baseOf(name);
        return KeyTable.broker().has(base)
                && SECURITY.matcher(base).matches()
                && !STORES.matcher(base).matches();
    }

    /** Whether a change of this key opens, closes or advertises listeners. */
    public static boolean isOfListeners(String name) {
        return ENDPOINTS.contains(name) || isReadOnOpening(name);
    }

    /**
     * One line for each of these valid settings that asks for something that Kafka would begin to do, and Moldau does
     * not. Thread counts are not among them: they change nothing that a client sees.
     */
    static List<String> unsupportedIn(Map<String, String> settings) {
        List<String> found = new ArrayList<>();
        new TreeMap<>(settings).forEach((name, value) -> {
            String base = baseOf(name);
            if (NOT_APPLIED.contains(base) && !KeyTable.broker().get(base).isDefault(value)) {
                found.add(name + "=" + value + ": would have no effect in Moldau");
            }
        });
        return found;
    }

    /** Why a stored setting has no effect on a running broker; empty if it takes effect at once. */
    public static Optional<String> caveatOf(String name) {
        KeyEffect effect = KeyTable.broker().findOrUnknown(name).effect();
        if (effect == KeyEffect.AT_START
                && isReadOnOpening(name)
                && !baseOf(name).equals(name)) {
            return Optional.empty();
        }
        if (KeyTable.broker().find(name) == null) {
            return Optional.of(name + " is stored, and unless a plug-in reads it has no effect in Moldau");
        }
        return switch (effect) {
            case NONE, REFUSED -> Optional.of(name + " is stored, and has no effect in Moldau");
            case FROM_FILE ->
                Optional.of(name
                        + " is stored, and has no effect: Moldau reads it from the broker's properties file alone");
            case AT_START -> Optional.of(name + " is stored, and has no effect until the broker restarts");
            case AT_ONCE -> Optional.empty();
        };
    }

    /** The names of the settings that are new or have another value than before. */
    public Set<String> changedSince(BrokerOverrides before) {
        Set<String> changed = new TreeSet<>();
        own.forEach((name, value) -> addIf(!value.equals(before.own.get(name)), name, changed));
        defaults.forEach((name, value) -> addIf(!value.equals(before.defaults.get(name)), name, changed));
        return changed;
    }

    private static void addIf(boolean isChanged, String name, Set<String> changed) {
        if (isChanged) {
            changed.add(name);
        }
    }

    /** Without the settings that name the listeners. */
    BrokerOverrides withoutEndpoints() {
        Map<String, String> others = new HashMap<>(own);
        others.keySet().removeAll(ENDPOINTS);
        return new BrokerOverrides(others, defaults);
    }

    /** Only the settings that are allowed here and have a valid value. */
    BrokerOverrides valid(Consumer<String> ignored) {
        return new BrokerOverrides(valid(own, false, ignored), valid(defaults, true, ignored));
    }

    private static Map<String, String> valid(Map<String, String> values, boolean forAll, Consumer<String> ignored) {
        Map<String, String> valid = new HashMap<>();
        values.forEach((name, value) ->
                settingProblem(name, value, forAll).ifPresentOrElse(ignored, () -> valid.put(name, value)));
        return valid;
    }
}
