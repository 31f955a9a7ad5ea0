package io.moldau.cli.config;

import io.moldau.cli.common.Console;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyEffect;
import io.moldau.config.KeyTable;
import io.moldau.report.Quantity;
import java.io.PrintStream;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code moldau config reference}: writes {@code docs/reference/keys.md} from the key tables. */
@Command(description = "Prints every configuration key with its default and its meaning, as a page in Markdown.")
public final class ConfigReference implements Callable<Integer> {

    private final PrintStream out;

    /** A command that prints to {@code console}. */
    public ConfigReference(Console console) {
        this.out = console.out();
    }

    @Override
    public Integer call() {
        out.println("# Configuration keys");
        out.println();
        out.println("This page is generated from the key tables: `moldau config reference` prints it.");
        out.println(
                "`moldau config explain KEY` says more about one key, and where its value in a cluster comes from.");
        out.println();
        out.println(
                "The names are Kafka's, and so are the values. A misspelt key is an error. A key without effect is");
        out.println(
                "accepted, and named in the broker's `server.log` when it starts. A key that protects something is");
        out.println("refused while Moldau lacks the protection. Where a default differs, the meaning names Kafka's.");

        heading(
                "## Brokers",
                "In `server.properties`. Those whose change takes effect at once can be set while the broker runs, too.");
        KeyTable.broker().keys().stream()
                .collect(Collectors.groupingBy(KeyTable.broker()::headingOf, LinkedHashMap::new, Collectors.toList()))
                .forEach((section, keys) -> {
                    out.println();
                    out.println("### " + section);
                    table(keys, true);
                });
        print(
                "Topics",
                "Set for one topic: `moldau config set KEY=VALUE --topic TOPIC`.",
                KeyTable.topic().keys());
        print(
                "Groups",
                "Set for one share group, or one group of the consumer protocol: `moldau config set KEY=VALUE --group GROUP`.",
                KeyTable.group().keys());
        print(
                "Subscriptions",
                "To the metrics of clients: `moldau config set KEY=VALUE --subscription NAME`.",
                KeyTable.subscription().keys());
        List<String> shared = KeyTable.producer().keys().stream()
                .filter(key -> isSame(key, KeyTable.consumer()) && isSame(key, KeyTable.admin()))
                .map(ConfigKey::name)
                .toList();
        print(
                "All clients",
                "Our own producer, consumer and command line.",
                shared.stream().map(KeyTable.producer()::get).toList());
        print("Producers", "Beside those of all clients.", without(shared, KeyTable.producer()));
        print("Consumers", "Beside those of all clients.", without(shared, KeyTable.consumer()));
        return 0;
    }

    private static boolean isSame(ConfigKey key, KeyTable table) {
        ConfigKey other = table.find(key.name());
        return other != null && Objects.equals(key.defaultValue(), other.defaultValue());
    }

    private static List<ConfigKey> without(List<String> shared, KeyTable table) {
        return table.keys().stream().filter(key -> !shared.contains(key.name())).toList();
    }

    private void print(String title, String about, Collection<ConfigKey> keys) {
        heading("## " + title, about);
        table(keys, false);
    }

    private void heading(String heading, String about) {
        out.println();
        out.println(heading);
        out.println();
        out.println(about);
    }

    private void table(Collection<ConfigKey> keys, boolean withTime) {
        if (keys.stream().anyMatch(key -> key.effect() != KeyEffect.NONE)) {
            out.println();
            out.println("| key | default | values |" + (withTime ? " change |" : "") + " meaning |");
            out.println("|---|---|---|" + (withTime ? "---|" : "") + "---|");
        }
        for (ConfigKey key : keys) {
            if (key.isEffective() || key.effect() == KeyEffect.REFUSED) {
                out.println("| `" + key.name() + "` | " + defaultOf(key) + " | " + values(key) + " |"
                        + (withTime ? " " + time(key) + " |" : "") + " " + cell(key.doc()) + " |");
            }
        }
        Set<String> inert = keys.stream()
                .filter(key -> key.effect() == KeyEffect.NONE)
                .map(key -> "`" + key.name() + "`")
                .collect(Collectors.toCollection(TreeSet::new));
        if (!inert.isEmpty()) {
            out.println();
            out.println("Accepted without effect: " + String.join(", ", inert) + ".");
        }
    }

    private static String defaultOf(ConfigKey key) {
        String value = key.defaultValue();
        if (value == null || value.isEmpty()) {
            return "";
        }
        String readable = Quantity.ofSetting(key.name(), value);
        return "`" + cell(value) + "`" + (readable.isEmpty() ? "" : " (" + readable + ")");
    }

    private static String values(ConfigKey key) {
        String rule = key.allowed().describe();
        return cell(
                rule.startsWith("may be anything")
                        ? key.type().name().toLowerCase(Locale.ROOT)
                        : rule.replace("must be ", ""));
    }

    private static String time(ConfigKey key) {
        return switch (key.effect()) {
            case AT_ONCE -> "at once";
            case REFUSED, NONE -> "";
            default -> "restart";
        };
    }

    /** Text in a cell: a bar would end it. */
    private static String cell(String text) {
        return text.replace("|", "\\|");
    }
}
