package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.TopicDescription;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.config.ConfigSource;
import io.moldau.config.file.ClientFile;
import io.moldau.report.Untrusted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-configs}. */
@Command(description = "Prints and changes settings, quotas and SCRAM credentials, with the options of Kafka's tool.")
public final class KafkaConfigs extends KafkaCommand {

    /** A comma that is not within brackets. */
    private static final String BETWEEN_SETTINGS = ",(?![^\\[]*])";

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--describe", description = "Print settings")
        private boolean describe;

        @SuppressWarnings("UnusedVariable") // implied when --describe is not given
        @Option(names = "--alter", description = "Change settings")
        private boolean alter;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Mixin
    private ConfigEntityOptions entity = new ConfigEntityOptions();

    @Option(names = "--all", description = "With --describe: defaults, too")
    private boolean all;

    @Option(
            names = "--add-config",
            paramLabel = "<settings>",
            description = "Settings to add: key=value,key=[value,value]")
    private @Nullable String add;

    @Option(names = "--add-config-file", paramLabel = "<file>", description = "A properties file of settings to add")
    private @Nullable String addFile;

    @Option(names = "--delete-config", paramLabel = "<keys>", split = ",", description = "Settings to remove")
    private Set<String> delete = Set.of();

    /** A command that writes to {@code console}. */
    public KafkaConfigs(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        ConfigEntityOptions.Selection selected = entity.get();
        String type = selected.types().get(0);
        String name = selected.names().isEmpty() ? null : selected.names().get(0);
        ClientConfigs clients = ClientConfigs.TYPES.containsKey(type)
                ? new ClientConfigs(admin, selected.types(), selected.names())
                : null;
        if (action.describe) {
            if (clients != null) {
                clients.describe(console.out());
            } else {
                resources(admin, type(type), name).forEach(resource -> describe(admin, resource, console));
            }
            return 0;
        }
        if (name == null || selected.names().size() < selected.types().size()) {
            throw new Failure("--alter needs --entity-name or --entity-default for each entity type");
        }
        if (clients != null) {
            clients.alter(added(), delete);
        } else {
            alter(admin, named(type(type), name), added());
        }
        console.out()
                .println(
                        name.isEmpty()
                                ? "Completed updating default config for " + type + " in the cluster."
                                : "Completed updating config for " + type.substring(0, type.length() - 1) + " " + name
                                        + ".");
        return 0;
    }

    private static ConfigResource.Type type(String type) {
        return switch (type) {
            case "topics" -> ConfigResource.Type.TOPIC;
            case "broker-loggers" -> ConfigResource.Type.BROKER_LOGGER;
            case "brokers" -> ConfigResource.Type.BROKER;
            case "groups" -> ConfigResource.Type.GROUP;
            case "client-metrics" -> ConfigResource.Type.CLIENT_METRICS;
            default ->
                throw new Failure(
                        "--entity-type " + type
                                + " is not supported, only topics, brokers, broker-loggers, groups, client-metrics, users, clients and ips");
        };
    }

    private static ConfigResource named(ConfigResource.Type type, String name) {
        if (type == ConfigResource.Type.GROUP || type == ConfigResource.Type.CLIENT_METRICS) {
            if (name.isEmpty()) {
                throw new Failure("groups and client-metrics have no defaults of their own: use --entity-name");
            }
            return new ConfigResource(type, name);
        }
        if (name.isEmpty()) {
            if (type == ConfigResource.Type.TOPIC) {
                throw new Failure("topics have no defaults of their own: use --broker-defaults");
            } else if (type == ConfigResource.Type.BROKER_LOGGER) {
                throw new Failure("loggers belong to one broker: use --broker-logger with its id");
            }
            return ConfigResource.BROKER_DEFAULTS;
        }
        if (type != ConfigResource.Type.TOPIC
                && !(name.matches("\\d{1,10}") && Long.parseLong(name) <= Integer.MAX_VALUE)) {
            throw new Failure("a broker is named by its id, not " + name);
        }
        return new ConfigResource(type, name);
    }

