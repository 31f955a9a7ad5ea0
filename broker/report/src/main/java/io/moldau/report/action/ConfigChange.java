package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.KeyTable;
import io.moldau.config.TopicConfig;
import io.moldau.config.Units;
import io.moldau.report.KeyFinder;
import io.moldau.report.Listing;
import io.moldau.report.TopicFinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes dynamic settings: all of them or, if one is invalid, none. As an {@link Action} it is for topics only.
 *
 * @param set durations and sizes may have units
 * @param unset the keys for which the next source is to apply
 */
public record ConfigChange(ConfigResource resource, Map<String, String> set, Set<String> unset) implements Action {

    /** Converts units to the numbers that brokers read. */
    public ConfigChange {
        set = Units.plain(KeyFinder.table(resource), set);
    }

    /** Whether it names no key. */
    public boolean isEmpty() {
        return set.isEmpty() && unset.isEmpty();
    }

    /** Refuses a key that is probably misspelt, and a topic that does not exist. */
    public void check(Admin admin) {
        KeyTable table = KeyFinder.table(resource);
        set.keySet().forEach(key -> KeyFinder.check(table, key));
        unset.forEach(key -> KeyFinder.check(table, key));
        if (resource.type() == ConfigResource.Type.TOPIC) {
            TopicFinder.find(admin, resource.name());
        }
    }

    /** Makes the change without a {@link #check}. */
    public void apply(Admin admin) {
        Futures.await(admin.configs().alter(resource, set, unset));
    }

    /** The message at the end. */
    public String done() {
        return "Changed the configuration of " + resource + ".";
    }

    /** Warnings of settings that brokers accept without following them, or not at once, and of a unit that seems to be missing. */
    public List<String> caveats() {
        return set.entrySet().stream()
                .flatMap(setting -> caveat(setting.getKey(), setting.getValue()).stream())
                .toList();
    }

    private Optional<String> caveat(String key, String value) {
        KeyTable table = KeyFinder.table(resource);
        if (table == KeyTable.topic()) {
            String number = value.strip();
            if (key.equals("retention.ms") && number.matches("[1-9]\\d{0,2}")) {
                return Optional.of(
                        key + "=" + number + " is " + number + " milliseconds; for days write " + number + "d");
            }
            return TopicConfig.withoutEffect(key, value);
        }
        return table == KeyTable.broker() ? BrokerOverrides.caveatOf(key) : Optional.empty();
    }

    @Override
    public Outcome preview(Admin admin) {
        check(admin);
        Futures.await(admin.configs().validate(resource, set, unset));
        return outcome("The configuration of " + resource + " could be changed.", present(admin));
    }

    @Override
    public Outcome run(Admin admin) {
        check(admin);
        List<ConfigValue> before = present(admin);
        apply(admin);
        return outcome(done(), before);
    }

    private List<ConfigValue> present(Admin admin) {
        return Futures.await(admin.configs().describe(resource));
    }

    private Outcome outcome(String summary, List<ConfigValue> before) {
        List<String> notes = new ArrayList<>(new RecordLosses(before, this).warnings());
        notes.addAll(caveats());
        return new Outcome(summary, changes(before), notes);
    }

    private Listing changes(List<ConfigValue> before) {
        Map<String, @Nullable String> present = new HashMap<>();
        before.forEach(each -> present.put(each.name(), each.value()));
        Listing listing = new Listing("key", "from", "to");
        set.forEach((key, value) -> listing.row(key, present.get(key), value));
        unset.forEach(key -> listing.row(key, present.get(key), null));
        return listing;
    }

    @Override
    public String command() {
        ShellCommand command = new ShellCommand("config set").option("--topic", resource.name());
        set.forEach((key, value) -> command.operand(key + "=" + value));
        unset.forEach(key -> command.option("--unset", key));
        return command.toString();
    }
}
