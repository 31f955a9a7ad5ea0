package io.moldau.config;

import io.moldau.config.ConfigEntry.Synonym;
import io.moldau.config.ConfigKey.Fallback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the keys of one table, by source, with the table's defaults below them. A topic's settings are based
 * on its broker's: a key that the topic does not set takes the value of its fallbacks there. Immutable and safe for any
 * thread. Every call parses the text of a value, so hot code uses a typed view instead.
 */
public final class Settings {

    /** The values of one source, as text. */
    private record Layer(ConfigSource source, Map<String, String> values) {}

    /** A value of a key, in the unit of the name that sets it. */
    private record Candidate(String name, String text, long factor, ConfigSource source) {}

    private final KeyTable table;
    private final List<Layer> layers;
    private final @Nullable Settings base;

    private Settings(KeyTable table, List<Layer> layers, @Nullable Settings base) {
        this.table = table;
        this.layers = layers;
        this.base = base;
    }

    /** Settings of a table without a base. The caller has validated the values. */
    static Settings of(KeyTable table, Map<String, String> values) {
        return new Settings(table, List.of(new Layer(ConfigSource.STATIC_BROKER_CONFIG, Map.copyOf(values))), null);
    }

    /** These settings of a broker, overridden by its dynamic settings. The caller has removed invalid ones. */
    Settings withOverrides(BrokerOverrides overrides) {
        Map<String, String> properties = layers.get(layers.size() - 1).values();
        return new Settings(
                table,
                List.of(
                        new Layer(ConfigSource.DYNAMIC_BROKER_CONFIG, overrides.own()),
                        new Layer(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, overrides.defaults()),
                        new Layer(ConfigSource.STATIC_BROKER_CONFIG, properties)),
                null);
    }

    /** A copy with {@code change} applied to the per-broker dynamic settings. */
    Settings withOwn(UnaryOperator<Map<String, String>> change) {
        return new Settings(
                table,
                layers.stream()
                        .map(layer -> layer.source() == ConfigSource.DYNAMIC_BROKER_CONFIG
                                ? new Layer(layer.source(), change.apply(layer.values()))
                                : layer)
                        .toList(),
                base);
    }

    /** A topic's overrides, based on its broker's settings. The caller has validated them. */
    static Settings ofTopic(Map<String, String> overrides, Settings broker) {
        return over(broker, KeyTable.topic(), ConfigSource.DYNAMIC_TOPIC_CONFIG, overrides);
    }

    /** The stored settings of a group or a subscription, without the invalid ones, based on a broker's. */
    static Settings ofStored(KeyTable table, ConfigSource source, Map<String, String> stored, Settings broker) {
        Map<String, String> valid = new HashMap<>(stored);
        valid.keySet().removeIf(name -> !table.has(name) || table.get(name).findIn(stored) == null);
        return over(broker, table, source, valid);
    }

    private static Settings over(Settings broker, KeyTable table, ConfigSource source, Map<String, String> overrides) {
        return new Settings(table, List.of(new Layer(source, Map.copyOf(overrides))), broker);
    }

    /**
     * A broker's settings as one listener sees them: {@code listener.name.<listener>.<key>} from any source takes the
     * place of {@code <key>} (KIP-103).
     */
    public Settings ofListener(String listener) {
        return overriddenBy(KeyTable.prefixOf(listener));
    }

    /**
     * The settings of one SASL mechanism on a listener: {@code listener.name.<listener>.<mechanism>.<key>} overrides
     * the listener's and the broker's value.
     */
    public Settings ofListener(String listener, String mechanism) {
        return ofListener(listener)
                .overriddenBy(KeyTable.prefixOf(listener) + mechanism.toLowerCase(Locale.ROOT) + ".");
    }

    private Settings overriddenBy(String prefix) {
        List<Layer> all = new ArrayList<>();
        for (Layer layer : layers) {
            Map<String, String> values = new HashMap<>();
            layer.values().forEach((name, value) -> {
                if (name.startsWith(prefix)) {
                    values.put(name.substring(prefix.length()), value);
                }
            });
            all.add(new Layer(layer.source(), values));
        }
        all.addAll(layers);
        return new Settings(table, all, base);
    }

    /** The settings of the broker, on which a topic's are based. */
    Settings broker() {
        return Objects.requireNonNull(base);
    }

    /** Whether this key itself is set, not only a fallback of it. */
    public boolean isSet(String name) {
        table.get(name);
        return layers.stream().anyMatch(layer -> layer.values().containsKey(name));
    }

