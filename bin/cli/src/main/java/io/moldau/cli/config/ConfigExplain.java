package io.moldau.cli.config;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.ConfigEntry.Synonym;
import io.moldau.config.ConfigKey;
import io.moldau.config.ConfigSource;
import io.moldau.config.KeyTable;
import io.moldau.config.UpdateScope;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.KeyFinder;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import io.moldau.report.TopicFinder;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau config explain}. */
@Command(
        description = {
            "Explains a key: meaning, type, default, allowed values, and what a change needs.",
            "With a topic or a broker also the value in force, and every source that sets it:",
            "a topic's setting wins over a broker's, then come the defaults of all brokers,",
            "the broker's properties file, and the default."
        })
public final class ConfigExplain extends AdminCommand {

    @Parameters(paramLabel = "<key>", description = "Name of the key, such as retention.ms")
    private String name = "";

    @Mixin
    private ResourceOption resource = new ResourceOption();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public ConfigExplain(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        Optional<ConfigResource> subject = resource.find();
        KeyTable table = subject.map(KeyFinder::table).orElseGet(() -> KeyFinder.tableOf(name));
        ConfigKey key = KeyFinder.find(table, name);
        ConfigValue value =
                subject.map(chosen -> inForce(admin, chosen, key.name())).orElse(null);
        String change = table == KeyTable.broker() ? howToChangeBroker(key) : howToChange(key, KeyFinder.owner(table));
        if (format.format() == Format.JSON) {
            printJson(key, change, value, console.out());
        } else {
            printText(key, table, change, console.out());
            subject.ifPresent(chosen -> printValue(key, chosen, value, console.out()));
        }
    }

    private static @Nullable ConfigValue inForce(Admin admin, ConfigResource subject, String key) {
        if (subject.type() == ConfigResource.Type.TOPIC) {
            TopicFinder.find(admin, subject.name());
        }
        return Futures.await(admin.configs().describe(subject)).stream()
                .filter(value -> value.name().equals(key))
                .findFirst()
                .orElse(null);
    }

    private static void printText(ConfigKey key, KeyTable table, String change, PrintStream out) {
        out.println(key.name() + ", a key of " + KeyFinder.owner(table) + "s");
        out.println("  " + (key.doc().isEmpty() ? "Known from Kafka, without effect in Moldau." : key.doc()));
        line(
                "Type",
                key.type().name().toLowerCase(Locale.ROOT) + ", "
                        + key.allowed().describe(),
                out);
        line("Default", withUnit(key.name(), key.defaultValue()) + fallback(key, table), out);
        line("To change", change, out);
    }

    private static String fallback(ConfigKey key, KeyTable table) {
        if (key.fallbacks().isEmpty()) {
            return "";
        }
        String names = String.join(
                ", else ",
                key.fallbacks().stream().map(ConfigKey.Fallback::name).toList());
        return (table == KeyTable.broker()
                        ? "; if not set: "
                        : "; a " + KeyFinder.owner(table) + " that does not set it has the broker's ")
                + names;
    }

    private static void printValue(
            ConfigKey key, ConfigResource subject, @Nullable ConfigValue value, PrintStream out) {
        if (value == null) {
            line("In force", subject + " does not set it", out);
            return;
        }
        line(
                "In force",
                text(key, key.name(), value.value()) + " for " + subject + "; source: "
                        + value.source().shownAs(),
                out);
        Listing listing = new Listing("source", "sets", "value", "in_force");
        boolean isFirst = true;
        for (ConfigSource source : layersOf(subject)) {
            List<Synonym> set = value.layers().stream()
                    .filter(layer -> layer.source() == source)
                    .toList();
            if (set.isEmpty()) {
                // A broker does not list a default that it derives from other keys.
                boolean isDefault = isFirst && source == value.source();
                listing.row(
                        source.shownAs(),
                        isDefault ? key.name() : null,
                        isDefault ? text(key, key.name(), value.value()) : null,
                        isDefault ? "yes" : "");
            }
            for (Synonym layer : set) {
                listing.row(
                        source.shownAs(), layer.name(), text(key, layer.name(), layer.value()), isFirst ? "yes" : "");
                isFirst = false;
            }
        }
        out.println();
        listing.print(Format.TEXT, out);
    }

    /** The sources that can set a value for this resource, highest precedence first. */
    private static List<ConfigSource> layersOf(ConfigResource subject) {
        List<ConfigSource> layers = new ArrayList<>();
        if (subject.type() == ConfigResource.Type.TOPIC) {
            layers.add(ConfigSource.DYNAMIC_TOPIC_CONFIG);
        } else if (subject.type() == ConfigResource.Type.GROUP) {
            layers.add(ConfigSource.DYNAMIC_GROUP_CONFIG);
        } else if (subject.type() == ConfigResource.Type.CLIENT_METRICS) {
            return List.of(ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG, ConfigSource.DEFAULT_CONFIG);
        }
        if (!subject.equals(ConfigResource.BROKER_DEFAULTS)) {
            layers.add(ConfigSource.DYNAMIC_BROKER_CONFIG);
        }
        layers.add(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        if (!subject.equals(ConfigResource.BROKER_DEFAULTS)) {
            layers.add(ConfigSource.STATIC_BROKER_CONFIG);
            layers.add(ConfigSource.DEFAULT_CONFIG);
        }
        return layers;
    }

    private static void line(String label, String text, PrintStream out) {
        out.println("  " + label + " ".repeat("To change".length() - label.length()) + "  " + text);
    }

    private static String text(ConfigKey key, String name, @Nullable String value) {
        return key.sensitive() ? "[hidden]" : withUnit(name, value);
    }

    private static String withUnit(String key, @Nullable String value) {
        if (value == null) {
            return "none";
        }
        String readable = Quantity.ofSetting(key, value);
        return readable.isEmpty() ? value.isEmpty() ? "empty" : value : value + " (" + readable + ")";
    }

    private static void printJson(ConfigKey key, String change, @Nullable ConfigValue value, PrintStream out) {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("key", key.name());
        document.put("meaning", key.doc());
        document.put("type", key.type().name().toLowerCase(Locale.ROOT));
        document.put("default", key.defaultValue());
        document.put("allowed", key.allowed().describe());
        document.put("change", change);
        document.put("value", value == null ? null : value.value());
        document.put("source", value == null ? null : value.source().shownAs());
        Listing layers = new Listing("source", "key", "value");
        if (value != null) {
            value.layers().forEach(layer -> layers.row(layer.source().shownAs(), layer.name(), layer.value()));
        }
        document.put("layers", layers.maps());
        Json.print(document, out);
    }

    private static String howToChange(ConfigKey key, String owner) {
        return key.isEffective()
                ? "at once: moldau config set " + key.name() + "=<value> --" + owner + " <" + owner + ">"
                : "stored with the topic, and without effect in Moldau so far";
    }

    private static String howToChangeBroker(ConfigKey key) {
        String command = "moldau config set " + key.name() + "=<value> "
                + (key.scope() == UpdateScope.PER_BROKER ? "--broker <id>" : "--broker <id> or --broker-defaults");
        return switch (key.effect()) {
            case NONE -> "accepted, and without effect in Moldau so far";
            case REFUSED -> "only the default is accepted";
            case FROM_FILE -> "in the broker's properties file, then restart the broker";
            case AT_START ->
                key.scope() == UpdateScope.READ_ONLY
                        ? "in the broker's properties file, then restart the broker"
                        : command + ", then restart the broker";
            case AT_ONCE -> "at once: " + command;
        };
    }
}