    private static List<ConfigResource> resources(Admin admin, ConfigResource.Type type, @Nullable String name) {
        if (name != null || type == ConfigResource.Type.BROKER_LOGGER) {
            return List.of(named(type, name == null ? "" : name));
        }
        if (type == ConfigResource.Type.TOPIC) {
            return Futures.await(admin.topics()).stream()
                    .map(TopicDescription::name)
                    .map(ConfigResource::topic)
                    .toList();
        }
        if (type == ConfigResource.Type.CLIENT_METRICS) {
            return Futures.await(admin.configs().list(type));
        }
        if (type == ConfigResource.Type.GROUP) {
            return Stream.concat(
                            Futures.await(admin.configs().list(type)).stream().map(ConfigResource::name),
                            Futures.await(admin.groups().list()).all().stream().map(GroupListing::group))
                    .filter(id -> !id.isEmpty())
                    .distinct()
                    .sorted()
                    .map(ConfigResource::group)
                    .toList();
        }
        List<ConfigResource> brokers = new ArrayList<>();
        for (BrokerDescription each : Futures.await(admin.cluster()).brokers()) {
            brokers.add(ConfigResource.broker(each.id()));
        }
        brokers.add(ConfigResource.BROKER_DEFAULTS);
        return brokers;
    }

    private void describe(Admin admin, ConfigResource resource, Console console) {
        console.out()
                .println((isDefaults(resource) ? "Default" : all ? "All" : "Dynamic") + " configs for "
                        + title(resource) + " are:");
        Futures.await(admin.configs().describe(resource)).stream()
                .filter(value -> all || value.source() == dynamic(resource))
                .sorted(Comparator.comparing(ConfigValue::name))
                .forEach(value -> console.out()
                        .println("  " + Untrusted.visible(value.name() + "=" + value.value()) + " sensitive="
                                + value.sensitive() + " synonyms=" + Untrusted.visible(synonyms(value))));
    }

    private static String synonyms(ConfigValue value) {
        return value.layers().stream()
                .map(each -> each.source() + ":" + each.name() + "=" + each.value())
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private Map<String, String> added() {
        Map<String, String> set =
                new LinkedHashMap<>(addFile == null ? Map.of() : ClientFile.asWritten(Path.of(addFile), console::warn));
        if (add != null) {
            for (String setting : add.split(BETWEEN_SETTINGS, -1)) {
                int at = setting.indexOf('=');
                if (at < 1) {
                    // The text may be part of a password.
                    throw new Failure(
                            "--add-config takes key=value,key=[value,value]; a value with a comma needs the brackets");
                }
                String value = setting.substring(at + 1).strip();
                boolean isList = value.startsWith("[") && value.endsWith("]");
                set.put(setting.substring(0, at).strip(), isList ? value.substring(1, value.length() - 1) : value);
            }
        }
        if (set.isEmpty() && delete.isEmpty()) {
            throw new Failure("--alter needs --add-config, --add-config-file or --delete-config");
        }
        return set;
    }

    private void alter(Admin admin, ConfigResource resource, Map<String, String> set) {
        Set<String> present = delete.isEmpty()
                ? Set.of()
                : Futures.await(admin.configs().describe(resource)).stream()
                        .filter(value -> value.source() == dynamic(resource))
                        .map(ConfigValue::name)
                        .collect(Collectors.toSet());
        String missing = delete.stream().filter(key -> !present.contains(key)).collect(Collectors.joining(","));
        if (!missing.isEmpty()) {
            throw new Failure("Invalid config(s): " + missing + ". They are not set for " + resource);
        }
        Futures.await(admin.configs().alter(resource, set, delete));
    }

    private static boolean isDefaults(ConfigResource resource) {
        return resource.equals(ConfigResource.BROKER_DEFAULTS);
    }

    private static ConfigSource dynamic(ConfigResource resource) {
        return isDefaults(resource)
                ? ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
                : switch (resource.type()) {
                    case TOPIC -> ConfigSource.DYNAMIC_TOPIC_CONFIG;
                    case BROKER -> ConfigSource.DYNAMIC_BROKER_CONFIG;
                    case BROKER_LOGGER -> ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG;
                    case CLIENT_METRICS -> ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG;
                    case GROUP -> ConfigSource.DYNAMIC_GROUP_CONFIG;
                };
    }

    private static String title(ConfigResource resource) {
        return isDefaults(resource) ? "brokers in the cluster" : Untrusted.visible(resource.toString());
    }
}