    /** The text that a key is set to, even if the table lacks that key; null if it is not set. */
    @Nullable
    String written(String name) {
        return layers.stream()
                .map(layer -> layer.values().get(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Every setting of a broker as it is written, also those that the table lacks; a dynamic one hides the file's. */
    public Map<String, String> written() {
        Map<String, String> all = new HashMap<>();
        layers.forEach(layer -> layer.values().forEach(all::putIfAbsent));
        return all;
    }

    /** Whether this key is set for one listener, with its prefix. */
    public boolean isSetFor(String listener, String name) {
        return layers.stream().anyMatch(layer -> layer.values().containsKey(KeyTable.prefixOf(listener) + name));
    }

    /**
     * Refuses the protections that Moldau lacks, in whichever source they are set: a Kafka broker may have stored them.
     *
     * @throws ConfigException that names them
     */
    public void requireSupported() {
        ConfigValidation validation = new ConfigValidation();
        layers.forEach(layer -> layer.values()
                .forEach((name, value) ->
                        table.findOrUnknown(name).refusal(value).ifPresent(validation::problem)));
        validation.throwIfRefused();
    }

    /** The values set by the strongest source: a topic's overrides, a broker's properties. Without defaults. */
    public Map<String, String> explicit() {
        return layers.get(0).values();
    }

    /** The value of a boolean key. */
    public boolean getBoolean(String name) {
        return (Boolean) value(name);
    }

    /** The value of an int or short key. */
    public int getInt(String name) {
        return ((Number) value(name)).intValue();
    }

    /** The configured level of a codec; -1 for a codec without levels, and for its default. */
    int compressionLevel(String codec) {
        return switch (codec) {
            case "gzip", "lz4", "zstd" -> getInt("compression." + codec + ".level");
            default -> -1;
        };
    }

    /** The value of a long, int or short key, converted from the unit it was set in. */
    public long getLong(String name) {
        return ((Number) value(name)).longValue();
    }

    /** The value of a double key. */
    public double getDouble(String name) {
        return ((Number) value(name)).doubleValue();
    }

    /** The value of a key that always has one, as text. */
    public String getString(String name) {
        return value(name).toString();
    }

    /** The value of a key as text, or null without one. */
    public @Nullable String findString(String name) {
        Object value = parsed(table.get(name));
        return value == null ? null : value.toString();
    }

    /**
     * The elements of a list key, or of a text key that contains a list. Like Kafka, a text key ignores extra commas,
     * as in {@code log.dirs=/a,}.
     */
    @SuppressWarnings("unchecked")
    public List<String> getList(String name) {
        Object value = value(name);
        if (value instanceof List<?> list) {
            return (List<String>) list;
        }
        List<String> elements = (List<String>) ConfigType.LIST.parse(value.toString());
        return elements.stream().filter(element -> !element.isEmpty()).toList();
    }

    /** Describes the problem if {@code lower} is above {@code upper}; empty if the two keys agree. */
    Optional<String> orderProblem(String lower, String upper) {
        long low = getLong(lower);
        long high = getLong(upper);
        return low <= high
                ? Optional.empty()
                : Optional.of(lower + "=" + low + ": must be at most " + upper + "=" + high);
    }

    /** Every key that clients see, in the order of the table; then all other settings. */
    public List<ConfigEntry> entries() {
        return entries(name -> true);
    }

    /** Those of {@link #entries()} whose names are wanted; the others cost next to nothing. */
    public List<ConfigEntry> entries(Predicate<String> wanted) {
        Stream<ConfigKey> known = table.keys().stream()
                .filter(key -> wanted.test(key.name()))
                .filter(key -> !(key.isHidden() || key.scope() == UpdateScope.RUNTIME_ONLY) || isSet(key.name()));
        return Stream.concat(known, unknownKeys(layers).filter(key -> wanted.test(key.name())))
                .map(this::entry)
                .toList();
    }

    /** The settings in these layers that are not in the table. */
    private Stream<ConfigKey> unknownKeys(List<Layer> among) {
        return among.stream()
                .flatMap(layer -> layer.values().keySet().stream())
                .filter(name -> !table.has(name))
                .distinct()
                .sorted()
                .map(table::findOrUnknown);
    }

    /** The settings of one source, without the others. */
    public List<ConfigEntry> entriesOf(ConfigSource source) {
        List<Layer> only =
                layers.stream().filter(layer -> layer.source() == source).toList();
        Settings alone = new Settings(table, only, null);
        Stream<ConfigKey> known = table.keys().stream()
                .filter(key -> only.stream().anyMatch(layer -> layer.values().containsKey(key.name())));
        return Stream.concat(known, unknownKeys(only))
                .map(alone::entry)
                .map(entry -> entry.from(source))
                .toList();
    }

    /**
     * One key as DescribeConfigs shows it. A topic's key has the value in force. A broker's key has only the value set
     * under its own name: if only log.retention.hours is set, log.retention.ms has no value and no synonyms.
     */
    public ConfigEntry entry(ConfigKey key) {
        List<Candidate> candidates = candidates(key).stream()
                .filter(f -> key.fallbacks().stream()
                        .noneMatch(other -> !other.isSynonym() && other.name().equals(f.name())))
                .toList();
        String brokerKey = brokerKey(key);
        List<Candidate> shown = Stream.concat(
                        candidates.stream().takeWhile(f -> isOverride(f)),
                        candidates.stream()
                                .dropWhile(f -> isOverride(f) || !f.name().equals(brokerKey)))
                .toList();
        ConfigSource source =
                shown.isEmpty() ? ConfigSource.DEFAULT_CONFIG : shown.get(0).source();
        List<Synonym> synonyms = shown.stream()
                .map(f -> new Synonym(f.name(), key.sensitive() ? null : f.text(), f.source()))
                .toList();
        Object value = key.sensitive() || (base == null && shown.isEmpty()) ? null : parsed(key);
        return new ConfigEntry(key, value == null ? null : text(value), source, synonyms);
    }

    /** Whether a topic, a group or a subscription sets this value itself. */
    private boolean isOverride(Candidate candidate) {
        return base != null && candidate.source() == layers.get(0).source();
    }

    /** The name of the broker's key; null if a topic key has no counterpart. */
    private @Nullable String brokerKey(ConfigKey key) {
        if (base == null) {
            return key.name();
        }
        return key.fallbacks().isEmpty() ? null : key.fallbacks().get(0).name();
    }

    private static String text(Object value) {
        return value instanceof List<?> list
                ? String.join(",", list.stream().map(Object::toString).toList())
                : value.toString();
    }

    private Object value(String name) {
        Object value = parsed(table.get(name));
        if (value == null) {
            throw new IllegalStateException(name + " has no value");
        }
        return value;
    }

    private @Nullable Object parsed(ConfigKey key) {
        List<Candidate> candidates = candidates(key);
        if (candidates.isEmpty()) {
            return null;
        }
        Candidate strongest = candidates.get(0);
        Object value = key.type().parse(strongest.text());
        return strongest.factor() == 1 ? value : scaled(((Number) value).longValue(), strongest.factor());
    }

    /** A negative number means "no limit" in every unit. */
    private static Long scaled(long value, long factor) {
        if (value < 0) {
            return value;
        }
        return value > Long.MAX_VALUE / factor ? Long.MAX_VALUE : value * factor;
    }

    /** Every value of the key, strongest source first. */
    private List<Candidate> candidates(ConfigKey key) {
        List<Candidate> candidates = new ArrayList<>();
        Fallback own = Fallback.synonym(key.name());
        if (base == null) {
            find(names(own, key), candidates);
        } else {
            findSet(List.of(own), candidates);
            if (key.fallbacks().isEmpty()) {
                findDefault(List.of(own), candidates);
            }
            for (Fallback fallback : key.fallbacks()) {
                base.find(names(fallback, base.table.get(fallback.name())), candidates);
            }
        }
        return candidates;
    }

    private void find(List<Fallback> names, List<Candidate> candidates) {
        findSet(names, candidates);
        findDefault(names, candidates);
    }

    private void findSet(List<Fallback> names, List<Candidate> candidates) {
        for (Layer layer : layers) {
            for (Fallback name : names) {
                String text = layer.values().get(name.name());
                if (text != null) {
                    candidates.add(new Candidate(name.name(), text, name.factor(), layer.source()));
                }
            }
        }
    }

    private void findDefault(List<Fallback> names, List<Candidate> candidates) {
        for (Fallback name : names) {
            String text = table.findOrUnknown(name.name()).defaultValue();
            if (text != null) {
                candidates.add(new Candidate(name.name(), text, name.factor(), ConfigSource.DEFAULT_CONFIG));
            }
        }
    }

    /** A key, then its fallbacks. */
    private static List<Fallback> names(Fallback first, ConfigKey key) {
        List<Fallback> names = new ArrayList<>();
        names.add(first);
        names.addAll(key.fallbacks());
        return names;
    }
}
