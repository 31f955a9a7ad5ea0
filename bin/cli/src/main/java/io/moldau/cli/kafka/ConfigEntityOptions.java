package io.moldau.cli.kafka;

import io.moldau.cli.common.Failure;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of {@code kafka-configs} that name an entity. The nth name belongs to the nth type. */
final class ConfigEntityOptions {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--entity-type",
            paramLabel = "<type>",
            description =
                    "topics, brokers, broker-loggers, groups, client-metrics, users, clients or ips; users and clients may be combined")
    private List<String> entityTypes = new ArrayList<>();

    @Option(names = "--entity-name", paramLabel = "<name>", description = "The name for a type; of a broker, its id")
    private List<String> entityNames = new ArrayList<>();

    @SuppressWarnings("UnusedVariable") // get() reads its position from the parse result
    @Option(names = "--entity-default", description = "In place of a name: the defaults of the type")
    private boolean[] entityDefaults = {};

    @Option(names = "--topic", paramLabel = "<topic>", description = "Short for --entity-type topics --entity-name")
    private @Nullable String topic;

    @Option(names = "--broker", paramLabel = "<broker>", description = "Short for --entity-type brokers --entity-name")
    private @Nullable String broker;

    @Option(names = "--broker-defaults", description = "Short for --entity-type brokers --entity-default")
    private boolean brokerDefaults;

    @Option(
            names = "--broker-logger",
            paramLabel = "<broker>",
            description = "Short for --entity-type broker-loggers --entity-name")
    private @Nullable String brokerLogger;

    @Option(names = "--group", paramLabel = "<group>", description = "Short for --entity-type groups --entity-name")
    private @Nullable String group;

    @Option(
            names = "--client-metrics",
            paramLabel = "<name>",
            description = "Short for --entity-type client-metrics --entity-name")
    private @Nullable String subscription;

    @Option(names = "--client", paramLabel = "<client>", description = "Short for --entity-type clients --entity-name")
    private @Nullable String client;

    @Option(names = "--client-defaults", description = "Short for --entity-type clients --entity-default")
    private boolean clientDefaults;

    @Option(names = "--user", paramLabel = "<user>", description = "Short for --entity-type users --entity-name")
    private @Nullable String user;

    @Option(names = "--user-defaults", description = "Short for --entity-type users --entity-default")
    private boolean userDefaults;

    @Option(names = "--ip", paramLabel = "<ip>", description = "Short for --entity-type ips --entity-name")
    private @Nullable String ip;

    @Option(names = "--ip-defaults", description = "Short for --entity-type ips --entity-default")
    private boolean ipDefaults;

    /** An entity, or several if names are missing; the name of a default is empty. */
    record Selection(List<String> types, List<String> names) {

        private void add(String type, @Nullable String name) {
            if (name != null) {
                types.add(type);
                names.add(name);
            }
        }
    }

    /** What the options select: one type, or users and clients. */
    Selection get() {
        Selection selected = new Selection(new ArrayList<>(entityTypes), new ArrayList<>());
        Iterator<String> named = entityNames.iterator();
        for (OptionSpec option :
                Objects.requireNonNull(command).commandLine().getParseResult().matchedOptions()) {
            if (option.longestName().equals("--entity-name")) {
                selected.names().add(named.next());
            } else if (option.longestName().equals("--entity-default")) {
                selected.names().add("");
            }
        }
        selected.add("topics", topic);
        selected.add("clients", client);
        selected.add("users", user);
        selected.add("brokers", broker);
        selected.add("broker-loggers", brokerLogger);
        selected.add("ips", ip);
        selected.add("groups", group);
        selected.add("client-metrics", subscription);
        selected.add("clients", clientDefaults ? "" : null);
        selected.add("users", userDefaults ? "" : null);
        selected.add("brokers", brokerDefaults ? "" : null);
        selected.add("ips", ipDefaults ? "" : null);
        List<String> types = selected.types();
        if (types.size() != 1 && !types.stream().sorted().toList().equals(List.of("clients", "users"))) {
            throw new Failure(
                    "choose either a topic or a broker, a group, a subscription, a user, a client, a client of a user, or an ip");
        } else if (selected.names().size() > types.size()
                || (!entityTypes.isEmpty() && entityTypes.size() < types.size())) {
            throw new Failure("use either --entity-type with at most one name each, or the short options");
        }
        return selected;
    }
}
