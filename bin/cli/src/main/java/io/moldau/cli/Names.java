package io.moldau.cli;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Profiles;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyTable;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Parameters;

/**
 * {@code moldau names}: prints the names of one kind of resource, one per line, for {@link Completion}. Omits names
 * with control characters.
 */
final class Names extends ClusterCommand {

    /** The kinds of resources whose names can be listed. */
    enum Kind {
        TOPICS("topic.*"),
        GROUPS("group"),
        BROKERS("id.*"),
        KEYS("key.*"),
        PROFILES("name");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        /** The pattern of their labels in the help of commands. */
        String label() {
            return label;
        }
    }

    @Parameters(paramLabel = "<kind>")
    private Kind kind = Kind.TOPICS;

    Names(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    public Integer call() {
        names().stream()
                .filter(name -> name.chars().noneMatch(Character::isISOControl))
                .forEach(console.out()::println);
        return 0;
    }

    private List<String> names() {
        if (kind == Kind.PROFILES) {
            return Profiles.names(console.environment());
        }
        if (kind == Kind.KEYS) {
            return Stream.of(KeyTable.topic(), KeyTable.broker())
                    .flatMap(table -> table.keys().stream())
                    .map(ConfigKey::name)
                    .distinct()
                    .toList();
        }
        try (Admin admin = connect()) {
            return switch (kind) {
                case GROUPS ->
                    Futures.await(admin.groups().list()).found().stream()
                            .map(GroupListing::group)
                            .toList();
                case BROKERS ->
                    Futures.await(admin.cluster()).brokers().stream()
                            .map(broker -> Integer.toString(broker.id()))
                            .toList();
                default ->
                    Futures.await(admin.topics()).stream()
                            .map(TopicDescription::name)
                            .toList();
            };
        }
    }
}
